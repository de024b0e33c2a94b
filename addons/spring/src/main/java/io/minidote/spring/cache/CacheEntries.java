package io.minidote.spring.cache;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import io.minidote.spring.store.Store;
import io.minidote.spring.store.Store.Copies;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;

/// The entries of a cache: the strings of one bucket. No update waits for copies, and each method
/// may throw [NotDone].
///
/// An eviction is a deletion that wins over concurrent puts. A clear can't delete the keys that
/// have not arrived yet. So a counter counts the clears, and an entry begins with the count that
/// its writer saw. The entry is valid while the count is the same: then its writer has seen every
/// clear that the reader has.
///
/// A load first stores a *ticket* in place of the entry, and later its value only if the ticket is
/// still there. So a put, an eviction or a clear wins over a running load, however long that takes.
final class CacheEntries {

    static final String BUCKET_PREFIX = "spring-cache:";

    /// The bucket of the counters. It lacks the prefix, so they are never evicted.
    private static final Bytes CLEARS = Bytes.of("spring-cache-clears");

    /// The count of a ticket. No reader takes it for valid.
    private static final long TICKET = -1;

    /// A ticket whose instance has crashed expires after this time.
    private static final Duration TICKET_LIFE = Duration.ofDays(1);

    private static final int KEYS_AT_ONCE = 500;

    private final Store store;
    private final Bytes bucket;
    private final Duration timeToLive;
    private final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            clears;

    /// @param timeToLive zero for no expiry
    CacheEntries(Store store, String name, Duration timeToLive) {
        this.store = store;
        this.timeToLive = timeToLive;
        bucket = Bytes.of(BUCKET_PREFIX + name);
        clears = new Key<>(CLEARS, Bytes.of(name), ResettableCounter.TYPE);
    }

    /// The caches that have entries, or have been cleared.
    static Set<String> names(Store store) {
        var view = store.view();
        var names = new TreeSet<String>();
        for (var bucket : view.objects().buckets()) {
            if (bucket.startsWith(Bytes.of(BUCKET_PREFIX))) {
                names.add(bucket.text().substring(BUCKET_PREFIX.length()));
            }
        }
        view.forEachKey(CLEARS, name -> names.add(name.text()));
        return names;
    }

    Bytes bucket() {
        return bucket;
    }

    /// The content of a valid entry.
    Optional<Bytes> read(Bytes place) {
        var stored = store.db().read(key(place)).value();
        return begins(stored, count(store.db().read(clears)))
                ? Optional.of(content(stored))
                : Optional.empty();
    }

    void put(Bytes place, Bytes content) {
        store.update(Copies.NONE, content.length(), writing -> entry(writing, place, content));
    }

    /// Loads at several instances share a ticket, so none of them keeps the others from storing.
    ///
    /// @param unreadable the content of an entry that the ticket may replace
    /// @return empty if another entry has arrived meanwhile
    Optional<Bytes> takeTicket(Bytes place, Optional<Bytes> unreadable) {
        var unique = Bytes.of(ThreadLocalRandom.current().nextLong());
        var taken = new AtomicReference<>(Optional.<Bytes>empty());
        store.update(
                Copies.NONE,
                0,
                writing -> {
                    var stored = writing.read(key(place)).value();
                    long count = count(writing.read(clears));
                    if (begins(stored, count) && !unreadable.equals(Optional.of(content(stored)))) {
                        taken.set(Optional.empty());
                        return List.of();
                    } else if (isTicket(stored, count)) {
                        taken.set(Optional.of(stored));
                        return List.of();
                    }
                    var ticket = after(TICKET, after(count, unique));
                    taken.set(Optional.of(ticket));
                    return assignment(place, ticket, TICKET_LIFE);
                });
        return taken.get();
    }

    /// Ends a load.
    ///
    /// @param content empty if the load has no value to store
    void redeem(Bytes place, Bytes ticket, Optional<Bytes> content) {
        store.update(
                Copies.NONE,
                content.map(Bytes::length).orElse(0),
                writing -> {
                    if (!writing.read(key(place)).value().equals(ticket)) {
                        return List.of();
                    }
                    return content.isPresent() && isTicket(ticket, count(writing.read(clears)))
                            ? entry(writing, place, content.get())
                            : List.of(removal(place));
                });
    }

    /// Removes an entry, but no concurrent put.
    void remove(Bytes place) {
        store.update(List.of(removal(place)));
    }

    void evict(Collection<Bytes> places) {
        places.stream()
                .<Change<?, ?, ?>>map(place -> Store.deletion(bucket, place))
                .gather(Gatherers.windowFixed(KEYS_AT_ONCE))
                .forEach(store::update);
    }

    boolean isEmpty() {
        return store.view().bucket(bucket).count() == 0;
    }

    /// The count makes the entries invalid. Their removal only frees the memory, and comes first,
    /// because a full node refuses all other updates.
    void clear() {
        try (var keys = store.db().keys(bucket, Bytes.EMPTY)) {
            keys.<Change<?, ?, ?>>map(this::removal)
                    .gather(Gatherers.windowFixed(KEYS_AT_ONCE))
                    .forEach(store::update);
        }
        store.update(List.of(new Change<>(clears, new ResettableCounter.Operation.Increment(1))));
    }

    private List<Change<?, ?, ?>> entry(Writing writing, Bytes place, Bytes content) {
        return assignment(place, after(count(writing.read(clears)), content), timeToLive);
    }

    private List<Change<?, ?, ?>> assignment(Bytes place, Bytes stored, Duration life) {
        return List.of(
                new Change<>(key(place), new StringValue.Operation.Assign(stored)),
                new Change<>(
                        new Key<>(bucket, place, Expiry.TYPE),
                        life.isZero()
                                ? new Expiry.Operation.Reset()
                                : new Expiry.Operation.ExpireAt(
                                        store.now().plus(life).toEpochMilli())));
    }

    private Change<?, ?, ?> removal(Bytes place) {
        return new Change<>(key(place), new StringValue.Operation.Reset());
    }

    private Key<StringValue, StringValue.Operation, StringValue.Effect> key(Bytes place) {
        return new Key<>(bucket, place, StringValue.TYPE);
    }

    private static long count(ResettableCounter clears) {
        return clears.value().longValue();
    }

    /// A ticket has the count of clears as its second number.
    private static boolean isTicket(Bytes stored, long count) {
        return begins(stored, TICKET) && begins(content(stored), count);
    }

    private static Bytes content(Bytes stored) {
        return stored.slice(Long.BYTES, stored.length());
    }

    private static boolean begins(Bytes stored, long number) {
        return stored.length() > Long.BYTES && stored.asBuffer().getLong() == number;
    }

    private static Bytes after(long number, Bytes content) {
        var joined = ByteBuffer.allocate(Long.BYTES + content.length());
        return Bytes.owning(joined.putLong(number).put(content.asBuffer()).array());
    }
}
