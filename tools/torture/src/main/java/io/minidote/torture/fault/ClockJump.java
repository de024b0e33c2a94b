package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The clocks of some nodes jump, and later jump back.
record ClockJump(FaultKind kind, List<String> nodes, Duration by) implements Fault {

    /// Seconds. The clocks of two nodes differ by less than `clock.max-drift`, a minute, so that
    /// nodes follow each other.
    private static final List<Integer> NEAR = List.of(-25, -5, -1, 1, 5, 25);

    private static final List<Integer> FAR = List.of(-3_600, -100, 100, 600);

    ClockJump {
        nodes = List.copyOf(nodes);
    }

    static ClockJump near(Chance chance, NodeNames cast) {
        return plan(FaultKind.CLOCK_JUMP, NEAR, chance, cast);
    }

    /// Jumps beyond `clock.max-drift`, which other nodes do not follow. Then the timestamps of
    /// assignments no longer follow causality, and no single order of all assignments has to
    /// explain the reads.
    static ClockJump far(Chance chance, NodeNames cast) {
        return plan(FaultKind.CLOCK_FAR, FAR, chance, cast);
    }

    private static ClockJump plan(
            FaultKind kind, List<Integer> seconds, Chance chance, NodeNames cast) {
        return new ClockJump(
                kind, chance.some(cast.processes()), Duration.ofSeconds(chance.oneOf(seconds)));
    }

    @Override
    public String detail() {
        return "by %+d s".formatted(by.toSeconds());
    }

    @Override
    public void begin(FaultTarget arena) throws IOException {
        for (var node : nodes) {
            arena.clocks().set(node, by);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        for (var node : nodes) {
            arena.clocks().set(node, Duration.ZERO);
        }
    }
}
