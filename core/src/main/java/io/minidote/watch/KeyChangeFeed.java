package io.minidote.watch;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.KeyChange;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Reports the changes of all keys to listeners, each after the view that shows it. Without
/// listeners it costs nothing.
///
/// After the merge of a state only the merge is reported, because its changed keys are not known.
public final class KeyChangeFeed {

    /// @param isIn whether a view shows it
    private record Step(Predicate<View> isIn, List<KeyChange> notices) {}

    private final WorkingState state;
    private final Supplier<HybridTime> clock;
    private boolean wanted;
    private boolean isEvicting;

    /// The keys of the current transaction, and whether clients saw anything there before.
    private record Changing(Slot before, List<Effect<?, ?, ?>> effects) {}

    /// The keys of the transaction that is being applied.
    private final Map<Location, Changing> before = new LinkedHashMap<>();

    /// The time of that transaction.
    private HybridTime now = HybridTime.ZERO;

    /// The time up to which expiries are reported.
    private HybridTime reported = HybridTime.ZERO;

    /// The time of the newest view.
    private HybridTime newest = HybridTime.ZERO;

    /// Changes that are not published yet.
    private final Deque<Step> coming = new ArrayDeque<>();

    /// @param clock the current time
    public KeyChangeFeed(WorkingState state, Supplier<HybridTime> clock) {
        this.state = state;
        this.clock = clock;
    }

    public void want(boolean told) {
        if (told == wanted) {
            return; // there are listeners already
        }
        wanted = told;
        before.clear();
        coming.clear();
    }

    /// Whether there are listeners.
    public boolean isWanted() {
        return wanted;
    }

    /// Begins or ends changes by which this replica evicts keys.
    public void evicting(boolean isEvicting) {
        this.isEvicting = isEvicting;
    }

    /// Changes are about to be applied. They may remove expired content from the index.
    public void before(Dot first) {
        if (wanted) {
            now = clock.get();
            add(first, expiredUpTo(now));
        }
    }

    /// A request of this replica has been applied.
    public void after(Dot first, TransactionBuilder request) {
        if (wanted) {
            var notices = new ArrayList<KeyChange>(1);
            for (var key = request.firstKey(); key != null; key = key.next()) {
                if (key.isChanged()) {
                    note(
                            first,
                            key.location(),
                            new Changing(key.before(), key.effects()),
                            key.after(),
                            notices);
                }
            }
            add(first, notices);
        }
    }

    /// A whole transaction is about to be applied.
    public void before(Tagged<Transaction> tagged) {
        if (wanted) {
            before(tagged.first());
            for (var effect : tagged.payload().effects()) {
                before.computeIfAbsent(
                                Location.of(effect.key()),
                                location -> new Changing(state.slot(location), new ArrayList<>(2)))
                        .effects()
                        .add(effect);
            }
        }
    }

    /// The transaction has been applied.
    public void after(Tagged<Transaction> tagged) {
        if (!before.isEmpty()) {
            var notices = new ArrayList<KeyChange>();
            before.forEach((location, change) ->
                    note(tagged.first(), location, change, state.slot(location), notices));
            before.clear();
            add(tagged.first(), notices);
        }
    }

    private void note(
            Dot first, Location location, Changing change, Slot after, List<KeyChange> notices) {
        var was = change.before().showsAny(now);
        var is = after.showsAny(now);
        if (!was && !is || location.bucket().equals(Upgrade.BUCKET)) {
            return;
        }
        for (var effect : change.effects()) {
            if (isVisible(effect, change.before(), after)) {
                notices.add(
                        new KeyChange.Changed(
                                first,
                                location.bucket(),
                                location.key(),
                                was,
                                is,
                                withoutCleanUps(change),
                                isEvicting));
                return;
            }
        }
    }

