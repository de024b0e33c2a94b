package io.minidote.doors.redis.backup;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.doors.redis.data.Arrivals;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.membership.Upgrade;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.store.Chunks;
import io.minidote.store.Layout;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// Calculates the memory that a node needs for the data of a backup or an import, without a node.
///
/// It gives the data the same memory layout as a node, one batch at a time, and drops each batch
/// after measuring it.
public final class LoadSize {

    /// The layout of a node, with its tables in the heap.
    private static final Layout LAYOUT = Layout.OUTSIDE.taking(Chunks.IN_HEAP);

    /// The counter of a typical update: a node keeps dot and time with each value, and large
    /// numbers take more bytes.
    private static final Dot UPDATE = new Dot(new ReplicaId("import", 0), 1 << 20);

    private static final HybridTime TIME = HybridTime.at(Instant.parse("2026-01-01T00:00:00Z"));

    private static final long BATCH_BYTES = 16 << 20;

    private ObjectsBuilder batch = Objects.in(LAYOUT);
    private long measured;

    /// The objects of the latest key, which further portions may continue.
    private final Map<Key<?, ?, ?>, Crdt<?, ?, ?>> open = new LinkedHashMap<>();

    /// The weight in [#open] that was measured before.
    private long carried;

    private Dot next = UPDATE;

    /// Adds the data of one MINIDOTE.IMPORT.
    ///
    /// @return false if a data type refuses one of its operations
    public boolean add(Bytes bucket, Bytes key, long expires, Portion portion) {
        if (!portion.continues()) {
            endKey();
        } else {
            dropIfLarge(bucket, key);
        }
        for (var piece : portion.joinedPieces()) {

            for (var change : piece.changes(new Pieces.Target(Upgrade.LEVEL, -1))) {
                if (!apply(bucket, key, change)) {
                    return false;
                }
            }
        }
        return expires == 0 || expire(bucket, key, expires);
    }

    /// Measures and drops the content of a large key so far. Later pieces of a stream need its
    /// groups, and those of a document its containers.
    private void dropIfLarge(Bytes bucket, Bytes key) {
        if (openWeight() - carried < BATCH_BYTES
                || open.containsKey(new Key<>(bucket, key, JsonDocument.TYPE))) {
            return;
        }
        var groups = state(new Key<>(bucket, key, EntryStream.TYPE)).groupNames();
        endKey();
        endBatch();
        for (var group : groups) {
            apply(
                    bucket,
                    key,
                    new Field<>(Bytes.EMPTY, EntryStream.TYPE)
                            .change(new StreamOperation.RestoreGroup(group)));
        }
        carried = openWeight();
        measured -= carried;
    }

    private long openWeight() {
        return open.values().stream().mapToLong(Crdt::weight).sum();
    }

    private boolean expire(Bytes bucket, Bytes key, long expires) {
        var life = new Expiry.Operation.ExpireAt(Math.min(expires, Expiry.LATEST));
        return apply(bucket, key, new Field<>(Bytes.EMPTY, Expiry.TYPE).change(life));
    }

    /// Adds an item of an import, unless it is a command or has expired by `now`. A large key is
    /// measured in portions.
    public void add(Item item, long now) {
        if (!(item
                        instanceof
                        Item.Data(var database, var key, var expires, var continues, var piece))
                || piece.verb() == Pieces.Verb.SKIPPED
                || (expires != Item.NEVER && expires <= now)) {
            return;
        }
        if (!continues) {
            endKey();
        } else {
            dropIfLarge(Bytes.of(database), key);
        }
        var bucket = Bytes.of(database);
        Arrivals.fromRedis(piece, new Pieces.Target(Upgrade.LEVEL, now))
                .forEach(change -> apply(bucket, key, change));
        if (expires != Item.NEVER && !continues) {
            expire(bucket, key, expires);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> boolean apply(
            Bytes bucket, Bytes key, Field.Change<S, O, E> change) {
        var object = new Key<>(bucket, key, change.field().type());
        var prepared = state(object).prepare(change.operation(), UPDATE.replica(), Upgrade.LEVEL);
        if (prepared instanceof Prepared.Effect<E>(var effect)) {
            open.put(
                    object,
                    state(object).apply(effect, new Stamp(next, UPDATE, VectorClock.EMPTY, TIME)));
            next = next.plus(1);
        }
        return !(prepared instanceof Prepared.Refused<E>);
    }

    @SuppressWarnings("unchecked") // a state is stored under a key of its type
    private <S extends Crdt<S, O, E>, O, E> S state(Key<S, O, E> key) {
        return (S) open.getOrDefault(key, key.type().empty());
    }

    private <S extends Crdt<S, O, E>, O, E> void put(Key<S, O, E> key) {
        batch.put(
                new Key<>(key.bucket(), scattered(key.key()), key.type()),
                state(key).stabilize(VectorClock.upTo(next)));
    }

    /// Another name of the same length. A node writes its keys in the order of their places, so
    /// those of one batch would crowd into a few slots of a table, which takes quadratic time.
    private static Bytes scattered(Bytes key) {
        var bytes = key.toArray();
        if (bytes.length > 0) {
            bytes[bytes.length - 1] ^= 1;
        }
        return Bytes.owning(bytes);
    }

    private void endKey() {
        open.keySet().forEach(key -> put(key));
        open.clear();
        carried = 0;
        next = UPDATE;
        if (batch.weight() >= BATCH_BYTES) {
            endBatch();
        }
    }

    private void endBatch() {
        measured += batch.build().weight();
        batch = Objects.in(LAYOUT);
    }

    /// The result, after the last portion.
    public long bytes() {
        endKey();
        return measured + batch.build().weight();
    }
}
