package io.minidote.execution;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.base.LongSet;
import io.minidote.base.PersistentMap;
import io.minidote.base.SortedPairs;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// An index of keys in the order of a time at which something in them expires. Keys without such a
/// time are absent.
///
/// An entry is two numbers: the time, and the key's [address][ExpiryFront#address]. Names and exact
/// times are read from the records.
///
/// The expiry itself is a part of the key's record. Each new deadline moves the entry here, also a
/// later one. That takes 2 to 4 % of the time of sessions. An entry that stayed early could not be
/// found when its key is deleted, and key events and evictions need the exact order.
public final class KeyExpiryIndex {

    /// The time of a key without an expiry.
    static final long NONE = -2;

    /// The time of an expiry without any other object at its key. It is left over from removed
    /// content, and due at once.
    static final long LEFT_OVER = -1;

    /// Gives the time of a key.
    @FunctionalInterface
    interface Times {
        long of(Slot slot, long address);
    }

    /// A bucket with entries.
    private static final class Numbered {
        final long number;
        long entries;

        Numbered(long number) {
            this.number = number;
        }
    }

    private final Supplier<ObjectsBuilder> objects;
    private final Times times;
    private final Map<Bytes, Numbered> buckets = new HashMap<>(); // never iterated

    /// The names of the buckets by their numbers. Nearly always a number has one name.
    private final Map<Long, List<Bytes>> names = new TreeMap<>();

    private final SortedPairs entries = new SortedPairs();

    /// Expired keys that can't be removed while a member is silent; they are not in [#entries].
    private final SortedPairs deferred = new SortedPairs();

    /// The keys in [#deferred] that are deferred only until a time, by that time.
    private final SortedPairs deferredUntil = new SortedPairs();

    KeyExpiryIndex(Supplier<ObjectsBuilder> objects, Times times) {
        this.objects = objects;
        this.times = times;
    }

    public boolean isEmpty() {
        return buckets.isEmpty();
    }

    /// Changes the time of a key, and resumes it.
    void move(Location location, long from, long to) {
        var bucket = bucketOf(location.bucket());
        var address = address(bucket, location);
        if (from != NONE) {
            bucket.entries--;
            Invariant.check(bucket.entries >= 0, "a key leaves an index of expiries that lacks it");
            if (deferred.isEmpty()) {
                entries.removeSoon(from, address);
            } else if (!entries.remove(from, address)
                    && deferred.remove(from, address)
                    && deferred.isEmpty()) {
                deferredUntil.clear();
            }
        }
        if (to != NONE) {
            bucket.entries++;
            entries.add(to, address);
        } else if (bucket.entries == 0) {
            buckets.remove(location.bucket());
            var sharing = requireNonNull(names.get(bucket.number));
            sharing.remove(location.bucket());
            if (sharing.isEmpty()) {
                names.remove(bucket.number);
            }
        }
    }

    /// Adds one of many keys of a saved state.
    void enter(Bytes name, int place, long time) {
        var bucket = bucketOf(name);
        bucket.entries++;
        entries.addSoon(time, address(bucket, place));
    }

    /// Does the work that [#enter] has left to the next query.
    void settle() {
        entries.settle();
    }

    /// Checks that it has an entry for each of all keys that has a time, and no other entry.
    void audit(Map<Location, Slot> all) {
        var indexed = new ArrayList<List<Long>>();
        entries.walk(LEFT_OVER, (time, address) -> indexed.add(List.of(time, address)));
        deferred.walk(LEFT_OVER, (time, address) -> indexed.add(List.of(time, address)));
        all.forEach((location, slot) -> {
            var address =
                    ExpiryFront.address(
                            PersistentMap.place(location.bucket()),
                            (int) PersistentMap.place(location.key()));
            var time = times.of(slot, address);
            Invariant.check(
                    time == NONE || indexed.remove(List.of(time, address)),
                    "%s expires at %s, but the index lacks that",
                    location,
                    time);
        });
        Invariant.check(indexed.isEmpty(), "the index has expiries of no key: %s", indexed);
    }

    private Numbered bucketOf(Bytes name) {
        var bucket = buckets.get(name);
        return bucket == null ? add(name) : bucket;
    }

