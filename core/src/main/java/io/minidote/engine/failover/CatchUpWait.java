package io.minidote.engine.failover;

import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The wait of a replica that has been away for one [ClockRound]. It expires after
/// `start.catch-up`, or sooner if nothing arrives: a replica with a full disk would wait in vain.
final class CatchUpWait {
    /// The maximum time without progress, in greetings.
    private static final int STUCK_AFTER = 5;

    final ClockRound round;
    private final ReplicaContext context;
    private final Presence presence;
    private final Instant deadline;
    private long missing;
    private Instant progressed;

    CatchUpWait(ReplicaContext context, Presence presence, ClockRound round, Duration atMost) {
        this.context = context;
        this.presence = presence;
        this.round = round;
        deadline = presence.now().plus(atMost); // the merge of a large state is no time of waiting
        progressed = round.began;
    }

    /// @return whether the wait is over
    boolean step() {
        var members = presence.connected();
        if (round.isComplete(members, presence.now())) {
            return true;
        }
        round.ask(members, presence.now());
        var lacking = round.lacking(members);
        var before = missing;
        missing = lacking.total() - context.published().clock().meet(lacking).total();
        if (missing != before || missing > 0 && isReceiving(members)) {
            progressed = presence.now();
        }
        var isLate = !presence.now().isBefore(deadline);
        if (!isLate && !presence.isOlder(progressed, STUCK_AFTER)) {
            return false;
        }
        var cause = isLate ? "start.catch-up has passed" : "there is no progress";
        context.outbox.emit(new Action.CatchUpExpired(cause + "; " + progress()));
        return true;
    }

    private boolean isReceiving(List<ReplicaId> members) {
        return context.stateFetcher.isBusy()
                || members.stream()
                        .anyMatch(each -> context.transit.isArrivingInPieces(each.name()));
    }

    String progress() {
        return missing > 0
                ? missing + " updates of other members are missing"
                : "the clocks of %s are missing".formatted(round.silent(presence.connected()));
    }
}
