package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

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

    private CausalWriter written(StringValue string) {
        var out = new CausalWriter(numbers);
        StringValue.TYPE.writeState(string, out);
        return out;
    }

    private CausalWriter written(PlainCounter counter) {
        var out = new CausalWriter(numbers);
        counter.write(out);
        return out;
    }

    private Optional<PlainCounter> plus(PlainCounter counter, long n, Dot dot) {
        return PlainCounter.plus(new CausalReader(written(counter).toBytes(), numbers), n, dot);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 16})
    void isTheSameAsTheString(int replicas) {
        var random = new Random(replicas);
        var string = StringValue.EMPTY;
        var counter = Optional.<PlainCounter>empty();
        for (var i = 1; i < 500; i++) {
            var n = random.nextInt(1_000) - 300;
            var dot = dot(random.nextInt(replicas), i);
            string = increment(string, n, dot);
            counter =
                    counter.isPresent()
                            ? plus(counter.get(), n, dot)
                            : Optional.of(PlainCounter.begin(n, dot));
            assertThat(string.isPlainCounter()).isTrue();
            assertThat(counter.orElseThrow().sum()).isEqualTo(string.integer().orElseThrow());
            assertThat(counter.orElseThrow().begins())
                    .isEqualTo(firstOf(string, dot.replica()) == i);
            var bytes = written(string).toBytes();
            assertThat(written(counter.orElseThrow()).toBytes()).isEqualTo(bytes);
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
            var counter = PlainCounter.begin(1, dot(10, 1));
            var string = increment(StringValue.EMPTY, 1, dot(10, 1));
            for (var i = 1; i < 16; i++) {
                counter = plus(counter, 1, dot(10 + i, i)).orElseThrow();
                string = increment(string, 1, dot(10 + i, i));
            }
            assertThat(string.isPlainCounter()).isTrue();
            assertThat(plus(counter, 1, dot(25, 99))).isPresent();
            assertThat(plus(counter, 1, dot(last, 1))).isEmpty();
            assertThat(increment(string, 1, dot(last, 1)).isPlainCounter()).isFalse();
        }
    }

    @Test
    void sumsBeyond64BitsNeedTheString() {
        var counter = PlainCounter.begin(Long.MAX_VALUE, dot(1, 1));
        assertThat(plus(counter, 1, dot(1, 2))).isEmpty();
        assertThat(plus(counter, 1, dot(2, 1))).isEmpty();
        assertThat(plus(counter, -1, dot(2, 1)).orElseThrow().sum()).isEqualTo(Long.MAX_VALUE - 1);
    }
}
