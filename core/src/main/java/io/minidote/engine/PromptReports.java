package io.minidote.engine;

import static java.util.Objects.requireNonNull;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reports ahead of the regular interval, while a client waits for them. The replica of the client
/// asks its peers, and each answers as soon as it has more of the awaited clock on disk.
///
/// A lost message only costs time: the regular report follows.
final class PromptReports {
    /// @param told the clock of the latest answer
    private record Question(VectorClock clock, VectorClock told) {}

    private final ReplicaContext context;
    private final PeerReports reports;

    /// The open question of each member.
    private final Map<ReplicaId, Question> questions = new TreeMap<>();

    /// Covers all questions of this replica.
    private VectorClock asked = VectorClock.EMPTY;

    PromptReports(ReplicaContext context, PeerReports reports) {
        this.context = context;
        this.reports = reports;
    }

    /// Asks the peers for their reports of a clock, as far as it is on disk here.
    void ask(VectorClock awaited) {
        if (asked.covers(awaited) || context.outbox.hasListed()) {
            return; // after the listed frames, the next step asks for all together
        }
        var clock = awaited.meet(context.published().clock());
        if (asked.covers(clock)) {
            return;
        }
        asked = asked.join(clock);
        var question = new PeerMessage.AskForReport(clock);
        context.antiEntropy()
                .forEachReporting(peer -> {
                    if (context.peers.isConnected(peer)
                            && !context.peers.serves(peer)
                            && context.membership().contains(peer)) {
                        context.send(peer.name(), question);
                    }
                });
    }

    void received(ReplicaId from, VectorClock clock) {
        if (context.membership().remains(from)) {
            context.antiEntropy().learnt(from, clock);
            var published = context.published().clock();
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
    boolean isAsked() {
        return !questions.isEmpty();
    }

    /// Answers the questions for which the published view has news.
    void answer() {
        if (questions.isEmpty()) {
            return;
        }
        var published = context.published().clock();
        for (var member : List.copyOf(questions.keySet())) {
            var open = requireNonNull(questions.remove(member));
            if (!open.told().covers(published.meet(open.clock()))) {
                reports.reportTo(List.of(member.name()));
            }
            if (!published.covers(open.clock()) && context.membership().remains(member)) {
                questions.put(member, new Question(open.clock(), published));
            }
        }
    }
}
