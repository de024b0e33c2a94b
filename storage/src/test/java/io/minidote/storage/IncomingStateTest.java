package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class IncomingStateTest {

    /// The donor drops its file at that report.
    @Test
    void aFileIsDurableBeforeItIsReportedAsComplete() throws IOException {
        var trace = new StringBuilder();
        var disk = new TracingDisk(new ArrayDisk(), "", trace);
        var label = new IncomingState.Label(new ReplicaId("b", 2), new ReplicaId("a", 1), 7);
        var state = IncomingState.create(disk, label, 100);
        state.store(new StateChunk(StateChunk.End.STATE, 100, Bytes.of("all")));
        assertThat(state.progress(1).isComplete()).isTrue();
        assertThat(trace).endsWith("sync received.part\n  sync the folder\n");

        // The process may have ended between its last write and the sync.
        trace.setLength(0);
        assertThat(IncomingState.resume(disk, 100).progress(2).isComplete()).isTrue();
        assertThat(trace).endsWith("sync received.part\n  sync the folder\n");
    }
}
