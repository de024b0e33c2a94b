package io.minidote.server;

import io.minidote.broadcast.Role;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The links of a [Cluster] with edges: hubs reach each other, and an edge reaches its site and at
/// most one hub.
final class EdgeLinks {

    final Cluster cluster;
    private final Map<String, String> uplinks = new TreeMap<>();

    /// Starts the hubs of a new cluster.
    EdgeLinks(Cluster cluster) {
        this.cluster = cluster;
        cluster.fate =
                message -> exists(message.from(), message.to()) ? List.of(message) : List.of();
        cluster.introduce(cluster.machines.keySet().toArray(String[]::new));
        pass(3_000);
    }

    private Role role(String name) {
        return cluster.roles.getOrDefault(name, Role.HUB);
    }

    boolean exists(String from, String to) {
        return !role(from).isEdge() && !role(to).isEdge()
                || role(from).sharesSiteWith(role(to))
                || to.equals(uplinks.get(from))
                || from.equals(uplinks.get(to));
    }

    /// Starts an empty edge, and gives it the time to join through a hub.
    Machine add(String edge, String site, String hub) {
        cluster.roles.put(edge, Role.edge(site));
        cluster.wipe(edge, cluster.machines.size() + 1);
        connect(edge, hub);
        introduce(edge);
        pass(7_000);
        return cluster.machine(edge);
    }

    void connect(String edge, String hub) {
        disconnect(edge);
        uplinks.put(edge, hub);
        cluster.introduce(edge, hub);
    }

    void disconnect(String edge) {
        var hub = uplinks.remove(edge);
        if (hub != null) {
            cluster.machine(edge).step(new Input.Disconnected(hub));
            cluster.machine(hub).step(new Input.Disconnected(edge));
        }
    }

    /// Starts a node again, and reports its links.
    void restart(Machine machine) {
        machine.restart();
        introduce(machine.id.name());
    }

    void introduce(String name) {
        for (var other : cluster.machines.keySet()) {
            if (!other.equals(name) && exists(name, other) && !cluster.cut.contains(name + other)) {
                cluster.introduce(name, other);
            }
        }
    }

    void pass(long millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            cluster.pass(100);
        }
    }
}
