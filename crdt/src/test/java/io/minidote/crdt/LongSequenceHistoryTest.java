package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.RunBounds;
import io.minidote.image.Images;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of three replicas that are long enough to fill trees. Each replica has a twin,
/// which deletes elements by their names and is often rebuilt from its bytes. Both must have the
/// same bytes.
@Tag("slow")
class LongSequenceHistoryTest {

    @Test
    void rangesAndTreeShapesDoNotChangeTheState() {
        for (var seed = 0; seed < (Boolean.getBoolean("minidote.long") ? 300 : 4); seed++) {
            new Cluster<>(Sequence.TYPE, seed).run();
        }
    }

    static final class Cluster<S extends Crdt<S, O, E>, O, E> {

        private record Sent<E>(Effect effect, E twin, Stamp stamp) {}

        private final class Replica {
            private final ReplicaId id;
            private Sequence state = Sequence.EMPTY;
            private S twin = type.empty();
            private VectorClock clock = VectorClock.EMPTY;

            Replica(String name) {
                id = new ReplicaId(name, 1);
            }

            void apply(Sent<E> one) {
                state = state.apply(one.effect, one.stamp);
                twin = twin.apply(one.twin, one.stamp);
                clock = clock.with(one.stamp.dot());
            }
        }

        private final DataType<S, O, E> type;
        private final int seed;
        private final Random random;
        private final List<Replica> replicas;
        private final List<Sent<E>> sent = new ArrayList<>();

        Cluster(DataType<S, O, E> type, int seed) {
            this.type = type;
            this.seed = seed;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            replicas = Stream.of("a", "b", "c").map(name -> new Replica(name)).toList();
        }

        void run() {
            for (var step = 0; step < 80; step++) {
                var replica = replicas.get(random.nextInt(3));
                var other = replicas.get(random.nextInt(3));
                switch (random.nextInt(12)) {
                    case 0, 1, 2, 3 -> deliver(replica, other.clock);
                    case 4 -> {
                        replica.state =
                                replica.state.merge(replica.clock, other.state, other.clock);
                        replica.twin = replica.twin.merge(replica.clock, other.twin, other.clock);
                        replica.clock = replica.clock.join(other.clock);
                    }
                    case 5 -> stabilize(replica);
                    default -> work(replica);
                }
                compare(replica);
            }
            replicas.forEach(this::stabilize);
            replicas.forEach(this::stabilize);
            for (var replica : replicas) {
                compare(replica);
                assertThat(replica.state.equals(replicas.getFirst().state))
                        .as("seed %d converges", seed)
                        .isTrue();
            }
        }

        private void deliver(Replica replica, VectorClock upTo) {
            for (var one : sent) {
                if (upTo.contains(one.stamp.dot()) && !replica.clock.contains(one.stamp.dot())) {
                    replica.apply(one);
                }
            }
        }

        private void stabilize(Replica replica) {
            replicas.forEach(other -> deliver(replica, other.clock));
            var stable = VectorClock.meet(replicas.stream().map(each -> each.clock).toList());
            replica.state = replica.state.stabilize(stable);
            replica.twin = replica.twin.stabilize(stable);
        }

        private void compare(Replica replica) {
            var bytes = bytes(out -> Sequence.TYPE.writeState(replica.state, out));
            assertThat(bytes.equals(bytes(out -> type.writeState(replica.twin, out))))
                    .as("seed %d has equal bytes", seed)
                    .isTrue();
            if (random.nextInt(4) == 0) {
                replica.twin = type.readState(new CausalReader(bytes));
                replica.state = Images.reloaded(Sequence.TYPE, replica.state);
            }
            if (replica.state.runs().tree().bounds[RunBounds.DEFERRED] == 0) {
                assertThat(replica.state.awaitsStability())
                        .isEqualTo(replica.twin.awaitsStability());
            }
        }

        private static Bytes bytes(Consumer<CausalWriter> write) {
            var out = new CausalWriter();
            write.accept(out);
            return out.toBytes();
        }

