package io.minidote.life;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Optional;
import java.util.OptionalLong;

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

    /// The replica hands its updates over before a merge in place.
    record Paused(ReplicaId donor) implements Ending {
        @Override
        public String progress() {
            return "merging the state of %s in place".formatted(donor.name());
        }
    }

    /// The node keeps its data, and continues as a new replica.
    record Renewal(String why) implements Ending {
        @Override
        public String progress() {
            return "starting again as a new replica";
        }
    }

    /// The node archives its data, and joins as a new replica. The components are those of
    /// [io.minidote.replica.Action.StartOver].
    record StartOver(String why, OptionalLong common, Optional<VectorClock> writes)
            implements Ending {
        @Override
        public String progress() {
            return "starting over as a new replica: " + why;
        }
    }
}
