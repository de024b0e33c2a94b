package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The objects of one key: at most one of each type, and nearly always just one and perhaps its
/// expiry. An immutable value.
public final class Slot implements Weighed {

    public static final Slot EMPTY = new Slot(new Object[0]);

    private static final long LARGE = 1 << 20;

    /// The indexes of the working state that a slot may be in.
    private static final int UNSTABLE = 1;

    private static final int DELETED = 2;
    private static final int EXPIRING_FIELDS = 4;
    private static final int EXPIRING = 8;

    /// Set in [#indexes] once they are known.
    private static final int KNOWN = 16;

    /// Set with them if an object other than the expiry exists. An update asks that four times.
    private static final int EXISTS = 32;

    /// The weights of the entries in these indexes.
    private static final long UNSTABLE_WEIGHT = 160;

    private static final long DELETED_WEIGHT = 100;
    private static final long EXPIRING_FIELDS_WEIGHT = 48;
    private static final long EXPIRING_WEIGHT = 24;

    private static final List<DataType<?, ?, ?>> LASTING =
            DataTypes.ALL.stream()
                    .<DataType<?, ?, ?>>map(DataTypes.Entry::type)
                    .filter(type -> type.reset().isEmpty())
                    .toList();

    /// Types in the order of [DataTypes], each followed by its state, which is never the empty one.
    private final Object[] objects;

    private final Expiry expiry;
    private final long deadline;

    /// Computed at the first use. Threads that race compute the same.
    private int indexes;

    Slot(Object[] objects) {
        this.objects = objects;
        expiry = find(Expiry.TYPE) instanceof Expiry lives ? lives : Expiry.EMPTY;
        deadline = expiry == Expiry.EMPTY ? Long.MAX_VALUE : expiry.end(get(StringValue.TYPE));
    }

    /// Reads and checks the value of a record from a snapshot.
    public static Slot read(Bytes record, ReplicaNumbers numbers) {
        var known = numbers.size();
        var in = new CausalReader(record, numbers);
        in.distrust();
        var slot = ObjectsBuilder.FORM.read(in);
        in.require(numbers.size() == known, "replicas as numbers");
        for (var i = 0; i < slot.size(); i++) {
            in.require(
                    i == 0 || DataTypes.number(slot.type(i - 1)) < DataTypes.number(slot.type(i)),
                    "types in their order");
            in.require(
                    slot.state(i).exists() || !slot.state(i).equals(slot.type(i).empty()),
                    "an object");
        }
        var _ = slot.indexes();
        return slot;
    }

    /// The number of objects.
    public int size() {
        return objects.length >> 1;
    }

    public boolean isEmpty() {
        return objects.length == 0;
    }

    public DataType<?, ?, ?> type(int index) {
        return (DataType<?, ?, ?>) objects[2 * index];
    }

    public Crdt<?, ?, ?> state(int index) {
        return (Crdt<?, ?, ?>) objects[2 * index + 1];
    }

    private @Nullable Object find(DataType<?, ?, ?> type) {
        for (var i = 0; i < objects.length; i += 2) {
            if (objects[i] == type) {
                return objects[i + 1];
            }
        }
        return null;
    }

    /// The object of a type, expired or not; the empty one if there is none.
    @SuppressWarnings("unchecked") // a slot pairs each type with a state of that type
    public <S extends Crdt<S, O, E>, O, E> S get(DataType<S, O, E> type) {
        var state = find(type);
        return state == null ? type.empty() : (S) state;
    }

    /// The object as clients see it at a time: empty if it has expired, and of several lives only
    /// the one that counts.
    @SuppressWarnings("unchecked") // an expiry is of the type of expiries
    public <S extends Crdt<S, O, E>, O, E> S get(DataType<S, O, E> type, HybridTime time) {
        if (isOver(time) && expires(type)) {
            return type.empty();
        }
        return type == Expiry.TYPE ? (S) expiry.beside(get(StringValue.TYPE)) : get(type).at(time);
    }

    /// The slot with `state` in it; without the type if the state is its empty one.
    public <S extends Crdt<S, O, E>, O, E> Slot with(DataType<S, O, E> type, S state) {
        var had = find(type) != null;
        var has = state.exists() || !state.equals(type.empty());
        if (isEmpty()) {
            return has ? new Slot(new Object[] {type, state}) : this;
        }
        var at = 0;
        while (at < objects.length
                && (had
                        ? objects[at] != type
                        : DataTypes.number(type(at / 2)) < DataTypes.number(type))) {
            at += 2;
        }
        if (had && has) {
            var replaced = Arrays.copyOf(objects, objects.length);
            replaced[at + 1] = state;
            return new Slot(replaced);
        }
        var shift = (has ? 2 : 0) - (had ? 2 : 0);
        var changed = new Object[objects.length + shift];
        for (var i = 0; i < changed.length; i++) {
            changed[i] =
                    i < at
                            ? objects[i]
                            : has && i == at
                                    ? type
                                    : has && i == at + 1 ? state : objects[i - shift];
        }
        return changed.length == 0 ? EMPTY : new Slot(changed);
    }

