package io.minidote.watch;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.execution.ReturnedKeys;
import io.minidote.membership.Membership;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.WatchLimits;
import io.minidote.replica.Watched;
import io.minidote.state.Location;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The watches and their objects, recent changes, and messages to be published.
///
/// Transactions are reported in the order of their delivery, which is causal, and no earlier than
/// the view that shows them. The latest stay here for watches that resume with the clock of their
/// last event.
public final class Watches {

    /// @param from the clock of the events that the watch has received; the published view covers
    ///   it
    private record Watch(List<Watched> what, VectorClock from) {

        /// The objects of the transaction that ends with `last` of which it must be told.
        List<Key<?, ?, ?>> among(Dot last, List<Key<?, ?, ?>> objects) {
            return objects.isEmpty() || from.contains(last)
                    ? List.of()
                    : objects.stream().filter(this::has).distinct().toList();
        }

        /// Whether it has one of these keys; null stands for all keys.
        boolean hasAny(@Nullable List<Location> keys) {
            return keys == null || keys.stream().anyMatch(key -> has(key.expiry()));
        }

        private boolean has(Key<?, ?, ?> object) {
            for (var i = 0; i < what.size(); i++) {
                if (what.get(i).has(object)) {
                    return true;
                }
            }
            return false;
        }
    }

    private final WatchLimits limits;
    private final Map<Long, Watch> watches = new TreeMap<>();
    private long next;

    /// Null after a change of the watches.
    private @Nullable IntPredicate keyHashes;

    /// Changes that are not published yet.
    private final Deque<WatchStep> coming = new ArrayDeque<>();

    private ViewChanges latest = ViewChanges.NONE;

    /// The latest published changes.
    private final WatchHistory past;

    /// The published clock. All watches have received the events up to it.
    private VectorClock shown;

    /// @param first the number of the first watch
    /// @param clock the clock from which on events can be reported
    public Watches(WatchLimits limits, long first, VectorClock clock) {
        this.limits = limits;
        past = new WatchHistory(limits.historyBytes());
        next = first;
        shown = clock;
    }

    public int size() {
        return watches.size();
    }

    public boolean isFull() {
        return size() >= limits.watches();
    }

    // --- changes

    /// A transaction has been applied.
    public void delivered(Tagged<Transaction> tagged, ChangedObjects objects) {
        coming.add(step(tagged, objects));
        var announced = tagged.payload().announced();
        if (!announced.isEmpty() && !StrongKeys.hasAnswers(tagged.payload())) {
            coming.add(new WatchStep.Announced(tagged.last(), announced));
        }
    }

    /// A transaction was replayed from the log, when there are no watches.
    public void replayed(Tagged<Transaction> tagged, ChangedObjects objects) {
        past.add(step(tagged, objects));
    }

    private static WatchStep.Delivered step(Tagged<Transaction> tagged, ChangedObjects objects) {
        return new WatchStep.Delivered(tagged.last(), tagged.first().counter() - 1, objects);
    }

    /// @param clock the clock after the merge
    public void merged(VectorClock clock) {
        coming.add(new WatchStep.Merged(clock));
    }

    /// Expired content has returned. No transaction has caused that, so its watches get a gap.
    public void returned(ReturnedKeys.Setback setback) {
        coming.add(new WatchStep.Returned(setback));
    }

    /// Reports the changes that a new view shows.
    public void published(View view, Consumer<Action> out) {
        var changed = new ArrayList<ChangedObjects>();
        var isKnown = latest != ViewChanges.NONE;
        while (!coming.isEmpty() && isIn(view, coming.element())) {
            switch (coming.remove()) {
                case WatchStep.Delivered step -> {
                    past.add(step);
                    changed.add(step.objects());
                    if (!watches.isEmpty()) {
                        shown = shown.with(step.last());
                        var objects = step.objects().among(keyHashes());
                        watches.forEach((number, watch) ->
                                tell(
                                        number,
                                        watch,
                                        watch.among(step.last(), objects),
                                        shown,
                                        view.membership(),
                                        out));
                    }
                }
                case WatchStep.Announced(_, var announced) ->
                        out.accept(new Action.Announce(announced));
                case WatchStep.Returned(var setback) ->
                        watches.forEach((number, watch) -> {
                            if (watch.hasAny(setback.keys())) {
                                tellGap(number, view.membership(), out);
                            }
                        });
                case WatchStep.Merged(var clock) -> {
                    past.clear();
                    shown = clock;
                    isKnown = false;
                    watches.keySet().forEach(number -> tellGap(number, view.membership(), out));
                }
            }
        }
        shown = view.clock();
        latest = new ViewChanges(latest.number() + 1, view, isKnown ? changed : null);
    }

    /// The changes of the view that was published last.
    public ViewChanges latest() {
        return latest;
    }

    /// Accepts the hash codes of all watched keys.
    private IntPredicate keyHashes() {
        if (keyHashes == null) {
            var all = watches.values().stream().flatMap(watch -> watch.what().stream()).toList();
            var hashes =
                    all.stream()
                            .filter(Watched.OfKey.class::isInstance)
                            .mapToInt(each -> ((Watched.OfKey) each).key().hashCode())
                            .sorted()
                            .toArray();
            keyHashes =
                    hashes.length < all.size()
                            ? _ -> true
                            : hash -> Arrays.binarySearch(hashes, hash) >= 0;
        }
        return keyHashes;
    }

