package io.minidote.membership;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.transaction.Divergence;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The runs of each origin in the archived data of a node.
///
/// That node may have received the updates of a copied disk, while the cluster has those of the
/// original under the same dots. Its own updates have then seen other events than their clocks name
/// in the cluster.
public final class ArchivedRuns {

    private static final RunHistory NONE = new RunHistory(List.of());

    private final Map<ReplicaId, RunHistory> byOrigin = new TreeMap<>();

    /// Takes any object of a snapshot.
    public void add(Key<?, ?, ?> key, Object state) {
        if (state instanceof LastWriterWinsRegister register) {
            RunHistory.originOf(key)
                    .ifPresent(origin -> add(origin, RunHistory.read(register.value())));
        }
    }

    /// Takes any transaction of the log.
    public void add(Tagged<Transaction> logged) {
        RunHistory.announcedBy(logged).ifPresent(runs -> add(logged.first().replica(), runs));
    }

    private void add(ReplicaId origin, RunHistory announced) {
        byOrigin.merge(origin, announced, RunHistory::and);
    }

    /// The points behind which the cluster has events of other nodes that the archive cannot have.
    ///
    /// @param node the name of the node with the archive
    /// @param present the runs of an origin in the data of the cluster
    public List<Divergence> divergences(
            String node, VectorClock delivered, Function<ReplicaId, RunHistory> present) {
        var found = new ArrayList<Divergence>();
        delivered.forEach((origin, events) -> {
            var archived = byOrigin.getOrDefault(origin, NONE);
            var theirs = present.apply(origin);
            var common = archived.common(theirs);
            if (!origin.name().equals(node) && archived.meets(theirs) && common < events) {
                var copy = new ReplicaId(origin.name(), ~origin.incarnation());
                found.add(new Divergence(origin, common, copy));
            }
        });
        return found;
    }
}