    public boolean has(DataType<?, ?, ?> type) {
        return find(type) != null;
    }

    public <S extends Crdt<S, O, E>, O, E> Slot without(DataType<S, O, E> type) {
        return with(type, type.empty());
    }

    /// Whether an effect certainly leaves the value of its object as it is. Only cheap checks are
    /// made.
    public <S extends Crdt<S, O, E>, O, E> boolean isLeftBy(Effect<S, O, E> effect) {
        var type = effect.key().type();
        // Strings are most frequent, and need not pay for the function.
        return type != StringValue.TYPE && type.leavesAsItIs(() -> get(type), effect.effect());
    }

    /// Whether an effect changes only records that clients can't read. Watches omit it.
    public boolean hides(Effect<?, ?, ?> effect) {
        return effect.isRemark()
                || effect.effect() instanceof Expiry.Operation.Reset
                        && lives()
                        && expiry.onlyMarks();
    }

    /// Passes each object to `action`, and an empty one for each type that only `before` has.
    public void forEachSince(Slot before, Location at, Consumer<Objects.Entry<?, ?, ?>> action) {
        for (var i = 0; i < size(); i++) {
            action.accept(entry(at.bucket(), at.key(), type(i)));
        }
        for (var i = 0; i < before.size(); i++) {
            if (!has(before.type(i))) {
                action.accept(entry(at.bucket(), at.key(), before.type(i)));
            }
        }
    }

    // --- expiry

    /// Whether objects of this type expire. Those that cannot be reset do not.
    public static boolean expires(DataType<?, ?, ?> type) {
        return !LASTING.contains(type) && type != Replacements.TYPE;
    }

    /// Whether it has an expiry, even one that does not count or has no end.
    public boolean lives() {
        return expiry != Expiry.EMPTY;
    }

    /// The end of the life that counts, in milliseconds since 1970; [Long#MAX_VALUE] if there is
    /// none.
    public long deadline() {
        return deadline;
    }

    /// Whether the key has expired at a time.
    public boolean isOver(HybridTime time) {
        return deadline <= time.millis();
    }

    /// The types of the objects that expire.
    public List<DataType<?, ?, ?>> expiring() {
        var types = new ArrayList<DataType<?, ?, ?>>(size());
        for (var i = 0; i < size(); i++) {
            if (expires(type(i))) {
                types.add(type(i));
            }
        }
        return types;
    }

    /// The objects that a winning deletion leaves.
    public Slot emptied() {
        var rest = without(Replacements.TYPE);
        for (var type : expiring()) {
            rest = rest.without(type);
        }
        return rest;
    }

    // --- what clients see

    /// Whether clients see an object. The expiry does not count as one.
    ///
    /// @param over whether the key has expired
    /// @param time decides which fields of a map have expired
    public boolean shows(int index, boolean over, HybridTime time) {
        return objects[2 * index] != Expiry.TYPE
                && !(over && expires(type(index)))
                && state(index).at(time).exists();
    }

    /// Whether it [#shows] any object.
    public boolean showsAny(boolean over, HybridTime time) {
        var known = indexes;
        if (!over && (known & (KNOWN | EXPIRING_FIELDS)) == KNOWN) {
            return (known & EXISTS) != 0;
        }
        for (var i = 0; i < size(); i++) {
            if (shows(i, over, time)) {
                return true;
            }
        }
        return false;
    }

    public boolean showsAny(HybridTime time) {
        return showsAny(isOver(time), time);
    }

    /// The types of the objects that it [#shows].
    public List<DataType<?, ?, ?>> types(boolean over, HybridTime time) {
        var types = List.<DataType<?, ?, ?>>of();
        for (var i = 0; i < size(); i++) {
            if (shows(i, over, time)) {
                types = and(types, type(i));
            }
        }
        return types;
    }

    public List<DataType<?, ?, ?>> types(HybridTime time) {
        return types(isOver(time), time);
    }

    /// Types with one more, in the order of [DataTypes].
    public static List<DataType<?, ?, ?>> and(
            List<DataType<?, ?, ?>> types, DataType<?, ?, ?> more) {
        if (types.isEmpty()) {
            return List.of(more); // nearly always
        }
        var all = new ArrayList<>(types);
        all.add(more);
        all.sort(Comparator.comparingInt(DataTypes::number));
        return all;
    }

    /// The number of visible keys that it adds at a time.
    KeyCount count(HybridTime time) {
        if (!showsAny(time)) {
            return KeyCount.NONE;
        }
        return deadline == Long.MAX_VALUE || isOver(time)
                ? KeyCount.LASTING
                : KeyCount.until(deadline);
    }

