package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A sequence as a single node has it: kept in a record while it is small, with updates that are
/// stable at once. It must equal the result of a replay, and show what an array would.
class SequenceFormsTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);

    private final List<Bytes> expected = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {10, 100, 3_000})
    void settledUpdatesEqualTheirReplay(int longest) {
        var random = new Random(longest);
        var list = Sequence.EMPTY;
        var replayed = Sequence.EMPTY;
        var clock = VectorClock.EMPTY;
        for (var step = 1; step <= 4_000; step++) {
            var operation = operation(random, longest);
            var effect =
                    ((Prepared.Effect<Effect>) list.prepare(operation, SELF, step % 3)).effect();
            var dot = new Dot(SELF, step);
            var stamp = new Stamp(dot, dot, clock, new HybridTime(step));
            clock = clock.with(dot);
            list = kept(list.applyStable(effect, stamp, clock));
            replayed = kept(replayed.apply(effect, stamp));
            if (step % 100 == 0) {
                replayed = replayed.stabilize(clock);
                assertThat(list).isEqualTo(replayed);
                assertThat(list.value()).isEqualTo(expected);
                var sought = element(random);
                assertThat(list.indexOf(sought, 0, list.size()))
                        .isEqualTo(expected.indexOf(sought));
                assertThat(list.lastIndexOf(sought, 0, list.size()))
                        .isEqualTo(expected.lastIndexOf(sought));
            }
        }
    }

    private static Sequence kept(Sequence list) {
        if (Sequence.TYPE.longestKept(list) == 0) {
            return list;
        }
        var out = new CausalWriter();
        Sequence.TYPE.writeKept(list, out);
        var in = new CausalReader(out.toBytes());
        var read = Sequence.TYPE.readKept(in);
        in.end();
        return read;
    }

    private static Bytes element(Random random) {
        return Bytes.of(
                Integer.toString(random.nextInt(50))
                        .repeat(random.nextInt(100) == 0 ? 400 : random.nextInt(3)));
    }

    /// A random operation, which is applied to [#expected].
    private Operation operation(Random random, int longest) {
        var size = expected.size();
        var at = random.nextInt(Math.max(1, size));
        if (size > longest && random.nextInt(4) == 0) {
            expected.clear();
            return new Operation.Reset();
        }
        if (size > longest || size > 0 && random.nextInt(5) == 0) {
            var count = size > longest ? 1 + random.nextInt(size - at) : 1;
            expected.subList(at, at + count).clear();
            return new Operation.Delete(at, count);
        }
        if (size > 0 && random.nextInt(8) == 0) {
            expected.set(at, element(random));
            return new Operation.Set(at, expected.get(at));
        }
        if (at > 0 && random.nextInt(20) == 0) {
            expected.addFirst(expected.remove(at));
            return new Operation.Move(at, 1, 0);
        }
        var index = List.of(0, at, size).get(random.nextInt(3));
        var elements =
                Stream.generate(() -> element(random)).limit(random.nextBoolean() ? 1 : 4).toList();
        expected.addAll(index, elements);
        return Operation.Insert.elements(index, elements);
    }
}
