package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.node.CacheBuckets;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/// Creates each cache at its first use.
final class MinidoteCacheManager implements CacheManager {

    private final Function<String, Cache> creation;
    private final Map<String, Cache> caches = new ConcurrentHashMap<>();

    /// @param timesToLive by the name of a cache; zero for no expiry
    MinidoteCacheManager(Minidote db, StoredValues values, Function<String, Duration> timesToLive) {
        CacheBuckets.declare(db.node(), Bytes.of(MinidoteCache.BUCKET_PREFIX));
        creation = name -> new MinidoteCache(name, db, values, timesToLive.apply(name));
    }

    @Override
    public Cache getCache(String name) {
        return caches.computeIfAbsent(name, creation);
    }

    @Override
    public Collection<String> getCacheNames() {
        return List.copyOf(caches.keySet());
    }
}
