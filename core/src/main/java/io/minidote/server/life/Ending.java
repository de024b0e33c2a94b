package io.minidote.server.life;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Faults;

/// The end of one incarnation of a node. An ended replica issues no more events.
public sealed interface Ending {

    /// The ending in words, for the operator and for refused clients.
    String progress();

    /// The members have confirmed the leave. No incarnation follows.
    record Left() implements Ending {
        @Override
        public String progress() {
            return "left the cluster";
        }
    }

    /// The replica hands its updates over. A [Merge] follows.
    record Paused(ReplicaId donor) implements Ending {
        @Override
        public String progress() {
            return "merging the state of %s in place".formatted(donor.name());
        }
    }

    /// The node merges a received state from files, and continues as the same replica.
    record Merge(Action.MergeInPlace action) implements Ending {
        @Override
        public String progress() {
            return new Paused(action.plan().donor()).progress();
        }
    }

    /// An ending after which the node closes its log, and reads its data directory again.
    sealed interface Reload extends Ending {}

    /// The node keeps its data, and continues as a new replica.
    record Renewal(String why) implements Reload {
        @Override
        public String progress() {
            return "starting again as a new replica";
        }
    }

    /// The node archives its data, and joins as a new replica.
    record StartOver(Action.StartOver action) implements Reload {
        @Override
        public String progress() {
            return "starting over as a new replica: " + action.why();
        }
    }

    /// The disk had no room for a merged state, so that merge has not happened.
    ///
    /// @param merged the clock of that state
    record NoRoom(VectorClock merged) implements Reload {
        @Override
        public String progress() {
            return "starting again: the disk has no room for the state of another node";
        }
    }

    /// The update of a peer has thrown, and may have left the working state half changed.
    record FailedUpdate(Faults.Held held, String why) implements Reload {
        @Override
        public String progress() {
            return "reading the data again: " + why;
        }
    }
}
