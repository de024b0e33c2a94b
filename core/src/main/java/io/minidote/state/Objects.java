package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.KeptExpiry;
import io.minidote.crdt.Key;
import io.minidote.store.KeyMap;
import io.minidote.store.Layout;
import io.minidote.store.Tables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All objects of a replica at one moment: an immutable value, by bucket, then key, then type.
///
/// A reader that may keep the objects for long gets them [lent][#lend]. Old versions take memory,
/// so lent objects can be [taken back][#takeBack].
public final class Objects implements Weighed {

    public static final Objects NONE =
            new Objects(
                    PersistentMap.empty(),
                    0,
                    PersistentMap.empty(),
                    ExpiryFront.START,
                    Optional.empty());

    /// Null once the objects are taken back. A thread that is reading has a reference of its own,
    /// so no memory is reused during a read.
    private volatile @Nullable PersistentMap<Bytes, KeyMap<Slot>> buckets;

    /// The reason for taking them back.
    private volatile String takenBack = "";

    private final long weight;

    /// Number of keys that clients see in each bucket at the times of [#counted].
    final PersistentMap<Bytes, KeyCount> counts;

    final ExpiryFront counted;

    /// The builder that made them, if it may continue in place.
    private volatile Optional<ObjectsBuilder> maker;

    Objects(
            PersistentMap<Bytes, KeyMap<Slot>> buckets,
            long weight,
            PersistentMap<Bytes, KeyCount> counts,
            ExpiryFront counted,
            Optional<ObjectsBuilder> maker) {
        this.buckets = buckets;
        this.weight = weight;
        this.counts = counts;
        this.counted = counted;
        this.maker = maker;
    }

    /// A builder for objects in memory with this layout.
    public static ObjectsBuilder in(Layout layout) {
        return new ObjectsBuilder(NONE, layout);
    }

    /// The present tables of the writer that made these objects. Only for its thread.
    public Tables tables() {
        return maker.map(builder -> builder.tables).orElseGet(Tables::new);
    }

    /// The expiries that the numbers of keys include. Listeners have got them with these objects.
    public ExpiryFront counted() {
        return counted;
    }

    /// The same objects for a reader from which they can be taken back.
    public Objects lend() {
        return new Objects(all(), weight, counts, counted, maker);
    }

    /// Takes lent objects back: each later read throws [TakenBack].
    public void takeBack(String why) {
        takenBack = why;
        buckets = null;
        maker = Optional.empty();
    }

    /// A copy of some buckets that shares no memory with the others. A read of any other bucket
    /// throws [TakenBack]; the counts remain.
    public Objects only(Predicate<Bytes> isKept, String why) {
        var kept = PersistentMap.<Bytes, KeyMap<Slot>>empty().builder();
        all().forEach((name, keys) -> {
            if (isKept.test(name)) {
                var copy = KeyMap.<Slot>empty().edit(kept);
                keys.forEach(copy::put);
                kept.put(name, copy.build());
            } else {
                kept.put(name, new DroppedKeys(keys.size(), why));
            }
        });
        return new Objects(kept.build(), weight, counts, counted, Optional.empty());
    }

    PersistentMap<Bytes, KeyMap<Slot>> all() {
        var all = buckets;
        if (all == null) {
            throw new TakenBack(takenBack);
        }
        return all;
    }

    /// Excludes the announcements of members about their releases, because clients see this as the
    /// weight of their data.
    @Override
    public long weight() {
        return weight;
    }

    /// An object and its key.
    public record Entry<S extends Crdt<S, O, E>, O, E>(Key<S, O, E> key, S state) {

        public static <S extends Crdt<S, O, E>, O, E> Entry<S, O, E> read(
                Key<S, O, E> key, CausalReader in) {
            return new Entry<>(key, key.type().readState(in));
        }

        /// The lowest format level that has the state.
        public int level() {
            return key.type().stateLevel(state);
        }
    }

