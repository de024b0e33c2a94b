package io.minidote.watch;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.ExpiryIndex;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.KeyChange;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Reports the changes of all keys to listeners, each after the view that shows it. Without
/// listeners it costs nothing.
///
/// After the merge of a state only the merge is reported, because its changed keys are not known.
///
/// If many keys expire together, each view reports a part of them. A key that changes before its
/// turn is reported at once, so its expiry precedes its change.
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

    /// The times up to which expiries are reported.
    private ExpiryFront reported = ExpiryFront.START;

    /// Changed keys that [#reported] has yet to pass, with the times up to which they are reported.
    private final Map<Location, HybridTime> ahead = new HashMap<>(); // never iterated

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
        ahead.clear();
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
            if (now.millis() != reported.millis()
                    && !reported.isPaused()
                    && !state.counted().isPaused()) {
                var front = state.expiryIndex().reach(reported, now.millis(), ExpiryIndex.STEP);
                if (!front.isPaused()) {
                    add(first, expiredUpTo(front));
                }
            }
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
        if (reported.common() < now.millis()) {
            reportAhead(location, change.before(), after, notices);
        }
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

    private void reportAhead(Location location, Slot before, Slot after, List<KeyChange> notices) {
        expiry(location, before, now).ifPresent(notices::add);
        if (expiry(location, after, now).isPresent()) {
            ahead.put(location, now);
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
    ///
    /// @param front the expiries that it has counted
    public void passes(HybridTime time, ExpiryFront front) {
        if (wanted) {
            // After the correction of a clock, no published view may ever have this time.
            add(
                    view -> view.time().compareTo(time) >= 0 || newest.compareTo(time) < 0,
                    expiredUpTo(front.isPaused() ? front.max(reported) : front));
        } else {
            reported = ExpiryFront.at(time.millis());
        }
        newest = time;
    }

    /// The expiries that are not reported yet.
    private List<KeyChange> expiredUpTo(ExpiryFront front) {
        var notices = new ArrayList<KeyChange>();
        var index = state.expiryIndex();
        if (reported.millis() > 0 && reported.isBefore(front) && !index.isEmpty()) {
            index.keys()
                    .forEachBetween(
                            reported,
                            front,
                            (location, slot) -> ofKey(location, slot).ifPresent(notices::add));
            for (var location : index.hiddenBy(front)) {
                var time = front.timeOf(location.bucket(), location.key());
                ofFields(location, state.slot(location), time).ifPresent(notices::add);
            }
        }
        reported = front;
        if (!state.counted().isPaused()) {
            ahead.clear();
        }
        return notices;
    }

    /// The expiry of a key or of its fields by a time, unless it is reported.
    private Optional<KeyChange> expiry(Location location, Slot slot, HybridTime time) {
        return slot.isOver(time) ? ofKey(location, slot) : ofFields(location, slot, time);
    }

    private Optional<KeyChange> ofKey(Location location, Slot slot) {
        var since = reported(location);
        return !slot.isOver(since) && slot.showsAny(false, since)
                ? Optional.of(new KeyChange.Expired(location.bucket(), location.key()))
                : Optional.empty();
    }

    private Optional<KeyChange> ofFields(Location location, Slot slot, HybridTime time) {
        var since = reported(location);
        var due = slot.get(RecursiveResetMap.TYPE).dueAfter(since.millis()).orElse(View.NEVER);
        return due <= time.millis() && slot.showsAny(since) && !slot.isOver(time)
                ? Optional.of(
                        new KeyChange.FieldsExpired(
                                location.bucket(), location.key(), slot.showsAny(time)))
                : Optional.empty();
    }

    private HybridTime reported(Location location) {
        var time = reported.timeOf(location.bucket(), location.key());
        return ahead.isEmpty() ? time : time.max(ahead.getOrDefault(location, time));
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
