package io.minidote.cli.init;

import io.minidote.base.Excerpt;
import io.minidote.membership.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The edges of a database. They are listed apart from the hubs, because no hub's settings name
/// them, and they share no password with the hubs.
///
/// @param edges an edge without an address is at loopback, and serves only its own device
record EdgePlan(List<Member> edges) {

    static final String FILE = "edges.txt";
    static final EdgePlan NONE = new EdgePlan(List.of());

    private static final String HEADING =
            "# The edges of this folder. Delete the line of an edge that has left or was expelled.\n";

    /// Reads the entries of `--edges`: `NAME[@HOST[:PEERS[:REDIS[:HTTP]]]][/SITE]`.
    static List<Machine> parseList(String text) {
        return Arrays.stream(text.split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .map(EdgePlan::parseEntry)
                .toList();
    }

    private static Machine parseEntry(String entry) {
        if (entry.contains("@")) {
            return Machine.parse(entry);
        }
        var parts = entry.split("/", 2);
        if (parts[0].contains(":")) {
            throw new InitRefused(
                    "'%s' is not NAME[@HOST][/SITE], such as shop17 or till1@192.168.1.11/shop17",
                    Excerpt.of(entry));
        }
        var device = Machine.parse(parts[0] + "@" + Host.LOOPBACK);
        var site = parts.length > 1 ? Machine.site(parts[1]) : "";
        return new Machine(device.name(), device.host(), List.of(), site);
    }

    /// Reads [#FILE].
    static EdgePlan parse(String text, Plan hubs) {
        var plan = new EdgePlan(Plan.parseLines(text));
        plan.check(hubs);
        return plan;
    }

    /// The text of [#FILE].
    String print() {
        return HEADING + table("# name");
    }

    String table(String corner) {
        return new Plan(0, edges).table(corner);
    }

    /// The same with those of the devices that it lacks.
    EdgePlan with(List<Machine> devices, Plan hubs) {
        var all = new ArrayList<>(edges);
        var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (var device : devices) {
            if (!names.add(device.name())) {
                throw new InitRefused(
                        "--edges has '%s' twice; each edge needs a name of its own", device.name());
            }
            var known = all.stream().filter(it -> it.name().equalsIgnoreCase(device.name()));
            known.findFirst()
                    .ifPresentOrElse(
                            edge -> requireSame(edge, device),
                            () -> all.add(assign(device, all, hubs)));
        }
        var plan = new EdgePlan(List.copyOf(all));
        plan.check(hubs);
        return plan;
    }

    /// Each site is a network of its own, so edges of different sites can have the same address.
    /// Beside hubs on loopback, all nodes share one machine.
    private static Member assign(Machine device, List<Member> edges, Plan hubs) {
        var near =
                edges.stream()
                        .filter(edge ->
                                hubs.isOnLoopback()
                                        || !edge.host().isLoopback() && isAt(edge, device.site()));
        var ports = new Ports(Stream.concat(hubs.members().stream(), near).toList(), List.of());
        ports.reserve(device);
        return ports.assign(device, 0);
    }

    private static boolean isAt(Member edge, String site) {
        return !site.isEmpty() && edge.site().equals(site);
    }

    private static void requireSame(Member edge, Machine device) {
        if (!device.site().isEmpty() && !device.site().equals(edge.site())) {
            throw new InitRefused(
                    "the folder has %s already, and the site of an edge never changes; give the edge at %s another name",
                    edge.name(), device.site());
        }
        if (!edge.name().equals(device.name())
                || !device.host().equals(Host.LOOPBACK) && !edge.host().equals(device.host())
                || !edge.ports().subList(0, device.ports().size()).equals(device.ports())) {
            throw new InitRefused(
                    "the folder has %s@%s:%d:%d already; give a further edge another name, or edit %s to move this one",
                    edge.name(), edge.host().at(edge.peers()), edge.redis(), edge.http(), FILE);
        }
    }

    private void check(Plan hubs) {
        if (edges.isEmpty()) {
            return;
        }
        if (hubs.shards() > 0 || edges.stream().anyMatch(edge -> edge.shard() > 0)) {
            throw new InitRefused(
                    "a database with shards can't have edges; use a folder without --shards");
        }
        var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.addAll(hubs.names());
        for (var edge : edges) {
            Plan.requireNoFile(edge.name());
            if (!names.add(edge.name())) {
                throw new InitRefused(
                        "'%s' would name an edge and another node; a node keeps its role, so choose another name",
                        edge.name());
            }
        }
        if (names.size() > Membership.MOST_MEMBERS) {
            throw new InitRefused(
                    "the hubs and edges would be %d, but a cluster has at most %d members; delete former edges from %s, or make a further cluster",
                    names.size(), Membership.MOST_MEMBERS, FILE);
        }
    }

    boolean has(String name) {
        return edges.stream().anyMatch(edge -> edge.name().equals(name));
    }

    /// The other edges of an edge's site.
    List<Member> neighbours(Member edge) {
        return edges.stream()
                .filter(other -> !other.equals(edge) && isAt(other, edge.site()))
                .toList();
    }
}
