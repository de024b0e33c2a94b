package io.minidote.server.members;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Grants;
import io.minidote.membership.LeaveTicket;
import io.minidote.membership.RunHistory;
import io.minidote.membership.Upgrade;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.duties.RightsHandler;
import io.minidote.server.exchange.Transfers;
import io.minidote.server.integrity.HistoryConflicts;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Leave;
import io.minidote.server.life.Life;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.strong.StrongHandler;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Takes the steps of this replica's [Leave], in the order of the members' [LeaveTicket]s.
///
/// An edge also leaves by itself when its grant differs from its scope. It then starts over, and
/// its successor joins with the new scope.
///
/// Until its turn has come, a member accepts the updates of the others, and so confirms their
/// steps. Only then does it give up its vote and its rights.
///
/// A leave refuses the updates of clients. Before its announcement, it therefore ends after
/// [#WAITS_ALONE] without a hub that could confirm it, or without a donor for a rebuild.
///
/// An unconfirmed leave archives no data. A member that has announced its own leave confirms no
/// other, so after [#ALL_CONFIRM_WITHIN] the confirmation of one member suffices. Without any, the
/// replica continues as a new one on its data, like a restored disk. After a crash or a `rebuild`
/// it starts over instead.
final class LeaveHandler {

    /// The time, in greetings, after which the confirmation of one member ends a leave.
    private static final int ALL_CONFIRM_WITHIN = 5;

    /// The time, in greetings, in which a lost connection may return.
    private static final int WAITS_ALONE = 5;

    private static final String NO_DONOR =
            "a rebuild needs another member that is reachable and not contradicted";

    /// The time, in greetings, for which an edge refuses writes to change its scope, and the pause
    /// after an attempt that has failed.
    private static final int CHANGES_SCOPE_WITHIN = 30;

    private static final int CHANGES_SCOPE_AGAIN = 120;

    private final ReplicaId self;
    private final Life life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final Transfers exchange;
    private final ReplicaOutput output;
    private final OwnHistory history;
    private final HistoryConflicts conflicts;
    private final RemovalDecision removalDecision;
    private final Issuer issuer;
    private final RightsHandler rightsHandler;
    private final StrongHandler strong;

    /// The ticket of the present request.
    private Optional<LeaveTicket> ticket = Optional.empty();

    /// Whether the data may have a valid ticket of this replica. A crash leaves one behind.
    private boolean mayHaveTicket = true;

    /// The time of the announcement, once this replica has issued it.
    private Optional<Instant> announced = Optional.empty();

    /// The members whose state this replica could fetch after an operator's rebuild.
    private Supplier<Set<ReplicaId>> donors = Collections::emptySet;

    /// The latest time at which the present request had the peers that it needs, or its beginning.
    private Instant hadPeers = Instant.MIN;

    private Instant nextLookAtGrant = Instant.MIN;

