package io.minidote.doors.redis.options;

import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import java.util.Collections;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// The facts about the node for INFO and CONFIG GET. Called on an event loop: answers at once, from
/// memory.
public interface NodeInfo {

    /// More lines for a section of INFO, such as `persistence` or `minidote`.
    SequencedMap<String, String> section(String name);

    /// Every setting in force by its name in the configuration; nothing secret.
    SortedMap<String, String> settings();

    /// The shards of the database, also before the node has read its data.
    default Optional<ShardMap> shards() {
        return Optional.empty();
    }

    /// Whether another shard has failed to answer this node.
    default boolean isDown(Shard shard) {
        return false;
    }

    /// Whether the node is not ready or refuses writes, and another one is better for its clients.
    default boolean shouldClientsLeave() {
        return false;
    }

    /// The `host:port` of the Redis port of such a node, if it is known.
    default Optional<String> substitute() {
        return Optional.empty();
    }

    /// The [#substitute], if this node refuses writes.
    default Optional<String> writableMember() {
        return Optional.empty();
    }

    /// Completes when [#writableMember] is up to date, or after a second.
    default CompletableFuture<?> findWritableMember() {
        return CompletableFuture.completedFuture(true);
    }

    /// Notes that Sentinel clients were sent to the [#substitute].
    default void referClients() {}

    /// Whether another member has sent Sentinel clients here.
    default boolean hasReferredClients() {
        return false;
    }

    static NodeInfo none() {
        return new NodeInfo() {
            @Override
            public SequencedMap<String, String> section(String name) {
                return Collections.emptyNavigableMap();
            }

            @Override
            public SortedMap<String, String> settings() {
                return Collections.emptySortedMap();
            }
        };
    }
}
