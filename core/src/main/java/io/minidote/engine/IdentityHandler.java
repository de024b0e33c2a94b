package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Compares this replica's data with what the members know of it, so that two copies of a disk
/// never continue as the same replica. [IdentityCheck] knows how far that is.
final class IdentityHandler {

    private final ReplicaContext context;
    private final Writer writer;
    private final Accusations accusations;
    private final FalseHistories histories;

    private Instant nextLook = Instant.EPOCH;

    /// The stable own events at the latest search that found no record to remove.
    private long keptAt = -1;

    IdentityHandler(ReplicaContext context, Writer writer, FaultHandler faults) {
        this.context = context;
        this.writer = writer;
        accusations = faults.accusations;
        histories = faults.histories;
    }

    /// Begins the comparison of a replica that starts with data.
    ///
    /// @param atMost how long the members are waited for if none is reachable
    void begin(Duration atMost) {
        if (context.life.isComplete()) {
            var others = new TreeSet<>(context.membership().remaining());
            others.remove(context.self);
            if (context.peers.isEdge()) {
                others.removeIf(
                        member -> context.peers.isEdge(member) && !context.peers.counts(member));
            }
            context.identityCheck.stableAtStart(context.stability.stable().get(context.self));
            context.identityCheck.begin(
                    others,
                    member -> context.peers.isEdge() || context.peers.counts(member),
                    atMost,
                    context.time.steady());
        }
    }

    /// Announces that this replica has begun a run, before its first update in that run.
    void announceRun() {
        if (!context.identityCheck.isRunUnannounced()
                || !context.may(Work.SERVE)
                || !context.membership().remains(context.self)) {
            return;
        }
        writer.endShared();
        var run =
                new RunHistory.Run(
                        context.settings.freshCluster(), context.delivered().get(context.self));
        var assign = new LastWriterWinsRegister.Operation.Assign(context.runs().with(run).text());
        var add =
                new AddWinsSet.Operation.Add(
                        List.of(RunRecords.element(run, context.delivered().total())));
        var announcement =
                new Transaction.Changes(
                        List.of(
                                new Effect<>(0, RunHistory.key(context.self), assign),
                                new Effect<>(1, RunRecords.key(context.self), add)));
        if (writer.issue(announcement, 2).isEmpty()) {
            context.identityCheck.runAnnounced();
        }
    }

    void tick() {
        var copy = context.identityCheck.copy().orElse(null);
        if (copy != null
                && (context.peers.uplink().isPresent() || context.peers.hearsUnknownHub())) {
            context.life.startOver(copy.why(), OptionalLong.of(copy.common()));
        }
        removeRecords();
    }

    /// Removes some records of runs that no member needs, if there are many.
    private void removeRecords() {
        if (context.time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = context.time.steady().plus(context.time.greetings(1));
        var key = RunRecords.key(context.self);
        var stable = context.stability.stable().get(context.self);
        if (stable == keptAt
                || context.state.get(key).size() <= RunHistory.MOST
                || !context.may(Work.MAINTAIN)
                || context.identityCheck.isRunUnannounced()) {
            return;
        }
        var superseded = context.runRecords().superseded(stable);
        if (superseded.isEmpty()) {
            keptAt = stable;
        } else {
            var remove = new AddWinsSet.Operation.Remove(superseded);
            var _ = writer.issue(new Transaction.Changes(List.of(new Effect<>(0, key, remove))));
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
    void compare(ReplicaId member, PeerMessage.RunsKnown theirs) {
        if (!theirs.of().equals(context.self)
                || context.life.hasEnded()
                || !context.identityCheck.isUncompared(member) && accusations.isEmpty()) {
            return;
        }
        var own = context.delivered().get(context.self);
        var common = context.commonWith(RunHistory.read(theirs.runs()));
        if (own > common && theirs.count() > common) {
            fork(
                    member,
                    common,
                    "it knows other updates of this replica",
                    "%s knows other updates of %s behind the first %d: this data is a copy, or was copied, and both have gone on"
                            .formatted(member, context.self, common));
        } else if (context.runRecords().eventsAtRunAfter(theirs.count()).orElse(Long.MAX_VALUE)
                < theirs.reported()) {
            fork(
                    member,
                    theirs.count(),
                    "this replica has lost updates that it had reported",
                    "%s has written without updates that it had reported to %s: this data is an earlier copy"
                            .formatted(context.self, member));
        } else {
            context.identityCheck.passed(member, context.time.steady());
            if (theirs.count() > own) {
                context.endEarlierCopy(member, theirs.count());
            } else if (context.life.isComplete()
                    && context.delivered().total() < theirs.reported()) {
                context.endCopy(
                        "%s has reported %d updates to %s, but here only %d are known"
                                .formatted(
                                        context.self,
                                        theirs.reported(),
                                        member,
                                        context.delivered().total()),
                        OptionalLong.empty());
            }
        }
    }

    /// Handles the claim of a peer that the history of some origin is false here.
    void diverged(ReplicaId peer, PeerMessage.Diverged claim) {
        var yields = histories.received(peer, claim);
        if (context.life.hasEnded() || !context.conflicts.contains(peer)) {
            return;
        }
        var origin = claim.at().replica();
        var why =
                "%s refuses the history of %s here, at or before number %d: it was written on a restored or copied disk"
                        .formatted(peer, origin, claim.at().counter());
        if (!origin.equals(context.self)) {
            if (yields) {
                context.giveWay(why);
            }
            return;
        }
        var common = Math.min(claim.count(), context.commonWith(RunHistory.read(claim.runs())));
        if (context.delivered().get(context.self) > common) {
            fork(peer, common, "it refuses the updates of this replica", why);
        }
    }

    /// Starts over, unless other members contradict and the accusers are no majority.
    ///
    /// @param common the number of own events that the member has, too
    private void fork(ReplicaId member, long common, String claim, String why) {
        context.identityCheck.unreachable(member);
        if (context.peers.mayBeEdge(member) && !context.peers.isEdge()) {
            overrule(member);
        } else if (histories.accusedBy(member)
                || accusations.isUpheld(member, claim, witness -> follows(witness, common))) {
            context.endCopy(why, OptionalLong.of(common));
        }
    }

    /// A hub never starts over for an edge: no edge could admit it again. If a majority of the hubs
    /// has compared without finding the fork, the edge is forgotten, and repeats its own updates.
    private void overrule(ReplicaId edge) {
        var membership = context.membership();
        if (context.may(Work.MAINTAIN)
                && membership.remains(edge)
                && accusations.isEmpty()
                && context.peers.hasListened()
                && context.peers.hearsMajority()
                && context.peers.heardHubs().stream()
                        .noneMatch(hub ->
                                !hub.equals(context.self)
                                        && context.identityCheck.isUncompared(hub))
                && writer.issue(new Transaction.Forgotten(edge)).isEmpty()) {
            context.note(
                    "forgetting %s: it has updates that this hub has lost with an earlier disk"
                            .formatted(edge));
        }
    }

    /// Whether a member has compared, and has events of this replica beyond the common ones or of
    /// its present run.
    private boolean follows(ReplicaId member, long common) {
        var runs = context.runs().runs();
        var before = runs.isEmpty() ? 0 : runs.getLast().from();
        var has = context.antiEntropy().known(member.name()).get(context.self);
        return !context.identityCheck.isUncompared(member)
                && (has > common || has > before && !context.identityCheck.isRunUnannounced());
    }
}
