package io.minidote.server.integrity;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.RunHistory;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Compares this replica's data with what the members know of it, so that two copies of a disk
/// never continue as the same replica. [IdentityCheck] knows how far that is.
public final class IdentityHandler {

    private final ReplicaId self;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Transfers exchange;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final IdentityCheck identityCheck;
    private final HistoryConflicts conflicts;
    private final Issuer issuer;
    private final Accusations accusations;
    private final FalseHistories histories;

    public IdentityHandler(
            ReplicaId self,
            Life life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Transfers exchange,
            ReplicaOutput output,
            OwnHistory history,
            IdentityCheck identityCheck,
            HistoryConflicts conflicts,
            Issuer issuer,
            Accusations accusations,
            FalseHistories histories) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.history = history;
        this.identityCheck = identityCheck;
        this.conflicts = conflicts;
        this.issuer = issuer;
        this.accusations = accusations;
        this.histories = histories;
    }

    /// Begins the comparison of a replica that starts with data.
    ///
    /// @param atMost how long the members are waited for if none is reachable
    public void begin(Duration atMost) {
        if (life.isComplete()) {
            var others = new TreeSet<>(data.membership().remaining());
            others.remove(self);
            if (peers.isEdge()) {
                others.removeIf(member -> peers.isEdge(member) && !peers.counts(member));
            }
            identityCheck.stableAtStart(knowledge.stable().get(self));
            identityCheck.begin(
                    others,
                    member -> peers.isEdge() || peers.counts(member),
                    atMost,
                    time.steady());
        }
    }

    public void tick() {
        var copy = identityCheck.copy().orElse(null);
        if (copy != null && (peers.uplink().isPresent() || peers.hearsUnknownHub())) {
            life.startOver(copy.why(), OptionalLong.of(copy.common()));
        }
    }

    /// Compares this replica's data with the knowledge of a member. There are three differences:
    ///
    /// - Both have continued differently after the same run. One of them is a copy, and this
    ///   replica starts over.
    /// - A run has begun without events that this replica had reported. Its disk was rolled back,
    ///   and its later updates are concurrent with stable ones. So it starts over, too.
    /// - This replica lacks such events or own ones, but has issued nothing since. It keeps its
    ///   data, and continues as a new replica.
    public void compare(ReplicaId member, PeerMessage.RunsKnown theirs) {
        if (!theirs.of().equals(self)
                || life.hasEnded()
                || !identityCheck.isUncompared(member) && accusations.isEmpty()) {
            return;
        }
        var own = data.delivered().get(self);
        var common = history.commonWith(member, RunHistory.read(theirs.runs()));
        if (own > common && theirs.count() > common) {
            fork(
                    member,
                    common,
                    "it knows other updates of this replica",
                    "%s knows other updates of %s behind the first %d: this data is a copy, or was copied, and both have gone on"
                            .formatted(member, self, common));
        } else if (history.runRecords().eventsAtRunAfter(theirs.count()).orElse(Long.MAX_VALUE)
                < theirs.reported()) {
            fork(
                    member,
                    theirs.count(),
                    "this replica has lost updates that it had reported",
                    "%s has written without updates that it had reported to %s: this data is an earlier copy"
                            .formatted(self, member));
        } else {
            identityCheck.passed(member, time.steady());
            if (theirs.count() > own) {
                history.endEarlierCopy(member, theirs.count());
            } else if (life.isComplete() && data.delivered().total() < theirs.reported()) {
                history.endCopy(
                        "%s has reported %d updates to %s, but here only %d are known"
                                .formatted(
                                        self, theirs.reported(), member, data.delivered().total()),
                        OptionalLong.empty());
            }
        }
    }

    /// Handles the claim of a peer that the history of some origin is false here.
    public void diverged(ReplicaId peer, PeerMessage.Diverged claim) {
        var yields = histories.received(peer, claim);
        if (life.hasEnded() || !conflicts.contains(peer)) {
            return;
        }
        var origin = claim.at().replica();
        var why =
                "%s refuses the history of %s here, at or before number %d: it was written on a restored or copied disk"
                        .formatted(peer, origin, claim.at().counter());
        if (!origin.equals(self)) {
            if (yields) {
                history.giveWay(why);
            }
            return;
        }
        var common =
                Math.min(claim.count(), history.commonWith(peer, RunHistory.read(claim.runs())));
        if (data.delivered().get(self) > common) {
            fork(peer, common, "it refuses the updates of this replica", why);
        }
    }

    /// Starts over, unless other members contradict and the accusers are no majority.
    ///
    /// @param common the number of own events that the member has, too
    private void fork(ReplicaId member, long common, String claim, String why) {
        identityCheck.unreachable(member);
        if (peers.mayBeEdge(member) && !peers.isEdge()) {
            overrule(member);
        } else if (histories.accusedBy(member)
                || accusations.isUpheld(member, claim, witness -> follows(witness, common))) {
            history.endCopy(why, OptionalLong.of(common));
        }
    }

    /// A hub never starts over for an edge: no edge could admit it again. If a majority of the hubs
    /// has compared without finding the fork, the edge is forgotten, and repeats its own updates.
    private void overrule(ReplicaId edge) {
        var membership = data.membership();
        if (life.may(Work.MAINTAIN)
                && membership.remains(edge)
                && accusations.isEmpty()
                && peers.hasListened()
                && peers.hearsMajority()
                && peers.heardHubs().stream()
                        .noneMatch(hub -> !hub.equals(self) && identityCheck.isUncompared(hub))
                && issuer.issue(new Transaction.Forgotten(edge)).isEmpty()) {
            output.note(
                    "forgetting %s: it has updates that this hub has lost with an earlier disk"
                            .formatted(edge));
        }
    }

    /// A scoped edge has pruned own updates that no hub has any more. No hub can take its state.
    public void pruned(ReplicaId edge, PeerMessage.Pruned pruned) {
        var membership = data.membership();
        var has = data.taken().get(edge);
        if (!peers.isEdge()
                && membership.isScoped(edge)
                && pruned.origin().equals(edge)
                && pruned.wholeFrom() > has + 1
                && membership.hubs().stream()
                        .allMatch(hub ->
                                hub.equals(self)
                                        || peers.reaches(hub)
                                                && knowledge.reported(hub).get(edge) <= has)) {
            overrule(edge);
        }
    }

    /// Whether a member has compared, and has events of this replica beyond the common ones or of
    /// its present run.
    private boolean follows(ReplicaId member, long common) {
        var runs = history.runs().runs();
        var before = runs.isEmpty() ? 0 : runs.getLast().from();
        var has = exchange.known(member.name()).get(self);
        return !identityCheck.isUncompared(member)
                && (has > common || has > before && !identityCheck.isRunUnannounced());
    }
}
