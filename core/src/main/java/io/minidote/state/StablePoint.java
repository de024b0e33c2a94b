package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.SortedSet;
import java.util.TreeSet;

/// The stability that a replica had found at a place in its log. With it a replay drops the same
/// metadata as the replica did, and so needs no more memory.
///
/// @param appends the number of frames before that place
/// @param delivered the clock of these frames
/// @param group the members that last heard only each other; may be empty
/// @param knownInGroup the events that all of them had seen
public record StablePoint(
        long appends,
        VectorClock delivered,
        VectorClock stable,
        SortedSet<ReplicaId> group,
        VectorClock knownInGroup) {

    public Bytes toBytes() {
        var out = new CausalWriter();
        out.writeVarint(appends);
        out.writeClock(delivered);
        out.writeClockWithin(delivered, stable);
        out.writeReplicas(group);
        out.writeClock(knownInGroup);
        return out.toBytes();
    }

    public static StablePoint of(Bytes bytes) {
        var in = new CausalReader(bytes);
        var appends = in.readVarint();
        var delivered = in.readClock();
        var stable = in.readClockWithin(delivered);
        var group = in.readAscending("members", CausalReader::readReplica);
        return new StablePoint(appends, delivered, stable, new TreeSet<>(group), in.readClock());
    }
}
