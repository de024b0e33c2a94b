package io.minidote.node;

import io.minidote.base.Bytes;
import io.minidote.eviction.Eviction;
import io.minidote.eviction.EvictionPolicy;

/// Eviction for the caches of a program that embeds a node.
public final class CacheBuckets {

    private CacheBuckets() {}

    /// Lets a node evict the keys of the buckets with a prefix. If `maxmemory-policy` is set, it
    /// applies to these buckets and to the Redis databases. Otherwise only these buckets lose keys,
    /// the least recently used first. An edge evicts nothing.
    public static void declare(Node node, Bytes prefix) {
        var configuration = node.configuration();
        if (configuration.isSet(Setting.MAXMEMORY_POLICY) || configuration.isEdge()) {
            var databases = Eviction.databases(configuration.get(Setting.DATABASES));
            node.eviction().cover(databases.or(bucket -> bucket.startsWith(prefix)));
        } else {
            node.eviction().cover(bucket -> bucket.startsWith(prefix));
            node.eviction().policy(EvictionPolicy.ALLKEYS_LRU);
        }
    }
}
