package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.transaction.Transaction;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The place of a member in the queue of members that want to leave.
///
/// A member leaves when the reachable members have its ticket, and none of them has an earlier one.
/// A ticket that is taken after the delivery of another is later. So of two members that reach each
/// other, only one leaves at a time, and the other learns that it is the last.
///
/// A ticket is the element `leaves NUMBER EVENTS` of the member's set in [Upgrade#BUCKET]. The
/// element `stays NUMBER` withdraws it.
///
/// @param number the number of events that the member had delivered
/// @param events the number of its own among them
public record LeaveTicket(ReplicaId member, long number, long events) {

    public static final Comparator<LeaveTicket> ORDER =
            Comparator.comparingLong(LeaveTicket::number).thenComparing(LeaveTicket::member);

    private static final Pattern ELEMENT = Pattern.compile("^leaves ([0-9]{1,18}) ([0-9]{1,18})$");

    public static LeaveTicket next(ReplicaId member, VectorClock delivered) {
        return new LeaveTicket(member, delivered.total(), delivered.get(member));
    }

    /// The valid ticket of a member. A restart ends a ticket, even if the node now runs a release
    /// that withdraws none.
    ///
    /// @param announced the set of the member
    public static Optional<LeaveTicket> of(
            ReplicaId member, GrowOnlySet announced, RunHistory runs) {
        var elements = announced.elements().list();
        return elements.stream()
                .flatMap(element -> ELEMENT.matcher(element.text()).results())
                .map(found -> read(member, found))
                .max(ORDER)
                .filter(ticket -> !elements.contains(Bytes.of(ticket.stays())))
                .filter(ticket -> runs.isEmpty() || runs.runs().getLast().from() <= ticket.events);
    }

    private static LeaveTicket read(ReplicaId member, MatchResult found) {
        return new LeaveTicket(
                member, Long.parseLong(found.group(1)), Long.parseLong(found.group(2)));
    }

    public Transaction announcement() {
        return Transaction.adding(Upgrade.key(member), "leaves " + number + " " + events);
    }

    public Transaction withdrawal() {
        return Transaction.adding(Upgrade.key(member), stays());
    }

    private String stays() {
        return "stays " + number;
    }
}
