package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Each sync of a node is delayed.
record SlowDisk(String node, Duration delay) implements Fault {

    private static final Duration SHORTEST = Duration.ofMillis(20);
    private static final Duration LONGEST = Duration.ofMillis(400);

    static SlowDisk plan(Chance chance, NodeNames cast) {
        return new SlowDisk(chance.oneOf(cast.processes()), chance.between(SHORTEST, LONGEST));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.SLOW_DISK;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public String detail() {
        return "%d ms a sync".formatted(delay.toMillis());
    }

    @Override
    public void begin(FaultTarget arena) throws NotNow {
        // The whole fault is in `last`, so that the process is released however the fault ends.
        arena.demandRunning(node);
    }

    @Override
    public void last(FaultTarget arena, Duration time) throws IOException, InterruptedException {
        var micros = delay.toMillis() * 1_000;
        try (var _ = arena.tracers().attach(node, "fsync,fdatasync", "delay_enter=" + micros)) {
            Thread.sleep(time);
        } catch (NotNow gone) {
            throw new IOException(gone.why(), gone);
        }
    }

    @Override
    public void end(FaultTarget arena) {
        // `last` has released the process.
    }
}
