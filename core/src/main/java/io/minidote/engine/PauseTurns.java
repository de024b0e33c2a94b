package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.life.Work;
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
    private final ReplicaContext context;

    /// The names of the members that have agreed in this round. A member's successor may be known
    /// only from the state that is to be merged.
    private final Set<String> agreed = new TreeSet<>();

    private long round;
    private boolean isWanted;
    private Instant nextAsk = Instant.MIN;

    PauseTurns(ReplicaContext context) {
        this.context = context;
        round = context.settings.freshCluster();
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

        if (!context.time.steady().isBefore(nextAsk)) {
            nextAsk = context.time.steady().plus(context.settings.limits().retryAfter());
            missing.forEach(
                    member -> context.send(member.name(), new PeerMessage.AskToPause(round)));
        }
        return missing.isEmpty();
    }

    private List<ReplicaId> missing() {
        return context.peers.countedMembers().stream()
                .filter(member ->
                        context.peers.isConnected(member.name()) && !agreed.contains(member.name()))
                .toList();
    }

    /// The number of members that have not agreed, and go first.
    int ahead() {
        return (int) missing().stream().filter(this::goesFirst).count();
    }

    private boolean goesFirst(ReplicaId member) {
        return member.name().compareTo(context.self.name()) < 0;
    }

    void received(ReplicaId from, PeerMessage.OfPause message) {
        switch (message) {
            case PeerMessage.AskToPause(var theirs) -> {
                if (yieldsTo(from)) {
                    beginRound(); // an earlier consent of that member no longer holds
                    context.send(from.name(), new PeerMessage.MayPause(theirs));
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
        return !context.life.hasEnded()
                && !(context.life.isCatchingUp() && context.may(Work.SERVE))
                && (isWanted
                        ? goesFirst(member)
                        : !context.life.isCatchingUp() || context.stateFetcher.isBusy());
    }
}
