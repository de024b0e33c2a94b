package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.util.List;

/// Other files fill the disks of some nodes. The nodes are already serving, because a node cannot
/// start without free space.
record FullDisk(List<String> nodes) implements Fault {

    FullDisk {
        nodes = List.copyOf(nodes);
    }

    static FullDisk plan(Chance chance, NodeNames cast) {
        return new FullDisk(chance.some(cast.processes()));
    }

    @Override
    public FaultKind kind() {
        return FaultKind.FULL_DISK;
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow {
        for (var node : nodes) {
            arena.demandServing(node);
        }
        for (var node : nodes) {
            arena.disks().fill(node);
        }
    }

    @Override
    public void end(FaultTarget arena) throws IOException {
        for (var node : nodes) {
            arena.disks().makeRoom(node);
        }
    }
}
