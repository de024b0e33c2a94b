package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.turn.PendingCall;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightRecorderTest {
    private final FlightRecorder recorder = new FlightRecorder();

    private WeakReference<PendingCall> recordBarrier() {
        var call = new PendingCall(_ -> {});
        recorder.record(List.of(new Input.Barrier(call)));
        return new WeakReference<>(call);
    }

    @Test
    void aBarrierDoesNotKeepItsCallerAndItsView() {
        var call = recordBarrier();
        System.gc();
        assertThat(call.refersTo(null)).isTrue();
        Reference.reachabilityFence(recorder);
    }

    @Test
    void aForwardedCommandIsRecordedByItsLength(@TempDir Path folder) throws IOException {
        var peer = new ReplicaId("b", 1);
        recorder.record(
                List.of(
                        new Input.Received(
                                new Envelope(
                                        peer,
                                        1,
                                        new PeerMessage.Strong(peer, Bytes.of("secret"))))));
        assertThat(recorder.write(folder, new IllegalStateException()))
                .content()
                .contains("6 bytes")
                .doesNotContain("secret");
    }
}
