package io.minidote.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashChainsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);

    private static Frame frame(long number, String text) {
        return new Frame(new Dot(A, 3 * number + 1), 3, Bytes.of(text));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 17, 1_000, 30_000})
    void aReplicaThatIsAlwaysBehindIsCompared(int lag) {
        var ahead = new HashChains();
        var behind = new HashChains();
        var reported = VectorClock.EMPTY;
        var wrong = 12_345;
        var isFound = false;
        for (var i = 0; i <= wrong + 4 * lag + 200; i++) {
            ahead.add(frame(i, "right"));
            if (i < lag) {
                continue;
            }
            var frame = frame(i - lag, i - lag == wrong ? "wrong" : "right");
            behind.add(frame);
            if (i % 100 == 0) {
                var result = ahead.compare(A, behind.after(reported).get(A));
                reported = reported.with(A, frame.last());
                result.ifPresent(
                        at -> assertThat(at.isEqual()).isEqualTo(at.counter() <= 3L * wrong));
                isFound |= result.isPresent() && !result.get().isEqual();
            }
        }
        assertThat(isFound).isTrue();
    }

    @Test
    void aChainWithoutItsBeginningTakesItFromAPeer() {
        var whole = new HashChains();
        whole.add(frame(0, "before the upgrade"));
        var late = new HashChains();
        late.merge(VectorClock.EMPTY.with(A, 3), Map.of());
        whole.add(frame(1, "after it"));
        late.add(frame(1, "after it"));
        assertThat(whole.compare(A, late.ends().get(A))).isEmpty();
        assertThat(late.compare(A, whole.ends().get(A))).isEmpty();
        assertThat(late.ends()).isEqualTo(whole.ends());
    }

    @Test
    void eachBitAndTheLengthChangeTheHash() {
        var hashes = new HashSet<Long>();
        for (var length = 0; length < 70; length++) {
            assertThat(hashes.add(Bytes.owning(new byte[length]).hash(1))).isTrue();
            assertThat(hashes.add(Bytes.owning(new byte[length]).hash(2L << 56 | 2))).isTrue();
            for (var bit = 0; bit < 8 * length; bit++) {
                var bytes = new byte[length];
                bytes[bit / 8] = (byte) (1 << bit % 8);
                assertThat(hashes.add(Bytes.owning(bytes).hash(1))).isTrue();
            }
        }
    }

    /// Snapshots and other releases have such hashes.
    @Test
    void theHashNeverChanges() {
        var chains = new HashChains();
        chains.add(frame(0, "short"));
        chains.add(frame(1, "longer than two blocks of sixteen bytes"));
        assertThat(chains.ends().get(A).marks())
                .containsExactly(new Chain.Mark(6, -8_276_507_195_696_683_833L));
    }
}
