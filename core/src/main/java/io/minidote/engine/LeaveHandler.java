package io.minidote.engine;

import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Leave;
import io.minidote.life.Obstacle;
import io.minidote.life.Work;
import io.minidote.membership.LeaveTicket;
import io.minidote.membership.RunHistory;
import io.minidote.membership.Upgrade;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/// Takes the steps of this replica's [Leave], in the order of the members' [LeaveTicket]s.
final class LeaveHandler {

    /// The time, in greetings, after which the confirmation of one member ends a leave.
    private static final int ALL_CONFIRM_WITHIN = 5;

    private final ReplicaContext context;
    private final Writer writer;
    private final RightsHandler rightsHandler;
    private final StrongHandler strong;

    /// The ticket of the present request.
    private Optional<LeaveTicket> ticket = Optional.empty();

    /// Whether the data may have a valid ticket of this replica. A crash leaves one behind.
    private boolean mayHaveTicket = true;

    /// The time of the announcement, once this replica has issued it.
    private Optional<Instant> announced = Optional.empty();

    LeaveHandler(
            ReplicaContext context,
            Writer writer,
            RightsHandler rightsHandler,
            StrongHandler strong) {
        this.context = context;
        this.writer = writer;
        this.rightsHandler = rightsHandler;
        this.strong = strong;
    }

    /// @param donors the members whose state this replica could fetch afterwards
    void rebuild(Input.Rebuild request, Set<ReplicaId> donors) {
        var opponent =
                context.conflicts.all().keySet().stream()
                        .filter(context.peers::isCompleteHub)
                        .findFirst();
        if (opponent.isPresent() && !context.life.hasEnded() && !context.life.isLeaving()) {
            // That hub takes no update from here, so the successor reissues them.
            context.replyNow(request.id(), new Response.Left());
            context.giveWay(
                    "an operator rebuilds %s, which has another history than %s"
                            .formatted(context.self, opponent.get()));
        } else if (context.life.isComplete() && donors.isEmpty()) {
            context.reply(
                    request.id(),
                    new Response.Refused(
                            "a rebuild needs another member that is reachable and not contradicted"));
        } else {
            leave(request.id(), request.deadline(), true);
        }
    }

    void leave(CallId id, Instant deadline, boolean rebuilds) {
        if (!context.life.isComplete() || context.life.hasEnded()) {
            context.reply(id, context.loading());
        } else if (!rebuilds && context.life.permits().has(Obstacle.REISSUING)) {
            context.reply(id, context.loading()); // no member has the archived writes yet
        } else if (context.life.isLeaving()) {
            context.reply(id, new Response.Refused("this replica is leaving already"));
        } else if (isLast()) {
            context.reply(id, new Response.Refused(lastMember()));
        } else {
            rightsHandler.beginLeave();
            ticket = Optional.empty();
            context.life.beginLeave(new Leave(id, deadline, context.delivered(), rebuilds));
        }
    }

    private boolean isLast() {
        var remaining = context.membership().hubs();
        return remaining.size() == 1 && remaining.contains(context.self);
    }

    private String lastMember() {
        return context.membership().hasEdges()
                ? "%s is the last hub: its edges could not exchange updates".formatted(context.self)
                : "%s is the last member: its data would be lost".formatted(context.self);
    }

    void step() {
        if (context.life.isLeaving()) {
            var leave = context.life.leave().get();
            if (context.life.hasAnnouncedLeave()) {
                awaitConfirmation(leave);
            } else {
                prepare(leave);
            }
        }
        if (mayHaveTicket && !context.life.isLeaving() && mayIssue()) {
            mayHaveTicket =
                    ticketOf(context.self).flatMap(it -> writer.issue(it.withdrawal())).isPresent();
        }
    }

    private boolean mayIssue() {
        return context.may(Work.SERVE) && context.membership().remains(context.self);
    }

    // --- before the announcement

