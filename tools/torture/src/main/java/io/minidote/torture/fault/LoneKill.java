package io.minidote.torture.fault;

import io.minidote.local.NodeProcess;
import io.minidote.torture.environment.Broken;
import io.minidote.torture.environment.Burst;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A node is cut off from all others, continues to accept updates, and is killed while it
/// acknowledges many. It is started again before its links are repaired. Its acknowledged updates
/// are only on its own disk, so an update that it acknowledged before the write would be lost for
/// ever.
record LoneKill(String node) implements Fault {

    private static final Duration BURST = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    static LoneKill plan(Chance chance, NodeNames cast) {
        return new LoneKill(chance.oneOf(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.LONE_KILL;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow {
        arena.demandServing(node);
        arena.links().isolate(node);
    }

    @Override
    public void last(FaultTarget arena, Duration time)
            throws IOException, InterruptedException, Broken {
        Thread.sleep(time);
        var burst = Burst.at(arena.nodes().place(node));
        burst.awaitMany(BURST);
        arena.nodes().kill(node);
        burst.await();
        arena.nodes().start(node);
        var started = arena.nodes().running(node);
        if (started.isEmpty()) {
            throw new IOException(node + " has ended, so its losses are unknown");
        }
        try {
            started.get().awaitServing(PATIENCE);
        } catch (NodeProcess.NodeFailed failed) {
            throw new Broken("alone, " + failed.getMessage());
        }
        var lacking = burst.lacking();
        if (!lacking.isEmpty()) {
            throw new Broken(
                    "%s was killed while cut off, and lost acknowledged updates: %s"
                            .formatted(node, lacking.getFirst()));
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        // Needed if the node was not killed, or did not start again.
        arena.nodes().start(node);
        arena.links().back(node);
    }
}
