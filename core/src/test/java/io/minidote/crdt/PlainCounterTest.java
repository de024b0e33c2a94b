package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A plain counter has the value and the bytes of the string that it stands for.
class PlainCounterTest {

    private final ReplicaNumbers numbers = new ReplicaNumbers();

    private static Dot dot(int replica, int counter) {
        return new Dot(new ReplicaId("r" + replica, 1), counter);
    }

    private static StringValue increment(StringValue string, long n, Dot dot) {
        var begins = string.adjusted().totals().begins(dot.replica());
        return string.apply(
                new StringValue.Effect.Increment(n, begins),
                new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO));
    }

    private Bytes written(StringValue string) {
        var out = new CausalWriter(numbers);
        StringValue.TYPE.writeState(string, out);
        return out.toBytes();
    }

    /// @param begins whether it is the first increment of its replica
    private record Edited(Bytes bytes, long sum, boolean begins) {}

    private Optional<Edited> plus(StringValue string, long n, Dot dot) {
        var editor = PlainEditor.ofNewest(dot, HybridTime.ZERO);
        var update = PlainUpdate.increment(Bytes.EMPTY, Bytes.EMPTY, n);
        var before = new CausalReader(string.exists() ? written(string) : Bytes.EMPTY, numbers);
        var after = new CausalWriter(numbers);
        return editor.edit(update, 0, before, after)
                ? Optional.of(new Edited(after.toBytes(), editor.result(), editor.isNew()))
                : Optional.empty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 16})
    void isTheSameAsTheString(int replicas) {
        var random = new Random(replicas);
        var string = StringValue.EMPTY;
        for (var i = 1; i < 500; i++) {
            var n = random.nextInt(1_000) - 300;
            var dot = dot(random.nextInt(replicas), i);
            var edited = plus(string, n, dot);
            string = increment(string, n, dot);
            assertThat(string.isPlainCounter()).isTrue();
            var begins = firstOf(string, dot.replica()) == i;
            assertThat(edited)
                    .contains(new Edited(written(string), string.integer().orElseThrow(), begins));
        }
    }

    private static long firstOf(StringValue string, ReplicaId replica) {
        return string.adjusted().totals().entries().stream()
                .filter(entry -> entry.origin().equals(replica))
                .findFirst()
                .orElseThrow()
                .first();
    }

    @Test
    void aSeventeenthReplicaEndsIt() {
        for (var last : new int[] {0, 5, 99}) {
            var string = increment(StringValue.EMPTY, 1, dot(10, 1));
            for (var i = 1; i < 16; i++) {
                string = increment(string, 1, dot(10 + i, i));
            }
            assertThat(string.isPlainCounter()).isTrue();
            assertThat(plus(string, 1, dot(25, 99))).isPresent();
            assertThat(plus(string, 1, dot(last, 1))).isEmpty();
            assertThat(increment(string, 1, dot(last, 1)).isPlainCounter()).isFalse();
        }
    }

    @Test
    void sumsBeyond64BitsNeedTheString() {
        var counter = increment(StringValue.EMPTY, Long.MAX_VALUE, dot(1, 1));
        assertThat(plus(counter, 1, dot(1, 2))).isEmpty();
        assertThat(plus(counter, 1, dot(2, 1))).isEmpty();
        assertThat(plus(counter, -1, dot(2, 1)).orElseThrow().sum()).isEqualTo(Long.MAX_VALUE - 1);
    }
}
