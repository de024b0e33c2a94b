package io.minidote.sim.checker;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.transaction.Transaction;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// No edge delays the ordinary replies, the votes or the readiness of a hub, and no edge does a
/// hub's work.
///
/// A hub asks an edge no question that one of its waits depends on. It counts no edge among its
/// voters and clocks, and names none as the obstacle to a wait or to an operator's command.
final class HubsIgnoreEdges extends Checker {

    /// The words that precede the missing members in the refusals of `forget` and `leave`.
    private static final List<String> BEFORE_OBSTACLES =
            List.of("these are silent: ", "not everything is yet with ");

    private final Set<String> edges = new TreeSet<>();

    HubsIgnoreEdges() {
        super("hubs ignore edges");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.EdgeAdded(var node)) {
            edges.add(node);
        }
        if (edges.isEmpty()) {
            return;
        }
        switch (event) {
            case Event.SentBeyondSite(var edge, var envelope) -> sent(edge, envelope);
            case Event.Measured measured when !isEdge(measured.at()) -> counted(measured.status());
            case Event.WaitExpired wait when !isEdge(wait.at()) && !wait.kind().equals("barrier") ->
                    namesNoEdge(wait.at(), wait.why());
            case Event.Answered(var at, _, Response.Refused(var why), _) ->
                    BEFORE_OBSTACLES.stream()
                            .filter(why::contains)
                            .forEach(words -> namesNoEdge(at, why.substring(why.indexOf(words))));
            case Event.Appended(var at, var tagged)
                    when isEdge(at) && tagged.first().replica().equals(at) ->
                    issued(at, tagged);
            default -> {}
        }
    }

    private boolean isEdge(ReplicaId replica) {
        return edges.contains(replica.name());
    }

    private void sent(String edge, Envelope envelope) {
        var isAwaited =
                switch (envelope.message()) {
                    case PeerMessage.AskForClock _,
                            PeerMessage.AskForReach _,
                            PeerMessage.AskToPause _,
                            PeerMessage.AskForReport _,
                            PeerMessage.Consensus _ ->
                            true;
                    default -> false;
                };
        require(
                !isAwaited || isEdge(envelope.from()),
                "%s waits for the answer of the edge %s to %s",
                envelope.from(),
                edge,
                envelope.message());
    }

    private void counted(Status hub) {
        hasNoEdge(hub.self(), "clocks", hub.clocks().ahead().keySet());
        hub.strong().group().ifPresent(group -> hasNoEdge(hub.self(), "voters", group.voters()));
    }

    private void hasNoEdge(ReplicaId hub, String what, Collection<ReplicaId> counted) {
        check(counted.stream().noneMatch(this::isEdge), "%s counts the %s %s", hub, what, counted);
    }

    private void namesNoEdge(ReplicaId at, String obstacle) {
        check(
                Arrays.stream(obstacle.split("[^\\w-]+")).noneMatch(edges::contains),
                "%s waits for an edge: %s",
                at,
                obstacle);
    }

    /// An edge may forget itself, and the earlier replicas of its node.
    private void issued(ReplicaId edge, Tagged<Transaction> tagged) {
        var isForHubs =
                switch (tagged.payload()) {
                    case Transaction.Founded _, Transaction.Joined _, Transaction.Retired _ -> true;
                    case Transaction.Forgotten(var gone) -> !gone.name().equals(edge.name());
                    default -> false;
                };
        require(!isForHubs, "the edge %s has issued %s", edge, tagged.payload());
    }
}
