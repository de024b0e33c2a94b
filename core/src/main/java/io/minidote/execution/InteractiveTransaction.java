package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Membership;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/// An interactive transaction before its commit. Its operations run on the view that is kept for
/// it, so that it sees its own changes. The commit runs [#intent], which repeats all of them.
///
/// Not thread-safe.
///
/// So everything runs twice, and a command that fails half-way ends the transaction.
public final class InteractiveTransaction implements Writing {

    /// A view at a given time.
    private record OfView(View view) implements BaseState {

        @Override
        public Slot slot(Location location) {
            return view.objects().slot(location.bucket(), location.key());
        }

        @Override
        public Bucket bucket(Bytes bucket, HybridTime time) {
            return view.objects().bucket(bucket, time);
        }

        @Override
        public Membership membership() {
            return view.membership();
        }

        @Override
        public int level() {
            return view.level();
        }

        @Override
        public StrongKeys strong() {
            return view.strong();
        }
    }

    private final View view;
    private final TransactionBuilder builder;
    private final List<Change<?, ?, ?>> changes = new ArrayList<>();

    /// The objects that were read, and the keys whose types were read.
    private final Set<Key<?, ?, ?>> read = new LinkedHashSet<>();

    private final Set<Location> lookedAt = new LinkedHashSet<>();

    /// @param self the replica at which it runs
    /// @param time the time that decides which content has expired
    /// @param room whether the process has room for this many more bytes
    public InteractiveTransaction(ReplicaId self, View view, HybridTime time, LongPredicate room) {
        this.view = view;
        var first = new Dot(self, view.clock().get(self) + 1);
        var now = time.max(view.time());
        builder =
                new TransactionBuilder(
                        new OfView(view),
                        new Surroundings(_ -> true, null, () -> false, room, _ -> false),
                        null,
                        new Stamp(first, first, view.clock(), now),
                        now,
                        HybridTime.ZERO);
        builder.conditions().holdsExpiry = false;
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        read.add(key);
        return builder.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        lookedAt.add(new Location(bucket, key));
        return builder.types(bucket, key);
    }

    @Override
    public boolean isOnlyWriter() {
        return builder.isOnlyWriter();
    }

    @Override
    public Dot next() {
        return builder.next();
    }

    @Override
    public HybridTime time() {
        return builder.time();
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        return builder.bucket(bucket);
    }

    @Override
    public void announce(Announcement announcement) {
        builder.announce(announcement);
    }

    @Override
    public int level() {
        return builder.level();
    }

    @Override
    public Conditions conditions() {
        return builder.conditions();
    }

    @Override
    public long expiredUpTo() {
        return builder.expiredUpTo();
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> keys) {}

    @Override
    public void copies(long weight) {}

    @Override
    public void changesAll(Bytes bucket) {
        builder.changesAll(bucket);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        return update(key, operation, ValueLimit.NONE);
    }

    /// The same within `limit.value`. The check does not count as a read of the object.
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(
            Key<S, O, E> key, O operation, ValueLimit limit) {
        var prepared = limit.update(builder, key, operation);
        if (!(prepared instanceof Prepared.Refused<E>)) {
            changes.add(new Change<>(key, operation));
        }
        return prepared;
    }

    /// The keys of a bucket without its changes.
    public Bucket unchangedKeys(Bytes bucket) {
        return view.objects().bucket(bucket, builder.time());
    }

    /// The keys of a bucket that it has changed, each with whether clients would now see it. This
    /// does not count as a read.
    public Map<Bytes, Boolean> changedKeys(Bytes bucket) {
        var keys = new LinkedHashMap<Bytes, Boolean>();
        for (var change : changes) {
            if (change.key().bucket().equals(bucket)) {
                keys.computeIfAbsent(
                        change.key().key(), key -> !builder.types(bucket, key).isEmpty());
            }
        }
        return keys;
    }

    /// Whether it changes nothing.
    public boolean isEmpty() {
        return changes.isEmpty() && builder.announced().isEmpty();
    }

    /// All objects that it has read, for a commit that requires them to be unchanged. Keys that a
    /// scan of a bucket has passed are not included.
    public List<Key<?, ?, ?>> looked() {
        var all = new LinkedHashSet<>(read);
        for (var location : lookedAt) {
            for (var entry : DataTypes.ALL) {
                if (entry.type() != Expiry.TYPE) {
                    all.add(new Key<>(location.bucket(), location.key(), entry.type()));
                }
            }
        }
        return List.copyOf(all);
    }

    /// The objects that its commit requires to be unchanged. If it decides something on strong
    /// keys, these include the strong ones that it has read.
    ///
    /// @param all whether the client requires that of all objects that it has read
    public List<Key<?, ?, ?>> unchanged(boolean all) {
        if (all) {
            return looked();
        }
        return builder.strongWrites().needsGroup()
                ? looked().stream()
                        .filter(key -> builder.base.strong().covers(key.bucket(), key.key()))
                        .toList()
                : List.of();
    }

    /// The intent that repeats all operations and answers `result`.
    public Intent intent(Object result) {
        var doing = Change.all(changes);
        var announced = List.copyOf(builder.announced());
        var isStrong = builder.strongWrites().needsGroup();
        var buckets = List.copyOf(builder.strongWrites().decidedBuckets());
        return writing -> {
            if (isStrong) {
                writing.conditions().requireStrong();
                buckets.forEach(writing::changesAll);
            }
            var outcome = doing.on(writing);
            if (!(outcome instanceof Intent.Outcome.Done)) {
                return outcome;
            }
            announced.forEach(writing::announce);
            return new Intent.Outcome.Done(result);
        };
    }
}
