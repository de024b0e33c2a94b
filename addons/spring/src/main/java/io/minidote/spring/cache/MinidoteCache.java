package io.minidote.spring.cache;

import io.minidote.api.Database;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.api.Transaction;
import io.minidote.base.Bytes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.spring.values.StoredValues;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/// A cache whose entries are the strings of one bucket.
///
/// An eviction is a deletion that wins over concurrent puts. A clear can't delete the keys that
/// have not arrived yet. So a counter counts the clears, and an entry begins with the count that
/// its writer saw. The entry is valid while the count is the same: then its writer has seen every
/// clear that the reader has.
final class MinidoteCache extends AbstractValueAdaptingCache {

    static final String BUCKET_PREFIX = "spring-cache:";

    /// The bucket of the counters. It lacks the prefix, so they are never evicted.
    private static final String CLEARS = "spring-cache-clears";

    /// The count of clears, and a byte that is 0 for a cached null.
    private static final int HEADER = Long.BYTES + 1;

    private static final int KEYS_AT_ONCE = 500;

    /// The thread that completes a future may be an event loop, which must not wait for the disk.
    private static final Executor ELSEWHERE = Thread::startVirtualThread;

    private static final Logger LOG = LoggerFactory.getLogger(MinidoteCache.class);

    private final String name;
    private final Bytes bucket;
    private final Minidote db;
    private final StoredValues values;
    private final Duration timeToLive;
    private final KeyLocks locks = new KeyLocks();

    /// Whether a full node has refused to count a clear. Until it is counted, no entry is valid.
    private volatile boolean owesClear;

    MinidoteCache(String name, Minidote db, StoredValues values, Duration timeToLive) {
        super(true);
        this.name = name;
        this.db = db;
        this.values = values;
        this.timeToLive = timeToLive;
        bucket = Bytes.of(BUCKET_PREFIX + name);
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Minidote getNativeCache() {
        return db;
    }

    @Override
    protected @Nullable Object lookup(Object key) {
        if (!settleClear()) {
            return null;
        }
        // A session records the use of the key.
        var stored =
                db.session().read(new Key<>(bucket, CacheKeys.of(key), StringValue.TYPE)).value();
        if (stored.length() < HEADER || stored.asBuffer().getLong() != clears(db)) {
            return null;
        }
        return stored.at(Long.BYTES) == 0
                ? NullValue.INSTANCE
                : values.decode(
                                stored.slice(HEADER, stored.length()),
                                "an entry of the cache " + name)
                        .orElse(null);
    }

    private long clears(Database source) {
        return source.counter(CLEARS, name).value();
    }

    /// An entry that is too large, or for which the node has no room, counts as evicted at once.
    @Override
    public void put(Object key, @Nullable Object value) {
        var place = CacheKeys.of(key);
        var _ = settleClear();
        try {
            db.update(entry(place, value, clears(db)));
        } catch (NotDone.OutOfMemory | NotDone.NoRoom full) {
            LOG.debug("a value of the cache {} is not stored: {}", name, full.getMessage());
            db.update(List.of(removal(place)));
        } catch (NotDone.Refused tooLarge) {
            db.update(List.of(removal(place)));
            LOG.warn("a value of the cache {} is not stored: {}", name, tooLarge.getMessage());
        }
    }

    private Change<?, ?, ?> removal(Bytes place) {
        return new Change<>(
                new Key<>(bucket, place, StringValue.TYPE), new StringValue.Operation.Reset());
    }

    private List<Change<?, ?, ?>> entry(Bytes place, @Nullable Object value, long clears) {
        var content = value == null ? Bytes.EMPTY : values.encode(value);
        var stored =
                ByteBuffer.allocate(HEADER + content.length())
                        .putLong(clears)
                        .put((byte) (value == null ? 0 : 1))
                        .put(content.asBuffer());
        return List.of(
                new Change<>(
                        new Key<>(bucket, place, StringValue.TYPE),
                        new StringValue.Operation.Assign(Bytes.copyOf(stored.array()))),
                new Change<>(
                        new Key<>(bucket, place, Expiry.TYPE),
                        timeToLive.isZero()
                                ? new Expiry.Operation.Reset()
                                : new Expiry.Operation.ExpireAt(
                                        Instant.now().plus(timeToLive).toEpochMilli())));
    }

    /// Atomic among the threads of this program.
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        try (var _ = locks.take(CacheKeys.of(key))) {
            var present = get(key);
            if (present == null) {
                put(key, value);
            }
            return present;
        }
    }

    /// One thread of this program loads a missing value, and the others wait for it.
    @Override
    @SuppressWarnings("unchecked") // the caller knows the type of its entries
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        var present = get(key);
        if (present == null) {
            try (var _ = locks.take(CacheKeys.of(key))) {
                present = get(key);
                if (present == null) {
                    return load(key, loader);
                }
            }
        }
        return (T) present.get();
    }

    /// The transaction begins before the load, so an eviction during the load is concurrent with
    /// the put, and wins.
    private <T> @Nullable T load(Object key, Callable<T> loader) {
        Transaction transaction;
        try {
            transaction = db.transaction();
        } catch (NotDone.Busy tooManyLoads) {
            return call(key, loader);
        }
        try (transaction) {
            var clears = clears(transaction);
            var place = CacheKeys.of(key); // the loader may change its arguments
            var value = call(key, loader);
            try {
                transaction.update(entry(place, value, clears));
                transaction.commit();
            } catch (NotDone failed) {
                LOG.warn(
                        "a loaded value of the cache {} is not stored: {}",
                        name,
                        failed.getMessage());
            }
            return value;
        }
    }

    private static <T> @Nullable T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception failed) {
            throw new ValueRetrievalException(key, loader, failed);
        }
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return CompletableFuture.<@Nullable ValueWrapper>supplyAsync(() -> get(key), ELSEWHERE);
    }

    @Override
    @SuppressWarnings("NullAway") // the future has null if the loader's has
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        var result = new CompletableFuture<T>();
        ELSEWHERE.execute(() -> {
            try {
                result.complete(get(key, () -> loader.get().join()));
            } catch (ValueRetrievalException failed) {
                result.completeExceptionally(failed.getCause());
            } catch (RuntimeException | Error failed) {
                result.completeExceptionally(failed);
            }
        });
        return result;
    }

    @Override
    public void evict(Object key) {
        db.update(new Key<>(bucket, CacheKeys.of(key), Deletions.TYPE), Deletions.Operation.DELETE);
    }

    /// The count makes the entries invalid. Their removal only frees the memory, and comes first,
    /// because a full node refuses all other updates.
    @Override
    public void clear() {
        try (var keys = db.keys(bucket, Bytes.EMPTY)) {
            keys.<Change<?, ?, ?>>map(this::removal)
                    .gather(Gatherers.windowFixed(KEYS_AT_ONCE))
                    .forEach(db::update);
        }
        countClear();
    }

    private synchronized void countClear() {
        try {
            db.counter(CLEARS, name).increment(1);
            owesClear = false;
        } catch (NotDone.OutOfMemory | NotDone.NoRoom full) {
            LOG.debug("a clear of the cache {} is counted later: {}", name, full.getMessage());
            owesClear = true;
        }
    }

    /// Tries again to count a clear, and returns whether all are counted.
    private boolean settleClear() {
        if (owesClear) {
            synchronized (this) {
                if (owesClear) {
                    countClear();
                }
            }
        }
        return !owesClear;
    }
}
