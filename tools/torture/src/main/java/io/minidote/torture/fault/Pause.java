package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.util.List;

/// `SIGSTOP`: the process is frozen without notice.
record Pause(List<String> nodes) implements Fault {

    Pause {
        nodes = List.copyOf(nodes);
    }

    static Pause plan(Chance chance, NodeNames cast) {
        return new Pause(chance.some(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.PAUSE;
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException {
        for (var node : nodes) {
            arena.nodes().signal(node, "STOP");
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        for (var node : nodes) {
            arena.nodes().signal(node, "CONT");
        }
    }
}
