package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.node.CacheBuckets;
import io.minidote.node.Setting;
import io.minidote.spring.store.Store;
import io.minidote.spring.values.StoredValues;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/// Creates each cache at its first use.
final class MinidoteCacheManager implements CacheManager, DisposableBean {

    private final Store store;
    private final List<String> onlyNames;
    private final Function<String, MinidoteCache> creation;
    private final Map<String, MinidoteCache> caches = new ConcurrentHashMap<>();

    /// @param onlyNames the only caches, as with Spring's local ones; empty for any
    MinidoteCacheManager(
            Minidote db, StoredValues values, TimesToLive timesToLive, List<String> onlyNames)
            throws IOException {
        CacheBuckets.declare(db.node(), Bytes.of(CacheEntries.BUCKET_PREFIX));
        this.onlyNames = List.copyOf(onlyNames);
        store = new Store(db);
        var marks = new OwedMarks(db.node().folder());
        creation = name -> new MinidoteCache(name, store, values, timesToLive.of(name), marks);
        marks.caches().forEach(name -> caches.computeIfAbsent(name, creation).owed().addClear());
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

    /// The node may still be loading, so the owed removals get the time of its stop.
    @Override
    public void destroy() {
        var patience = store.db().node().configuration().get(Setting.SHUTDOWN_TIMEOUT);
        var deadline = System.nanoTime() + patience.toNanos();
        caches.values().forEach(cache -> cache.owed().settleBy(deadline));
    }
}
