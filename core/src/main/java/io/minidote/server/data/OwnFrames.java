package io.minidote.server.data;

import io.minidote.broadcast.Frame;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.BriefCodec;
import io.minidote.codec.FrameCodec;
import io.minidote.transaction.Transaction;
import java.util.Optional;

/// Encodes the transactions of this replica: whole for the log, and brief for peers if that is
/// shorter.
final class OwnFrames {

    /// Up to this number of replicas the brief form of a transaction saves nothing.
    private static final int FEW = 4;

    private final ReplicaId self;
    private final Data data;

    OwnFrames(ReplicaId self, Data data) {
        this.self = self;
        this.data = data;
    }

    /// The transaction as it is logged, and in the brief form for peers if that is shorter.
    OwnFrame encode(Tagged<Transaction> tagged) {
        return own(tagged, FrameCodec.write(tagged, data.head(self)));
    }

    /// Adds the brief form to a transaction if that may be shorter.
    ///
    /// @param whole the transaction as it is logged
    OwnFrame own(Tagged<Transaction> tagged, Frame whole) {
        // A scoped edge does not know the true dependencies of the events that it has skipped.
        if (tagged.after().size() <= FEW || !data.scope().isAll()) {
            return OwnFrame.of(whole);
        }
        var before = data.head(self);
        var direct = data.followers.directDependencies();
        return !direct.isEmpty() && remembers(direct) && !hasScopedEdge(direct)
                ? new OwnFrame(
                        whole, Optional.of(BriefCodec.write(tagged, before, direct, this::past)))
                : OwnFrame.of(whole);
    }

    /// An altered edge may give each hub another clock for one update. A brief frame that rests on
    /// that clock would then differ among the hubs, too.
    private boolean hasScopedEdge(VectorClock direct) {
        var membership = data.membership();
        return membership.hasEdges() && direct.replicas().stream().anyMatch(membership::isScoped);
    }

    private boolean remembers(VectorClock direct) {
        return direct.replicas().stream()
                .map(replica -> new Dot(replica, direct.get(replica)))
                .allMatch(dot -> data.broadcast.past(dot).isPresent());
    }

    private VectorClock past(Dot dot) {
        return data.broadcast.past(dot).orElseThrow();
    }
}
