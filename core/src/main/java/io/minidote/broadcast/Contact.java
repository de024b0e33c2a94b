package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// One peer, as the broadcast layer sees it. The server's table of peers owns these facts, and the
/// answers follow that table.
public interface Contact {

    ReplicaId replica();

    /// Whether a message of this cluster has come from it since its connection last ended.
    boolean isConnected();

    /// The arrival of the first such message.
    Instant connectedAt();

    /// Whether it is connected, and has lately sent a report or data.
    boolean isReached();

    /// The latest time at which its report was known to be current; null before the first.
    @Nullable Instant reportedAt();

    /// The replicas that it hears, by its latest report.
    SortedSet<ReplicaId> hears();
}
