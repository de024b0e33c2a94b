package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.RunHistory;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The last frame of each origin in some data.
///
/// @param runs the list of runs that each origin has announced last. While the hybrid time is ahead
///   of the clocks, two copies of a disk give equal dots equal times, so only their runs differ
public record StreamEnds(Map<ReplicaId, Head> heads, Map<ReplicaId, Bytes> runs) {

    public StreamEnds {
        heads = new TreeMap<>(heads);
        runs = new TreeMap<>(runs);
    }

    public static Map<ReplicaId, Bytes> runsIn(View view) {
        var runs = new TreeMap<ReplicaId, Bytes>();
        for (var origin : view.clock().replicas()) {
            runs.put(origin, view.read(RunHistory.key(origin)).value());
        }
        return runs;
    }

    /// The list of runs that a transaction announces.
    public static Optional<Bytes> runsIn(Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        return !effects.isEmpty()
                        && RunHistory.isKey(effects.getFirst().key(), tagged.first().replica())
                        && effects.getFirst().effect()
                                instanceof LastWriterWinsRegister.Operation.Assign assign
                ? Optional.of(assign.value())
                : Optional.empty();
    }
}
