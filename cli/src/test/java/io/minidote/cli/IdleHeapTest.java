package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.cli.IdleHeap.FreeShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleHeapTest {
    private static final FreeShare USUAL = new FreeShare(30, 50);

    private final class RecordingHeap implements IdleHeap.Heap {
        final List<FreeShare> collections = new ArrayList<>();
        FreeShare share = USUAL;
        int compactions;

        @Override
        public void set(FreeShare share) {
            this.share = share;
        }

        @Override
        public void collect() {
            collections.add(share);
        }

        /// Its garbage must not look like load.
        @Override
        public long compact() {
            compactions++;
            allocated += 10 * IdleHeap.QUIET_BYTES;
            return 10 * IdleHeap.QUIET_BYTES;
        }
    }

    private final RecordingHeap heap = new RecordingHeap();
    private final IdleHeap idle = new IdleHeap(heap, USUAL);
    private long allocated;

    private void look(int times, long bytes) {
        for (var i = 0; i < times; i++) {
            allocated += bytes;
            idle.look(allocated);
        }
    }

    @Test
    void shortPausesChangeNothing() {
        for (var i = 0; i < 3; i++) {
            look(IdleHeap.QUIET_LOOKS - 1, 0);
            look(1, IdleHeap.QUIET_BYTES);
        }
        assertThat(heap.collections).isEmpty();
    }

    @Test
    void aHeapThatHasShrunkNoticesLoadBeforeTheNextLook() throws InterruptedException {
        assertThat(millisUntilLook(IdleHeap.QUIET_BYTES)).isEqualTo(1_000);
        look(100, 0);
        assertThat(millisUntilLook(0)).isEqualTo(1_000);
        assertThat(millisUntilLook(IdleHeap.QUIET_BYTES / 2)).isEqualTo(400);
    }

    /// @param bytes allocated during each sleep
    private long millisUntilLook(long bytes) throws InterruptedException {
        var millis = new long[1];
        idle.awaitLook(
                () -> allocated,
                time -> {
                    millis[0] += time.toMillis();
                    allocated += bytes;
                });
        return millis[0];
    }

    @Test
    void theHeapShrinksOnceAndGrowsAgainUnderLoad() {
        look(100, IdleHeap.QUIET_BYTES - 1);
        assertThat(heap.compactions).isEqualTo(IdleHeap.COMPACTIONS);
        assertThat(heap.collections).hasSize(IdleHeap.COMPACTIONS + 1).containsOnly(FreeShare.IDLE);
        heap.collections.clear();

        look(100, IdleHeap.QUIET_BYTES);
        assertThat(heap.collections).containsExactly(new FreeShare(50, 50));
        assertThat(heap.share).isEqualTo(USUAL);
    }
}
