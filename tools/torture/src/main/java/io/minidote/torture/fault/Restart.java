package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.util.List;

/// `SIGTERM`: the process finishes its requests, and ends.
public record Restart(List<String> nodes) implements Fault {

    public Restart {
        nodes = List.copyOf(nodes);
    }

    static Restart plan(Chance chance, NodeNames cast) {
        return new Restart(chance.some(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.RESTART;
    }

    @Override
    public void begin(FaultTarget arena) throws InterruptedException {
        for (var node : nodes) {
            arena.nodes().stop(node);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        for (var node : nodes) {
            arena.nodes().start(node);
        }
    }
}
