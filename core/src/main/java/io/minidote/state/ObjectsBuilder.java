package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.membership.Upgrade;
import io.minidote.store.KeyMap;
import io.minidote.store.Layout;
import io.minidote.store.Tables;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds new versions of the objects, for the one writer. A result of [#build] never changes.
public final class ObjectsBuilder implements Weighed {

    static final SlotForm FORM = new SlotForm();

    /// Maximum number of keys that are loaded at a time.
    private static final int MOST_EXPECTED = 64;

    final Tables tables = new Tables();

    private final Layout layout;

    private PersistentMap.Builder<Bytes, KeyMap<Slot>> buckets;

    /// The buckets touched since the last [#build].
    private final Map<Bytes, KeyMap.Editor<Slot>> touched = new TreeMap<>();

    /// The bucket that was used last, which is nearly always the next one, too.
    private Optional<Touched> latest = Optional.empty();

    /// A bucket that is known to have no keys. Each update of a client reads the bucket of the
    /// users, which is often empty.
    private Optional<Bytes> absent = Optional.empty();

    /// The key of the [#latest] bucket that was used last, and its objects. The commands of a
    /// pipeline often use one key in a row.
    private @Nullable Bytes latestKey;

    private Slot latestSlot = Slot.EMPTY;

    private Objects built;
    private long weight;
    private long oldBytes;

    /// The current value of [Objects#counts].
    private PersistentMap<Bytes, KeyCount> counts;

    private ExpiryFront counted;

    /// The changes of the [KeyCount] of the [#latest] bucket that [#counts] lacks.
    private int uncounted;

    private int uncountedExpiring;
    private long uncountedDues;

    /// The places of the keys that [#expect] has announced.
    private final int[] expected = new int[MOST_EXPECTED];

    private int expectedCount;
    private Bytes expectedBucket = Bytes.EMPTY;

    private record Touched(Bytes name, KeyMap.Editor<Slot> keys, boolean isWeighed) {

        Touched(Bytes name, KeyMap.Editor<Slot> keys) {
            this(name, keys, !name.equals(Upgrade.BUCKET));
        }
    }

    /// Whether a later builder continues with the objects of this one.
    private boolean isResumed;

    ObjectsBuilder(Objects objects, Layout layout) {
        this.layout = layout;
        buckets = objects.all().builder();
        built = objects;
        weight = objects.weight();
        counts = objects.counts;
        counted = objects.counted;
        if (layout != Layout.VALUES) {
            objects.all()
                    .forEach((name, keys) -> {
                        if (keys.size() >= layout.tableFrom()) {
                            touch(name);
                        }
                    });
            built = make();
        }
    }

    /// The builder to continue with from other objects, in a memory laid out like this one.
    public ObjectsBuilder from(Objects objects) {
        return objects.layout().equals(layout)
                ? objects.resume()
                : new ObjectsBuilder(objects, layout).taken();
    }

    ObjectsBuilder taken() {
        isResumed = true;
        return this;
    }

    /// All objects, for the next caller of [Objects#resume]. The present one must not continue.
    public Objects handOver() {
        isResumed = false;
        return build();
    }

    boolean resumes(Objects objects) {
        var resumes = !isResumed && objects == built;
        isResumed |= resumes;
        return resumes;
    }

    public Layout layout() {
        return layout;
    }

    /// The weight of the next result of [#build].
    @Override
    public long weight() {
        return weight;
    }

    /// Memory of old versions that views still keep, as far as the garbage collector has reported
    /// it.
    public long oldBytes() {
        return oldBytes;
    }

    private static long weight(Bytes name, int size, Weighed bucket) {
        return size == 0 || name.equals(Upgrade.BUCKET) ? 0 : PersistentMap.weight(name, bucket);
    }

    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key) {
        return slot(key.bucket(), key.key()).get(key.type());
    }

    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key, HybridTime time) {
        return slot(key.bucket(), key.key()).get(key.type(), time);
    }

    /// See [KeyMap.Editor#load].
    ///
    /// @param slot the objects in `record`
    public boolean load(Bytes name, Bytes key, Bytes record, Slot slot) {
        var keys = touch(name);
        var weighed = keys.isEmpty() ? 0 : PersistentMap.weight(name, keys);
        if (!keys.load(key, record, FORM.mark(slot))) {
            return false;
        }
        account(key, weighed, Slot.EMPTY, slot);
        return true;
    }

    /// Weighs and counts the change of a key of the [#latest] bucket.
    ///
    /// @param weighed the bucket before the change
    private void account(Bytes key, long weighed, Slot old, Slot young) {
        var bucket = latest.orElseThrow();
        if (bucket.isWeighed()) {
            weight +=
                    (bucket.keys().isEmpty()
                                    ? 0
                                    : PersistentMap.weight(bucket.name(), bucket.keys()))
                            - weighed;
            weight += young.indexWeight() - old.indexWeight();
        }
        var time = counted.timeOf(bucket.name(), key);
        count(old.count(time), young.count(time));
    }

    /// See [KeyMap.Editor#adopt].
    public boolean adopt(Bytes bucket, ReplicaNumbers numbers) {
        return touch(bucket).adopt(numbers);
    }

    /// Announces keys of a saved state, which has one bucket after the other. A large bucket
    /// becomes a table early, and stays one without views until the next bucket begins.
    ///
    /// @param more the number of keys that the bucket is about to get
    public void beginLoading(Bytes name, int more) {
        if (latest.isPresent() && !latest.get().name().equals(name)) {
            var _ = build();
        }
        var old = touch(name);
        var keys = KeyMap.arrange(old, more, this, FORM, layout);
        if (keys != old) {
            weight += weight(name, keys.size(), keys) - weight(name, old.size(), old);
            touched.put(name, keys);
            latest = Optional.of(new Touched(name, keys));
        }
    }

    /// @return change of the number of keys: 1, 0 or -1
    public <S extends Crdt<S, O, E>, O, E> int put(Key<S, O, E> key, S state) {
        var old = slot(key.bucket(), key.key());
        return put(key.bucket(), key.key(), old, old.with(key.type(), state));
    }

    /// Replaces the objects at a key, which are `old`.
    ///
    /// @return change of the number of keys: 1, 0 or -1
    public int put(Bytes name, Bytes key, Slot old, Slot young) {
        var keys = touch(name);
        var before = keys.size();
        var weighed = before == 0 ? 0 : PersistentMap.weight(name, keys);
        if (young.isEmpty()) {
            keys.remove(key);
        } else {
            keys.put(key, young);
        }

        account(key, weighed, old, young);
        latestKey = key;
        latestSlot = young;
        return keys.size() - before;
    }

    /// Passes the keys with a [place][PersistentMap#place] to `action`, which must change nothing.
    public void forEachAt(Bytes bucket, int place, BiConsumer<Bytes, Slot> action) {
        touch(bucket).forEachAt(place, action);
    }

    /// Announces a key that is about to be used. [#fetch] loads the announced keys of one bucket.
    public void expect(Bytes bucket, Bytes key) {
        expect(bucket, (int) PersistentMap.place(key));
    }

    /// The same for the keys with a [place][PersistentMap#place].
    public void expect(Bytes bucket, int place) {
        if (expectedCount == 0) {
            expectedBucket = bucket;
        } else if (expected[expectedCount - 1] == place || !bucket.equals(expectedBucket)) {
            return;
        }
        expected[expectedCount++] = place;
        if (expectedCount == expected.length) {
            fetch();
        }
    }

    /// Loads the memory of the announced keys, all at once: one after the other takes longer.
    public void fetch() {
        if (expectedCount > 1) {
            touch(expectedBucket).fetch(expected, expectedCount);
        }
        expectedCount = 0;
    }

    /// Counts the change of a key of the [#latest] bucket.
    private void count(KeyCount before, KeyCount after) {
        uncounted += after.keys() - before.keys();
        uncountedExpiring += after.expiring() - before.expiring();
        uncountedDues += after.dues() - before.dues();
    }

    private void countLatest() {
        if (uncounted != 0 || uncountedExpiring != 0 || uncountedDues != 0) {
            var bucket = latest.orElseThrow().name();
            var all =
                    counts.getOrDefault(bucket, KeyCount.NONE)
                            .plus(new KeyCount(uncounted, uncountedExpiring, uncountedDues));
            counts = all.equals(KeyCount.NONE) ? counts.without(bucket) : counts.with(bucket, all);
            uncounted = 0;
            uncountedExpiring = 0;
            uncountedDues = 0;
        }
    }

    /// Updates the numbers of keys that clients see, for a later time.
    ///
    /// @param changed passes on the keys that clients may see differently since the last time, each
    ///   once
    public void countAt(ExpiryFront front, Consumer<BiConsumer<Location, Slot>> changed) {
        changed.accept((location, slot) -> recount(location, slot, counted, front));
        counted = front;
    }

    /// Updates the numbers of keys for one key that was last counted at an earlier time.
    public void recount(Location location, Slot slot, ExpiryFront earlier) {
        recount(location, slot, earlier, counted);
    }

    private void recount(Location location, Slot slot, ExpiryFront from, ExpiryFront to) {
        var _ = touch(location.bucket());
        count(
                slot.count(from.timeOf(location.bucket(), location.key())),
                slot.count(to.timeOf(location.bucket(), location.key())));
    }

    public ExpiryFront counted() {
        return counted;
    }

    private KeyMap.Editor<Slot> touch(Bytes name) {
        latestKey = null;
        if (latest.isEmpty() || !latest.get().name().equals(name)) {
            countLatest();
            absent = Optional.empty();
            var keys =
                    touched.computeIfAbsent(
                            name, _ -> buckets.getOrDefault(name, KeyMap.empty()).edit(this));

            latest = Optional.of(new Touched(name, keys));
        }
        return latest.get().keys();
    }

    /// The objects at a key, expired or not.
    public Slot slot(Bytes bucket, Bytes key) {
        if (latest.isPresent() && latest.get().name().equals(bucket)) {
            if (latestKey == null || !key.equals(latestKey)) {
                latestSlot = latest.get().keys().find(key).orElse(Slot.EMPTY);
                latestKey = key;
            }
            return latestSlot;
        }
        if (absent.isPresent() && absent.get() == bucket) {
            return Slot.EMPTY;
        }
        var open = touched.get(bucket);
        if (open != null) {
            return open.find(key).orElse(Slot.EMPTY);
        }
        var keys = buckets.getOrDefault(bucket, KeyMap.empty());
        if (keys.isEmpty()) {
            absent = Optional.of(bucket);
        }
        return keys.find(key).orElse(Slot.EMPTY);
    }

    /// All objects as they are now.
    public Objects build() {
        if (!touched.isEmpty() || built.counts != counts) {
            built = make();
        }
        return built;
    }

    private Objects make() {
        var maker = layout == Layout.VALUES ? Optional.<ObjectsBuilder>empty() : Optional.of(this);
        countLatest();
        touched.forEach(this::finishBucket);
        touched.clear();
        latestSlot = Slot.EMPTY;
        latest = Optional.empty();
        return new Objects(buckets.build(), weight, counts, counted, maker);
    }

    private void finishBucket(Bytes name, KeyMap.Editor<Slot> keys) {
        if (keys.isEmpty()) {
            oldBytes += keys.moreOldBytes(true);
            buckets.remove(name);
            tables.note(name, KeyMap.empty());
        } else {
            var before = keys.build();
            var after = KeyMap.arrange(before, this, FORM, layout);
            buckets.put(name, after);
            tables.note(name, after);
            oldBytes += keys.moreOldBytes(false);
            weight += weight(name, after.size(), after) - weight(name, before.size(), before);
        }
    }
}
