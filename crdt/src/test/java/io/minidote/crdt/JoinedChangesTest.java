package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three replicas push and pop in long transactions. Each applies those of the others together, and
/// has a twin that writes each effect into its trees at once.
class JoinedChangesTest {

    private record Sent(List<Effect> effects, List<Stamp> stamps) {}

    private static final class Replica {
        final ReplicaId id;
        Sequence state = Sequence.EMPTY;
        Sequence twin = Sequence.EMPTY;
        VectorClock clock = VectorClock.EMPTY;

        Replica(String name) {
            id = new ReplicaId(name, 1);
        }

        void applyToTwin(Effect effect, Stamp stamp) {
            twin = Sequence.of(twin.apply(effect, stamp).runs());
        }

        void compare(Dot latest) {
            assertThat(state.equals(twin)).as("equal after %s", latest).isTrue();
            assertThat(state.value().equals(twin.value())).as("value after %s", latest).isTrue();
            assertThat(state.view().equals(twin.value())).as("view after %s", latest).isTrue();
            assertThat(state.isUnstable()).isEqualTo(twin.isUnstable());
        }
    }

    private final List<Replica> replicas = Stream.of("a", "b", "c").map(Replica::new).toList();
    private final List<Sent> sent = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void theResultIsThatOfSingleEffects(int seed) {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        for (var step = 0; step < 60; step++) {
            var replica = replicas.get(random.nextInt(3));
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> deliver(replica, replicas.get(random.nextInt(3)).clock);
                case 3 -> stabilize(replica);
                default -> work(replica, random, seed % 3 == 0);
            }
        }
        replicas.forEach(this::stabilize);
        assertThat(replicas)
                .allMatch(it -> it.state.value().equals(replicas.getFirst().twin.value()));
    }

    /// A queue of jobs is mostly empty, and its removed runs are many.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void soIsThatOfAShortQueue(int seed) {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        var push = seed % 2;
        var withPushes = 0;
        for (var step = 0; step < 150; step++) {
            var replica = replicas.get(random.nextInt(3));
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3, 4, 5 -> deliver(replica, replicas.get(random.nextInt(3)).clock);
                case 6 -> stabilize(replica);
                default ->
                        work(
                                replica,
                                random.nextInt(40),
                                size ->
                                        operation(
                                                size > random.nextInt(3) ? 3 - push : push,
                                                size,
                                                random));
            }
            withPushes += replica.state.size() < 5 && replica.state.hasPushes() ? 1 : 0;
        }
        assertThat(withPushes).as("short queues with pushes beside the trees").isGreaterThan(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void pushesLeaveFullLeavesHoweverOftenTheyBecomeStable(int end) {
        var together = pushed(end, 23).weight();

        assertThat(together).isLessThan(pushed(end, 1).weight() * 103 / 100);
    }

    private Sequence pushed(int end, int together) {
        var id = replicas.getFirst().id;
        var list = Sequence.EMPTY;
        var clock = VectorClock.EMPTY;
        for (var i = 1; i <= 23 * 100; i++) {
            var push = Operation.Insert.elements(end, List.of(Bytes.of("element " + i)));
            var effect = ((Prepared.Effect<Effect>) list.prepare(push, id)).effect();
            var dot = new Dot(id, 2L * i);
            list = list.apply(effect, new Stamp(dot, dot, clock, new HybridTime(i)));
            clock = clock.with(id, dot.counter());
            list = i % together == 0 ? list.stabilize(clock) : list;
        }
        return list;
    }

    private void deliver(Replica replica, VectorClock upTo) {
        for (var one : sent) {
            var last = one.stamps().getLast().dot();
            if (upTo.contains(last) && !replica.clock.contains(last)) {
                replica.state = replica.state.applyAll(one.effects(), one.stamps());
                for (var i = 0; i < one.effects().size(); i++) {
                    replica.applyToTwin(one.effects().get(i), one.stamps().get(i));
                }
                replica.clock = replica.clock.with(last);
                replica.compare(last);
            }
        }
    }

    private void stabilize(Replica replica) {
        replicas.forEach(other -> deliver(replica, other.clock));
        var stable = VectorClock.meet(replicas.stream().map(each -> each.clock).toList());
        replica.state = replica.state.stabilize(stable);
        replica.twin = replica.twin.stabilize(stable);
        assertThat(replica.state.equals(replica.twin)).as("equal at %s", stable).isTrue();
    }

    private void work(Replica replica, Random random, boolean moves) {
        var habits = List.of(random.nextInt(4), random.nextInt(4));
        work(
                replica,
                random.nextInt(1 << random.nextInt(9)),
                size -> {
                    var kind =
                            random.nextInt(20) == 0
                                    ? random.nextInt(moves ? 8 : 7)
                                    : habits.get(random.nextInt(2));
                    return operation(kind, size, random);
                });
    }

    /// @param next gives the operation for a list of some size
    private void work(Replica replica, int further, LongFunction<Operation> next) {
        var one = new Sent(new ArrayList<>(), new ArrayList<>());
        for (var left = further; left >= 0; left--) {
            var operation = next.apply(replica.state.size());
            if (replica.state.prepare(operation, replica.id, Capability.NEWEST_LEVEL)
                    instanceof Prepared.Effect<Effect>(var effect)) {
                if (effect instanceof Effect.Insert) {
                    assertThat(replica.twin.prepare(operation, replica.id))
                            .isEqualTo(Prepared.as(effect));
                }
                var dot = new Dot(replica.id, replica.clock.get(replica.id) + 1);
                var stamp =
                        new Stamp(
                                dot,
                                dot,
                                replica.clock,
                                new HybridTime(sent.size() * 1000L + dot.counter()));
                replica.state = replica.state.apply(effect, stamp);
                replica.applyToTwin(effect, stamp);
                replica.clock = replica.clock.with(dot);
                one.effects().add(effect);
                one.stamps().add(stamp);
            }
        }
        if (!one.effects().isEmpty()) {
            sent.add(one);
            replica.compare(one.stamps().getLast().dot());
        }
    }

    private static Operation operation(int kind, long size, Random random) {
        var count = random.nextInt(6) == 0 ? 3 : 1;
        var elements =
                Collections.nCopies(count, Bytes.of("element number " + random.nextInt(1000)));
        var at = random.nextLong(size + 1);
        return switch (kind) {
            case 0 -> Operation.Insert.elements(0, elements);
            case 1 -> Operation.Insert.elements(-1, elements);
            case 2 -> new Operation.Delete(0, count);
            case 3 -> new Operation.Delete(-count, count);
            case 4 -> Operation.Insert.elements(at, elements);
            case 5 -> new Operation.Delete(at, 10L * count);
            case 6 -> new Operation.Set(at, elements.getFirst());
            default -> new Operation.Move(at, count, random.nextLong(size + 1));
        };
    }
}