    /// The object's state, expired or not; the type's empty one if there is none.
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key) {
        return slot(key.bucket(), key.key()).get(key.type());
    }

    /// The object as clients see it at a time: empty if it has expired.
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key, HybridTime time) {
        return slot(key.bucket(), key.key()).get(key.type(), time);
    }

    /// Loads the memory of keys that are about to be looked up: see [KeyMap#fetch].
    public long fetch(Bytes bucket, List<Bytes> keys) {
        return keys(bucket).fetch(keys);
    }

    /// The objects at one key, for several queries after one search.
    public static final class Found {

        private final Slot slot;
        private final HybridTime time;

        private Found(Slot slot, HybridTime time) {
            this.slot = slot;
            this.time = time;
        }

        /// See [Objects#types].
        public List<DataType<?, ?, ?>> types() {
            return slot.types(time);
        }

        /// See [Objects#get].
        public <S extends Crdt<S, O, E>, O, E> S get(DataType<S, O, E> type) {
            return slot.get(type, time);
        }
    }

    /// The objects at a key, as clients see them at a time.
    public Found find(Bytes bucket, Bytes key, HybridTime time) {
        return new Found(slot(bucket, key), time);
    }

    /// The types of the objects that clients see at a key at a time, in the order of
    /// [io.minidote.crdt.DataTypes]. The expiry of the key is not one of them.
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key, HybridTime time) {
        var slot = slot(bucket, key);
        return slot.types(time);
    }

    /// Number of keys of a bucket, including those that only hold metadata until it is stable.
    public int size(Bytes bucket) {
        return keys(bucket).size();
    }

    /// Number of keys of a bucket that clients see, in the view to which these objects belong. Just
    /// after many keys have expired together, it still includes some of them.
    public KeyCount count(Bytes bucket) {
        return counts.getOrDefault(bucket, KeyCount.NONE);
    }

    /// Passes the keys of a bucket at which clients see an object at a time to `action`, in no
    /// meaningful order.
    public void forEachKey(Bytes bucket, HybridTime time, Consumer<Bytes> action) {
        keys(bucket)
                .forEach((key, slot) -> {
                    if (slot.showsAny(time)) {
                        action.accept(key);
                    }
                });
    }

    /// The keys of a bucket, as clients see them at a time.
    public Bucket bucket(Bytes bucket, HybridTime time) {
        return new Seen(keys(bucket), count(bucket).keys(), time);
    }

    /// Like [Bucket#walk], but also passes the keys that clients don't see.
    public long walk(Bytes bucket, long place, int count, BiConsumer<Bytes, Slot> action) {
        return keys(bucket).walk(place, count, _ -> true, action);
    }

    private record Seen(KeyMap<Slot> keys, int count, HybridTime time) implements Bucket {

        @Override
        public boolean has(Bytes key) {
            return keys.find(key).orElse(Slot.EMPTY).showsAny(time);
        }

        @Override
        public long walk(
                long place,
                int count,
                Predicate<Bytes> wanted,
                BiConsumer<Bytes, List<DataType<?, ?, ?>>> action) {
            return keys.walk(
                    place,
                    count,
                    wanted,
                    (key, slot) -> {
                        var types = slot.types(time);
                        if (!types.isEmpty()) {
                            action.accept(key, types);
                        }
                    });
        }
    }

    public SortedSet<Bytes> buckets() {
        var sorted = new TreeSet<Bytes>();
        all().forEach((bucket, _) -> sorted.add(bucket));
        return sorted;
    }

    /// Every object of a bucket, in no meaningful order.
    public Iterable<Entry<?, ?, ?>> entries(Bytes bucket) {
        return () ->
                Iterators.flatMap(
                        keys(bucket).entries().iterator(),
                        each -> entries(bucket, each.getKey(), each.getValue()));
    }

    private static Iterator<Entry<?, ?, ?>> entries(Bytes bucket, Bytes key, Slot slot) {
        var objects = new ArrayList<Entry<?, ?, ?>>(slot.size());
        slot.forEach(bucket, key, objects::add);
        return objects.iterator();
    }

    /// Passes the keys of a bucket that [are indexed][Slot#isIndexed] to `action`.
    ///
    /// @param expiring receives the deadlines of most keys that only expire, in place of `action`
    public void forEachIndexed(
            Bytes bucket, BiConsumer<Bytes, Slot> action, KeyMap.PlaceAction expiring) {
        keys(bucket)
                .forEachEnd(
                        SlotForm.EXPIRING,
                        (place, end) -> expiring.accept(place, KeptExpiry.deadline(end)));
        keys(bucket)
                .forEachUnmarked((key, slot) -> {
                    if (slot.isIndexed()) {
                        action.accept(key, slot);
                    }
                });
    }

    /// The objects at a key, expired or not.
    public Slot slot(Bytes bucket, Bytes key) {
        return keys(bucket).find(key).orElse(Slot.EMPTY);
    }

    /// All keys of a bucket, including those that clients don't see.
    public KeyMap<Slot> keys(Bytes bucket) {
        return all().getOrDefault(bucket, KeyMap.empty());
    }

    /// A builder that begins with these objects.
    public ObjectsBuilder builder() {
        return new ObjectsBuilder(this, Layout.VALUES);
    }

    /// The layout of their memory.
    public Layout layout() {
        return maker.map(builder -> builder.layout()).orElse(Layout.VALUES);
    }

    /// The builder that made these objects, to continue with them in place; a second caller gets a
    /// new one.
    public ObjectsBuilder resume() {
        return maker.filter(builder -> builder.resumes(this))
                .orElseGet(() -> new ObjectsBuilder(this, layout()).taken());
    }
}
