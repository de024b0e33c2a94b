package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.util.List;

/// A node loses its disk, and starts again under the same name with an empty one.
///
/// Updates that only this disk had would be lost for ever, which no promise excludes. So clients
/// leave the node first, and its disk is wiped only after another node has all its updates.
public record Wipe(String node) implements Fault {

    static Wipe plan(Chance chance, NodeNames cast) {
        return new Wipe(chance.oneOf(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.WIPE;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow {
        arena.vacate(node, () -> arena.nodes().kill(node));
        arena.disks().wipe(node);
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        arena.nodes().start(node);
        arena.turnstiles().open(node);
    }
}
