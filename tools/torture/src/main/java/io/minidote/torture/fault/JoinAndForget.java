package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.NotNow;
import java.io.IOException;
import java.util.List;

/// A node with an empty disk joins, serves for a while, and is destroyed; then the others forget
/// it. As with [Wipe], another node has all its updates by then.
record JoinAndForget(String node) implements Fault {

    static JoinAndForget plan(Chance chance, NodeNames cast) {
        return new JoinAndForget(cast.spare());
    }

    @Override
    public FaultKind kind() {
        return FaultKind.FORGET;
    }

    @Override
    public List<String> nodes() {
        return List.of(node);
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException, NotNow {
        arena.join(node);
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        if (!arena.forget(node)) {
            throw new IOException(node + " is still a member");
        }
    }
}
