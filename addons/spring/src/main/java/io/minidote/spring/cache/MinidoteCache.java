package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.node.Setting;
import io.minidote.spring.store.Store;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/// A cache that never fails its method. If it can't use a key, a value or the node, it has no
/// entry.
final class MinidoteCache extends AbstractValueAdaptingCache {

    /// The first byte of an entry's content.
    private static final Bytes NULL = Bytes.copyOf(new byte[] {0});

    private static final Bytes VALUE = Bytes.copyOf(new byte[] {1});

    /// Precedes the hash of a key's fields, which the content follows.
    private static final Bytes OF_FIELDS = Bytes.copyOf(new byte[] {2});

    /// The entry of a key.
    ///
    /// @param prefix begins the content, and tells keys with the same place apart
    private record Slot(Bytes place, Bytes prefix) {}

    /// An asynchronous load for the key with this prefix.
    private record Running(Bytes prefix, CompletableFuture<?> result) {}

    /// The thread that completes a future may be an event loop, which must not wait for the disk.
    private static final Executor ELSEWHERE = Thread::startVirtualThread;

    private static final Logger LOG = LoggerFactory.getLogger(MinidoteCache.class);

    private final String name;
    private final Store store;
    private final StoredValues values;
    private final long maxKeyBytes;
    private final CacheEntries entries;
    private final OwedRemovals owed;
    private final KeyLocks locks = new KeyLocks();

    /// The asynchronous loads that later callers may join.
    private final Map<Bytes, Running> loads = new ConcurrentHashMap<>();

    /// The kinds of problems that are in the log.
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    MinidoteCache(
            String name, Store store, StoredValues values, Duration timeToLive, OwedMarks marks) {
        super(true);
        this.name = name;
        this.store = store;
        this.values = values;
        maxKeyBytes = store.db().node().configuration().get(Setting.LIMIT_VALUE);
        entries = new CacheEntries(store, name, timeToLive);
        owed = new OwedRemovals(name, marks, store, entries);
    }

    OwedRemovals owed() {
        return owed;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Minidote getNativeCache() {
        return store.db();
    }

    // --- reading

    @Override
    protected @Nullable Object lookup(Object key) {
        return slot(key).flatMap(this::find).orElse(null);
    }

    private Optional<Object> find(Slot slot) {
        try {
            return owed.settle()
                    ? entries.read(slot.place()).flatMap(stored -> decode(slot, stored))
                    : Optional.empty();
        } catch (NotDone notServing) {
            return Optional.empty();
        }
    }

    private Optional<Object> decode(Slot slot, Bytes stored) {
        if (!stored.startsWith(slot.prefix())) {
            return Optional.empty();
        }
        var content = stored.slice(slot.prefix().length(), stored.length());
        return content.startsWith(NULL)
                ? Optional.of(NullValue.INSTANCE)
                : valuesOf(slot)
                        .decodeCached(
                                content.slice(1, content.length()),
                                "an entry of the cache " + name);
    }

    /// A look-up that completes later would make Spring call the method on another thread.
    @Override
    public @Nullable CompletableFuture<?> retrieve(Object key) {
        var present = get(key);
        return present == null ? null : CompletableFuture.completedFuture(present);
    }

    // --- writing

    @Override
    public void put(Object key, @Nullable Object value) {
        textToChange(key).ifPresent(text -> put(text.place(), slot(key, text), value));
    }

    /// A value that is not stored must still replace the older one.
    private void put(Bytes place, Optional<Slot> slot, @Nullable Object value) {
        loads.remove(place);
        try {
            if (owed.settle()) {
                if (slot.isEmpty()
                        || !store(slot.get(), value, content -> entries.put(place, content))) {
                    entries.remove(place);
                }
                return;
            }
        } catch (NotDone refused) {
            LOG.debug("an entry of the cache {} is removed later: {}", name, refused.getMessage());
        }
        owed.addEviction(place);
    }

    /// @return whether the value was accepted
    private boolean store(Slot slot, @Nullable Object value, Consumer<Bytes> update) {
        try {
            update.accept(
                    value == null
                            ? ByteWriter.joined(slot.prefix(), NULL)
                            : ByteWriter.joined(
                                    slot.prefix(), VALUE, valuesOf(slot).encode(value)));
            return true;
        } catch (IllegalArgumentException | NotDone.Refused unfit) {
            report("a value", value, unfit);
        } catch (NotDone refused) {
            LOG.debug("a value of the cache {} is not stored: {}", name, refused.getMessage());
        }
        return false;
    }

    /// Atomic among the threads of this program.
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        var slot = slot(key).orElse(null);
        if (slot == null) {
            return null;
        }
        try (var _ = locks.take(slot.place())) {
            var present = find(slot).orElse(null);
            if (present == null) {
                put(slot.place(), Optional.of(slot), value);
            }
            return toValueWrapper(present);
        }
    }

    // --- loading