    private Numbered add(Bytes name) {
        var number = PersistentMap.place(name);
        names.computeIfAbsent(number, _ -> new ArrayList<>(1)).add(name);
        var bucket = new Numbered(number);
        buckets.put(name, bucket);
        return bucket;
    }

    private static long address(Numbered bucket, Location location) {
        return address(bucket, (int) PersistentMap.place(location.key()));
    }

    private static long address(Numbered bucket, int place) {
        return ExpiryFront.address(bucket.number, place);
    }

    private long address(Location location) {
        return address(requireNonNull(buckets.get(location.bucket())), location);
    }

    /// Ignores an expired key until its time changes, or until [#resume].
    public void defer(Location location) {
        var address = address(location);
        var time = times.of(objects.get().slot(location.bucket(), location.key()), address);
        if (entries.remove(time, address)) {
            deferred.add(time, address);
        }
    }

    /// Defers a key, which [#resumeUpTo] resumes at `millis`.
    public void defer(Location location, long millis) {
        defer(location);
        deferredUntil.add(millis, address(location));
    }

    /// Resumes the earliest `most` keys, and returns whether others are left.
    public boolean resume(int most) {
        var left = new int[] {most};
        deferred.drain(
                Long.MAX_VALUE,
                (time, address) -> {
                    entries.add(time, address);
                    return --left[0] > 0;
                });
        if (deferred.isEmpty()) {
            deferredUntil.clear();
        }
        return hasDeferred();
    }

    /// Resumes all keys if one of them has not expired by `millis`.
    void resumeIfAnyAfter(long millis) {
        if (deferred.ceiling(millis + 1) != Long.MAX_VALUE) {
            var _ = resume(Integer.MAX_VALUE);
        }
    }

    /// Resumes the keys that were deferred until `millis` or earlier, at most [ExpiryIndex#STEP].
    public void resumeUpTo(long millis) {
        var left = new int[] {ExpiryIndex.STEP};
        deferredUntil.drain(
                millis,
                (_, address) -> {
                    if (!resume(LEFT_OVER, address)) {
                        for (var bucket : bucketsAt(address)) {
                            objects.get()
                                    .forEachAt(
                                            bucket,
                                            (int) address,
                                            (_, slot) -> resume(times.of(slot, address), address));
                        }
                    }
                    return --left[0] > 0;
                });
    }

    private List<Bytes> bucketsAt(long address) {
        return names.getOrDefault(address >>> Integer.SIZE, List.of());
    }

