package io.minidote.replica;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The signs of faulty members that a replica has found, and the nodes that it refuses.
///
/// @param banned the names that are expelled, or banned by the settings
public record Faults(
        List<Held> held, List<Fork> forks, List<Dispute> disputes, SortedSet<String> banned) {

    /// An update that is refused, or can't be decoded or applied. Later updates of its origin wait,
    /// and so do those that depend on it.
    public record Held(Dot update, String why, Cause cause) {

        public enum Cause {
            /// It can't be decoded or applied.
            FAILURE,
            /// A restored or copied disk has written.
            COPY,
            /// Its origin is an edge, and only hubs may issue it.
            ADMINISTRATION
        }

        public Held(Dot update, String why) {
            this(update, why, Cause.FAILURE);
        }

        public boolean isOfCopy() {
            return cause == Cause.COPY;
        }
    }

    /// A peer has other frames of an origin than this replica.
    ///
    /// @param upTo the origin, and a counter at or before which the frames differ
    /// @param isOfCopy whether a restored or copied disk is the cause. Then the two exchange no
    ///   data
    public record Fork(Dot upTo, ReplicaId peer, boolean isOfCopy) {
        public Fork(Dot upTo, ReplicaId peer) {
            this(upTo, peer, false);
        }
    }

    /// A peer has told this replica to start over, and members have contradicted it.
    public record Dispute(ReplicaId peer, String claim, List<ReplicaId> contradictedBy) {
        public Dispute {
            contradictedBy = List.copyOf(contradictedBy);
        }
    }

    public Faults {
        held = List.copyOf(held);
        forks = List.copyOf(forks);
        disputes = List.copyOf(disputes);
        banned = Collections.unmodifiableSortedSet(new TreeSet<>(banned));
    }
}
