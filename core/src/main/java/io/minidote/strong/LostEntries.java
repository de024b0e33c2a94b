package io.minidote.strong;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Instant;
import java.util.List;

/// Notices that the group has committed an entry which no reachable member can deliver.
///
/// A majority of the voters had the events that the entry needs. All of these voters can be lost or
/// forgotten after others have taken their seats. The group then has a leader and a majority, but
/// the fence lets no further entry count. The leader tells all members, because those without a
/// seat don't see the entry.
final class LostEntries {
    /// The greetings within which a member would have reported the events.
    private static final int FOR_REPORTS = 5;

    /// The greetings for which the leader's message holds.
    private static final int BELIEVED = 3;

    private final Host host;
    private final Quorum quorum;

    /// The events that this replica waits for and finds at no member; usually empty.
    private VectorClock missing = VectorClock.EMPTY;

    private Instant missingSince = Instant.MIN;

    /// The events that a leader has found to be lost; usually empty.
    private VectorClock lost = VectorClock.EMPTY;

    private Instant toldAt = Instant.MIN;

    LostEntries(Host host, Quorum quorum) {
        this.host = host;
        this.quorum = quorum;
    }

    boolean exist() {
        return !lost.isEmpty()
                && !host.hasLasted(toldAt, BELIEVED)
                && !host.delivered().covers(lost);
    }

    /// Whether no absent member can bring the events, because they lie beyond a cut.
    boolean areCutOff() {
        return host.state().membership().cutOff(lost).isPresent();
    }

    void told(VectorClock events) {
        lost = events;
        toldAt = host.now();
    }

    /// @param needed the events without which this replica can't continue the group's log
    void step(VectorClock needed, boolean leads) {
        if (host.delivered().covers(needed) || quorum.isLost() || mayArrive(needed)) {
            missing = VectorClock.EMPTY;
        } else if (!needed.equals(missing)) {
            missing = needed;
            missingSince = host.now();
        } else if (leads
                && host.hasLasted(missingSince, FOR_REPORTS)
                && host.hasLasted(toldAt, 1)) {
            told(needed);
            reachable().forEach(member -> quorum.send(member, new Message.Lost(needed)));
        }
    }

    private boolean mayArrive(VectorClock needed) {
        if (host.state().membership().cutOff(needed).isPresent()) {
            return false;
        }
        var available = host.delivered();
        for (var member : reachable()) {
            if (!host.reaches(member)) {
                return true; // reports are not relayed
            }
            available = available.join(quorum.onDisk(member));
        }
        return available.covers(needed);
    }

    private List<ReplicaId> reachable() {
        return host.state().membership().hubs().stream()
                .filter(member -> !member.equals(host.self()) && quorum.routes.reaches(member))
                .toList();
    }
}