    /// Whether the reset of an object would take long. A winning deletion takes constant time.
    public boolean isSlowToReset() {
        for (var i = 0; i < size(); i++) {
            if (state(i).weight() > LARGE && state(i).scansToReset()) {
                return true;
            }
        }
        return false;
    }

    // --- indexes and weight

    /// Whether an object waits for a dot to become stable.
    public boolean isUnstable() {
        return (indexes() & UNSTABLE) != 0;
    }

    /// Whether an object waits for a dot in `stable`.
    public boolean awaitsAny(VectorClock stable) {
        for (var i = 0; i < size(); i++) {
            if (state(i).awaitsStability().anyMatch(stable::contains)) {
                return true;
            }
        }
        return false;
    }

    /// See [Crdt#stabilize].
    public Slot stabilize(VectorClock stable, Quota quota) {
        var left = this;
        for (var i = 0; i < size() && isUnstable(); i++) {
            left = left.stabilize(type(i), stable, quota);
        }
        return left;
    }

    private <S extends Crdt<S, O, E>, O, E> Slot stabilize(
            DataType<S, O, E> type, VectorClock stable, Quota quota) {
        var before = get(type);
        var after = before.isUnstable() ? before.stabilize(stable, quota) : before;
        return after == before ? this : with(type, after);
    }

    /// See [Crdt#foldTotals(TotalsFold)].
    public Slot foldTotals(TotalsFold fold) {
        var folded = this;
        for (var i = 0; i < size(); i++) {
            folded = folded.foldTotals(type(i), fold);
        }
        return folded;
    }

    private <S extends Crdt<S, O, E>, O, E> Slot foldTotals(
            DataType<S, O, E> type, TotalsFold fold) {
        var before = get(type);
        var after = before.foldTotals(fold);
        return after == before ? this : with(type, after);
    }

    /// See [Crdt#packed].
    public Slot packed() {
        var packed = this;
        for (var i = 0; i < size(); i++) {
            packed = packed.packed(type(i));
        }
        return packed;
    }

    private <S extends Crdt<S, O, E>, O, E> Slot packed(DataType<S, O, E> type) {
        var before = get(type);
        var after = before.packed();
        return after == before ? this : with(type, after);
    }

    public boolean hasDeletions() {
        return has(Deletions.TYPE);
    }

    /// Whether a field of its map has an expiry.
    public boolean fieldsLive() {
        return (indexes() & EXPIRING_FIELDS) != 0;
    }

    /// Whether it is in any index of the working state.
    public boolean isIndexed() {
        return (indexes() & ~EXISTS) != KNOWN;
    }

    /// Whether it has content, and is in the index of expiring keys alone.
    boolean onlyExpires() {
        return indexes() == (KNOWN | EXISTS | EXPIRING);
    }

    private int indexes() {
        var all = indexes;
        if (all == 0) {
            all = KNOWN;
            for (var i = 0; i < size(); i++) {
                var state = state(i);
                all |= indexes(state) | (state != expiry && state.exists() ? EXISTS : 0);
            }
            indexes = all;
        }
        return all;
    }

    private static int indexes(Crdt<?, ?, ?> state) {
        return (state.isUnstable() ? UNSTABLE : 0)
                | (state instanceof Expiry ? EXPIRING : 0)
                | (state instanceof Deletions ? DELETED : 0)
                | (state instanceof RecursiveResetMap map && map.expires() ? EXPIRING_FIELDS : 0);
    }

    /// The weight of its index entries. These are outside the slot, regardless of its form in
    /// memory.
    long indexWeight() {
        var indexes = indexes();
        return ((indexes & UNSTABLE) == 0 ? 0 : UNSTABLE_WEIGHT)
                + ((indexes & EXPIRING) == 0 ? 0 : EXPIRING_WEIGHT)
                + ((indexes & DELETED) == 0 ? 0 : DELETED_WEIGHT)
                + ((indexes & EXPIRING_FIELDS) == 0 ? 0 : EXPIRING_FIELDS_WEIGHT);
    }

    @Override
    public long weight() {
        var weight = Weighed.object(20) + Weighed.array(8 * size());
        for (var i = 0; i < size(); i++) {
            weight += state(i).weight();
        }
        return weight;
    }

    /// Its weight as objects, with its key and its index entries; 0 if it is empty.
    public long weight(Bytes key) {
        return isEmpty() ? 0 : PersistentMap.weight(key, this) + indexWeight();
    }

    /// Passes each object to `action`.
    public void forEach(Bytes bucket, Bytes key, Consumer<Objects.Entry<?, ?, ?>> action) {
        for (var i = 0; i < size(); i++) {
            action.accept(entry(bucket, key, type(i)));
        }
    }

    <S extends Crdt<S, O, E>, O, E> Objects.Entry<S, O, E> entry(
            Bytes bucket, Bytes key, DataType<S, O, E> type) {
        return new Objects.Entry<>(new Key<>(bucket, key, type), get(type));
    }
}
