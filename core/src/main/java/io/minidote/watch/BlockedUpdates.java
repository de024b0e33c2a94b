package io.minidote.watch;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamEffect;
import io.minidote.replica.CallId;
import io.minidote.replica.Intent;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Updates that wait until an object exists, such as `BLPOP`, indexed by their objects.
///
/// After each transaction the requests for the changed objects are tried, the oldest first, until
/// the object is gone. So a change costs nothing for requests that wait for other objects.
///
/// On a nearly full disk or after a large backlog, a read may see an element just before a waiting
/// client takes it.
public final class BlockedUpdates {

    /// @param number ascending in the order of arrival
    /// @param until the time at which it is answered in any case
    public record Update(long number, CallId id, Intent.Outcome.Expects expects, Instant until) {}

    private static final Comparator<Update> BY_TIME =
            Comparator.comparing(Update::until).thenComparingLong(Update::number);

    private final int most;

    private final Map<CallId, Update> updates = new HashMap<>(); // never iterated
    private final TreeSet<Update> byTime = new TreeSet<>(BY_TIME);

    /// The requests by object and number; objects without requests are absent.
    private final Map<Location, Map<Key<?, ?, ?>, NavigableMap<Long, Update>>> expected =
            new LinkedHashMap<>();

    /// Changed objects whose requests have not been tried.
    private final SequencedSet<Location> touched = new LinkedHashSet<>();

    /// The next attempt of each update that is also tried without a change.
    private final Map<Update, Instant> retries = new TreeMap<>(BY_TIME);

    /// The updates that a pause holds back although their objects exist, with the test for that.
    private final Map<Update, BooleanSupplier> held =
            new TreeMap<>(Comparator.comparingLong(Update::number));

    private long next;

    /// @param most `limit.expecting-requests`
    public BlockedUpdates(int most) {
        this.most = most;
    }

    public int size() {
        return updates.size();
    }

    public boolean isFull() {
        return size() >= most;
    }

    /// True if the time of an update is over by then.
    public boolean isDue(Instant then) {
        return !byTime.isEmpty() && !byTime.getFirst().until().isAfter(then)
                || !retries.isEmpty() && !Collections.min(retries.values()).isAfter(then);
    }

    public void add(CallId id, Intent.Outcome.Expects expects, Instant now) {
        var update = new Update(next++, id, expects, now.plus(expects.atMost()));
        updates.put(id, update);
        byTime.add(update);
        waitsOn(update, expects, now);
        for (var object : expects.objects()) {
            expected.computeIfAbsent(Location.of(object), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(object, _ -> new TreeMap<>())
                    .put(update.number(), update);
        }
    }

    /// Plans the next attempt of an update that continues to wait, unless one is planned.
    ///
    /// @param outcome that of its latest attempt
    public void waitsOn(Update update, Intent.Outcome.Expects outcome, Instant now) {
        if (outcome.retry().isPositive()) {
            retries.putIfAbsent(update, now.plus(outcome.retry()));
        }
        var isHeld = outcome.isHeld();
        if (isHeld != null) {
            held.put(update, isHeld);
        }
    }

    private void touch(Update update) {
        update.expects().objects().forEach(object -> touched.add(Location.of(object)));
    }

    /// Removes and returns an update, if it waits.
    public Optional<Update> remove(CallId id) {
        var found = Optional.ofNullable(updates.get(id));
        found.ifPresent(this::remove);
        return found;
    }

    /// Removes and returns all updates.
    public List<Update> removeAll() {
        var all = List.copyOf(byTime);
        all.forEach(this::remove);
        return all;
    }

    private void remove(Update update) {
        updates.remove(update.id());
        byTime.remove(update);
        retries.remove(update);
        if (held.remove(update) != null) {
            touch(update); // the updates behind it have not been tried
        }
        for (var object : update.expects().objects()) {
            expected.computeIfPresent(
                    Location.of(object),
                    (_, here) -> {
                        here.computeIfPresent(
                                object,
                                (_, waiting) -> {
                                    waiting.remove(update.number());
                                    return waiting.isEmpty() ? null : waiting;
                                });
                        return here.isEmpty() ? null : here;
                    });
        }
    }

    /// Removes and returns the updates whose time has passed. Notes those that are to be retried.
    ///
    /// A tick begins each turn. So the updates that a pause has held are served before any request
    /// that was admitted after its end.
    public List<Update> late(Instant now) {
        for (var each = held.entrySet().iterator(); each.hasNext(); ) {
            var entry = each.next();
            if (!entry.getValue().getAsBoolean()) {
                touch(entry.getKey());
                each.remove();
            }
        }
        var late = new ArrayList<Update>();
        while (!byTime.isEmpty() && !byTime.getFirst().until().isAfter(now)) {
            late.add(byTime.getFirst());
            remove(byTime.getFirst());
        }
        for (var each = retries.entrySet().iterator(); each.hasNext(); ) {
            var retry = each.next();
            if (!retry.getValue().isAfter(now)) {
                var expects = retry.getKey().expects();
                touch(retry.getKey());
                if (expects.retry().isPositive()) {
                    retry.setValue(now.plus(expects.retry()));
                } else {
                    each.remove();
                }
            }
        }
        return late;
    }

    // --- changes

    public void delivered(List<Effect<?, ?, ?>> effects) {
        if (updates.isEmpty()) {
            return;
        }
        for (var effect : effects) {
            var location = Location.of(effect.key());
            if (expected.containsKey(location)
                    && !(effect.effect() instanceof StreamEffect change && change.isPoll())) {
                touched.add(location);
            }
        }
    }

    /// A key has expired, or fields of its hash.
    public void expired(Location location) {
        if (expected.containsKey(location)) {
            touched.add(location);
        }
    }

    /// Any object may have appeared: a state was merged, or expired keys have returned.
    public void retryAll() {
        touched.addAll(expected.keySet());
    }

    /// Tries the updates that wait for changed objects. If the first one can't use an object, the
    /// later ones can't either, because they expect the same. Only readers of a stream are all
    /// tried: they remove nothing, and each has read up to another entry. They are also tried when
    /// the stream is gone, which ends the wait of a consumer.
    ///
    /// @param isThere whether clients see the object
    /// @param answers tries an update again, and returns whether it is answered
    public void serve(Predicate<Key<?, ?, ?>> isThere, Predicate<Update> answers) {
        while (!touched.isEmpty()) {
            var here = expected.getOrDefault(touched.removeFirst(), Collections.emptyMap());
            for (var object : List.copyOf(here.keySet())) {
                if (object.type() == EntryStream.TYPE) {
                    serveEach(object, answers);
                    continue;
                }
                var first = first(object);
                while (first.isPresent() && isThere.test(object) && answers.test(first.get())) {
                    remove(first.get());
                    first = first(object);
                }
            }
        }
    }

    private void serveEach(Key<?, ?, ?> stream, Predicate<Update> answers) {
        var readers =
                expected.getOrDefault(Location.of(stream), Collections.emptyMap())
                        .getOrDefault(stream, Collections.emptyNavigableMap());
        for (var update : List.copyOf(readers.values())) {
            if (updates.containsKey(update.id()) && answers.test(update)) {
                remove(update);
            }
        }
    }

    private Optional<Update> first(Key<?, ?, ?> object) {
        return Optional.ofNullable(expected.get(Location.of(object)))
                .flatMap(here -> Optional.ofNullable(here.get(object)))
                .map(waiting -> waiting.firstEntry().getValue());
    }
}
