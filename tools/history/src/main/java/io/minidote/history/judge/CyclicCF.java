package io.minidote.history.judge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The bad pattern CyclicCF: no single order of all writes contains causality and lets each reader
/// see the last of the writes that it has received.
///
/// If a transaction reads a value and has certainly seen another write of the same key, the other
/// write is the earlier one: it is in _conflict_ before the one that was read. The reason: a
/// register that keeps the newest value returns its greatest write, and one that keeps all
/// concurrent values omits only overwritten ones. Causality and conflict together must have no
/// cycle. A read of several values gives less information, and is left to [WriteCORead].
///
/// Two limits on the edges suffice: for each chain of writers, only the last write that was seen;
/// for all readers of one value, only the one that has seen most.
final class CyclicCF extends Rule {

    /// A write. For each chain that wrote the same register, `seen` has the number of its
    /// transactions that readers of the write have seen.
    private record Conflicts(Register register, int[] seen) {}

    CyclicCF() {
        super("CyclicCF", "one order of writes explains all reads", Needs.ORDER);
    }

    @Override
    void judge(Case of) {
        var graph = of.graph();
        var causal = graph.edges();
        conflicts(of)
                .forEach((value, conflicts) -> {
                    var winner = conflicts.register().writer(value.value());
                    var places = conflicts.register().places();
                    for (var i = 0; i < places.chains(); i++) {
                        var position = places.last(i, conflicts.seen()[i]);
                        if (position >= 0) {
                            var loser = of.chains().at(places.chain(i), position);
                            // A pair in causal order adds nothing. If the winner comes first, the
                            // read violates WriteCORead; if the loser does, the graph implies the
                            // edge.
                            if (loser != winner
                                    && !of.order().before(winner, loser)
                                    && !of.order().before(loser, winner)) {
                                graph.edge(loser, winner);
                            }
                        }
                    }
                });
        look(graph.edges() - causal);
        var sorted = graph.sorted();
        if (sorted.length < of.chains().size()) {
            broken(() -> witness(of, graph.cycle(sorted)));
        }
    }

    private record Value(String key, String value) {}

    private static Map<Value, Conflicts> conflicts(Case of) {
        var conflicts = new HashMap<Value, Conflicts>();
        for (var read : of.registerReads()) {
            var register = read.register();
            if (read.values().size() == 1
                    && register.writer(read.values().getFirst()) != Chains.NONE) {
                var places = register.places();
                var seen =
                        conflicts
                                .computeIfAbsent(
                                        new Value(register.key(), read.values().getFirst()),
                                        _ -> new Conflicts(register, new int[places.chains()]))
                                .seen();
                for (var i = 0; i < seen.length; i++) {
                    seen[i] =
                            Math.max(seen[i], of.order().seen(read.transaction(), places.chain(i)));
                }
            }
        }
        return conflicts;
    }

    private static Witness witness(Case of, List<Integer> cycle) {
        var story = new Story(of);
        var before = cycle.getLast();
        for (var transaction : cycle) {
            story.then(
                    transaction,
                    of.order().before(before, transaction)
                            ? story.link(before, transaction)
                            : "was read by a reader of the one above, so it is newer");
            before = transaction;
        }
        return story.witness(
                "no order of the writes explains what was read: each of these must be after the one"
                        + " above it, and %s after the last",
                story.name(cycle.getFirst()));
    }
}
