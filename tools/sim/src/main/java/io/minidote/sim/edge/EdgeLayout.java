package io.minidote.sim.edge;

import io.minidote.broadcast.Role;
import io.minidote.replica.EdgeSettings;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The roles of the nodes in a run. Without edges it has only hubs.
public final class EdgeLayout {
    /// The sites of the first edges; empty for an edge that is alone.
    private static final List<List<String>> SITES =
            List.of(List.of(""), List.of("", ""), List.of("s", "s"), List.of("s", "s", ""));

    /// `edge.forget-after` in runs in which an absence can last that long.
    static final Duration FORGET_SOON = Duration.ofMillis(1_500);

    /// The same in the other runs. The hubs count absences there, too.
    private static final Duration FORGET_LATE = Duration.ofDays(30);

    private final Map<String, Role> edges = new TreeMap<>();
    public final ScopeLayout scopes;
    private final Chance chance;
    private final int mostHubs;
    private final boolean forgetsSoon;

    public EdgeLayout(boolean hasEdges, ScopeLayout scopes, Chance chance) {
        this.scopes = scopes;
        this.chance = chance;
        if (hasEdges) {
            chance.pick(SITES).forEach(site -> add(Role.edge(site)));
        }
        mostHubs = hasEdges && chance.percent(30) ? (int) chance.between(1, 2) : Integer.MAX_VALUE;
        forgetsSoon = hasEdges && chance.percent(35);
    }

    /// Many rules prefer low names, so edges sort before and after the hubs.
    static String name(int number) {
        return (number % 2 == 0 ? "0e" : "ze") + number;
    }

    /// Names a new edge.
    public String add(Role role) {
        var name = name(edges.size());
        edges.put(name, role);
        return name;
    }

    /// The role of a node that joins later.
    public Role nextRole() {
        return edges.isEmpty() || chance.percent(50)
                ? Role.HUB
                : chance.pick(List.copyOf(edges.values()));
    }

    /// The number of hubs at the beginning.
    public int hubs(int replicas) {
        return Math.min(replicas, mostHubs);
    }

    /// The names of all edges so far.
    public List<String> edges() {
        return List.copyOf(edges.keySet());
    }

    public Role role(String node) {
        return edges.getOrDefault(node, Role.HUB);
    }

    public boolean isEdge(String node) {
        return edges.containsKey(node);
    }

    /// Whether two nodes have an ordinary link: they are hubs, or edges at one site.
    public boolean areLinked(String one, String other) {
        return !isEdge(one) && !isEdge(other) || role(one).sharesSiteWith(role(other));
    }

    /// Those of some nodes that a node is configured with: the hubs, and the edges of its site.
    public List<String> peersOf(String node, List<String> all) {
        return all.stream()
                .filter(other -> !other.equals(node) && (!isEdge(other) || areLinked(node, other)))
                .toList();
    }

    public boolean isScoped(String node) {
        return !scopes.of(node).isAll();
    }

    public boolean forgetsSoon() {
        return forgetsSoon;
    }

    public EdgeSettings settings(String node) {
        return new EdgeSettings(
                role(node), forgetsSoon ? FORGET_SOON : FORGET_LATE, scopes.grants());
    }
}
