package io.minidote.engine;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.RemovalDecision;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.transaction.Transaction;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Carries out what [RemovalDecision] decides: removes members, or starts over.
///
/// It also records this replica's own admissions ([#admitted]). A replica that joins while another
/// one leaves may have accepted updates of the leaving one that no member will have. Then it must
/// start over.
final class RemovalHandler {

    private static final String FORGOTTEN = "it has forgotten this replica";

    /// @param excused the leaving members of which this replica need not report how much it has
    /// @param donor the clock of the member that admitted this replica
    private record Admission(SortedSet<ReplicaId> excused, VectorClock donor) {}

    private final ReplicaContext context;
    private final Accusations accusations;
    private final RemovalDecision removalDecision;
    private final Writer writer;
    private final LeaveHandler leaveHandler;
    final RemovalWait removalWait;

    /// The forgotten replicas from which this replica accepts nothing more.
    private final Set<ReplicaId> removed = new HashSet<>(); // never iterated

    /// The joins of this replica that were delivered in this step.
    private final List<Admission> admissions = new ArrayList<>();

    /// A reachable, complete replica that is not known as a member here.
    private Optional<ReplicaId> unknown = Optional.empty();

    private Optional<Instant> unknownSince = Optional.empty();

    /// For each leaving replica, the time from which on it could retire if there is no such
    /// replica.
    private final Map<ReplicaId, Instant> readySince = new TreeMap<>();

    RemovalHandler(
            ReplicaContext context,
            Writer writer,
            LeaveHandler leaveHandler,
            Accusations accusations) {
        this.accusations = accusations;
        this.context = context;
        this.writer = writer;
        this.leaveHandler = leaveHandler;
        removalDecision = context.removalDecision;
        removalWait = new RemovalWait(context);
    }

    void forget(Input.Forget request) {
        if (!context.may(Work.DECIDE)) {
            context.reply(request.id(), context.loading());
            return;
        }
        switch (judge(request)) {
            case RemovalDecision.Verdict.Refused(var why) ->
                    context.reply(request.id(), new Response.Refused(why));
            case RemovalDecision.Verdict.Forget(var replica) -> {
                var refusal =
                        context.membership().isForgotten(replica)
                                ? Optional.<Response>empty()
                                : writer.issue(new Transaction.Forgotten(replica));
                if (refusal.isEmpty()
                        && request.diskDestroyed()
                        && !context.membership().ended().contains(replica)) {
                    refusal = writer.issue(new Transaction.Destroyed(replica));
                }
                context.reply(request.id(), refusal.orElse(new Response.Forgotten(replica)));
            }
        }
    }

    private RemovalDecision.Verdict judge(Input.Forget request) {
        return request.diskDestroyed()
                ? removalDecision.judgeDestroyed(
                        request.member(), request.force(), context.membership())
                : removalDecision.judge(request.member(), request.force(), context.membership());
    }

    /// The join of this replica has been delivered.
    ///
    /// @param excused the leaving members of which it need not report how much it has
    /// @param donor the clock of the member that admitted it
    void admitted(SortedSet<ReplicaId> excused, VectorClock donor) {
        admissions.add(new Admission(excused, donor));
    }

    /// Does what the current membership requires: accepts nothing more from forgotten members,
    /// continues to leave, starts over, or issues the transactions that this replica owes.
    void step() {
        var membership = context.membership();
        readySince.keySet().retainAll(membership.leaving().keySet());
        membership.leaving().keySet().forEach(this::remove);
        membership.retired().keySet().forEach(this::remove);
        if (context.life.hasEnded()) {
            return;
        }
        leaveHandler.step();
        for (var admission : admissions) {
            RemovalDecision.tookTooMuch(admission.excused(), admission.donor(), context.delivered())
                    .ifPresent(context.life::startOver);
        }
        admissions.clear();
        if (!context.life.isLeaving()) {
            removalDecision
                    .whyStartOver(context.membership(), context.delivered())
                    .ifPresent(context.life::startOver);
        }
        findUnknown();
        while (context.may(Work.TAKE_DUTIES)) {
            var owed =
                    removalDecision
                            .owed(context.membership(), context.delivered(), context.time.steady())
                            .or(this::retirement);
            if (owed.isEmpty() || writer.issue(owed.get()).isPresent()) {
                break;
            }
            context.membership().leaving().keySet().forEach(this::remove);
            if (owed.get() instanceof Transaction.Ceased) {
                // A replica that has begun to leave may have sent waiting frames of an earlier one.
                context.membership().leaving().keySet().forEach(context.broadcast::drop);
            }
        }
    }

