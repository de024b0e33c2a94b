package io.minidote.torture.environment;

import io.minidote.local.Surroundings;
import java.io.IOException;

/// The links between nodes, and their faults.
public interface Network extends AutoCloseable {

    /// Replaces all faults of the links.
    void disturb(Disturbance disturbance) throws IOException, InterruptedException;

    /// The address of a node of this network.
    String host(String node);

    /// The ports for a node.
    Ports ports(String node);

    /// The port at which other nodes reach a node.
    default int advertisedPort(String node) {
        return ports(node).peers();
    }

    record Ports(int redis, int peers) {}

    /// The command and variables that put a node's process into this network.
    Surroundings around(String node);

    /// Removes everything that was made on this machine.
    @Override
    void close() throws IOException, InterruptedException;
}