    private static boolean isIn(View view, WatchStep step) {
        var clock = view.clock();
        return switch (step) {
            case WatchStep.Returned(var setback) -> view.returns() >= setback.number();
            case WatchStep.Delivered delivered -> clock.contains(delivered.last());
            case WatchStep.Announced(var last, _) -> clock.contains(last);
            case WatchStep.Merged(var merged) -> clock.covers(merged);
        };
    }

    /// Whether one of these keys may have changed since it was read: it was updated, even if that
    /// is not published, or the read is older than the remembered changes.
    public boolean touched(List<ReadMark> looks) {
        if (looks.isEmpty()) {
            return false;
        }
        var since = new HashMap<Location, VectorClock>(); // never iterated
        looks.forEach(
                look -> since.putIfAbsent(new Location(look.bucket(), look.key()), look.since()));
        var seen = VectorClock.meet(looks.stream().map(ReadMark::since).distinct().toList());
        var hashes = new int[looks.size()];
        Arrays.setAll(hashes, i -> looks.get(i).key().hashCode());
        Arrays.sort(hashes);
        for (var steps = coming.descendingIterator(); steps.hasNext(); ) {
            var touches =
                    switch (steps.next()) {
                        case WatchStep.Delivered step ->
                                !seen.contains(step.last()) && touches(step, since, hashes);
                        case WatchStep.Announced _, WatchStep.Returned _ -> false;
                        case WatchStep.Merged(var merged) -> !seen.covers(merged);
                    };
            if (touches) {
                return true;
            }
        }
        return !seen.covers(shown)
                && past.since(seen, shown)
                        .map(stretch ->
                                stretch.steps().stream()
                                        .anyMatch(step -> touches(step, since, hashes)))
                        .orElse(true);
    }

    private static boolean touches(
            WatchStep.Delivered step, Map<Location, VectorClock> since, int[] hashes) {
        return step.objects()
                .differsAt(
                        hashes,
                        location -> {
                            var clock = since.get(location);
                            return clock != null && !clock.contains(step.last());
                        });
    }

    /// The objects of the published transactions that `high` has and `low` lacks; empty if some are
    /// no longer remembered.
    public Optional<List<ChangedObjects>> between(VectorClock low, VectorClock high) {
        return low.covers(high)
                ? Optional.of(List.of())
                : past.since(low, shown)
                        .map(stretch ->
                                stretch.steps().stream()
                                        .filter(step ->
                                                high.contains(step.last())
                                                        && !low.contains(step.last()))
                                        .map(WatchStep.Delivered::objects)
                                        .toList());
    }

    /// Whether a delivered transaction that `since` lacks has changed an object at such a key, even
    /// invisibly. True if they are no longer remembered.
    public boolean hasChanged(VectorClock since, Predicate<Location> key) {
        var published = past.since(since, shown);
        return published.isEmpty()
                || Stream.concat(published.get().steps().stream(), coming.stream())
                        .anyMatch(step ->
                                switch (step) {
                                    case WatchStep.Delivered it ->
                                            !since.contains(it.last())
                                                    && it.objects().all().stream()
                                                            .map(Location::of)
                                                            .anyMatch(key);
                                    case WatchStep.Announced _, WatchStep.Returned _ -> false;
                                    case WatchStep.Merged(var merged) -> !since.covers(merged);
                                });
    }

    /// Lets the history exceed its limit by `bytes`.
    public void extendHistory(long bytes) {
        past.extend(bytes);
    }

    // --- watches

    /// Begins a watch: reports the published changes that it has not received, and then all later
    /// ones.
    public void add(Input.Watch request, Membership membership, Consumer<Action> out) {
        var number = next++;
        var watch = new Watch(request.what(), membership.completed(request.atLeast()));
        watches.put(number, watch);
        keyHashes = null;
        out.accept(new Action.Reply(request.id(), new Response.Watching(number)));
        past.since(watch.from(), shown)
                .ifPresentOrElse(
                        stretch -> tell(number, watch, stretch, membership, out),
                        () -> tellGap(number, membership, out));
    }

    private static void tell(
            long number,
            Watch watch,
            WatchHistory.Stretch stretch,
            Membership membership,
            Consumer<Action> out) {
        var clock = stretch.before();
        for (var step : stretch.steps()) {
            clock = clock.with(step.last());
            var objects = watch.among(step.last(), step.objects().all());
            tell(number, watch, objects, clock, membership, out);
        }
    }

    public void remove(long number) {
        watches.remove(number);
        keyHashes = null;
    }

    private static void tell(
            long number,
            Watch watch,
            List<Key<?, ?, ?>> objects,
            VectorClock clock,
            Membership membership,
            Consumer<Action> out) {
        if (!objects.isEmpty()) {
            var since = membership.abridged(clock.join(watch.from()));
            out.accept(new Action.Tell(number, new WatchEvent.Happened(since, objects)));
        }
    }

    private void tellGap(long number, Membership membership, Consumer<Action> out) {
        out.accept(new Action.Tell(number, new WatchEvent.Gap(membership.abridged(shown))));
    }
}
