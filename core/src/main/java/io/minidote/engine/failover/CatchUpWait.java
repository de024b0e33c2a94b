package io.minidote.engine.failover;

import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import java.time.Instant;
import java.util.List;

/// The wait of a replica that has been away for one [ClockRound]. It is stuck if nothing arrives: a
/// replica with a full disk would wait in vain.
final class CatchUpWait {
    /// The maximum time without progress, in greetings.
    private static final int STUCK_AFTER = 5;

    enum State {
        ADVANCING,
        COMPLETE,
        STUCK
    }

    final ClockRound round;
    private final ReplicaContext context;
    private final Presence presence;

    private long missing;
    private Instant progressed;

    CatchUpWait(ReplicaContext context, Presence presence, ClockRound round) {
        this.context = context;
        this.presence = presence;
        this.round = round;

        progressed = round.began;
    }

    State step() {
        var members = presence.connected();
        if (round.isComplete(members, presence.now())) {
            return State.COMPLETE;
        }
        round.ask(members, presence.now());
        var lacking = round.lacking(members);
        var before = missing;
        missing = lacking.total() - context.published().clock().meet(lacking).total();
        if (missing != before || missing > 0 && isReceiving(members)) {
            progressed = presence.now();
        }
        return presence.isOlder(progressed, STUCK_AFTER) ? State.STUCK : State.ADVANCING;
    }

    private boolean isReceiving(List<ReplicaId> members) {
        return context.stateFetcher.isAdvancing()
                || members.stream()
                        .anyMatch(each -> context.transit.isArrivingInPieces(each.name()));
    }

    String progress() {
        return missing > 0
                ? missing + " updates of other members are missing"
                : "the clocks of %s are missing".formatted(round.silent(presence.connected()));
    }
}
