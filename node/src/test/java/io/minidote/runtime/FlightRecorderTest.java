package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Input;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