        private void work(Replica replica) {
            var kind = random.nextInt(10);
            var end = -random.nextInt(2);
            var gaps = 1 + random.nextInt(2) * random.nextInt(300);
            var steps =
                    kind > 6 ? 1 : 1 + random.nextInt(1 << random.nextInt(seed % 2 == 0 ? 11 : 6));
            for (var i = 0; i < steps; i++) {
                var size = (int) replica.state.size();
                var at = random.nextInt(size + 1);
                var gap = random.nextInt(gaps);
                switch (kind) {
                    case 0, 1 -> does(replica, gap, "insert", end, element());
                    case 2, 3 -> {
                        does(replica, gap, "insert", end, element());
                        does(replica, gap, "delete", kind == 2 ? -1 - end : end, 1);
                    }
                    case 4 -> does(replica, gap, "delete", end, 1);
                    case 5, 6 -> edit(replica, at, size);
                    case 7, 8 -> does(replica, gap, "delete", at / 2, random.nextInt(size + 1));
                    default -> does(replica, gap, "reset");
                }
            }
        }

        private void edit(Replica replica, int at, int size) {
            switch (random.nextInt(seed % 3 == 0 ? 7 : 6)) {
                case 0, 1 -> does(replica, 0, "insert", at, element());
                case 2 -> does(replica, 0, "insert", at, element(), element(), element());
                case 3 ->
                        does(replica, 0, "insert_text", at, "naïve".repeat(1 + random.nextInt(3)));
                case 4 -> does(replica, 0, "delete", at, 1 + random.nextInt(8));
                case 5 -> does(replica, 0, "set", at, element());
                default ->
                        does(
                                replica,
                                0,
                                "move",
                                at,
                                1 + random.nextInt(4),
                                random.nextInt(size + 1));
            }
        }

        private String element() {
            return Integer.toString(sent.size())
                    .repeat(random.nextInt(random.nextInt(50) == 0 ? 1_500 : 4));
        }

        /// @param gap number of updates of other keys before this one
        private void does(Replica replica, int gap, String name, Object... words) {
            var level = random.nextInt(4) == 0 ? Capability.PLAIN_LEVEL : Capability.NEWEST_LEVEL;
            if (!(replica.state.prepare(parse(Sequence.TYPE, name, words), replica.id, level)
                    instanceof Prepared.Effect<Effect>(var effect))) {
                return;
            }
            var operation =
                    effect instanceof Effect.Clear
                            ? parse(type, "delete", 0, replica.state.size())
                            : parse(type, name, words);
            var twin = ((Prepared.Effect<E>) replica.twin.prepare(operation, replica.id)).effect();
            var bytes = bytes(out -> Sequence.TYPE.writeEffect(effect, out));
            if (!(effect instanceof Effect.DeleteRanges || effect instanceof Effect.Clear)) {
                assertThat(bytes).isEqualTo(bytes(out -> type.writeEffect(twin, out)));
            }
            var seen = replica.clock.with(replica.id, replica.clock.get(replica.id) + gap);
            var dot = new Dot(replica.id, seen.get(replica.id) + 1);
            var stamp = new Stamp(dot, dot, seen, new HybridTime(seen.total() + 1));
            sent.add(new Sent<>(Sequence.TYPE.readEffect(new CausalReader(bytes)), twin, stamp));
            replica.apply(sent.getLast());
        }

        private static <O> O parse(DataType<?, O, ?> type, String name, Object... words) {
            var syntax =
                    type.operations().stream()
                            .filter(each -> each.name().equals(name))
                            .findFirst()
                            .orElseThrow();
            var parsed =
                    syntax.parse()
                            .apply(
                                    Stream.of(words)
                                            .map(word -> Bytes.of(word.toString()))
                                            .toList());
            return ((Syntax.Parsed.Operation<O>) parsed).operation();
        }
    }
}
