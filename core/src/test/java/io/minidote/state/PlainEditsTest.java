package io.minidote.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.PlainEditor;
import io.minidote.crdt.PlainUpdate;
import io.minidote.store.Layout;
import org.junit.jupiter.api.Test;

/// Increments of the bytes in a table, at the limits of a plain counter.
class PlainEditsTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private final ObjectsBuilder objects = Objects.in(Layout.TINY);
    private long counter;
    private long result;

    PlainEditsTest() {
        objects.beginLoading(BUCKET, Layout.TINY.tableFrom());
    }

    /// @return false if the increment needs the decoded object
    private boolean increment(int replica, long n) {
        var dot = new Dot(new ReplicaId("r", replica), ++counter);
        var editor = PlainEditor.ofNewest(dot, HybridTime.ZERO);
        var update = PlainUpdate.increment(BUCKET, Bytes.of("k"), n);
        if (!objects.edit(update, 0, editor)) {
            return false;
        }
        var _ = objects.putEdited(update);
        result = editor.result();
        return true;
    }

    @Test
    void aTotalMustNotOverflowEvenIfTheSumDoesNot() {
        assertThat(increment(1, -10)).isTrue();
        assertThat(increment(2, Long.MAX_VALUE)).isTrue();
        assertThat(increment(2, 1)).isFalse();
        assertThat(increment(1, 1)).isTrue();
        assertThat(result).isEqualTo(Long.MAX_VALUE - 9);
    }

    @Test
    void aPlainCounterHasSixteenReplicasAtMost() {
        for (var replica = 1; replica <= 16; replica++) {
            assertThat(increment(replica, 1)).isTrue();
        }
        assertThat(increment(17, 1)).isFalse();
        assertThat(increment(16, 1)).isTrue();
        assertThat(result).isEqualTo(17);
    }

    /// Without a view in between, a record is overwritten while its block has room.
    @Test
    void aRecordThatGrowsInItsBlockIsReadWithItsNewLength() {
        var sum = 0L;
        for (var bits = 0; bits < 60; bits++) {
            assertThat(increment(1, 1L << bits)).isTrue();
            sum += 1L << bits;
            assertThat(result).isEqualTo(sum);
        }
        var key = PlainUpdate.increment(BUCKET, Bytes.of("k"), 0).key();
        assertThat(objects.build().get(key).value()).isEqualTo(Bytes.of(sum));
    }
}
