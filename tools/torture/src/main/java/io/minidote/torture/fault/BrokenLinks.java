package io.minidote.torture.fault;

import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.Link;
import io.minidote.torture.environment.NodeNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Faulty links between nodes, for the whole time of the fault.
public record BrokenLinks(
        FaultKind kind, List<String> nodes, String detail, Disturbance disturbance)
        implements Fault {

    /// The share of partitions, in per cent, in which every node is alone.
    private static final int EVERYBODY_ALONE = 20;

    /// The share of divisions, in per cent, that keep each site together.
    private static final int WHOLE_SITES = 60;

    public BrokenLinks {
        nodes = List.copyOf(nodes);
    }

    /// Two sides that cannot reach each other, or every node alone.
    static BrokenLinks partition(Chance chance, NodeNames cast) {
        if (chance.percent(EVERYBODY_ALONE)) {
            var links = new TreeSet<Link>();
            for (var node : cast.everybody()) {
                links.addAll(between(List.of(node), without(cast.everybody(), List.of(node))));
            }
            return new BrokenLinks(
                    FaultKind.PARTITION,
                    cast.everybody(),
                    "every node alone",
                    Disturbance.cut(links));
        }
        var sides = Sides.of(chance, cast);
        return new BrokenLinks(
                FaultKind.PARTITION,
                cast.everybody(),
                sides.toString(),
                Disturbance.cut(sides.between()));
    }

    /// The link between two hub processes, of one site if possible. It is silent in both directions
    /// or in one, or it refuses connections.
    static BrokenLinks oneLink(Chance chance, NodeNames cast) {
        var one = chance.oneOf(cast.hubProcesses());
        var others = without(cast.hubProcesses(), List.of(one));
        var near = others.stream().filter(cast.neighbours(one)::contains).toList();
        var link = new Link(one, chance.oneOf(near.isEmpty() ? others : near));
        var both = List.of(link, link.back());
        return new BrokenLinks(
                FaultKind.ONE_LINK,
                List.of(one, link.to()),
                "",
                chance.oneOf(
                        List.of(
                                Disturbance.cut(both),
                                Disturbance.cut(List.of(link)),
                                Disturbance.refused(both))));
    }

    /// One side receives messages from the other, but its own do not arrive.
    static BrokenLinks oneWay(Chance chance, NodeNames cast) {
        var sides = Sides.of(chance, cast);
        return new BrokenLinks(
                FaultKind.ONE_WAY,
                cast.everybody(),
                "%s cannot reach %s"
                        .formatted(String.join(" ", sides.one()), String.join(" ", sides.other())),
                Disturbance.cut(oneWay(sides.one(), sides.other())));
    }

    /// Two sides, and one node that reaches both.
    static BrokenLinks bridge(Chance chance, NodeNames cast) {
        var middle = chance.oneOf(cast.everybody());
        var sides = Sides.of(chance, without(cast.everybody(), List.of(middle)));
        return new BrokenLinks(
                FaultKind.BRIDGE,
                cast.everybody(),
                "%s by %s".formatted(sides, middle),
                Disturbance.cut(sides.between()));
    }

    /// Each node reaches two others.
    static BrokenLinks ring(Chance chance, NodeNames cast) {
        var round = chance.shuffled(cast.everybody());
        var links = new TreeSet<Link>();
        for (var i = 0; i < round.size(); i++) {
            for (var j = 0; j < round.size(); j++) {
                var apart = Math.floorMod(i - j, round.size());
                if (apart > 1 && apart < round.size() - 1) {
                    links.add(new Link(round.get(i), round.get(j)));
                }
            }
        }
        return new BrokenLinks(
                FaultKind.RING, cast.everybody(), String.join("-", round), Disturbance.cut(links));
    }

    /// Connections between two sides are reset, and new ones are refused.
    static BrokenLinks reset(Chance chance, NodeNames cast) {
        var sides = Sides.of(chance, cast);
        return new BrokenLinks(
                FaultKind.RESET,
                cast.everybody(),
                sides.toString(),
                Disturbance.refused(sides.between()));
    }

    /// Some nodes lose part of their incoming packets.
    static BrokenLinks loss(Chance chance, NodeNames cast) {
        var at = chance.some(cast.outside());
        var links = new TreeSet<Link>();
        at.forEach(node ->
                links.addAll(oneWay(without(cast.everybody(), List.of(node)), List.of(node))));
        return new BrokenLinks(FaultKind.LOSS, at, "", Disturbance.lossy(links));
    }

    /// The links of some nodes are slow.
    static BrokenLinks slow(Chance chance, NodeNames cast) {
        var at = chance.some(cast.outside());
        return new BrokenLinks(FaultKind.SLOW_LINK, at, "", Disturbance.narrow(at));
    }

    /// Two sides, neither of them empty.
    record Sides(List<String> one, List<String> other) {

        /// Divides all nodes, often between their sites.
        static Sides of(Chance chance, NodeNames cast) {
            var all = cast.everybody();
            if (cast.sites() < 2 || !chance.percent(WHOLE_SITES)) {
                return of(chance, all);
            }
            var sites =
                    of(
                            chance,
                            all.stream()
                                    .flatMap(node -> cast.site(node).stream())
                                    .distinct()
                                    .toList());
            var one =
                    all.stream()
                            .filter(node ->
                                    cast.site(node).filter(sites.one()::contains).isPresent())
                            .toList();
            return new Sides(one, without(all, one));
        }

        static Sides of(Chance chance, List<String> all) {
            var mixed = chance.shuffled(all);
            var many = 1 + chance.below(mixed.size() - 1);
            return new Sides(
                    mixed.subList(0, many).stream().sorted().toList(),
                    mixed.subList(many, mixed.size()).stream().sorted().toList());
        }

        /// All links between the sides, in both directions.
        Collection<Link> between() {
            return BrokenLinks.between(one, other);
        }

        @Override
        public String toString() {
            return "%s | %s".formatted(String.join(" ", one), String.join(" ", other));
        }
    }

    private static List<String> without(List<String> all, List<String> some) {
        return all.stream().filter(node -> !some.contains(node)).toList();
    }

    private static List<Link> oneWay(List<String> from, List<String> to) {
        return from.stream()
                .flatMap(here -> to.stream().map(there -> new Link(here, there)))
                .toList();
    }

    private static List<Link> between(List<String> one, List<String> other) {
        var links = new ArrayList<>(oneWay(one, other));
        links.addAll(oneWay(other, one));
        return links;
    }

    @Override
    public void begin(FaultTarget arena) throws IOException, InterruptedException {
        arena.links().disturb(disturbance);
    }

    @Override
    public void end(FaultTarget arena) throws IOException, InterruptedException {
        arena.links().disturb(Disturbance.NONE);
    }
}
