package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.membership.Folds;
import io.minidote.membership.Upgrade;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/// A checksum of each bucket. Replicas with equal clocks have equal checksums, if both have dropped
/// metadata up to the same stable clock.
///
/// Remembered answers to requests are not included: each replica drops them by its own clock.
///
/// A key with unstable [Replacements] counts as if all events were stable. Until they are, its
/// metadata depends on the order in which they arrived.
///
/// A checksum is the sum of 128 bits of each object's SHA-256, so the order of objects does not
/// matter. Empty buckets have none.
public final class Digest {

    private Digest() {}

    /// @param stable the join of the stable clocks of the compared replicas
    public static SortedMap<Bytes, String> of(View view, VectorClock stable) {
        return of(view, stable, (_, _) -> true);
    }

    /// The same for some keys, by their buckets and names.
    public static SortedMap<Bytes, String> of(
            View view, VectorClock stable, BiPredicate<Bytes, Bytes> keys) {
        var digests = new TreeMap<Bytes, String>();
        var folds = Folds.of(view.objects().get(Folds.KEY));
        for (var bucket : view.objects().buckets()) {
            var sum = new Hasher(view.clock(), stable, folds, () -> {});
            var replaced = new Hasher(view.clock(), view.clock(), folds, () -> {});
            for (var each : view.objects().keys(bucket).entries()) {
                if (!keys.test(bucket, each.getKey())) {
                    continue;
                }
                var slot = each.getValue();
                var isReplaced = slot.get(Replacements.TYPE).stabilize(stable).value();
                var hasher = isReplaced ? replaced : sum;
                slot.forEach(bucket, each.getKey(), object -> hasher.add(object));
            }
            if (sum.objects + replaced.objects > 0) {
                digests.put(
                        bucket,
                        "%016x%016x".formatted(sum.high + replaced.high, sum.low + replaced.low));
            }
        }
        return digests;
    }

    /// Sums up the hashes of objects, without the metadata that a replica may have dropped.
    public static final class Hasher {
        private final MessageDigest sha = Fingerprint.sha256();
        private final CausalWriter out = new CausalWriter(1_024);
        private long high;
        private long low;
        private long objects;

        /// Excludes undone totals, because one replica may have dropped them before another.
        private final VectorClock clock;

        private final VectorClock stable;
        private final Set<ReplicaId> origins;

        /// The keys that go with retired replicas. One replica may have dropped them before
        /// another.
        private final Set<Bytes> ofRetired = new TreeSet<>();

        /// The same for their totals.
        private final TotalsFold fold;

        /// @param folds has at least the marks in `clock`
        /// @param betweenSteps runs after each object, and after about each KiB of a large one
        public Hasher(VectorClock clock, VectorClock stable, Folds folds, Runnable betweenSteps) {
            this.clock = clock;
            this.stable = stable;
            origins = new TreeSet<>(clock.replicas());
            fold = TotalsFold.forDigest(folds.within(clock), stable);
            fold.origins().forEach(retired -> ofRetired.addAll(Folds.keysOf(retired)));
            out.drainInto(bytes -> {
                sha.update(bytes);
                betweenSteps.run();
            });
        }

        /// The checksum of one key; 0 if it has only such metadata.
        public long hash(Bytes bucket, Bytes key, Slot slot) {
            var before = high;
            slot.forEach(bucket, key, object -> add(object));
            return (high - before) * (2L * bucket.hashCode() + 1);
        }

        private <S extends Crdt<S, O, E>, O, E> void add(Objects.Entry<S, O, E> object) {
            if (Upgrade.isAnnouncement(object.key()) && ofRetired.contains(object.key().key())) {
                return;
            }
            var type = object.key().type();
            sha.reset();
            out.truncate(0, 0);
            out.writeVarint(DataTypes.number(type));
            out.writeBytes(object.key().key());
            if (!type.writeStable(object.state(), stable, origins, clock, fold, out)) {
                return;
            }
            out.drain();
            var hash = ByteBuffer.wrap(sha.digest());
            high += hash.getLong();
            low += hash.getLong();
            objects++;
        }
    }
}
