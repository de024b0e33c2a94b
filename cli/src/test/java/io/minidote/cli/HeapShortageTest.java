package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.doors.heap.Charges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores and moves whose nodes lack heap for a moment.
@Timeout(180)
@Tag("slow")
class HeapShortageTest {

    private static final long HEAP = 1 << 30;

    private final MemoryBudget usual = Charges.budget();
    private final AtomicInteger collections = new AtomicInteger();

    @TempDir private Path folder;
    private ShardsInTest from;
    private ShardsInTest to;

    @BeforeEach
    void start() throws IOException {
        from = ShardsInTest.serving(folder.resolve("old"), 1, 1, Map.of());
        to = ShardsInTest.serving(folder.resolve("new"), 1, 1, Map.of());
        from.call(0, 0, "RPUSH", "list", "first", "x".repeat(2 << 20), "last").orFail();
    }

    @AfterEach
    void stop() throws IOException {
        Charges.use(usual);
        from.close();
        to.close();
    }

    /// Leaves only this room to requests, until two have been refused.
    private void limitRoom(int mebibytes) {
        var used = HEAP - HEAP / 16 - (mebibytes << 20);
        Charges.use(
                new MemoryBudget(
                        new PlainHeap(
                                HEAP,
                                () -> collections.get() <= 2 ? used : 0,
                                collections::incrementAndGet)));
    }

    private boolean hasArrived() {
        return Moves.data(to.node(0, 0)).equals(Moves.data(from.node(0, 0)));
    }

    @Test
    void aRestoreRepeatsAPortionAndKeepsTheOrder() {
        var file = folder.resolve("backup").toString();
        assertThat(Said.by("backup", file, "--at", "" + from.port(0, 0)).exitCode()).isZero();
        limitRoom(5);

        var said = Said.by("restore", file, "--at", "" + to.port(0, 0));

        assertThat(said.exitCode()).as(said.err()).isZero();
        assertThat(said.err()).contains("sending them again");
        assertThat(said.out()).contains("restored 1 keys");
        assertThat(collections).hasValueGreaterThan(2);
        assertThat(hasArrived()).isTrue();
    }

    /// The source needs room for one copy of the large element, and the target for three.
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aMoveContinues(int mebibytes) throws Exception {
        limitRoom(mebibytes);
        var follower = Moves.follows(from.port(0, 0), to.port(0, 0));
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> follower.isDone() || hasArrived());
            assertThat(follower.isDone() ? follower.get() : null).isNull();
            assertThat(collections).hasValueGreaterThan(2);
            Moves.switches(from.port(0, 0), to.port(0, 0));
            assertThat(follower.get().exitCode()).isZero();
        } finally {
            follower.cancel(true);
        }
    }
}
