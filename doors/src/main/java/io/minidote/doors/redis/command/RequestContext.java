package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.stream.StreamReaders;
import io.minidote.scope.EdgeScope;
import io.minidote.shard.ShardMap;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// What a command may ask of the door that its request came in by.
public interface RequestContext {

    /// How many databases there are.
    int databases();

    /// How many clients here would receive a message in a channel now.
    int audience(Bytes channel);

    /// For how many seconds a key has not been used here, about.
    long idle(Bytes bucket, Bytes key);

    /// Whether keys are evicted by how often they are used: then OBJECT tells that, and not how
    /// long ago they were.
    boolean countsUse();

    /// How often a key is used here, about, by Redis's measure.
    int frequency(Bytes bucket, Bytes key);

    /// `proto-max-bulk-len`: the largest value that a command may make, in bytes.
    int largestValue();

    /// How keys are deleted here.
    Deletion deleting();

    /// What readers of streams have read here.
    StreamReaders streamReaders();

    ConsumerPolls consumerPolls();

    /// The present and former members of the cluster.
    Collection<ReplicaId> knownReplicas();

    /// The shards of the database; null if it has none.
    default @Nullable ShardMap shards() {
        return null;
    }

    /// The scope of the node: all, unless it is an edge.
    default EdgeScope scope() {
        return EdgeScope.ALL;
    }

    /// Whether the node is an edge.
    default boolean isEdge() {
        return false;
    }

    /// All commands of the door.
    CommandTable commands();
}
