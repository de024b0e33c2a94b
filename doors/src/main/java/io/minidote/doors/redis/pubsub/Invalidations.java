package io.minidote.doors.redis.pubsub;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.WithCopyNeed;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Tells clients with a cache which keys have changed, here or at another replica: the table behind
/// CLIENT TRACKING. From any thread.
///
/// A key that a client reads stays in the table until it changes. It is entered before the read,
/// and a change is reported after it is visible. So a change that the read misses always finds the
/// entry. The message follows all replies that had begun, so it never overtakes the value that it
/// invalidates.
public final class Invalidations {

    /// A client with a cache.
    public interface Cache {

        /// Whether it receives no changes of its own.
        boolean ignoresOwn();

        /// Whether this is the id of its connection.
        boolean is(long id);

        /// Whether it receives changes of the keys that it has read.
        boolean hearsOfReads();

        /// Whether it receives changes of keys by their prefixes.
        boolean hearsOfPrefixes();

        Collection<Bytes> prefixes();

        /// Whether it receives every change of this key.
        boolean hearsOf(Bytes key);

        /// @param keys the changed keys; nil for all keys
        void tell(Answer keys);

        /// Called when [#isReady] may have become true.
        void wake();
    }

    /// The author of a change that does not come from a client of this door.
    private static final long NOBODY = Request.NOBODY;

    /// The default of Redis.
    private static final int USUAL_KEYS = 1_000_000;

    /// The approximate memory of an entry, without its key.
    private static final int EACH = 280;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    public static final Answer EVERYTHING = Answer.NIL;

    private final ReplicaAccess replica;

    /// For each key, the ids of the connections that have read it.
    private final Map<Bytes, Set<Long>> readers = new ConcurrentHashMap<>();

    /// Goes round a full table. A search from its beginning would pass ever more empty places.
    private Iterator<Bytes> dropping = Collections.emptyIterator();

    /// The approximate memory of these keys.
    private final AtomicLong bytes = new AtomicLong();

    /// The pairs of a key and a reader.
    private final AtomicLong items = new AtomicLong();

    /// The databases of each flush that is under way.
    private final List<Set<Bytes>> flushes = new CopyOnWriteArrayList<>();

    /// The first event of each flush inside a transaction or script that is not reported yet.
    private final Queue<Dot> flushedAt = new ConcurrentLinkedQueue<>();

    /// The latest transaction for which all keys were invalidated.
    private volatile @Nullable Dot toldWhole;

    private final long mostBytes;

    private final Map<Long, Cache> clients = new ConcurrentHashMap<>();

    /// The clients that receive changes of keys which they have not read.
    private volatile List<Cache> broadcasts = List.of();

    /// The connection behind each change. Kept only while a client ignores its own changes.
    private final Authors<Long> authors = new Authors<>();

    private volatile int mostKeys = USUAL_KEYS;
    private volatile boolean asksForAuthors;
    private Optional<Runnable> end = Optional.empty();

    /// Whether the replica is known to report all changes. Until then no key is entered, and
    /// clients receive an invalidation for each key at once.
    private volatile AtomicBoolean isTold = new AtomicBoolean();

    private final AtomicBoolean asking = new AtomicBoolean();

    /// @param mostBytes the maximum memory of the keys in the table
    public Invalidations(ReplicaAccess replica, long mostBytes) {
        this.replica = replica;
        this.mostBytes = mostBytes;
    }

    // --- clients

    public synchronized void enter(long id, Cache cache) {
        clients.put(id, cache);
        look();
        if (end.isEmpty()) {
            end = Optional.of(replica.notice(this::hear));
            confirm();
        }
    }

    public synchronized void leave(long id) {
        if (clients.remove(id) != null) {
            look();
            if (clients.isEmpty()) {
                end.ifPresent(Runnable::run);
                end = Optional.empty();
                isTold = new AtomicBoolean();
                flushedAt.clear();
                forgetAll();
            }
        }
    }

