package io.minidote.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.dots.Stamp;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.store.Layout;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VictimsTest {

    private static final Bytes BUCKET = Bytes.of("0");
    private static final int KEYS = 100;
    private static final int DELETED = 100;

    /// A table keeps the places of deleted keys until a garbage collection finds no older view.
    /// Equal runs of the simulator must not depend on that.
    @ParameterizedTest
    @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_LFU", "ALLKEYS_RANDOM"})
    void theChoiceInASmallBucketIgnoresThePlacesOfDeletedKeys(EvictionPolicy policy) {
        var collected = choices(policy, 0);

        assertThat(collected).hasSize(10);
        assertThat(choices(policy, DELETED)).isEqualTo(collected);
    }

    /// @param kept the number of deleted keys that still have their places
    private static List<Location> choices(EvictionPolicy policy, int kept) {
        var eviction = new Eviction();
        eviction.policy(policy);
        eviction.expect(KEYS + DELETED);
        var builder = Objects.in(Layout.TABLES);
        for (var i = 0; i < KEYS + kept; i++) {
            builder.put(key(i), content());
        }
        var older = builder.build();
        for (var i = KEYS; i < KEYS + kept; i++) {
            builder.put(key(i), AddWinsSet.TYPE.empty());
        }
        for (var i = 0; i < KEYS + DELETED; i++) {
            eviction.used(BUCKET, key(i).key());
        }
        var newest = builder.build();
        var data =
                new Victims.Data() {
                    @Override
                    public Objects objects() {
                        return newest;
                    }

                    @Override
                    public Slot slot(Location key) {
                        return builder.slot(key.bucket(), key.key());
                    }

                    @Override
                    public void forEachAt(Bytes bucket, int place, BiConsumer<Bytes, Slot> action) {
                        builder.forEachAt(bucket, place, action);
                    }

                    @Override
                    public List<Location> expiring(
                            long from, long upTo, int most, Predicate<Bytes> buckets) {
                        return List.of();
                    }
                };
        var victims = new Victims(eviction, data, 1);
        var chosen = new ArrayList<Location>();
        try {
            for (var i = 0; i < 10; i++) {
                chosen.addAll(
                        victims.choose(1, HybridTime.ZERO, (key, _) -> !chosen.contains(key)));
            }
        } finally {
            Reference.reachabilityFence(older);
        }
        return chosen;
    }

    private static Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> key(int number) {
        return new Key<>(BUCKET, Bytes.of("key " + number), AddWinsSet.TYPE);
    }

    private static AddWinsSet content() {
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var stamp = new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO);
        return AddWinsSet.TYPE.empty().apply(new AddWinsSet.Operation.Add(List.of(BUCKET)), stamp);
    }
}
