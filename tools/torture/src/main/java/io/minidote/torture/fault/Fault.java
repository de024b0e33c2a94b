package io.minidote.torture.fault;

import io.minidote.torture.environment.Broken;
import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A fault that begins, lasts for a while, and is repaired.
public sealed interface Fault
        permits BrokenLinks,
                FlappingLinks,
                Kill,
                LoneKill,
                Restart,
                Pause,
                Wipe,
                ForgetAndReturn,
                FullDisk,
                SyncFails,
                SlowDisk,
                ClockJump,
                JoinAndLeave,
                JoinAndForget {

    FaultKind kind();

    /// The nodes that the fault affects.
    List<String> nodes();

    /// Details for the report; empty if the kind and the nodes describe the fault.
    default String detail() {
        return "";
    }

    /// The links that a fault of [FaultKind.Track#LINKS] breaks.
    default Disturbance disturbance() {
        return Disturbance.NONE;
    }

    /// @throws NotNow if the fault would itself break a promise at this moment
    /// @throws Broken if a node breaks a promise
    void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow, Broken;

    /// Lets the fault last for `time`.
    ///
    /// @throws Broken if a node has broken a promise
    default void last(FaultTarget arena, Duration time)
            throws IOException, InterruptedException, Broken {
        Thread.sleep(time);
    }

    /// Repairs the fault. The end of the run repairs the remaining damage.
    void end(FaultTarget arena) throws IOException, InterruptedException;
}