    private void forgetAll() {
        readers.keySet().forEach(this::forget);
    }

    /// @return the clients that have read the key
    private Set<Long> forget(Bytes key) {
        var told = readers.remove(key);
        if (told == null) {
            return Set.of();
        }
        bytes.addAndGet(-weight(key));
        items.addAndGet(-told.size());
        return told;
    }

    private static long weight(Bytes key) {
        return EACH + key.weight();
    }

    private void look() {
        broadcasts = clients.values().stream().filter(Cache::hearsOfPrefixes).toList();
        asksForAuthors = clients.values().stream().anyMatch(Cache::ignoresOwn);
        if (!asksForAuthors) {
            authors.clear();
        }
    }

    public int clients() {
        return clients.size();
    }

    public int keys() {
        return readers.size();
    }

    public long items() {
        return items.get();
    }

    /// The different prefixes of all clients.
    public long prefixes() {
        return broadcasts.stream().flatMap(each -> each.prefixes().stream()).distinct().count();
    }

    public int mostKeys() {
        return mostKeys;
    }

    /// @param most 0 for no limit
    public void mostKeys(int most) {
        mostKeys = most;
        dropSurplus();
    }

    /// Runs an empty update. When it has its reply, all earlier changes are published, and all
    /// later ones are reported.
    private void confirm() {
        if (asking.compareAndSet(false, true)) {
            var confirmed = isTold;
            replica.update(
                    VectorClock.EMPTY,
                    Instant.now().plus(PATIENCE),
                    new WithCopyNeed(_ -> new Intent.Outcome.Done(Answer.OK), CopyNeed.NEVER),
                    response -> {
                        confirmed.set(response instanceof Response.Updated);
                        asking.set(false);
                        clients.values().forEach(Cache::wake);
                    });
            replica.flush();
        }
    }

    /// Whether no [#confirm] waits for its reply. Until then, clients would receive invalidations
    /// of unchanged keys.
    public boolean isReady() {
        return isTold.get() || !asking.get();
    }

    // --- reads

    /// Enters the keys of a command before it reads them, if its client tracks keys.
    public void reads(Command command, Request request) {
        if (request.reader() != NOBODY && command.manner().flags().contains("readonly")) {
            command.keys().in(request.from(0)).ifPresent(keys -> read(keys, request.reader()));
        }
    }

    /// Enters the declared keys of a script that another replica will run.
    public void readsElsewhere(Command command, Request request) {
        if (request.reader() != NOBODY && command.has(Trait.DECLARES_KEYS)) {
            command.keys().in(request.from(0)).ifPresent(keys -> read(keys, request.reader()));
        }
    }

    /// Keys that would take a large part of the table are invalidated at once instead.
    private void read(List<Bytes> keys, long reader) {
        if (keys.size() > mostBytes / EACH / 4) {
            tell(reader, new Answer.Many(Answer.bytes(keys)));
        } else {
            keys.forEach(key -> read(key, reader));
        }
    }

    private void read(Bytes key, long reader) {
        if (!isTold.get()) {
            confirm();
            tell(reader, keys(key));
            return;
        }
        readers.compute(
                key,
                (_, before) -> {
                    if (before == null) {
                        bytes.addAndGet(weight(key));
                    }
                    var all = before == null ? new HashSet<Long>(2) : before;
                    if (all.add(reader)) {
                        items.incrementAndGet();
                    }
                    return all;
                });
        dropSurplus();
    }

    private void dropSurplus() {
        for (var left = readers.size(); left > 0 && isOverfull(); left--) {
            nextToDrop().ifPresent(any -> Charges.without(() -> changed(any, NOBODY)));
        }
    }

    private boolean isOverfull() {
        return mostKeys > 0 && readers.size() > mostKeys || bytes.get() > mostBytes;
    }

    private Optional<Bytes> nextToDrop() {
        synchronized (readers) {
            if (!dropping.hasNext()) {
                dropping = readers.keySet().iterator();
            }
            return dropping.hasNext() ? Optional.of(dropping.next()) : Optional.empty();
        }
    }

