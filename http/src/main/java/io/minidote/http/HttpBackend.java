package io.minidote.http;

import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// The components of a server that the HTTP door uses.
public interface HttpBackend {

    /// The replica; while its node starts, it reports the progress.
    ReplicaAccess replica();

    /// The node, once it runs.
    Optional<Node> node();

    /// Measurements of the Redis door, if there is one.
    Optional<DoorStatistics> redis();

    /// The Redis door, for its clients and slow commands; empty if there is none.
    default Optional<RedisDoor> redisDoor() {
        return Optional.empty();
    }

    /// The users and their rights.
    Users users();

    /// The earliest end in each file of certificates of the doors, by its setting.
    default Map<String, Instant> certificateEnds() {
        return Map.of();
    }

    /// Ends the components that only the door has used.
    default void release() {}

    /// See [MemoryBudget#roomForRequest].
    default long roomForRequest(long needed, long taken) {
        return ProcessMemory.BUDGET.roomForRequest(needed, taken);
    }
}
