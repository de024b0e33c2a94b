package io.minidote.sim;

import io.minidote.broadcast.Role;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.edge.ShopClient;
import io.minidote.sim.random.Chance;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// The nodes: those of the beginning, and others that join and leave.
final class Nodes implements Iterable<SimulatedNode>, ShopClient.Machines {

    private final Run run;
    private final Network network;
    private final Chance chance;
    private final Subject.Maker maker;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<String> names;
    private final int most;

    /// @param replicas the number of hubs at the beginning; each knows the names of the others
    Nodes(int replicas, Run run, Network network, Chance chance, Subject.Maker maker) {
        this.run = run;
        this.network = network;
        this.chance = chance;
        this.maker = maker;
        var edges = run.roles.edges();
        most = replicas + edges.size() + Math.min(2, replicas + edges.size() - 1);
        names =
                new ArrayList<>(
                        Stream.iterate('a', letter -> (char) (letter + 1))
                                .limit(replicas)
                                .map(String::valueOf)
                                .toList());
        var all = Stream.concat(names.stream(), edges.stream()).toList();
        for (var name : all) {
            add(name, run.roles.peersOf(name, all));
        }
    }

    private SimulatedNode add(String name, List<String> peers) {
        var node = new SimulatedNode(name, peers, this, run, network, chance.split(), maker);
        if (node.isEdge()) {
            run.tell(new Event.EdgeAdded(name));
        }
        if (run.roles.isScoped(name)) {
            run.tell(new Event.ScopeGranted(name, run.roles.scopes.of(name)));
        }
        nodes.add(node);
        network.add(node);
        return node;
    }

    /// Whether no more nodes may join; a cluster of one node stays alone.
    boolean isFull() {
        return nodes.size() >= most;
    }

    /// Adds a hub that no member has heard of, and that knows the names of all other hubs.
    SimulatedNode add() {
        return add(Role.HUB);
    }

    SimulatedNode add(Role role) {
        if (!role.isEdge()) {
            names.add(String.valueOf((char) (names.getLast().charAt(0) + 1)));
        }
        var name = role.isEdge() ? run.roles.add(role) : names.getLast();
        return add(name, peersOf(name));
    }

    /// The present nodes that a node is configured with.
    List<String> peersOf(String name) {
        return run.roles.peersOf(name, nodes.stream().map(SimulatedNode::name).toList());
    }

    List<SimulatedNode> hubs() {
        return nodes.stream().filter(node -> !node.isEdge()).toList();
    }

    /// Removes a node for good.
    void remove(SimulatedNode node) {
        nodes.remove(node);
        network.remove(node);
    }

    boolean contains(SimulatedNode node) {
        return nodes.contains(node);
    }

    /// Whether a node of each of these names exists.
    boolean haveAll(Set<String> names) {
        return nodes.stream().map(SimulatedNode::name).toList().containsAll(names);
    }

    int size() {
        return nodes.size();
    }

    SimulatedNode pick(Chance chance) {
        return chance.pick(nodes);
    }

    List<SimulatedNode> without(SimulatedNode node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /// The events that are on the disks of other nodes for certain. A scoped edge is no copy of the
    /// events of others.
    VectorClock elsewhere(SimulatedNode node) {
        return without(node).stream()
                .filter(other -> !run.roles.isScoped(other.name()))
                .map(SimulatedNode::durable)
                .reduce(VectorClock.EMPTY, VectorClock::join);
    }

    @Override
    public List<String> names() {
        return stream().map(SimulatedNode::name).toList();
    }

    private SimulatedNode named(String name) {
        return stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }

    @Override
    public View published(String node) {
        return named(node).published();
    }

    @Override
    public void ask(
            String node, Event.Kind kind, BiFunction<CallId, Instant, Input.Request> request) {
        named(node)
                .ask(
                        "shops",
                        kind,
                        VectorClock.EMPTY,
                        Duration.ofSeconds(1),
                        List.of(),
                        List.of(),
                        request,
                        Asker.NOBODY);
    }

    Stream<SimulatedNode> stream() {
        return nodes.stream();
    }

    @Override
    public Iterator<SimulatedNode> iterator() {
        return List.copyOf(nodes).iterator();
    }
}
