package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.Images;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// A reset that knows what the last one has left gives the same state as one that reads all
/// entries.
class RepeatedResetsTest {

    private static final int SEEDS = 10;
    private static final int STEPS = 600;

    private record Sent<E>(E effect, Stamp stamp) {}

    private static final class Replica<S> {
        final ReplicaId id;
        S state;
        VectorClock clock = VectorClock.EMPTY;

        Replica(String name, S state) {
            id = new ReplicaId(name, 1);
            this.state = state;
        }
    }

    private static Bytes name(Random random) {
        return Bytes.of("m" + random.nextInt(random.nextBoolean() ? 4 : 80));
    }

    @Test
    void ofSets() {
        check(
                AddWinsSet.TYPE,
                _ -> new AddWinsSet.Operation.Reset(),
                random ->
                        random.nextInt(8) == 0
                                ? new AddWinsSet.Operation.Remove(List.of(name(random)))
                                : new AddWinsSet.Operation.Add(List.of(name(random))));
    }

    @Test
    void ofSortedSets() {
        check(
                ScoredSet.TYPE,
                _ -> new ScoredSet.Operation.Reset(),
                random ->
                        switch (random.nextInt(16)) {
                            case 0 -> new ScoredSet.Operation.Remove(List.of(name(random)));
                            case 1 -> new ScoredSet.Operation.Retain(List.of(name(random)));
                            case 2, 3, 4, 5, 6, 7 ->
                                    new ScoredSet.Operation.Increase(name(random), 1);
                            default ->
                                    new ScoredSet.Operation.Add(
                                            Map.of(name(random), new ScoredSet.Score(5)));
                        });
    }

    @Test
    void ofMaps() {
        check(
                RecursiveResetMap.TYPE,
                random ->
                        switch (random.nextInt(3)) {
                            case 0 -> new RecursiveResetMap.Operation.Reset();
                            case 1 -> new RecursiveResetMap.Operation.ResetWithLives();
                            default ->
                                    new RecursiveResetMap.Operation.Leave(
                                            new RecursiveResetMap.Operation.Reset(),
                                            HybridTime.ZERO);
                        },
                RepeatedResetsTest::changeOfMap);
    }

    private static RecursiveResetMap.Operation changeOfMap(Random random) {
        var name = name(random);
        var string = new Field<>(name, StringValue.TYPE);
        var life = new Expiry.Operation.Give(1_000, Optional.empty());
        return switch (random.nextInt(12)) {
            case 0 -> new RecursiveResetMap.Operation.Delete(List.of(name));
            case 1, 2, 3 -> update(new Field<>(name, Expiry.TYPE).change(life));
            case 4, 5, 6 -> update(string.change(new StringValue.Operation.Increment(1)));
            case 7 -> update(string.change(new StringValue.Operation.Assign(name)));
            default -> update(string.change(new StringValue.Operation.Assign(Bytes.of(7))));
        };
    }

    private static RecursiveResetMap.Operation update(Field.Change<?, ?, ?> change) {
        return new RecursiveResetMap.Operation.Update(change);
    }

    /// Replica a only writes. The others reset often, and get its updates seldom.
    private static <S extends Crdt<S, O, E>, O, E> void check(
            DataType<S, O, E> type, Function<Random, O> resets, Function<Random, O> changes) {
        for (var seed = 1; seed <= SEEDS; seed++) {
            var random = new Random(seed);
            var replicas = new ArrayList<Replica<S>>();
            List.of("a", "b", "c").forEach(name -> replicas.add(new Replica<>(name, type.empty())));
            var log = new ArrayList<Sent<E>>();
            for (var step = 1; step <= STEPS; step++) {
                var at = Math.max(0, random.nextInt(5) - 2);
                var replica = replicas.get(at);
                var isReset = at > 0 && random.nextInt(4) == 0;
                var operation = (isReset ? resets : changes).apply(random);
                if (replica.state.prepare(operation, replica.id, Capability.NEWEST_LEVEL)
                        instanceof Prepared.Effect<E>(var effect)) {
                    var dot = new Dot(replica.id, replica.clock.get(replica.id) + 1);
                    log.add(
                            new Sent<>(
                                    effect,
                                    new Stamp(dot, dot, replica.clock, new HybridTime(step))));
                    apply(type, replica, log.getLast());
                }
                assertThat(isReset && replica.state.exists()).as("seed %d", seed).isFalse();
                if (random.nextInt(at == 0 ? 3 : 40) == 0) {
                    var end = at == 0 ? log.size() : random.nextInt(log.size() + 1);
                    for (var sent : log.subList(0, end)) {
                        if (!replica.clock.contains(sent.stamp.dot())) {
                            apply(type, replica, sent);
                        }
                    }
                }
            }
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> void apply(
            DataType<S, O, E> type, Replica<S> replica, Sent<E> sent) {
        var before = replica.state;
        replica.state = before.apply(sent.effect, sent.stamp);
        replica.clock = replica.clock.with(sent.stamp.dot());
        if (type.removes(sent.effect)) {
            assertThat(replica.state)
                    .isEqualTo(Images.reloaded(type, before).apply(sent.effect, sent.stamp));
        }
    }
}