    /// Looks for a replica that a leaving member has admitted without the knowledge of this one.
    /// Its join may still arrive. If it does not, this replica fetches its state, which contains
    /// the join.
    private void findUnknown() {
        unknown =
                context.membership().leaving().isEmpty()
                        ? Optional.empty()
                        : removalDecision.unknown(
                                context.membership(),
                                context.antiEntropy().peers(),
                                peer ->
                                        context.peers.isComplete(peer)
                                                && !context.conflicts.contains(peer));
        unknownSince = unknown.map(_ -> unknownSince.orElse(context.time.steady()));
        if (unknownSince.filter(this::isLongAgo).isPresent()) {
            context.stateFetcher.begin(unknown.orElseThrow());
            unknownSince = Optional.of(context.time.steady());
        }
    }

    /// The end of a forgetting that this replica has to issue, if any. It would cut off a member
    /// that is unknown here. So each reachable replica must have had the time to send a greeting.
    private Optional<Transaction> retirement() {
        var membership = context.membership();
        if (membership.leaving().isEmpty() || !membership.remains(context.self)) {
            return Optional.empty();
        }
        var ready = membership.readyToRetire(context.stability::counted);
        if (!context.peers.isLowestHub()) {
            return Optional.empty();
        }
        ready.keySet().forEach(leaver -> readySince.putIfAbsent(leaver, context.time.steady()));
        return readySince.entrySet().stream()
                .filter(since -> unknown.isEmpty() && isLongAgo(since.getValue()))
                .map(Map.Entry::getKey)
                .filter(ready::containsKey)
                .findFirst()
                .map(this::retirement);
    }

    private Transaction retirement(ReplicaId leaver) {
        var membership = context.membership();
        return !membership.isEdge(leaver)
                        && membership.hasUnreported(context.self, context.delivered())
                ? RemovalDecision.report(membership, context.delivered())
                : new Transaction.Retired(leaver, context.delivered().get(leaver));
    }

    private boolean isLongAgo(Instant then) {
        var greeted = then.plus(context.time.greetings(2));
        return !context.time.steady().isBefore(greeted);
    }

    /// Accepts nothing more from a forgotten replica. Its waiting transactions are dropped:
    /// otherwise they would be delivered after this replica has reported how much of it it has.
    private void remove(ReplicaId forgotten) {
        if (removed.add(forgotten)) {
            context.broadcast.drop(forgotten);
            // It may have been the only member with these transactions of a group.
            context.state.strong().origins().forEach(context.broadcast::drop);
            context.peers.forgotten(forgotten);
            context.antiEntropy().remove(forgotten);
        }
    }

    /// A peer reports that the cluster has forgotten this replica.
    ///
    /// @param named the hubs of the peer's side, and this replica if it remains there
    void forgottenBy(Envelope envelope, SortedSet<ReplicaId> named) {
        var membership = context.membership();
        var remaining = new TreeSet<>(named);
        remaining.removeIf(membership::isEdge);
        if (!context.may(Work.TAKE_DUTIES) || context.cluster() != envelope.cluster()) {
            return;
        }
        var mine = membership.hubs();
        if (membership.isOrWasEdge(envelope.from())) {
            answerEdge(envelope.from(), remaining);
            return;
        }
        context.stateFetcher.giveUpLogOf(envelope.from());
        var bothSides =
                !membership.remains(envelope.from())
                        && remaining.stream().anyMatch(membership::isForgotten);
        if (bothSides && remaining.stream().anyMatch(mine::contains) && !context.peers.isEdge()) {
            // A member of both sides will tell one of them. This replica must not vouch for it
            // meanwhile. An edge may never call that member, and so compares the sides itself.
            accusations.note(envelope.from(), FORGOTTEN);
            return;
        }
        // A hub accuses an edge that is its member only after it has compared the sides.
        if (!bothSides
                || context.peers.isEdge() && named.contains(context.self)
                || isOutnumberedBy(remaining.size())
                || RemovalDecision.givesWay(mine, remaining)) {
            if (accusations.isUpheld(envelope.from(), FORGOTTEN)) {
                removalWait.startOverWhenDue(
                        envelope.from(),
                        named,
                        "%s says that the cluster goes on without it".formatted(envelope.from()));
            }
        } else if (RemovalDecision.givesWay(remaining, mine)) {
            tellForgotten(envelope.from());
        }
    }

