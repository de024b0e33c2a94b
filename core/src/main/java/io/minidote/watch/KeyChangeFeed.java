package io.minidote.watch;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.ReturnedKeys;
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
import java.util.function.Supplier;

/// Reports the changes of all keys to listeners, each after the view that shows it. Without
/// listeners it costs nothing.
///
/// After the merge of a state only the merge is reported, because its changed keys are not known.
///
/// If many keys expire together, each view reports a part of them. A key that changes before its
/// turn is reported at once, so its expiry precedes its change. See [View#asReported].
///
/// If the time goes back, the keys that [return][ReturnedKeys] are reported with the first view
/// that shows them.
public final class KeyChangeFeed {

    /// A view, and the changes since the view that was made before it.
    private record Step(View view, List<KeyChange> notices) {}

    private final WorkingState state;
    private final Supplier<HybridTime> clock;
    private final int perStep;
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
    private final Map<Location, HybridTime> ahead = new HashMap<>(); // its order has no effect

    /// The changes since the newest view was made.
    private List<KeyChange> notices = new ArrayList<>();

    /// The views that are not published yet.
    private final Deque<Step> coming = new ArrayDeque<>();

    /// @param clock the current time; it reports a step back to [#wentBack] first
    /// @param perStep the maximum number of expiries that precede one transaction
    public KeyChangeFeed(WorkingState state, Supplier<HybridTime> clock, int perStep) {
        this.perStep = perStep;
        this.state = state;
        this.clock = clock;
    }

    public void want(boolean told) {
        if (told == wanted) {
            return; // there are listeners already
        }
        wanted = told;
        before.clear();
        notices.clear();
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
    public void before() {
        if (wanted) {
            now = clock.get();
            if (now.millis() != reported.millis()
                    && !reported.isPaused()
                    && !state.counted().isPaused()) {
                var front = state.expiryIndex().reach(reported, now.millis(), perStep);
                if (!front.isPaused()) {
                    reportUpTo(front);
                }
            }
        }
    }

    /// A request of this replica has been applied.
    public void after(Dot first, TransactionBuilder request) {
        if (wanted) {
            for (var key = request.firstKey(); key != null; key = key.next()) {
                if (key.isChanged()) {
                    note(
                            first,
                            key.location(),
                            new Changing(key.before(), key.effects()),
                            key.after());
                }
            }
        }
    }

    /// A whole transaction is about to be applied.
    public void before(Tagged<Transaction> tagged) {
        if (wanted) {
            before();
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
            before.forEach((location, change) ->
                    note(tagged.first(), location, change, state.slot(location)));
            before.clear();
        }
    }

    private void note(Dot first, Location location, Changing change, Slot after) {
        if (reported.common() < now.millis()) {
            reportAhead(location, change.before(), after);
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

    private void reportAhead(Location location, Slot before, Slot after) {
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

    /// The state of another replica has been merged.
    public void merged() {
        if (wanted) {
            notices.add(new KeyChange.AnyKey());
        }
    }

    /// The time has gone back. Content that returns is reported now, and again when it expires.
    public void wentBack(ReturnedKeys.Setback setback) {
        var time = HybridTime.ofMillis(setback.millis());
        reported = reported.min(ExpiryFront.at(setback.millis()));
        ahead.replaceAll((_, each) -> each.compareTo(time) < 0 ? each : time);
        var keys = setback.keys();
        if (wanted && keys == null) {
            notices.add(new KeyChange.AnyKey());
        } else if (wanted && keys != null) {
            keys.forEach(key -> notices.add(new KeyChange.Returned(key.bucket(), key.key())));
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

    /// A view was made, so keys and fields may have expired.
    ///
    /// @param front the expiries that it has counted
    public void made(View view, ExpiryFront front) {
        if (wanted) {
            reportUpTo(front.isPaused() ? front.max(reported) : front);
            coming.add(new Step(view, notices));
            notices = new ArrayList<>();
        } else {
            reported = ExpiryFront.at(view.time().millis());
        }
    }

    /// Adds the expiries that are not reported yet.
    private void reportUpTo(ExpiryFront front) {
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

    /// Reports the changes that a new view shows. Views that were made before it may have been
    /// skipped.
    @SuppressWarnings("ReferenceEquality")
    public void published(View view, Consumer<Action> out) {
        if (coming.isEmpty() || coming.stream().noneMatch(each -> each.view() == view)) {
            return; // it was made before the first listener came
        }
        var shown = new ArrayList<KeyChange>();
        Step step;
        do {
            step = coming.remove();
            shown.addAll(step.notices());
        } while (step.view() != view);
        if (!shown.isEmpty()) {
            out.accept(new Action.Notify(shown));
        }
    }
}
