package io.minidote.broadcast;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The clocks and contacts in a [PeerMessage.Report], and the encoding of their changes.
///
/// @param floor as in [PeerMessage.Delivered]
/// @param hears as in [PeerMessage.Delivered]
/// @param given as in [PeerMessage.Contacts]; present while members are silent
/// @param stable the sender's stable events, for an edge; empty for a hub
public record ReportState(
        VectorClock clock,
        VectorClock floor,
        SortedSet<ReplicaId> hears,
        Optional<VectorClock> given,
        VectorClock stable) {
    public static final ReportState EMPTY =
            new ReportState(
                    VectorClock.EMPTY,
                    VectorClock.EMPTY,
                    Collections.emptySortedSet(),
                    Optional.empty());

    public ReportState(
            VectorClock clock,
            VectorClock floor,
            SortedSet<ReplicaId> hears,
            Optional<VectorClock> given) {
        this(clock, floor, hears, given, VectorClock.EMPTY);
    }

    public Bytes changesSince(ReportState base) {
        if (equals(base)) {
            return Bytes.EMPTY;
        }
        var out = new CausalWriter();
        out.writeClockChanges(base.clock, clock);
        out.writeClockWithin(clock, floor);
        var changed = hears.equals(base.hears) ? List.<ReplicaId>of() : toggle(hears, base.hears);
        out.writeReplicas(changed);
        out.writeBoolean(given.isPresent());
        given.ifPresent(bound -> out.writeClockChanges(base.given.orElse(clock), bound));
        if (!stable.equals(base.stable)) {
            out.writeClockChanges(base.stable, stable);
        }
        return out.toBytes();
    }

    public Decoded<ReportState> with(Bytes changes) {
        return changes.length() == 0
                ? new Decoded.Value<>(this)
                : Decoded.of(new CausalReader(changes), this::read);
    }

    private ReportState read(CausalReader in) {
        var next = in.readClockChanges(clock);
        return new ReportState(
                next,
                in.readClockWithin(next),
                toggle(hears, in.readAscending("replicas", CausalReader::readReplica)),
                in.readBoolean()
                        ? Optional.of(in.readClockChanges(given.orElse(next)))
                        : Optional.empty(),
                in.remaining() > 0 ? in.readClockChanges(stable) : stable);
    }

    /// The symmetric difference.
    private static SortedSet<ReplicaId> toggle(
            SortedSet<ReplicaId> set, Collection<ReplicaId> others) {
        if (others.isEmpty()) {
            return set;
        }
        var result = new TreeSet<>(set);
        for (var other : others) {
            if (!result.remove(other)) {
                result.add(other);
            }
        }
        return result;
    }
}
