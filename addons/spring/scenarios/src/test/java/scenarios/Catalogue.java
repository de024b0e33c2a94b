package scenarios;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/// Cached methods whose bodies come from the scenarios.
@Service
class Catalogue {

    @Cacheable(cacheNames = "values", key = "#key")
    public Object value(Object key, Supplier<?> body) {
        return body.get();
    }

    @CacheEvict("values")
    public void forget(Object key) {}

    @Cacheable(cacheNames = "futures", key = "#key")
    public CompletableFuture<Object> later(Object key, Supplier<?> body) {
        return CompletableFuture.completedFuture(body.get());
    }

    @Cacheable(cacheNames = "loads", key = "#key", sync = true)
    public Object load(Object key, Supplier<?> body) {
        return body.get();
    }

    @CachePut(cacheNames = "loads", key = "#key")
    public Object update(Object key, Object value) {
        return value;
    }
}