    /// One thread of this program loads a missing value, and the others wait for it.
    @Override
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        var slot = slot(key).orElse(null);
        if (slot == null) {
            return call(key, loader);
        }
        var present = find(slot);
        if (present.isEmpty()) {
            try (var _ = locks.take(slot.place())) {
                present = find(slot);
                if (present.isEmpty()) {
                    return load(slot, key, loader);
                }
            }
        }
        return value(present.get());
    }

    private <T> @Nullable T load(Slot slot, Object key, Callable<T> loader) {
        var load = new Load(slot);
        T value;
        try {
            value = call(key, loader);
        } catch (RuntimeException | Error failed) {
            load.abandon();
            throw failed;
        }
        load.finish(value);
        return value;
    }

    private static <T> @Nullable T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception failed) {
            throw new ValueRetrievalException(key, loader, failed);
        }
    }

    /// The loader runs on the caller's thread, which has the user and the locale.
    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the caller knows the type, which may have null
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        var slot = slot(key).orElse(null);
        if (slot == null) {
            return loader.get();
        }
        var present = find(slot);
        if (present.isPresent()) {
            return CompletableFuture.completedFuture(value(present.get()));
        }
        var result = new CompletableFuture<T>();
        var own = new Running(slot.prefix(), result);
        var running = loads.putIfAbsent(slot.place(), own);
        if (running != null) {
            return running.prefix().equals(slot.prefix())
                    ? (CompletableFuture<T>) running.result().copy()
                    : loader.get();
        }
        var _ = result.whenComplete((_, _) -> loads.remove(slot.place(), own));
        find(slot) // another load may have just ended
                .ifPresentOrElse(
                        stored -> result.complete(value(stored)),
                        () -> begin(slot, loader, result));
        return result.copy();
    }

    private <T> void begin(
            Slot slot, Supplier<CompletableFuture<T>> loader, CompletableFuture<T> result) {
        var load = new Load(slot);
        CompletableFuture<T> loaded;
        try {
            loaded = loader.get();
        } catch (RuntimeException | Error failed) {
            loaded = CompletableFuture.failedFuture(failed);
        }
        var ended =
                loaded.whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                load.finish(value);
                            } else {
                                load.abandon();
                            }
                        },
                        loaded.isDone() ? Runnable::run : ELSEWHERE);
        var _ =
                ended.whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
    }

    /// One load with its ticket. Without a ticket it stores nothing.
    private final class Load {
        private final Slot slot;
        private final Bytes place;
        private final Optional<Bytes> ticket;

        Load(Slot slot) {
            this.slot = slot;
            place = slot.place();
            ticket = takeTicket();
        }

        private Optional<Bytes> takeTicket() {
            try {
                return owed.settle() ? entries.takeTicket(place, unreadable()) : Optional.empty();
            } catch (NotDone refused) {
                return Optional.empty();
            }
        }

        /// An entry that this instance can't read is in the way.
        private Optional<Bytes> unreadable() {
            return entries.read(place).filter(content -> decode(slot, content).isEmpty());
        }

        void finish(@Nullable Object value) {
            if (ticket.isPresent()
                    && !store(
                            slot,
                            value,
                            content -> entries.redeem(place, ticket.get(), Optional.of(content)))) {
                abandon();
            }
        }

        void abandon() {
            try {
                ticket.ifPresent(own -> entries.redeem(place, own, Optional.empty()));
            } catch (NotDone refused) {
                LOG.debug("a ticket of the cache {} stays: {}", name, refused.getMessage());
            }
        }
    }

    // --- removing

    @Override
    public void evict(Object key) {
        textToChange(key)
                .map(CacheKeys.Text::place)
                .ifPresent(place -> {
                    loads.remove(place);
                    remove(() -> entries.evict(List.of(place)), () -> owed.addEviction(place));
                });
    }

    @Override
    public boolean evictIfPresent(Object key) {
        var wasPresent = lookup(key) != null;
        evict(key);
        return wasPresent;
    }

    @Override
    public void clear() {
        loads.clear();
        remove(entries::clear, owed::addClear);
    }

    @Override
    public boolean invalidate() {
        var hadEntries = !entries.isEmpty();
        clear();
        return hadEntries;
    }

    /// @throws NotDone.Stopped because that removal would be lost
    private void remove(Runnable now, Runnable later) {
        try {
            if (store.serves() || store.hasStopped()) {
                now.run();
                return;
            }
        } catch (NotDone.Stopped stopped) {
            throw stopped;
        } catch (NotDone refused) {
            LOG.debug("a removal from the cache {} is repeated: {}", name, refused.getMessage());
        }
        later.run();
    }

    // --- keys and values

    private Optional<Slot> slot(Object key) {
        return text(key, () -> {}).flatMap(text -> slot(key, text));
    }

    /// An instance of release 0.8 would give the entry of a vague key to any key with that text.
    private Optional<Slot> slot(Object key, CacheKeys.Text text) {
        if (!text.isVague()) {
            return Optional.of(new Slot(text.place(), Bytes.EMPTY));
        }
        if (!Capability.SIGNED_PLACES.isIn(store.view().level())) {
            return Optional.empty();
        }
        try {
            var prefix = ByteWriter.joined(OF_FIELDS, CacheKeys.hashOfFields(key));
            return Optional.of(new Slot(text.place(), prefix));
        } catch (IllegalArgumentException unfit) {
            report("a key", key, unfit);
            return Optional.empty();
        }
    }

    private StoredValues valuesOf(Slot slot) {
        return values.at(StoredValues.place(entries.bucket(), slot.place(), slot.prefix()));
    }

    /// A key whose text fails may have an entry, and only a clear removes that.
    private Optional<CacheKeys.Text> textToChange(Object key) {
        return text(key, this::clear);
    }

    private Optional<CacheKeys.Text> text(Object key, Runnable onFailedText) {
        try {
            return Optional.of(CacheKeys.of(key, maxKeyBytes));
        } catch (IllegalArgumentException unfit) {
            report("a key", key, unfit);
            if (unfit instanceof CacheKeys.TextFailed) {
                onFailedText.run();
            }
            return Optional.empty();
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller knows the type
    private <T> @Nullable T value(Object stored) {
        return (T) fromStoreValue(stored);
    }

    /// Logs a problem once for each class.
    private void report(String part, @Nullable Object object, RuntimeException problem) {
        if (reported.add(part + (object == null ? "" : object.getClass().getName()))) {
            LOG.warn("the cache {} skips {}: {}", name, part, problem.getMessage());
        }
    }
}
