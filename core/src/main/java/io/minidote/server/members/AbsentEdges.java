package io.minidote.server.members;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.EdgeAbsences;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Records the [EdgeAbsences] at a hub, and forgets an edge after `edge.forget-after`.
///
/// The lowest reachable hub counts the time, as long as it hears a majority of the hubs. A minority
/// may be the side that the edges don't reach. Any hub that hears an edge ends its absence.
final class AbsentEdges implements Duty {

    /// The running time is recorded this often within `edge.forget-after`, and at least each hour.
    /// A restart loses the time since the last record.
    private static final int RECORDS = 16;

    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    /// The greetings within which the report of a connected edge arrives through other hubs.
    private static final int DETOUR = 60;

    /// A look ends absences, then records the time of the others, and then forgets edges.
    private enum Step {
        END,
        RECORD,
        FORGET
    }

    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;

    private final Duration forgetAfter;
    private final Duration recordEvery;

    private Instant looked = Instant.EPOCH;
    private Instant nextLook = Instant.EPOCH;
    private Duration unrecorded = Duration.ZERO;

    /// The progress of the latest look, and the time since the one before it.
    private Step step = Step.END;

    private Duration passed = Duration.ZERO;

    /// The missed edges that this look has yet to judge.
    private final Deque<ReplicaId> missed = new ArrayDeque<>();

    AbsentEdges(
            Settings settings,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            ReplicaOutput output) {
        this.peers = peers;
        this.knowledge = knowledge;
        this.time = time;
        this.data = data;
        this.output = output;

        forgetAfter = settings.edges().forgetAfter();
        recordEvery =
                Collections.min(List.of(Durations.fraction(forgetAfter, RECORDS), LONGEST_PAUSE));
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean repeats() {
        return true;
    }

    @Override
    public boolean look() {
        if (!peers.servesEdges() || time.steady().isBefore(nextLook)) {
            return false;
        }
        // A longer time is a pause of this hub, or a time without edges.
        passed =
                Collections.min(
                        List.of(Duration.between(looked, time.steady()), time.greetings(5)));
        looked = time.steady();
        nextLook = looked.plus(time.greetings(1));
        step = Step.END;
        missed.clear();
        return true;
    }

    @Override
    public @Nullable Due next() {
        Due due = null;
        if (step == Step.END) {
            step = Step.RECORD;
            due = endAbsences();
        }
        if (due == null && step == Step.RECORD) {
            step = Step.FORGET;
            due = recordTime();
        }
        return due == null ? forget() : due;
    }

    private @Nullable Due endAbsences() {
        var heard = peers.heard();
        var isCounting = isCounting();
        Predicate<ReplicaId> isOver =
                edge -> heard.contains(edge) || isCounting && !data.membership().remains(edge);
        var absences = read();
        return absences.has(isOver) ? new Due(absences.end(isOver)) : null;
    }

    private @Nullable Due recordTime() {
        if (!isCounting()) {
            return null;
        }
        unrecorded = unrecorded.plus(passed);
        if (unrecorded.compareTo(recordEvery) < 0) {
            return null;
        }
        data.membership().edges().keySet().stream().filter(this::isMissed).forEach(missed::add);
        if (missed.isEmpty()) {
            unrecorded = Duration.ZERO;
            return null;
        }
        return new Due(
                read().advance(unrecorded, List.copyOf(missed)),
                2,
                () -> unrecorded = Duration.ZERO);
    }

    private @Nullable Due forget() {
        if (!missed.isEmpty()) {
            var absences = read();
            missed.removeIf(edge -> absences.lengthOf(edge).compareTo(forgetAfter) < 0);
        }
        var edge = missed.poll();
        return edge == null
                ? null
                : new Due(
                        new Transaction.Forgotten(edge),
                        1,
                        () ->
                                output.note(
                                        "forgetting %s: it has been absent for edge.forget-after"
                                                .formatted(edge)));
    }

    private boolean isCounting() {

        return forgetAfter.isPositive()
                && peers.isListening()
                && peers.isLowestHub()
                && peers.hearsMajority();
    }

    private EdgeAbsences read() {
        return EdgeAbsences.of(data.get(EdgeAbsences.RUNNING), data.get(EdgeAbsences.ABSENT));
    }

    /// Only an operator forgets an edge with neighbours. They may have seen each other's updates,
    /// and their successors would repeat these in any order.
    private boolean isMissed(ReplicaId edge) {
        var membership = data.membership();
        return membership.remains(edge)
                && !peers.isAlive(edge)
                && membership.siteOf(edge).stream().allMatch(it -> it.name().equals(edge.name()))
                && (hearsEachLivingHub() || read().has(edge::equals) || trails(edge));
    }

    /// Any other hub may be the uplink of an edge, and its reports don't arrive here.
    private boolean hearsEachLivingHub() {
        return data.membership().hubs().stream()
                .allMatch(hub -> peers.hears(hub) || !peers.isAlive(hub));
    }

    /// Whether an edge lacks updates, and its report is older than a detour explains.
    private boolean trails(ReplicaId edge) {
        var report = knowledge.wholeReportOf(edge);
        return !report.clock().covers(data.delivered())
                && time.last().millis() - report.time().millis()
                        > time.greetings(DETOUR).toMillis();
    }
}
