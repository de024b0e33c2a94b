package io.minidote.server.knowledge;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.server.peers.Presence;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What this replica knows of the members' data: their reports, and the stable clock that follows.
///
/// A report stays true for ever, so it counts however late and by whichever way it arrives. It
/// proves no presence.
public final class Knowledge implements Known {

    private final Presence peers;
    private final Supplier<Membership> members;

    /// The acknowledgements that the exchange keeps for its windows.
    private final Function<ReplicaId, VectorClock> acknowledged;

    /// Its stable clock only grows, and after each step the delivered clock covers it.
    private final Stability stability;

    /// The latest stable clock that was found to be delivered. It stays so.
    private VectorClock checked = VectorClock.EMPTY;

    /// @param stable the stable clock of the saved state
    public Knowledge(
            VectorClock stable,
            Presence peers,
            Supplier<Membership> members,
            Function<ReplicaId, VectorClock> acknowledged) {
        this.peers = peers;
        this.members = members;
        this.acknowledged = acknowledged;
        stability = new Stability(stable);
    }

    // --- changes

    /// See [Stability#report].
    public void report(ReplicaId member, Stability.Report report, VectorClock delivered) {
        stability.report(member, report, delivered);
    }

    /// Adds events that are known to be stable without reports.
    public void merge(VectorClock stable) {
        stability.merge(stable);
    }

    /// See [Stability#ignoreTimesAfter].
    public void ignoreTimesAfter(HybridTime horizon) {
        stability.ignoreTimesAfter(horizon);
    }

    /// Derives the stable clock from the reports, at the end of a step.
    ///
    /// @param writers the origins whose reports decide
    public VectorClock advance(VectorClock delivered, Collection<ReplicaId> writers) {
        var stable = stability.advance(delivered, writers);
        if (stable != checked) {
            checked = stable;
            Invariant.check(
                    delivered.covers(stable),
                    "%s is stable, but only %s is delivered",
                    stable,
                    delivered);
        }
        return stable;
    }

    public void audit(VectorClock delivered) {
        stability.audit(delivered);
    }

    // --- answers

    @Override
    public VectorClock stable() {
        return stability.stable();
    }

    @Override
    public VectorClock stableAmongHubs() {
        if (!peers.servesEdges()) {
            return stable();
        }
        var membership = members.get();
        var leaving =
                membership.leaving().keySet().stream()
                        .filter(member -> membership.contains(member) && !peers.isEdge(member));
        var floors = Stream.concat(membership.hubs().stream(), leaving).map(this::counted).toList();
        return floors.isEmpty() ? stable() : stable().join(VectorClock.meet(floors));
    }

    @Override
    public HybridTime time() {
        return stability.time();
    }

    @Override
    public VectorClock reported(ReplicaId peer) {
        return acknowledged.apply(peer);
    }

    @Override
    public VectorClock counted(ReplicaId member) {
        return stability.counted(member);
    }

    @Override
    public VectorClock confirmedBy(ReplicaId member) {
        return peers.isEdge() ? counted(member).join(stable()) : counted(member);
    }

    @Override
    public Stability.Report reportOf(ReplicaId member) {
        return stability.reportOf(member);
    }

    @Override
    public Stability.Report wholeReportOf(ReplicaId member) {
        return stability.wholeReportOf(member);
    }

    @Override
    public Optional<Stability.Island> island() {
        if (peers.hearsAll()) {
            return Optional.empty();
        }
        var membership = members.get();
        var group = peers.heardMembers();
        if (peers.servesEdges()) {
            group = stability.extended(group, it -> peers.isEdge(it) && membership.remains(it));
        }
        return group.containsAll(membership.members()) ? Optional.empty() : stability.island(group);
    }
}
