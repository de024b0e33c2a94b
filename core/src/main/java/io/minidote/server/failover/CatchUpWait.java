package io.minidote.server.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.server.data.Contents;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.peers.Availability;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/// The wait of a replica that has been away for a [ClockRound]. After a round that took longer than
/// a barrier may, a second one covers the updates of that time. The wait is stuck if nothing
/// arrives: a replica with a full disk would wait in vain.
///
/// Members get 3 s to connect, of which a pause of this node takes at most 1 s. A connection that
/// is being set up by then gets up to 5 s more, which covers a TLS handshake with a frozen member.
final class CatchUpWait {
    /// The maximum time without progress, in greetings.
    private static final int STUCK_AFTER = 5;

    enum State {
        ADVANCING,
        COMPLETE,
        STUCK
    }

    final Instant began;
    private final Supplier<ClockRound> rounds;
    private final Contents data;
    private final Transfers exchange;
    private final Availability availability;

    private ClockRound round;
    private long missing;
    private Instant progressed;

    CatchUpWait(
            Contents data,
            Transfers exchange,
            Availability availability,
            Supplier<ClockRound> rounds) {
        this.data = data;
        this.exchange = exchange;
        this.availability = availability;
        this.rounds = rounds;
        round = rounds.get();
        began = round.began;

        progressed = round.began;
    }

    void received(ReplicaId from, PeerMessage message, long latest) {
        round.received(from, message, latest);
    }

    State step() {
        var members = availability.reachable();
        if (round.isComplete(members)) {
            if (round.began.isAfter(began)
                    || !availability.isOlder(began, 1)
                    || members.isEmpty()) {
                return State.COMPLETE;
            }
            round = rounds.get();
            progressed = round.began;
        }
        round.ask(members, availability.now());
        var lacking = round.lacking(members);
        var before = missing;
        missing = lacking.total() - data.published().clock().meet(lacking).total();
        // On a slow line an answer may arrive behind data.
        if (missing != before
                || missing > 0 && (exchange.isFetchAdvancing() || isReceiving(members))
                || isReceiving(round.silent(members))) {
            progressed = availability.now();
        }
        return availability.isOlder(progressed, STUCK_AFTER) ? State.STUCK : State.ADVANCING;
    }

    private boolean isReceiving(List<ReplicaId> members) {
        return members.stream().anyMatch(each -> exchange.isArrivingInPieces(each.name()));
    }

    String progress() {
        if (missing > 0) {
            return missing + " updates of other members are missing";
        }
        var silent = round.silent(availability.reachable());
        return silent.isEmpty()
                ? "waiting for the other members"
                : "the clocks of %s are missing".formatted(silent);
    }
}