    LeaveHandler(
            ReplicaId self,
            Life life,
            Presence peers,
            Times time,
            Known knowledge,
            Contents data,
            Transfers exchange,
            ReplicaOutput output,
            OwnHistory history,
            HistoryConflicts conflicts,
            RemovalDecision removalDecision,
            Issuer issuer,
            RightsHandler rightsHandler,
            StrongHandler strong) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.output = output;
        this.history = history;
        this.conflicts = conflicts;
        this.removalDecision = removalDecision;
        this.issuer = issuer;
        this.rightsHandler = rightsHandler;
        this.strong = strong;
    }

    /// @param donors the members whose state this replica could fetch afterwards
    void rebuild(Input.Rebuild request, Supplier<Set<ReplicaId>> donors) {
        var opponent = conflicts.all().keySet().stream().filter(peers::isCompleteHub).findFirst();
        if (opponent.isPresent() && !life.hasEnded() && !life.isLeaving()) {
            // That hub takes no update from here, so the successor reissues them.
            output.replyNow(request.id(), new Response.Left());
            history.giveWay(
                    "an operator rebuilds %s, which has another history than %s"
                            .formatted(self, opponent.get()));
        } else if (life.isComplete() && donors.get().isEmpty()) {
            output.reply(request.id(), new Response.Refused(NO_DONOR));
        } else {
            this.donors = donors;
            leave(request.id(), request.deadline(), true);
        }
    }

    /// Starts over without a leave: no hub is left that could confirm it.
    void rejoin(CallId id) {
        if (life.hasEnded() || life.isLeaving() || life.permits().has(Obstacle.REISSUING)) {
            output.replyNow(id, life.loading());
        } else {
            output.replyNow(id, new Response.Left());
            life.startOver(
                    "an operator has restored the cluster of %s from a backup".formatted(self));
        }
    }

    void leave(CallId id, Instant deadline, boolean rebuilds) {
        if (!life.isComplete() || life.hasEnded()) {
            output.reply(id, life.loading());
        } else if (!rebuilds && life.permits().has(Obstacle.REISSUING)) {
            output.reply(id, life.loading()); // no member has the archived writes yet
        } else if (life.isLeaving()) {
            output.reply(id, new Response.Refused("this replica is leaving already"));
        } else if (isLast()) {
            output.reply(id, new Response.Refused(lastMember()));
        } else {
            begin(new Leave(id, deadline, data.delivered(), rebuilds));
        }
    }

    private void begin(Leave leave) {
        rightsHandler.beginLeave();
        ticket = Optional.empty();
        hadPeers = time.steady();
        life.beginLeave(leave);
    }

    /// Clients can't write during a leave, so it begins only while the edge is online.
    private void followGrant() {
        if (!peers.isEdge() || time.steady().isBefore(nextLookAtGrant)) {
            return;
        }
        nextLookAtGrant = time.steady().plus(time.greetings(1));
        var granted = Grants.stored(data.get(Grants.key(self.name())));
        if (granted.filter(scope -> !scope.equals(data.membership().scope(self))).isPresent()
                && mayIssue()
                && !life.isLeaving()
                && !life.permits().has(Obstacle.REISSUING)
                && peers.uplink().isPresent()) {
            nextLookAtGrant = time.steady().plus(time.greetings(CHANGES_SCOPE_AGAIN));
            output.note(
                    "this edge has a grant for another scope (%s): it hands in its writes, and joins again"
                            .formatted(granted.get()));
            var deadline = time.now().plus(time.greetings(CHANGES_SCOPE_WITHIN));
            begin(new Leave(null, deadline, data.delivered(), true));
        }
    }

    private boolean isLast() {
        var remaining = data.membership().hubs();
        return remaining.size() == 1 && remaining.contains(self);
    }

    private String lastMember() {
        return data.membership().hasEdges()
                ? "%s is the last hub: its edges could not exchange updates".formatted(self)
                : "%s is the last member: its data would be lost".formatted(self);
    }

    void step() {
        followGrant();
        if (life.isLeaving()) {
            var leave = life.leave().get();
            if (life.hasAnnouncedLeave()) {
                awaitConfirmation(leave);
            } else {
                prepare(leave);
            }
        }
        if (mayHaveTicket && !life.isLeaving() && mayIssue()) {
            mayHaveTicket = ticketOf(self).flatMap(it -> issuer.issue(it.withdrawal())).isPresent();
        }
    }

    private boolean mayIssue() {
        return life.may(Work.SERVE) && data.membership().remains(self);
    }

    // --- before the announcement

    private void prepare(Leave leave) {
        if (isLast()) {
            stay(leave, "the other members are gone, and " + lastMember());
            return;
        }
        var missing = missingPeer(leave);
        if (missing.isEmpty()) {
            hadPeers = time.steady();
        } else if (hasWaitedAlone()) {
            stay(leave, missing.get());
            return;
        }
        if (ticket.isEmpty() && mayIssue()) {
            takeTicket(leave);
        }
        addConfirmedLeaves(leave);
        var earlier = earlierMember();
        var obstacle =
                earlier.map(it -> it + " leaves first").or(() -> behind(leave)).or(() -> missing);
        if (obstacle.isEmpty() && ticket.isEmpty()) {
            obstacle = Optional.of("it could not tell the members that it wants to leave");
        }
        leave.hasTurn = earlier.isEmpty() && (leave.hasTurn || obstacle.isEmpty());
        if (obstacle.isEmpty() && strong.mayVote()) {
            obstacle = Optional.of("the group of strong keys has not taken its vote away");
        }
        if (isLate(leave)) {
            stay(leave, obstacle.orElse("its time is over"));
        } else if (obstacle.isEmpty() && issuesNextStep(leave)) {
            leave.needed = data.delivered();
        }
    }

    /// The peer that the leave needs and lacks, in words. The last report of a crashed hub may
    /// cover all steps so far, but that hub would not confirm the announcement.
    private Optional<String> missingPeer(Leave leave) {
        if (peers.connectedHubs().stream().allMatch(self::equals)) {
            return Optional.of(RemovalDecision.noHubHeard(data.membership()));
        }
        return leave.rebuilds && leave.id != null && donors.get().isEmpty()
                ? Optional.of(NO_DONOR)
                : Optional.empty();
    }

    private boolean hasWaitedAlone() {
        return peers.isListening()
                && !time.steady().isBefore(hadPeers.plus(time.greetings(WAITS_ALONE)));
    }

    /// A member may have left with only the confirmation of this hub.
    private void addConfirmedLeaves(Leave leave) {
        if (!peers.isEdge()) {
            for (var leaver : data.membership().leaving().keySet()) {
                leave.needed = leave.needed.with(leaver, data.delivered().get(leaver));
            }
        }
    }

    private void takeTicket(Leave leave) {
        var next = LeaveTicket.next(self, data.delivered());
        if (issuer.issue(next.announcement()).isEmpty()) {
            ticket = Optional.of(next);
            mayHaveTicket = true;
            leave.needed = data.delivered();
        }
    }

    private Optional<LeaveTicket> ticketOf(ReplicaId member) {
        return LeaveTicket.of(
                member, data.get(Upgrade.key(member)), RunHistory.stored(member, data::get));
    }

    /// The reachable member whose ticket is the first, if that is another one.
    private Optional<ReplicaId> earlierMember() {
        return ticket.flatMap(_ ->
                        peers.heardMembers().stream()
                                .filter(peers::counts)
                                .flatMap(member -> ticketOf(member).stream())
                                .min(LeaveTicket.ORDER))
                .map(LeaveTicket::member)
                .filter(member -> !member.equals(self));
    }

    /// Hands over rights, and at last forgets this replica. Rights without room are left to the
    /// heir.
    ///
    /// @return whether the members must receive the result before the next step
    private boolean issuesNextStep(Leave leave) {
        return switch (rightsHandler.leave()) {
            case MORE -> false;
            case HANDED -> true;
            case DONE, REFUSED -> announces(leave);
        };
    }

    private boolean announces(Leave leave) {
        if (peers.isEdge() && !leave.rebuilds && Capability.SCOPED_EDGES.isIn(data.level())) {
            var _ = issuer.issue(Grants.removal(self.name()));
        }
        if (issuer.issue(new Transaction.Forgotten(self)).isEmpty()) {
            announced = Optional.of(time.steady());
        }
        return announced.isPresent();
    }

    private void stay(Leave leave, String why) {
        cancel(leave, "this replica stays: " + why);
    }

    private void cancel(Leave leave, String why) {
        if (leave.id == null) {
            output.note("the scope has not changed yet; " + why);
        } else {
            output.reply(leave.id, new Response.Refused(why));
        }
        life.cancelLeave();
    }

    // --- after the announcement, or after another member has forgotten this replica

    private void awaitConfirmation(Leave leave) {
        leave.needed = leave.needed.with(self, data.delivered().get(self));
        var behind = behind(leave);
        if (behind.isEmpty() || isConfirmedByOne(leave)) {
            end(leave);
        } else if (isLate(leave)) {
            cancel(leave, "this replica comes back as a new one: " + behind.get());
            if (announced.isPresent() && !leave.rebuilds) {
                // The others may have left, too. Then this data must not be archived.
                life.renew("no member has confirmed the leave of " + self);
            }
        }
    }

    private boolean isConfirmedByOne(Leave leave) {
        var patience = time.greetings(ALL_CONFIRM_WITHIN);
        return announced
                        .filter(at -> isLate(leave) || time.steady().isAfter(at.plus(patience)))
                        .isPresent()
                && peers.heardHubs().stream()
                        .anyMatch(member -> knowledge.reported(member).covers(leave.needed));
    }

    private void end(Leave leave) {
        if (leave.id != null && leave.rebuilds) {
            output.replyNow(leave.id, new Response.Left()); // the node does not wait for the disk
        } else if (leave.id != null) {
            output.reply(leave.id, new Response.Left());
        }
        life.left();
    }

    private Optional<String> behind(Leave leave) {
        return removalDecision.behind(leave.needed, data.membership(), exchange.peers());
    }

    private boolean isLate(Leave leave) {
        return !leave.deadline.isAfter(time.now());
    }
}
