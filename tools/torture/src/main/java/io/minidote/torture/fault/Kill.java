package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.util.List;

/// `SIGKILL`: the process ends without a cleanup.
public record Kill(List<String> nodes) implements Fault {

    public Kill {
        nodes = List.copyOf(nodes);
    }

    static Kill plan(Chance chance, NodeNames cast) {
        return new Kill(chance.some(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.KILL;
    }

    @Override
    public void begin(FaultTarget arena) throws InterruptedException {
        for (var node : nodes) {
            arena.nodes().kill(node);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        for (var node : nodes) {
            arena.nodes().start(node);
        }
    }
}