    /// An update of an expired or deleted field first removes its remains. Clients see no removal.
    private List<Effect<?, ?, ?>> withoutCleanUps(Changing change) {
        var effects = change.effects();
        if (effects.size() == 1 || !change.before().get(RecursiveResetMap.TYPE).expires()) {
            return effects;
        }
        var written = new TreeSet<Bytes>();
        var visible = new ArrayList<Effect<?, ?, ?>>();
        for (var effect : effects) {
            var fields =
                    effect.effect() instanceof RecursiveResetMap.Effect ofMap
                            ? ofMap.strings()
                            : List.<Bytes>of();
            if (!removesHiddenFields(effect, change.before())
                    || fields.stream().anyMatch(written::contains)) {
                visible.add(effect);
                written.addAll(fields);
            }
        }
        return visible;
    }

    private <S extends Crdt<S, O, E>, O, E> boolean isVisible(
            Effect<S, O, E> effect, Slot before, Slot after) {
        var type = effect.key().type();
        return !type.leavesAsItIs(() -> before.get(type), effect.effect())
                && !(removesHiddenFields(effect, before) && removesHiddenFields(effect, after));
    }

    private void add(Dot first, List<KeyChange> notices) {
        add(view -> view.clock().contains(first), notices);
    }

    /// The state of another replica has been merged.
    ///
    /// @param clock the clock after the merge
    public void merged(VectorClock clock) {
        if (wanted) {
            add(view -> view.clock().covers(clock), List.of(new KeyChange.AnyKey()));
        }
    }

    private void add(Predicate<View> isIn, List<KeyChange> notices) {
        if (!notices.isEmpty()) {
            coming.add(new Step(isIn, notices));
        }
    }

    /// Whether an effect removes only fields that clients don't see.
    private boolean removesHiddenFields(Effect<?, ?, ?> effect, Slot slot) {
        if (!(effect.effect() instanceof RecursiveResetMap.Effect.Remove removal)
                || !removal.deletions().isEmpty()) {
            return false;
        }
        var map = slot.get(RecursiveResetMap.TYPE, now);
        return removal.resets().stream().noneMatch(reset -> map.get(reset.field()).exists());
    }

    /// A view with this time was made, so keys and fields may have expired.
    public void passes(HybridTime time) {
        if (wanted) {
            // After the correction of a clock, no published view may ever have this time.
            add(
                    view -> view.time().compareTo(time) >= 0 || newest.compareTo(time) < 0,
                    expiredUpTo(time));
        }
        newest = time;
        reported = time;
    }

    /// The expiries that are not reported yet.
    private List<KeyChange> expiredUpTo(HybridTime time) {
        var since = reported;
        reported = time;
        var index = state.expiryIndex();
        if (since.equals(HybridTime.ZERO) || since.millis() >= time.millis() || index.isEmpty()) {
            return List.of();
        }
        var notices = new ArrayList<KeyChange>();
        index.keys()
                .forEachBetween(
                        since.millis(),
                        time.millis(),
                        (location, slot) -> {
                            if (slot.showsAny(false, since)) {
                                notices.add(
                                        new KeyChange.Expired(location.bucket(), location.key()));
                            }
                        });
        for (var location : index.hiddenBy(time.millis())) {
            var slot = state.slot(location);
            var due = slot.get(RecursiveResetMap.TYPE).dueAfter(since.millis()).orElse(View.NEVER);
            if (due <= time.millis() && slot.showsAny(since) && !slot.isOver(time)) {
                notices.add(
                        new KeyChange.FieldsExpired(
                                location.bucket(), location.key(), slot.showsAny(time)));
            }
        }
        return notices;
    }

    /// Reports the changes that a new view shows.
    public void published(View view, Consumer<Action> out) {
        var notices = new ArrayList<KeyChange>();
        while (!coming.isEmpty() && coming.element().isIn().test(view)) {
            notices.addAll(coming.remove().notices());
        }
        if (!notices.isEmpty()) {
            out.accept(new Action.Notify(notices));
        }
    }
}
