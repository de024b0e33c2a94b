package io.minidote.torture.environment;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Admits clients to each node. A node that is about to lose its data must have none.
public final class ClientGates {

    private final Map<String, Integer> inside = new TreeMap<>();
    private final Set<String> closed = new TreeSet<>();

    private final boolean areRelayed;
    private int holds;

    /// @param areRelayed whether a node may run the commands of the clients of any other
    public ClientGates(boolean areRelayed) {
        this.areRelayed = areRelayed;
    }

    /// Enters, if the node is open.
    ///
    /// @return whether the client has entered and has to [#leave]
    public synchronized boolean enter(String node) {
        if (closed.contains(node) || areRelayed && holds > 0) {
            return false;
        }
        inside.merge(node, 1, Integer::sum);
        return true;
    }

    public synchronized void leave(String node) {
        inside.merge(node, -1, Integer::sum);
        notifyAll();
    }

    /// Admits no more clients, and waits until all have left. If clients are relayed, that holds
    /// for all nodes until [#release].
    ///
    /// @return whether all have left within `patience`
    synchronized boolean close(String node, Duration patience) throws InterruptedException {
        closed.add(node);
        holds++;
        var until = Instant.now().plus(patience);
        while (areRelayed
                ? inside.values().stream().anyMatch(clients -> clients > 0)
                : inside.getOrDefault(node, 0) > 0) {
            var left = Duration.between(Instant.now(), until).toMillis();
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }

    /// Opens the other nodes after a [#close].
    synchronized void release() {
        holds--;
    }

    synchronized boolean isOpen(String node) {
        return !closed.contains(node);
    }

    public synchronized void open(String node) {
        closed.remove(node);
    }
}