    // --- changes

    /// The same intent; its changes are attributed to this client, if any client tracks keys.
    public Intent attributed(long id, Intent intent) {
        return asksForAuthors
                ? intent.instead(writing -> {
                    if (writing.conditions().isStrong()) {
                        return intent.on(writing);
                    }
                    var first = writing.next();
                    var outcome = intent.on(writing);
                    if (outcome instanceof Intent.Outcome.Expects expects) {
                        return expects.with(again -> attributed(id, again));
                    }
                    // A request that goes on to the group leaves its dots to the next write.
                    var usesDots =
                            outcome instanceof Intent.Outcome.Done
                                    && !writing.conditions().wantsGroup();
                    authors.note(first, usesDots ? id : NOBODY);
                    authors.note(writing.next(), NOBODY);
                    return outcome;
                })
                : intent;
    }

    /// Begins a flush in parts. Deletions in its databases are not reported one by one.
    ///
    /// @return ends it, with one invalidation of all keys
    public Runnable beginFlush(List<Bytes> buckets) {
        var flushed = Set.copyOf(buckets);
        flushes.add(flushed);
        return () -> {
            flushes.remove(flushed);
            invalidateAll();
        };
    }

    /// Announces a flush in one transaction, by its first event. If it fails, the next change
    /// invalidates all keys in vain.
    public void flushesAt(Dot first) {
        if (!clients.isEmpty() && !flushedAt.contains(first)) {
            flushedAt.add(first);
        }
    }

    private void invalidateAll() {
        forgetAll();
        clients.values().forEach(each -> each.tell(EVERYTHING));
    }

    /// Whether the invalidation of a flush covers a change.
    private boolean isFlushed(KeyChange.Changed change) {
        if (!flushedAt.isEmpty()) {
            var last = change.first().plus(change.effects().getLast().offset());
            if (flushedAt.removeIf(VectorClock.upTo(last)::contains)) {
                toldWhole = change.first();
                invalidateAll();
            }
        }
        return !change.after()
                && (change.first().equals(toldWhole)
                        || flushes.stream().anyMatch(each -> each.contains(change.bucket())));
    }

    private void hear(KeyChange notice) {
        switch (notice) {
            case KeyChange.AnyKey _ -> invalidateAll();
            case KeyChange.Changed change when isFlushed(change) -> {}
            case KeyChange.OfKey changed -> changed(changed);
        }
    }

    /// Keys of all databases count as the same, as in Redis.
    private void changed(KeyChange.OfKey notice) {
        if (asksForAuthors && notice instanceof KeyChange.Changed changed) {
            authors.forgetBefore(changed.first());
        }
        if (notice.bucket().integer().isEmpty()) {
            return;
        }
        if (readers.containsKey(notice.key())) {
            changed(notice.key(), author(notice));
        }
        for (var each : broadcasts) {
            if (each.hearsOf(notice.key()) && !(each.ignoresOwn() && each.is(author(notice)))) {
                each.tell(keys(notice.key()));
            }
        }
    }

    private long author(KeyChange.OfKey notice) {
        var author =
                asksForAuthors && notice instanceof KeyChange.Changed changed
                        ? authors.of(changed.first(), changed.effects().getFirst().offset())
                        : null;
        return author == null ? NOBODY : author;
    }

    private void changed(Bytes key, long author) {
        for (var reader : forget(key)) {
            if (reader != author || !ignoresOwn(reader)) {
                tell(reader, keys(key));
            }
        }
    }

    private boolean ignoresOwn(long id) {
        var tracking = clients.get(id);
        return tracking != null && tracking.ignoresOwn();
    }

    private void tell(long id, Answer keys) {
        var tracking = clients.get(id);
        if (tracking != null && tracking.hearsOfReads()) {
            tracking.tell(keys);
        }
    }

    private static Answer keys(Bytes key) {
        return new Answer.Many(List.of(new Answer.Bulk(key)));
    }
}
