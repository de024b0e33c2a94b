package io.minidote.server.integrity;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.server.data.Contents;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.util.OptionalLong;

/// The runs of this replica, and the consequences when a peer knows another history of it.
public final class OwnHistory {

    private final ReplicaId self;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final IdentityCheck identityCheck;
    private final HistoryConflicts conflicts;

    public OwnHistory(
            ReplicaId self,
            Life life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            IdentityCheck identityCheck,
            HistoryConflicts conflicts) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.identityCheck = identityCheck;
        this.conflicts = conflicts;
    }

    /// Whether a peer has yet to report which runs of this replica it knows. At its first restart a
    /// replica has no runs, but still needs the number of events that it has reported.
    public boolean compares(ReplicaId peer) {
        if (!identityCheck.isUncompared(peer)) {
            return false;
        }
        return !runs().isEmpty()
                || identityCheck.isRunUnannounced() && !data.membership().members().isEmpty();
    }

    /// Whether no data is sent to a peer, because this replica may be a copy. A peer without an
    /// event of this replica, or without its own join, may need that data before it can compare.
    public boolean withholdsFrom(ReplicaId peer) {
        return identityCheck.copy().isPresent()
                || conflicts.contains(peer)
                || compares(peer)
                        && (!identityCheck.isPassed()
                                || knowledge.reported(peer).get(self) > 0
                                        && !peers.isJoining(peer));
    }

    /// Whether the reports that a peer sends may count for stability. Before the comparison, their
    /// number of this replica's events may stand for those of its original.
    public boolean believes(ReplicaId peer, VectorClock reported) {
        return !conflicts.contains(peer)
                && (reported.get(self) <= knowledge.stable().get(self) || !compares(peer));
    }

    /// This replica's own runs.
    public RunHistory runs() {
        return RunHistory.stored(self, data::get);
    }

    RunRecords runRecords() {
        return new RunRecords(data.get(RunRecords.key(self)));
    }

    /// The number of own events that this replica shares with data that has these runs of it, if
    /// both have more. The runs tell it, unless the last common one is dropped. Then a member has
    /// at least the stable events. Another peer may have joined the original of this data.
    long commonWith(ReplicaId peer, RunHistory theirs) {
        var own = runRecords().with(runs());
        return own.meets(theirs) || !data.membership().contains(peer)
                ? own.common(theirs)
                : Math.max(own.common(theirs), identityCheck.stableAtStart());
    }

    /// A peer of this cluster has greeted with its clock.
    public void greeted(ReplicaId peer, VectorClock clock) {
        meet(peer, data.membership().completed(clock));
        if (!compares(peer)) {
            identityCheck.passed(peer, time.steady());
        }
    }

    /// Handles the clock of a peer. Events of this replica that are missing here show a restored or
    /// replaced disk. The peer's runs then tell whether this replica has used their dots again.
    public void meet(ReplicaId peer, VectorClock clock) {
        if (clock.get(self) > data.delivered().get(self)) {
            identityCheck.unreachable(peer);
            if (!compares(peer)) {
                endEarlierCopy(peer, clock.get(self));
            }
        }
    }

    /// Ends this replica: its next event would have a dot that names another one at a peer.
    void endEarlierCopy(ReplicaId peer, long known) {
        endCopy(
                "%s knows %s:%d, but here only %d are known"
                        .formatted(peer, self, known, data.delivered().get(self)),
                OptionalLong.empty());
    }

    /// Starts over after a conflict. If that concerns the own events, their runs will prove which
    /// of them the cluster has.
    public void giveWay(String why) {
        var isOrigin =
                conflicts.all().values().stream().anyMatch(it -> it.at().replica().equals(self));
        life.startOver(why, isOrigin ? OptionalLong.of(0) : OptionalLong.empty());
    }

    /// Ends this replica, because its data is a copy. An edge without an uplink does so later. Its
    /// uplink may be a hub that has joined since the copy was made.
    ///
    /// @param common present after a fork: the number of own events that the original has, too
    void endCopy(String why, OptionalLong common) {
        if (identityCheck.copy().isPresent()
                || peers.isEdge()
                        && life.isComplete()
                        && peers.heardHubs().isEmpty()
                        && !peers.hearsUnknownHub()) {
            identityCheck.foundCopy(
                    new IdentityCheck.Copy(why, common.orElse(data.delivered().get(self))));
        } else if (common.isPresent()) {
            life.startOver(why, common);
        } else {
            life.renew(why);
        }
    }

    public boolean isRunAnnounced() {
        return !identityCheck.isRunUnannounced();
    }

    /// The process has only merged a state in place, and continues its run. An announcement would
    /// be an update that the next member along a chain may need a further merge for, without end.
    public void continueRun() {
        identityCheck.runAnnounced();
    }
}
