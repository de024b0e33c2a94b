package io.minidote.sim;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Routing;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Status;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The sites of the nodes in a run with [Feature#SITES], and the wrong routes of one with
/// [Feature#WRONG_ROUTES].
final class Sites {
    /// Each has the sites of the first nodes as letters; a space stands for none.
    private static final List<String> LAYOUTS =
            List.of("xxy", "yxx", "xyxy", "xyxx", "xyzy", "xxy ", "xyxyx", "xxyyz");

    private static final int WRONG_PERCENT = 30;

    private final Run run;
    private final Chance chance;
    private final String layout;
    private boolean hasWrongRoutes;
    private final SortedSet<ReplicaId> replicas = new TreeSet<>();

    /// The name of the node that a status has last shown as the source of another origin.
    Optional<String> latestEntry = Optional.empty();

    Sites(Run run) {
        this.run = run;
        chance = Feature.SITES.chance(run.setup.seed());
        layout = run.has(Feature.SITES) ? chance.pick(LAYOUTS) : " ";
        hasWrongRoutes = run.has(Feature.WRONG_ROUTES);
    }

    /// Wrong routes outlast the other faults: the cluster must become quiet with them.
    void stopWrongRoutes() {
        hasWrongRoutes = false;
    }

    /// The number of nodes at the beginning. Three may become up to five.
    int nodes(int replicas) {
        return replicas < 3 ? replicas : Math.max(replicas, layout.length());
    }

    /// The site of a node; empty if it has none.
    String of(String node) {
        if (run.roles.isEdge(node)) {
            return run.roles.role(node).site();
        }
        return String.valueOf(layout.charAt(Math.floorMod(node.charAt(0) - 'a', layout.length())))
                .strip();
    }

    /// Reports a message to the checkers, and returns it as it is to arrive.
    PeerMessage pass(String to, Envelope envelope) {
        var from = envelope.from().name();
        var message = envelope.message();
        if (message instanceof PeerMessage.Updates updates
                && updates.isForwarded()
                && of(from).equals(of(to))) {
            run.tally.add(Count.UPDATES_FORWARDED);
        }
        if (run.is(Setup.Kind.ONLY_SITES)
                && !of(from).isEmpty()
                && !of(to).isEmpty()
                && !of(from).equals(of(to))) {
            run.tell(new Event.Crossed(of(from), of(to), envelope));
        }
        if (!hasWrongRoutes || !(message instanceof PeerMessage.Report report)) {
            return message;
        }
        replicas.add(envelope.from());

        if (!chance.percent(WRONG_PERCENT)) {
            return message;
        }
        run.tally.add(Count.ROUTE_ALTERED);
        var wrong = new Routing(some(), some(), some(), chance.percent(80));
        return new PeerMessage.Report(
                report.number(),
                report.base(),
                report.confirmed(),
                report.time(),
                report.greeting(),
                Optional.of(wrong),
                report.changes());
    }

    void measured(Status status) {
        status.sources()
                .forEach((origin, source) -> {
                    if (!source.equals(origin)) {
                        latestEntry = Optional.of(source.name());
                    }
                });
    }

    private SortedSet<ReplicaId> some() {
        var some = new TreeSet<>(replicas);
        some.removeIf(_ -> chance.percent(50));
        return some;
    }
}
