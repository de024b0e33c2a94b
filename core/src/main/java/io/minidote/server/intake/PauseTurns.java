package io.minidote.server.intake;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Lets only one of the connected members pause for a merge in place at a time, by the mutual
/// exclusion of Ricart and Agrawala (1981).
///
/// A replica asks all of them. One that pauses answers nothing. Of two that want to pause, the one
/// with the lower name goes first. The data does not depend on any of this.
final class PauseTurns {
    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Transfers exchange;
    private final ReplicaOutput output;

    /// The names of the members that have agreed in this round. A member's successor may be known
    /// only from the state that is to be merged.
    private final Set<String> agreed = new TreeSet<>();

    private long round;
    private boolean isWanted;
    private Instant nextAsk = Instant.MIN;

    PauseTurns(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Transfers exchange,
            ReplicaOutput output) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.exchange = exchange;
        this.output = output;
        round = settings.freshCluster();
    }

    void want(boolean wanted) {
        isWanted = wanted;
        beginRound();
    }

    private void beginRound() {
        round++;
        agreed.clear();
    }

    /// Repeats the requests that are due, and returns whether all members have agreed.
    boolean ask() {
        var missing = missing();

        if (!time.steady().isBefore(nextAsk)) {
            nextAsk = time.steady().plus(settings.limits().retryAfter());
            missing.forEach(
                    member -> output.send(member.name(), new PeerMessage.AskToPause(round)));
        }
        return missing.isEmpty();
    }

    private List<ReplicaId> missing() {
        return peers.countedMembers().stream()
                .filter(member ->
                        peers.isConnected(member.name()) && !agreed.contains(member.name()))
                .toList();
    }

    /// The number of members that have not agreed, and go first.
    int ahead() {
        return (int) missing().stream().filter(this::goesFirst).count();
    }

    private boolean goesFirst(ReplicaId member) {
        return member.name().compareTo(self.name()) < 0;
    }

    void received(ReplicaId from, PeerMessage.OfPause message) {
        switch (message) {
            case PeerMessage.AskToPause(var theirs) -> {
                if (yieldsTo(from)) {
                    beginRound(); // an earlier consent of that member no longer holds
                    output.send(from.name(), new PeerMessage.MayPause(theirs));
                }
            }
            case PeerMessage.MayPause(var answered) -> {
                if (answered == round) {
                    agreed.add(from.name());
                }
            }
        }
    }

    /// A replica that catches up needs its peers, and so do its clients. `start.catch-up` limits
    /// that wait. A joining replica has no such limit, so it agrees while it fetches a state.
    private boolean yieldsTo(ReplicaId member) {
        return !life.hasEnded()
                && !(life.isCatchingUp() && life.may(Work.SERVE))
                && (isWanted ? goesFirst(member) : !life.isCatchingUp() || exchange.isFetching());
    }
}
