package io.minidote.watch;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.KeyChange;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /// The keys of the current transaction, and whether clients saw anything there before.
    private final Map<Location, Boolean> before = new LinkedHashMap<>();

    /// Those of the keys at which it changes more than expired fields.
    private final Set<Location> changed = new HashSet<>(); // never iterated

    /// The time up to which expiries are reported.
    private HybridTime reported = HybridTime.ZERO;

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

    /// A transaction is about to be applied.
    ///
    /// @param alike the objects that will look unchanged to clients
    public void before(Tagged<Transaction> tagged, List<Key<?, ?, ?>> alike) {
        if (wanted) {
            before.clear();
            changed.clear();
            var now = clock.get();
            // The transaction may remove expired content from the index.
            var last = tagged.last();
            add(view -> view.clock().contains(last), expiredUpTo(now));
            for (var effect : tagged.payload().effects()) {
                if (!alike.contains(effect.key()) && !Upgrade.isAnnouncement(effect.key())) {
                    before.computeIfAbsent(
                            Location.of(effect.key()), location -> isSeen(location, now));
                    if (!removesHiddenFields(effect, now)) {
                        changed.add(Location.of(effect.key()));
                    }
                }
            }
        }
    }

    /// The transaction has been applied.
    public void after(Tagged<Transaction> tagged) {
        if (before.isEmpty()) {
            return;
        }
        var now = clock.get();
        var effects = new LinkedHashMap<Location, List<Effect<?, ?, ?>>>();
        for (var effect : tagged.payload().effects()) {
            effects.computeIfAbsent(Location.of(effect.key()), _ -> new ArrayList<>()).add(effect);
        }
        var notices = new ArrayList<KeyChange>();
        before.forEach((location, was) -> {
            var is = isSeen(location, now);
            var here = effects.getOrDefault(location, List.of());
            var isAlike =
                    !changed.contains(location)
                            && here.stream().allMatch(each -> removesHiddenFields(each, now));
            if ((was || is) && !isAlike) {
                notices.add(
                        new KeyChange.Changed(
                                tagged.first(), location.bucket(), location.key(), was, is, here));
            }
        });
        before.clear();
        var last = tagged.last();
        add(view -> view.clock().contains(last), notices);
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

    private boolean isSeen(Location location, HybridTime now) {
        return !state.types(location, state.isOver(location, now), now).isEmpty();
    }

    /// Whether an effect removes only fields that clients don't see.
    private boolean removesHiddenFields(Effect<?, ?, ?> effect, HybridTime now) {
        if (!(effect.effect() instanceof RecursiveResetMap.Effect.Remove removal)
                || !removal.deletions().isEmpty()) {
            return false;
        }
        var map = state.get(Location.of(effect.key()).map(), now);
        return removal.resets().stream().noneMatch(reset -> map.get(reset.field()).exists());
    }

    /// A view with this time was made, so keys and fields may have expired.
    public void passes(HybridTime time) {
        if (wanted) {
            add(view -> view.time().compareTo(time) >= 0, expiredUpTo(time));
        }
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
        for (var location : index.keys().between(since.millis(), time.millis())) {
            if (!state.types(location, false, since).isEmpty()) {
                notices.add(new KeyChange.Expired(location.bucket(), location.key()));
            }
        }
        for (var location : index.maps().hiddenBy(time.millis())) {
            var due = state.get(location.map()).dueAfter(since.millis()).orElse(View.NEVER);
            if (due <= time.millis() && isSeen(location, since) && !state.isOver(location, time)) {
                notices.add(
                        new KeyChange.FieldsExpired(
                                location.bucket(), location.key(), isSeen(location, time)));
            }
        }
        return notices;
    }

    /// Reports the changes that a new view shows.
    public void published(View view, Consumer<Action> out) {
        while (!coming.isEmpty() && coming.element().isIn().test(view)) {
            out.accept(new Action.Notify(coming.remove().notices()));
        }
    }
}
