package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.node.CacheBuckets;
import io.minidote.spring.store.Store;
import io.minidote.spring.values.StoredValues;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/// Creates each cache at its first use.
final class MinidoteCacheManager implements CacheManager {

    private final Store store;
    private final List<String> onlyNames;
    private final Function<String, Cache> creation;
    private final Map<String, Cache> caches = new ConcurrentHashMap<>();

    /// @param onlyNames the only caches, as with Spring's local ones; empty for any
    MinidoteCacheManager(
            Minidote db, StoredValues values, TimesToLive timesToLive, List<String> onlyNames) {
        CacheBuckets.declare(db.node(), Bytes.of(CacheEntries.BUCKET_PREFIX));
        this.onlyNames = List.copyOf(onlyNames);
        store = new Store(db);
        creation = name -> new MinidoteCache(name, store, values, timesToLive.of(name));
    }

    @Override
    public @Nullable Cache getCache(String name) {
        return onlyNames.isEmpty() || onlyNames.contains(name)
                ? caches.computeIfAbsent(name, creation)
                : null;
    }

    /// Includes the caches that only other instances have used.
    @Override
    public Collection<String> getCacheNames() {
        if (!onlyNames.isEmpty()) {
            return onlyNames;
        }
        var names = CacheEntries.names(store);
        names.addAll(caches.keySet());
        return List.copyOf(names);
    }
}