    private boolean resume(long time, long address) {
        var isDeferred = deferred.remove(time, address);
        if (isDeferred) {
            entries.add(time, address);
        }
        return isDeferred;
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /// Whether a key expires up to `millis`, or is deferred only until then.
    public boolean isAnyDue(long millis) {
        return entries.ceiling(LEFT_OVER) <= millis || deferredUntil.ceiling(0) <= millis;
    }

    /// Whether a key with content, also a deferred one, expires up to `millis`.
    boolean hasEnded(long millis) {
        return entries.ceiling(0) <= millis || deferred.ceiling(0) <= millis;
    }

    /// The next expiry after `millis`.
    public OptionalLong after(long millis) {
        var next = entries.ceiling(millis + 1);
        return next == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(next);
    }

    /// The keys that expire up to `millis`, the earliest first, at most `most`.
    public List<Location> upTo(long millis, int most) {
        return entries.ceiling(LEFT_OVER) > millis
                ? List.of()
                : find(entries, LEFT_OVER, millis, most, _ -> true);
    }

    /// The keys of some buckets with a time from `from` to `upTo`: the deferred ones, then the
    /// earliest others.
    public List<Location> withDeferred(long from, long upTo, int most, Predicate<Bytes> wanted) {
        if (names.values().stream().flatMap(List::stream).noneMatch(wanted)) {
            return List.of();
        }
        var found = find(deferred, from, upTo, most, wanted);
        found.addAll(find(entries, from, upTo, most - found.size(), wanted));
        return found;
    }

    private List<Location> find(
            SortedPairs among, long from, long upTo, int most, Predicate<Bytes> wanted) {
        var found = new ArrayList<Location>();
        new Search(ExpiryFront.at(upTo), most, wanted, (location, _) -> found.add(location))
                .run(among, ExpiryFront.at(from - 1));
        return found;
    }

    /// The front at `millis`, or a paused one if more than `most` entries lie between `from` and
    /// it.
    public ExpiryFront reach(ExpiryFront from, long millis, int most) {
        var walk =
                new SortedPairs.Visitor() {
                    ExpiryFront reached = ExpiryFront.at(millis);
                    int left = most;
                    long lastTime;
                    long lastAddress;

                    @Override
                    public boolean visit(long time, long address) {
                        if (time <= millis && left == 0) {
                            reached = ExpiryFront.paused(lastTime, lastAddress);
                        }
                        lastTime = time;
                        lastAddress = address;
                        return time <= millis && left-- > 0;
                    }
                };
        walk(entries, from, walk);
        return walk.reached;
    }

    private static void walk(SortedPairs among, ExpiryFront after, SortedPairs.Visitor visitor) {
        if (after.isPaused()) {
            among.walk(after.millis(), after.last() + 1, visitor);
        } else {
            among.walk(after.millis() + 1, visitor);
        }
    }

    /// Passes the keys that expire after `from` and up to `upTo` to `action`, which must not change
    /// objects.
    public void forEachBetween(
            ExpiryFront from, ExpiryFront upTo, BiConsumer<Location, Slot> action) {
        if (from.isBefore(upTo) && entries.ceiling(from.common() + 1) <= upTo.millis()) {
            new Search(upTo, Integer.MAX_VALUE, _ -> true, action).run(entries, from);
        }
    }

    /// The same for the first `most` entries up to `millis`.
    ///
    /// @return the front to continue from
    public ExpiryFront advance(
            ExpiryFront from, long millis, int most, BiConsumer<Location, Slot> action) {
        var upTo = reach(from, millis, most);
        forEachBetween(from, upTo, action);
        return upTo;
    }

    /// The same for the keys of [#upTo], without those that are only [left over][Leftovers].
    public void forEachUpTo(long millis, int most, BiConsumer<Location, Slot> action) {
        if (entries.ceiling(0) <= millis) {
            new Search(ExpiryFront.at(millis), most, _ -> true, action)
                    .run(entries, ExpiryFront.at(LEFT_OVER));
        }
    }

    /// Reads the records of entries, several at a time. Keys that share a place are found together,
    /// with the earliest of them.
    private final class Search {

        private static final int TOGETHER = 32;

        private record Entry(long time, Bytes bucket, long address) {}

        private final ExpiryFront upTo;
        private final Predicate<Bytes> wanted;
        private final BiConsumer<Location, Slot> action;
        private final LongSet visited = new LongSet();
        private final List<Entry> coming = new ArrayList<>();
        private int left;

        Search(
                ExpiryFront upTo,
                int most,
                Predicate<Bytes> wanted,
                BiConsumer<Location, Slot> action) {
            this.upTo = upTo;
            left = most;
            this.wanted = wanted;
            this.action = action;
        }

        void run(SortedPairs among, ExpiryFront after) {
            walk(
                    among,
                    after,
                    (time, address) -> time <= upTo.millisOf(address) && visit(time, address));
            read();
        }

        private boolean visit(long time, long address) {
            for (var bucket : visited.contains(address) ? List.<Bytes>of() : bucketsAt(address)) {
                if (wanted.test(bucket)) {
                    visited.add(address);
                    coming.add(new Entry(time, bucket, address));
                    objects.get().expect(bucket, (int) address);
                }
            }
            if (coming.size() >= Math.min(left, TOGETHER)) {
                read();
            }
            return left > 0;
        }

        private void read() {
            if (coming.isEmpty()) {
                return;
            }
            objects.get().fetch();
            for (var entry : coming) {
                objects.get()
                        .forEachAt(
                                entry.bucket(),
                                (int) entry.address(),
                                (key, slot) -> pass(entry, key, slot));
            }
            coming.clear();
        }

        private void pass(Entry entry, Bytes key, Slot slot) {
            var own = times.of(slot, entry.address());
            if (own >= entry.time() && own <= upTo.millisOf(entry.address()) && left > 0) {
                left--;
                action.accept(new Location(entry.bucket(), key), slot);
            }
        }
    }
}
