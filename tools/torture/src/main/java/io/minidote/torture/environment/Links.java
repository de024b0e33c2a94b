package io.minidote.torture.environment;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The faults of a network's links: those of link faults, and the nodes that other faults have cut
/// off.
public final class Links {

    private final Network network;
    private final List<String> everybody;
    private final SortedSet<String> alone = new TreeSet<>();
    private Disturbance wanted = Disturbance.NONE;

    public Links(Network network, List<String> everybody) {
        this.network = network;
        this.everybody = List.copyOf(everybody);
    }

    /// Replaces the faults of links. Isolated nodes stay isolated.
    public synchronized void disturb(Disturbance disturbance)
            throws IOException, InterruptedException {
        wanted = disturbance;
        tell();
    }

    /// Cuts a node off from all others, until [#back].
    public synchronized void isolate(String node) throws IOException, InterruptedException {
        alone.add(node);
        tell();
    }

    public synchronized void back(String node) throws IOException, InterruptedException {
        alone.remove(node);
        tell();
    }

    /// Repairs all links.
    synchronized void heal() throws IOException, InterruptedException {
        alone.clear();
        disturb(Disturbance.NONE);
    }

    private void tell() throws IOException, InterruptedException {
        network.disturb(wanted.isolating(alone, everybody));
    }
}
