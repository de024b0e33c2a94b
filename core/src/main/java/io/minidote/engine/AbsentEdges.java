package io.minidote.engine;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.membership.EdgeAbsences;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/// Records the [EdgeAbsences] at a hub, and forgets an edge after `edge.forget-after`.
///
/// The lowest reachable hub counts the time, as long as it hears a majority of the hubs. A minority
/// may be the side that the edges don't reach. Any hub that hears an edge ends its absence.
final class AbsentEdges {

    /// The running time is recorded this often within `edge.forget-after`, and at least each hour.
    /// A restart loses the time since the last record.
    private static final int RECORDS = 16;

    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    private final ReplicaContext context;
    private final Writer writer;
    private final Duration forgetAfter;
    private final Duration recordEvery;

    private Instant looked = Instant.EPOCH;
    private Instant nextLook = Instant.EPOCH;
    private Duration unrecorded = Duration.ZERO;

    AbsentEdges(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
        forgetAfter = context.settings.edges().forgetAfter();
        recordEvery =
                Collections.min(List.of(Durations.fraction(forgetAfter, RECORDS), LONGEST_PAUSE));
    }

    void step() {
        if (!context.peers.servesEdges() || context.time.steady().isBefore(nextLook)) {
            return;
        }
        var passed = Duration.between(looked, context.time.steady());
        looked = context.time.steady();
        nextLook = looked.plus(context.time.greetings(1));
        if (context.may(Work.MAINTAIN)) {
            var isCounting = isCounting();
            endAbsences(isCounting);
            if (isCounting) {
                // A longer time is a pause of this hub, or a time without edges.
                count(Collections.min(List.of(passed, context.time.greetings(5))));
            }
        }
    }

    private boolean isCounting() {

        return forgetAfter.isPositive()
                && context.peers.isListening()
                && context.peers.isLowestHub()
                && context.peers.hearsMajority();
    }

    private EdgeAbsences read() {
        return EdgeAbsences.of(
                context.state.get(EdgeAbsences.RUNNING), context.state.get(EdgeAbsences.ABSENT));
    }

    private void endAbsences(boolean isCounting) {
        var hears = context.peers.heard();
        Predicate<ReplicaId> isOver =
                edge -> hears.contains(edge) || isCounting && !context.membership().remains(edge);
        var absences = read();
        if (absences.has(isOver)) {
            var _ = writer.issue(absences.end(isOver)); // or at the next look
        }
    }

    private void count(Duration passed) {
        unrecorded = unrecorded.plus(passed);
        if (unrecorded.compareTo(recordEvery) < 0) {
            return;
        }
        var missed = context.membership().edges().keySet().stream().filter(this::isMissed).toList();
        if (missed.isEmpty() || writer.issue(read().advance(unrecorded, missed), 2).isEmpty()) {
            unrecorded = Duration.ZERO;
        }
        var absences = read();
        for (var edge : missed) {
            if (absences.lengthOf(edge).compareTo(forgetAfter) >= 0
                    && writer.issue(new Transaction.Forgotten(edge)).isEmpty()) {
                context.note(
                        "forgetting %s: it has been absent for edge.forget-after".formatted(edge));
            }
        }
    }

    /// Only an operator forgets an edge with neighbours. They may have seen each other's updates,
    /// and their successors would repeat these in any order.
    private boolean isMissed(ReplicaId edge) {
        var membership = context.membership();
        return membership.remains(edge)
                && !context.peers.isAlive(edge)
                && membership.siteOf(edge).stream().allMatch(it -> it.name().equals(edge.name()));
    }
}