    /// The claim of an edge ends no replica. It shows that the edge has followed another side.
    ///
    /// Example: b forgets a and c by force, and an edge delivers that. a and c have forgotten b,
    /// and wait for the edge's report. The edge ignores them, so it has to start over as b does.
    ///
    /// The edge may name a hub of this side, too. A hub has chosen this side if it has reported on
    /// one of the others, or if its node has joined here anew.
    private void answerEdge(ReplicaId edge, SortedSet<ReplicaId> named) {
        var membership = context.membership();
        var theirHubs = new TreeSet<>(named);
        theirHubs.removeIf(hub ->
                membership.isForgotten(hub)
                        && membership.hubs().stream()
                                .anyMatch(own -> own.name().equals(hub.name())));
        membership
                .leaving()
                .forEach((leaver, reports) -> {
                    if (named.contains(leaver)) {
                        theirHubs.removeIf(
                                hub -> membership.remains(hub) && reports.containsKey(hub));
                    }
                });
        if (!context.peers.isEdge()
                && theirHubs.stream().allMatch(membership::isForgotten)
                && RemovalDecision.givesWay(theirHubs, membership.hubs())) {
            tellForgotten(edge);
        }
    }

    /// A forgotten replica sends a greeting. It is told that it is forgotten. If it is an edge or
    /// has announced its own leave, it does not count for another side.
    void hello(ReplicaId forgotten, Phase phase) {
        tellForgotten(forgotten);
        var isElsewhere =
                phase == Phase.COMPLETE
                        && !context.membership().ended().contains(forgotten)
                        && !context.membership().isOrWasEdge(forgotten);
        context.peers.greetedForgotten(forgotten, isElsewhere);
        if (isElsewhere
                && !context.life.hasEnded()
                && isOutnumberedBy(context.peers.forgottenElsewhere())) {
            context.life.startOver(
                    "%s is complete, and its side has at least as many members as this one may still have"
                            .formatted(forgotten));
        }
    }

    /// True if this replica was restored from an old disk, hears no surviving member of its own
    /// side, and at most as many of them can exist as the other side has members. Then the other
    /// side is the cluster. Of several replicas with one name, only one can exist.
    private boolean isOutnumberedBy(int others) {
        return context.life.phase() == Phase.JOINING
                && left().stream().map(ReplicaId::name).distinct().count() <= others
                && left().stream().noneMatch(context.peers::greets);
    }

    /// The other hubs of this replica's side that have no successor, as far as it knows.
    private List<ReplicaId> left() {
        return context.published().membership().hubs().stream()
                .filter(each ->
                        !each.name().equals(context.self.name())
                                && !context.peers.hasSuccessor(each))
                .toList();
    }

    /// Sides are compared by their hubs, so the claim names no other edge. An edge makes it only to
    /// a hub, which [does not obey it][#answerEdge].
    void tellForgotten(ReplicaId peer) {
        var membership = context.published().membership();
        var named = new TreeSet<>(membership.hubs());
        var mayClaim =
                membership.isEdge(context.self)
                        ? !membership.isOrWasEdge(peer)
                        : named.contains(context.self);
        if (mayClaim && !context.life.hasEnded()) {
            if (membership.remains(peer)) {
                named.add(peer);
            }
            context.send(peer.name(), new PeerMessage.YouAreForgotten(peer, named));
        }
    }
}
