package io.minidote.server.reports;

import static java.util.Objects.requireNonNull;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reports ahead of the regular interval, while a client waits for them. The replica of the client
/// asks its peers, and each answers as soon as it has more of the awaited clock on disk.
///
/// A lost message only costs time: the regular report follows.
public final class PromptReports {
    /// @param told the clock of the latest answer
    private record Question(VectorClock clock, VectorClock told) {}

    private final Presence peers;
    private final Times time;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final PeerReports reports;

    /// The open question of each member.
    private final Map<ReplicaId, Question> questions = new TreeMap<>();

    /// Covers all questions of this replica.
    private VectorClock asked = VectorClock.EMPTY;

    /// The same for the requests of slices, until they are repeated.
    private VectorClock askedOfHub = VectorClock.EMPTY;

    private Instant nextRequest = Instant.MIN;

    public PromptReports(
            Presence peers,
            Times time,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            PeerReports reports) {
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.reports = reports;
    }

    /// Asks the peers for their reports of a clock, as far as it is on disk here.
    public void ask(VectorClock awaited) {
        if (asked.covers(awaited) || data.hasListed()) {
            return; // after the listed frames, the next step asks for all together
        }
        var clock = awaited.meet(data.published().clock());
        if (asked.covers(clock)) {
            return;
        }
        asked = asked.join(clock);
        var question = new PeerMessage.AskForReport(clock);
        exchange.feeds()
                .forEachReporting(peer -> {
                    if (peers.isConnected(peer)
                            && !peers.serves(peer)
                            && data.membership().contains(peer)) {
                        output.send(peer.name(), question);
                    }
                });
    }

    /// A scoped edge asks its uplink for the events that clients wait for. Foreign ones would
    /// arrive only with the next greeting.
    public void askForSlices(VectorClock awaited) {
        if (!exchange.scopes().isScoped()
                || data.delivered().covers(awaited)
                || askedOfHub.covers(awaited) && time.steady().isBefore(nextRequest)) {
            return;
        }
        askedOfHub = awaited;
        nextRequest = time.steady().plus(time.retries(1));
        var request = new PeerMessage.AskForSlice(data.delivered().lacking(awaited));
        peers.uplink().ifPresent(hub -> output.send(hub.name(), request));
    }

    public void received(ReplicaId from, VectorClock clock) {
        if (data.membership().remains(from)) {
            exchange.feeds().learnt(from, clock);
            var published = data.published().clock();
            var open = questions.get(from);
            questions.put(
                    from,
                    open == null
                            ? new Question(
                                    clock, published.covers(clock) ? VectorClock.EMPTY : published)
                            : new Question(open.clock().join(clock), open.told()));
        }
    }

    /// Whether a client of a peer waits for this replica.
    public boolean isAsked() {
        return !questions.isEmpty();
    }

    /// Answers the questions for which the published view has news.
    public void answer() {
        if (questions.isEmpty()) {
            return;
        }
        var published = data.published().clock();
        for (var member : List.copyOf(questions.keySet())) {
            var open = requireNonNull(questions.remove(member));
            if (!open.told().covers(published.meet(open.clock()))) {
                reports.reportTo(List.of(member.name()));
            }
            if (!published.covers(open.clock()) && data.membership().remains(member)) {
                questions.put(member, new Question(open.clock(), published));
            }
        }
    }
}
