package io.minidote.eviction;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Expiry;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.store.KeyMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Chooses the keys to evict: expired ones first, then by the policy.
///
/// A cursor moves through each bucket and takes a sample of some hundred places, without reading
/// their records. The least valuable eighth of a sample is evicted before the next one is taken.
public final class Victims {

    /// The newest data.
    public interface Data {
        Objects objects();

        Slot slot(Location key);

        void forEachAt(Bytes bucket, int place, BiConsumer<Bytes, Slot> action);

        /// Keys with a deadline from `from` to `upTo`, the earliest first. A left-over expiry has a
        /// negative one.
        List<Location> expiring(long from, long upTo, int most, Predicate<Bytes> buckets);
    }

    private static final int SAMPLE = 512;

    /// Keys in a sample for each one that is evicted.
    private static final int COMPARED = 8;

    /// Maximum keys of one choice, and samples that are taken for it.
    private static final int MOST_KEYS = 128;

    private static final int MOST_SAMPLES = 64;

    /// If fewer keys than one of this number expire, a volatile policy samples the index of
    /// deadlines.
    private static final int SPARSE = 8;

    /// @param worth by its use, when the sample was taken
    /// @param rank decides between keys of equal worth
    private record Candidate(Bytes bucket, int place, long worth, long rank)
            implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return worth == other.worth
                    ? Long.compare(rank, other.rank)
                    : Long.compare(worth, other.worth);
        }
    }

    private final Eviction eviction;
    private final Data data;
    private final Map<Bytes, Long> cursors = new HashMap<>(); // never iterated
    private long nextDeadline;
    private long draws;

    private Queue<Candidate> sample = new PriorityQueue<>();

    /// Number of keys that may still be taken from the sample.
    private int quota;

    private boolean searchedLong;

    /// @param seed differs between replicas, so that they choose different keys at the same time
    public Victims(Eviction eviction, Data data, long seed) {
        this.eviction = eviction;
        this.data = data;
        draws = UseTable.scatter(seed);
    }

    /// Chooses keys that weigh about `bytes` together, or as many as one transaction should remove.
    ///
    /// @param allowed a further condition for a key
    /// @return empty if no key was found
    public List<Location> choose(long bytes, HybridTime now, BiPredicate<Location, Slot> allowed) {
        var choice = new Choice(bytes, allowed);
        for (var key : data.expiring(Long.MIN_VALUE, now.millis(), MOST_KEYS, eviction::covers)) {
            if (!choice.isComplete()) {
                var _ = choice.offer(key, data.slot(key));
            }
        }
        // More expired keys may follow, and the next choice begins with them.
        var samples = 0;
        var isEnough = !choice.keys.isEmpty();
        for (var most = 1L; !isEnough; samples++) {
            takeFromSample(choice);
            isEnough = !choice.keys.isEmpty() || samples >= most;
            if (!isEnough) {
                most = Math.min(MOST_SAMPLES, 2 + takeSample(samples > 0) / SAMPLE);
            }
        }
        searchedLong = samples > 3;
        return List.copyOf(choice.keys);
    }

    /// Whether the last choice has examined more than a thousand keys.
    public boolean searchedLong() {
        return searchedLong;
    }

    private void takeFromSample(Choice choice) {
        while (quota > 0 && !sample.isEmpty() && !choice.isComplete()) {
            var next = sample.remove();
            if (eviction.worth(UseTable.hash(next.bucket(), next.place())) <= next.worth()) {
                data.forEachAt(
                        next.bucket(),
                        next.place(),
                        (key, slot) ->
                                quota -=
                                        choice.offer(new Location(next.bucket(), key), slot)
                                                ? 1
                                                : 0);
            }
        }
    }

    private final class Choice {
        final SequencedSet<Location> keys = new LinkedHashSet<>();
        private final BiPredicate<Location, Slot> allowed;
        private long lacking;

        Choice(long lacking, BiPredicate<Location, Slot> allowed) {
            this.lacking = lacking;
            this.allowed = allowed;
        }

        boolean isComplete() {
            return lacking <= 0 || keys.size() >= MOST_KEYS;
        }

        boolean offer(Location key, Slot slot) {
            if (!isEvictable(slot) || !allowed.test(key, slot) || !keys.add(key)) {
                return false;
            }
            lacking -= slot.weight(key.key());
            eviction.forget(UseTable.hash(key.bucket(), key.key()));
            return true;
        }
    }

    /// A key is evicted as a whole, so all its content must be of types that can be reset.
    private boolean isEvictable(Slot slot) {
        var hasContent = false;
        for (var i = 0; i < slot.size(); i++) {
            if (slot.type(i) != Expiry.TYPE && slot.state(i).exists()) {
                if (!Slot.expires(slot.type(i))) {
                    return false;
                }
                hasContent = true;
            }
        }
        return hasContent
                ? !eviction.policy().onlyExpiring() || slot.deadline() != Long.MAX_VALUE
                : slot.lives();
    }

    /// Number of keys in a bucket that the policy may evict, including hidden ones.
    private long eligible(Objects objects, Bytes bucket) {
        var count = objects.count(bucket);
        return (long) objects.keys(bucket).size()
                - (eviction.policy().onlyExpiring() ? count.keys() - count.expiring() : 0);
    }

    private List<Bytes> buckets(Objects objects) {
        return objects.buckets().stream()
                .filter(bucket -> eviction.covers(bucket) && eligible(objects, bucket) > 0)
                .toList();
    }

    /// The weight of the buckets in which there are keys to evict.
    public long mostWeight() {
        var objects = data.objects();
        return buckets(objects).stream().mapToLong(bucket -> objects.keys(bucket).weight()).sum();
    }

    /// Lets the record of uses grow with the number of keys.
    public void followSize(Objects objects) {
        eviction.expect(
                objects.buckets().stream().mapToLong(bucket -> objects.keys(bucket).size()).sum());
    }

    /// @param isRetry whether the last sample had no key to evict
    /// @return the number of keys from which the sample is taken
    private long takeSample(boolean isRetry) {
        var objects = data.objects();
        var buckets = buckets(objects);
        var all = buckets.stream().mapToLong(bucket -> objects.keys(bucket).size()).sum();
        var eligible = buckets.stream().mapToLong(bucket -> eligible(objects, bucket)).sum();
        var found = new ArrayList<Candidate>(SAMPLE + buckets.size());
        var soonest = eviction.policy() == EvictionPolicy.VOLATILE_TTL;
        if (soonest || eligible * SPARSE < all) {
            sampleDeadlines(
                    soonest && !isRetry ? 0 : nextDeadline, soonest ? MOST_KEYS : SAMPLE, found);
            quota = 1 + found.size() / (soonest ? 2 : COMPARED);
        } else {
            for (var bucket : buckets) {
                var keys = objects.keys(bucket);
                // Rounded by chance, so that a key of a tiny bucket is sampled as often as any
                // other.
                var share = ((long) SAMPLE * keys.size() + draw() % all) / all;
                sampleBucket(bucket, keys, Math.min(share, keys.size()), isRetry, found);
            }
            quota = (int) (1 + found.size() * eligible / Math.max(1, all) / COMPARED);
        }
        sample = new PriorityQueue<>(found);
        return all;
    }

    private void sampleDeadlines(long from, int count, List<Candidate> found) {
        var keys = data.expiring(from, Expiry.LATEST, count, eviction::covers);
        var isRandom = eviction.policy() == EvictionPolicy.VOLATILE_RANDOM;
        keys.forEach(key ->
                found.add(
                        candidate(
                                key.bucket(),
                                (int) PersistentMap.place(key.key()),
                                isRandom ? draw() : found.size())));
        nextDeadline = keys.size() < count ? 0 : data.slot(keys.getLast()).deadline() + 1;
        if (keys.size() < count && from > 0) {
            sampleDeadlines(0, count - keys.size(), found);
        }
    }

    private void sampleBucket(
            Bytes bucket, KeyMap<Slot> keys, long count, boolean isRetry, List<Candidate> found) {
        // A deleted key keeps its place until a garbage collection. In a small bucket it is cheap
        // to leave it out, and equal runs of the simulator then evict the same keys.
        var readsAll = isRetry || keys.size() <= SAMPLE;
        var until = found.size() + count;
        long from = cursors.computeIfAbsent(bucket, _ -> draw());
        for (var lap = 0; lap < 2 && found.size() < until; lap++) {
            keys.walkPlaces(
                    lap == 0 ? from : 0,
                    place -> {
                        var worth = eviction.worth(UseTable.hash(bucket, place));
                        // An evicted key keeps its place for a moment, but has no worth.
                        if (worth > 0 && !readsAll || keys.isUsed(place)) {
                            found.add(new Candidate(bucket, place, worth, draw()));
                        }
                        return found.size() < until;
                    });
        }
        if (count > 0) {
            cursors.put(bucket, Integer.toUnsignedLong(found.getLast().place() + 1));
        }
    }

    private Candidate candidate(Bytes bucket, int place, long rank) {
        return new Candidate(bucket, place, eviction.worth(UseTable.hash(bucket, place)), rank);
    }

    /// The next of a fixed sequence of scattered numbers of 32 bits.
    private long draw() {
        return UseTable.scatter(++draws) >>> 32;
    }
}