    private void prepare(Leave leave) {
        if (isLast()) {
            stay(leave, "the other members are gone, and " + lastMember());
            return;
        }
        if (ticket.isEmpty() && mayIssue()) {
            takeTicket(leave);
        }
        var earlier = earlierMember();
        var obstacle = earlier.map(it -> it + " leaves first").or(() -> behind(leave));
        if (obstacle.isEmpty() && ticket.isEmpty()) {
            obstacle = Optional.of("it could not tell the members that it wants to leave");
        }
        leave.hasTurn = earlier.isEmpty() && (leave.hasTurn || obstacle.isEmpty());
        if (obstacle.isEmpty() && strong.mayVote()) {
            obstacle = Optional.of("the group of strong keys has not taken its vote away");
        }
        if (isLate(leave)) {
            stay(leave, obstacle.orElse("its time is over"));
        } else if (obstacle.isEmpty() && issuesNextStep()) {
            leave.needed = context.delivered();
        }
    }

    private void takeTicket(Leave leave) {
        var next = LeaveTicket.next(context.self, context.delivered());
        if (writer.issue(next.announcement()).isEmpty()) {
            ticket = Optional.of(next);
            mayHaveTicket = true;
            leave.needed = context.delivered();
        }
    }

    private Optional<LeaveTicket> ticketOf(ReplicaId member) {
        return LeaveTicket.of(
                member,
                context.state.get(Upgrade.key(member)),
                RunHistory.read(context.state.get(RunHistory.key(member)).value()));
    }

    /// The reachable member whose ticket is the first, if that is another one.
    private Optional<ReplicaId> earlierMember() {
        return ticket.flatMap(_ ->
                        context.peers.heardMembers().stream()
                                .filter(context.peers::counts)
                                .flatMap(member -> ticketOf(member).stream())
                                .min(LeaveTicket.ORDER))
                .map(LeaveTicket::member)
                .filter(member -> !member.equals(context.self));
    }

    /// Hands over rights, and at last forgets this replica. Rights without room are left to the
    /// heir.
    ///
    /// @return whether the members must receive the result before the next step
    private boolean issuesNextStep() {
        return switch (rightsHandler.leave()) {
            case MORE -> false;
            case HANDED -> true;
            case DONE, REFUSED -> announces();
        };
    }

    private boolean announces() {
        if (writer.issue(new Transaction.Forgotten(context.self)).isEmpty()) {
            announced = Optional.of(context.time.steady());
        }
        return announced.isPresent();
    }

    private void stay(Leave leave, String why) {
        context.reply(leave.id, new Response.Refused("this replica stays: " + why));
        context.life.cancelLeave();
    }

    // --- after the announcement, or after another member has forgotten this replica

    private void awaitConfirmation(Leave leave) {
        leave.needed = leave.needed.with(context.self, context.delivered().get(context.self));
        var behind = behind(leave);
        if (behind.isEmpty() || isConfirmedByOne(leave)) {
            end(leave);
        } else if (isLate(leave)) {
            var why = behind.get();
            context.reply(
                    leave.id, new Response.Refused("this replica comes back as a new one: " + why));
            context.life.cancelLeave();
            if (announced.isPresent() && !leave.rebuilds) {
                // The others may have left, too. Then this data must not be archived.
                context.life.renew("no member has confirmed the leave of " + context.self);
            }
        }
    }

    private boolean isConfirmedByOne(Leave leave) {
        var patience = context.time.greetings(ALL_CONFIRM_WITHIN);
        return announced
                        .filter(at ->
                                isLate(leave) || context.time.steady().isAfter(at.plus(patience)))
                        .isPresent()
                && context.peers.heardHubs().stream()
                        .anyMatch(member ->
                                context.antiEntropy().reported(member).covers(leave.needed));
    }

    private void end(Leave leave) {
        if (leave.rebuilds) {
            context.replyNow(leave.id, new Response.Left()); // the node does not wait for the disk
        } else {
            context.reply(leave.id, new Response.Left());
        }
        context.life.left();
    }

    private Optional<String> behind(Leave leave) {
        return context.removalDecision.behind(
                leave.needed, context.membership(), context.antiEntropy().peers());
    }

    private boolean isLate(Leave leave) {
        return !leave.deadline.isAfter(context.time.now());
    }
}
