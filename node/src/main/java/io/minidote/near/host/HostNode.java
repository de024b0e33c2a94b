package io.minidote.near.host;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.near.Fitness;
import io.minidote.near.NearMessage;
import io.minidote.state.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The node of a [NearHost]. For any thread; no method blocks.
public interface HostNode {

    ReplicaId replica();

    View view();

    /// The data directory; empty if nothing outlives the process.
    Optional<Path> folder();

    /// Never [Fitness#SHAKY].
    Fitness fitness();

    boolean isReadOnly();

    /// @return whether the link has taken the message
    boolean send(String peer, NearMessage message);

    /// Whether the machine of a peer has refused the latest connection.
    boolean isDown(String peer);

    /// Runs `then` when these hubs have reported the events of a clock, or after a time.
    void afterCopies(VectorClock clock, List<String> hubs, Duration limit, Runnable then);

    /// Tells whether another node serves the clients of this one.
    void follows(boolean hasPrimary);
}
