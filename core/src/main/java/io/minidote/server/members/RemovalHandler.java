package io.minidote.server.members;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.Inbox;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.integrity.Accusations;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Peers;
import io.minidote.server.time.Times;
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
import org.jspecify.annotations.Nullable;

/// Carries out what [RemovalDecision] decides: removes members, or starts over.
///
/// It also records this replica's own admissions ([#admitted]). A replica that joins while another
/// one leaves may have accepted updates of the leaving one that no member will have. Then it must
/// start over.
final class RemovalHandler implements Duty {

    private static final String FORGOTTEN = "it has forgotten this replica";

    /// @param excused the leaving members of which this replica need not report how much it has
    /// @param donor the clock of the member that admitted this replica
    private record Admission(SortedSet<ReplicaId> excused, VectorClock donor) {}

    private final ReplicaId self;
    private final Life life;
    private final Peers peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final ReplicaOutput output;
    private final Inbox inbox;
    private final HistoryConflicts conflicts;
    private final RemovalDecision removalDecision;
    private final NeighbourWait neighbourWait;
    private final Accusations accusations;

    private final Issuer issuer;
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
            ReplicaId self,
            Settings settings,
            Life life,
            Peers peers,
            Times time,
            Known knowledge,
            Contents data,
            Exchange exchange,
            ReplicaOutput output,
            Inbox inbox,
            OwnWrites ownWrites,
            HistoryConflicts conflicts,
            RemovalDecision removalDecision,
            NeighbourWait neighbourWait,
            Issuer issuer,
            LeaveHandler leaveHandler,
            Accusations accusations) {
        this.accusations = accusations;
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.inbox = inbox;
        this.conflicts = conflicts;
        this.removalDecision = removalDecision;
        this.neighbourWait = neighbourWait;
        this.issuer = issuer;
        this.leaveHandler = leaveHandler;

        removalWait = new RemovalWait(self, settings, life, time, data, output, ownWrites);
    }

    void forget(Input.Forget request) {
        if (!life.may(Work.DECIDE)) {
            output.reply(request.id(), life.loading());
            return;
        }
        switch (judge(request)) {
            case RemovalDecision.Verdict.Refused(var why) ->
                    output.reply(request.id(), new Response.Refused(why));
            case RemovalDecision.Verdict.Forget(var replica) -> {
                var refusal =
                        data.membership().isForgotten(replica)
                                ? Optional.<Response>empty()
                                : issuer.issue(new Transaction.Forgotten(replica));
                if (refusal.isEmpty()
                        && request.diskDestroyed()
                        && !data.membership().ended().contains(replica)) {
                    refusal = issuer.issue(new Transaction.Destroyed(replica));
                }
                output.reply(request.id(), refusal.orElse(new Response.Forgotten(replica)));
            }
        }
    }

    private RemovalDecision.Verdict judge(Input.Forget request) {
        var verdict =
                request.diskDestroyed()
                        ? removalDecision.judgeDestroyed(
                                request.member(), request.force(), data.membership())
                        : removalDecision.judge(
                                request.member(), request.force(), data.membership());
        return verdict instanceof RemovalDecision.Verdict.Forget(var replica) && !request.force()
                ? neighbourWait
                        .keepsMember(replica)
                        .<RemovalDecision.Verdict>map(RemovalDecision.Verdict.Refused::new)
                        .orElse(verdict)
                : verdict;
    }

    /// The join of this replica has been delivered.
    ///
    /// @param excused the leaving members of which it need not report how much it has
    /// @param donor the clock of the member that admitted it
    void admitted(SortedSet<ReplicaId> excused, VectorClock donor) {
        admissions.add(new Admission(excused, donor));
    }

    @Override
    public Work needs() {
        return Work.TAKE_DUTIES;
    }

    @Override
    public boolean repeats() {
        return true;
    }

    /// Does what the current membership requires: accepts nothing more from forgotten members,
    /// continues to leave, or starts over.
    @Override
    public boolean look() {
        var membership = data.membership();
        readySince.keySet().retainAll(membership.leaving().keySet());
        membership.leaving().keySet().forEach(this::remove);
        membership.retired().keySet().forEach(this::remove);
        if (life.hasEnded()) {
            return false;
        }
        leaveHandler.step();
        for (var admission : admissions) {
            RemovalDecision.tookTooMuch(admission.excused(), admission.donor(), data.delivered())
                    .ifPresent(life::startOver);
        }
        admissions.clear();
        if (!life.isLeaving()) {
            removalDecision
                    .whyStartOver(data.membership(), data.delivered())
                    .ifPresent(life::startOver);
        }
        findUnknown();
        return true;
    }

    @Override
    public @Nullable Due next() {
        return removalDecision
                .owed(data.membership(), data.delivered(), time.steady())
                .or(this::retirement)
                .map(owed -> new Due(owed, 1, () -> issued(owed)))
                .orElse(null);
    }

    private void issued(Transaction owed) {
        data.membership().leaving().keySet().forEach(this::remove);
        if (owed instanceof Transaction.Ceased) {
            // A replica that has begun to leave may have sent waiting frames of an earlier one.
            data.membership().leaving().keySet().forEach(inbox::drop);
        }
    }

    /// Looks for a replica that a leaving member has admitted without the knowledge of this one.
    /// Its join may still arrive. If it does not, this replica fetches its state, which contains
    /// the join. A scoped edge has no such state, and starts over if it has more than the cut.
    private void findUnknown() {
        unknown =
                data.membership().leaving().isEmpty()
                        ? Optional.empty()
                        : removalDecision.unknown(
                                data.membership(),
                                exchange.peers(),
                                peer ->
                                        peers.isComplete(peer)
                                                && !conflicts.contains(peer)
                                                && exchange.scopes().takesState(peer));
        unknownSince = unknown.map(_ -> unknownSince.orElse(time.steady()));
        if (unknownSince.filter(this::isLongAgo).isPresent()) {
            exchange.fetcher().begin(unknown.orElseThrow());
            unknownSince = Optional.of(time.steady());
        }
    }

    /// The end of a forgetting that this replica has to issue, if any. It would cut off a member
    /// that is unknown here. So each reachable replica must have had the time to send a greeting.
    private Optional<Transaction> retirement() {
        var membership = data.membership();
        if (membership.leaving().isEmpty() || !membership.remains(self)) {
            return Optional.empty();
        }
        var ready = membership.readyToRetire(knowledge::counted);
        if (!peers.isLowestHub()) {
            return Optional.empty();
        }
        ready.keySet().forEach(leaver -> readySince.putIfAbsent(leaver, time.steady()));
        return readySince.entrySet().stream()
                .filter(since -> unknown.isEmpty() && isLongAgo(since.getValue()))
                .map(Map.Entry::getKey)
                .filter(ready::containsKey)
                .findFirst()
                .map(this::retirement);
    }

    private Transaction retirement(ReplicaId leaver) {
        var membership = data.membership();
        return !peers.isEdge(leaver) && membership.hasUnreported(self, data.delivered())
                ? RemovalDecision.report(membership, data.delivered())
                : new Transaction.Retired(leaver, data.delivered().get(leaver));
    }

    private boolean isLongAgo(Instant then) {
        var greeted = then.plus(time.greetings(2));
        return !time.steady().isBefore(greeted);
    }

    /// Accepts nothing more from a forgotten replica. Its waiting transactions are dropped:
    /// otherwise they would be delivered after this replica has reported how much of it it has.
    private void remove(ReplicaId forgotten) {
        if (removed.add(forgotten)) {
            inbox.drop(forgotten);
            // It may have been the only member with these transactions of a group.
            data.strong().origins().forEach(inbox::drop);
            peers.forgotten(forgotten);
            exchange.feeds().remove(forgotten);
        }
    }

    /// A peer reports that the cluster has forgotten this replica.
    ///
    /// @param named the hubs of the peer's side, and this replica if it remains there
    void forgottenBy(Envelope envelope, SortedSet<ReplicaId> named) {
        var membership = data.membership();
        var remaining = new TreeSet<>(named);
        remaining.removeIf(peers::isEdge);
        if (!life.may(Work.TAKE_DUTIES) || data.cluster() != envelope.cluster()) {
            return;
        }
        var mine = membership.hubs();
        if (membership.isForgotten(envelope.from())
                ? peers.isOrWasEdge(envelope.from())
                : peers.mayBeEdge(envelope.from())) {
            answerEdge(envelope.from(), remaining);
            return;
        }
        exchange.fetcher().giveUpLogOf(envelope.from());
        var bothSides =
                !membership.remains(envelope.from())
                        && remaining.stream().anyMatch(membership::isForgotten);
        if (bothSides && remaining.stream().anyMatch(mine::contains) && !peers.isEdge()) {
            // A member of both sides will tell one of them. This replica must not vouch for it
            // meanwhile. An edge may never call that member, and so compares the sides itself.
            accusations.note(envelope.from(), FORGOTTEN);
            return;
        }
        // A hub accuses an edge that is its member only after it has compared the sides.
        if (!bothSides
                || peers.isEdge() && named.contains(self)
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
        var membership = data.membership();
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
        if (!peers.isEdge()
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
                        && !data.membership().ended().contains(forgotten)
                        && !peers.isOrWasEdge(forgotten);
        peers.greetedForgotten(forgotten, isElsewhere);
        if (isElsewhere && !life.hasEnded() && isOutnumberedBy(peers.forgottenElsewhere())) {
            life.startOver(
                    "%s is complete, and its side has at least as many members as this one may still have"
                            .formatted(forgotten));
        }
    }

    /// True if this replica was restored from an old disk, hears no surviving member of its own
    /// side, and at most as many of them can exist as the other side has members. Then the other
    /// side is the cluster. Of several replicas with one name, only one can exist.
    private boolean isOutnumberedBy(int others) {
        return life.phase() == Phase.JOINING
                && left().stream().map(ReplicaId::name).distinct().count() <= others
                && left().stream().noneMatch(peers::greets);
    }

    /// The other hubs of this replica's side that have no successor, as far as it knows.
    private List<ReplicaId> left() {
        return data.published().membership().hubs().stream()
                .filter(each -> !each.name().equals(self.name()) && !peers.hasSuccessor(each))
                .toList();
    }

    /// Sides are compared by their hubs, so the claim names no other edge. An edge makes it only to
    /// a hub, which [does not obey it][#answerEdge].
    void tellForgotten(ReplicaId peer) {
        var membership = data.published().membership();
        var named = new TreeSet<>(membership.hubs());
        var mayClaim =
                membership.isEdge(self) ? !membership.isOrWasEdge(peer) : named.contains(self);
        if (mayClaim && !life.hasEnded()) {
            if (membership.remains(peer)) {
                named.add(peer);
            }
            output.send(peer.name(), new PeerMessage.YouAreForgotten(peer, named));
        }
    }
}
