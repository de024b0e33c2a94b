package io.minidote.torture.fault;

import io.minidote.torture.environment.Broken;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The next sync of a node fails. The contents of its disk are then unknown, so the node must stop.
/// It is started again with the same disk.
record SyncFails(String node) implements Fault {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// The exit code of a node after a disk failure.
    private static final int STOPPED = 6;

    static SyncFails plan(Chance chance, NodeNames cast) {
        return new SyncFails(chance.oneOf(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.SYNC_FAILS;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow, Broken {
        arena.demandRunning(node);
        arena.nodes().expect(node, List.of(STOPPED));
        try (var _ = arena.tracers().attach(node, "fsync,fdatasync", "error=EIO")) {
            if (arena.acknowledges(node)) {
                throw new Broken(node + " acknowledges an update, and every sync fails");
            }
            arena.nodes().awaitEnd(node, PATIENCE);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        // A node that has not written since may still run; `start` does nothing then.
        arena.nodes().start(node);
    }
}
