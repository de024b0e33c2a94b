package io.minidote.crdt.entries;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.PersistentMap;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Quota;
import io.minidote.base.TreeCursor;
import io.minidote.base.TreeEditor;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Waits;
import io.minidote.crdt.dots.WaitsEditor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The entries of a set, a sorted set or a map: an immutable map whose values are bytes in a
/// [ByteTree].
///
/// An update finds one entry, decodes it, applies the rule of its type, and encodes it. Concurrent
/// values, increments and removals that are not yet stable only make an entry longer.
///
/// This package uses these words:
///
/// - The _place_ of a key is a hash of it: see [PersistentMap#place]. The tree is ordered by
///   places, so a scan can continue from a number.
/// - The _form_ is the [EntryForm], which encodes the keys and values of one data type.
/// - A _reset_ removes all entries that its issuer has seen, as `DEL` does. Its dot and clock
///   identify most of them. It must _name_ the others in its effect, such as a counter, with the
///   totals that it undoes.
/// - A _trace_ is the rest of a removed entry. Clients don't see it. It is kept until the removal
///   is stable, because a concurrent update of the entry may still arrive.
/// - A _living_ entry is any entry that is not a trace.
/// - A _hidden_ entry is a trace that lies outside the tree: see [HiddenTraces].
/// - An entry _awaits_ a dot if it can drop metadata once that dot is stable.
///
/// Example: a hash has the field `visits`, which replica a has incremented to 5. Replica b deletes
/// the field. The entry becomes a trace that says "5 of a are undone", and awaits the dot of the
/// deletion. Meanwhile a has added 1. When that update arrives, the entry is living again, with the
/// value 1. Without such an update, the entry is dropped when the deletion is stable.
///
/// Invariants:
///
/// - A key has at most one entry: in the tree, or among the hidden entries.
/// - No entry has the value [EntryForm#nothing].
/// - [#large], [#waits], [#bound], [#living] and [#traces] describe the entries of the tree only.
/// - Equality depends only on keys and values. It does not depend on where an entry lies, or on the
///   numbers and the base that encode it.
public final class EntryMap<K extends Comparable<K> & Weighed, V extends Weighed>
        implements Weighed {

    /// This object with its numbers, its bound and a decoded entry.
    private static final long OWN_WEIGHT = 300;

    static final int UNCOUNTED = -1;

    /// @param beside another entry with the same name, such as the expiry of a string
    private record Decoded<K, V>(K key, V value, @Nullable Decoded<K, V> beside) {}

    final EntryForm<K, V> form;
    private final ByteTree tree;

    /// The replicas that the entries name. They never change.
    final ReplicaNumbers numbers;

    /// The counter and the time from which entries count theirs.
    final EntryBase base;

    /// The [large][EntryForm#isLarge] values. Their entries end behind the key.
    final PersistentMap<K, V> large;

    /// The keys of the tree, by the dots that they await.
    final Waits<K> waits;

    /// The earliest awaited dot of each replica, including those of hidden entries.
    private final DotSet awaited;

    /// A method includes these entries unless its comment says otherwise.
    final HiddenTraces<K, V> hidden;

    /// Tells a reset which entries it must read. It is null in a small map that was read from a
    /// record, because a search of all its entries is quick.
    private final @Nullable EntryBound bound;

    /// A copy of the entries that are no [traces][EntryForm#isTrace]; null unless most entries are
    /// traces. It does not count as weight.
    private final @Nullable ByteTree living;

    /// The number of traces; [#UNCOUNTED] in a loaded map until most entries await stability.
    private final int traces;

    /// The entry that was used last: a command needs its entry several times. Threads replace it
    /// without ordering.
    private @Nullable Decoded<K, V> latest;

    /// Null unless a reset has left many entries. Threads replace it without ordering.
    @Nullable Survivors survivors;

    private EntryMap(
            EntryForm<K, V> form,
            ByteTree tree,
            ReplicaNumbers numbers,
            EntryBase base,
            PersistentMap<K, V> large,
            Waits<K> waits,
            DotSet awaited,
            @Nullable EntryBound bound,
            @Nullable ByteTree living,
            int traces,
            HiddenTraces<K, V> hidden) {
        this.form = form;
        this.tree = tree;
        this.numbers = numbers;
        this.base = base;
        this.large = large;
        this.waits = waits;
        this.awaited = hidden.isEmpty() ? awaited : awaited.with(hidden.awaitsStability()).firsts();
        this.hidden = hidden;
        this.bound = bound;
        this.living = living;
        this.traces = traces;
    }

    public static <K extends Comparable<K> & Weighed, V extends Weighed> EntryMap<K, V> empty(
            EntryForm<K, V> form) {
        return new EntryMap<>(
                form,
                ByteTree.NARROW,
                ReplicaNumbers.NONE,
                EntryBase.NONE,
                PersistentMap.empty(),
                Waits.none(),
                DotSet.EMPTY,
                EntryBound.NONE,
                null,
                0,
                HiddenTraces.none());
    }

    public int size() {
        return tree.size() + hidden.size();
    }

    @Override
    public long weight() {
        return size() == 0
                ? 0
                : OWN_WEIGHT + tree.weight() + large.weight() + waits.weight() + hidden.weight();
    }

    // --- reading

    /// For readers of names alone. It lacks the [#hidden] entries.
    public ByteTree tree() {
        return tree;
    }

    public HiddenTraces<K, V> hidden() {
        return hidden;
    }

    /// The entries, perhaps without the traces of removals. These are at most three quarters of a
    /// large tree.
    public ByteTree living() {
        return living == null ? tree : living;
    }

    /// Whether most entries are traces. Then a reset changes the others instead of copying these.
    public boolean isSparse() {
        return living().size() < tree.size() / 2;
    }

    private TreeCursor seek(K key) {
        return tree.seek(PersistentMap.place(key), form.name(key));
    }

    public boolean contains(K key) {
        return seek(key).isFound() || findHidden(key) != null;
    }

    private @Nullable V findHidden(K key) {
        return hidden.isEmpty() ? null : hidden.find(PersistentMap.place(key), form.name(key));
    }

    public V get(K key) {
        for (var known = latest; known != null; known = known.beside()) {
            if (known.key().equals(key)) {
                return known.value();
            }
        }
        return find(key);
    }

    /// The dot of a key's value if that is a short string with one assignment, and else null. The
    /// value is not decoded.
    public @Nullable Dot plainDot(K key) {
        var at = seek(key);
        var value = new ByteRange();
        return at.isFound() && form.skipToString(value.showValue(at))
                ? base.takeDot(value, numbers)
                : null;
    }

    private V find(K key) {
        var at = seek(key);
        if (!at.isFound()) {
            var trace = findHidden(key);
            var value = trace == null ? form.nothing(key) : trace;
            if (size() > 0) { // the empty map is shared by all keys
                latest = remember(latest, key, value);
            }
            return value;
        }
        var in = reader(at);
        var _ = form.readKey(form.name(key), in);
        var value = value(key, at, in);
        latest = remember(latest, key, value);
        return value;
    }

    /// The successor of a [#latest] entry. A long name is not kept a second time.
    private @Nullable Decoded<K, V> remember(@Nullable Decoded<K, V> known, K key, V value) {
        var name = form.name(key);
        if (known == null || !form.name(known.key()).equals(name)) {
            return name.length() <= ByteTree.SMALL_BYTES ? new Decoded<>(key, value, null) : null;
        }
        var beside =
                known.key().equals(key)
                        ? known.beside()
                        : new Decoded<>(known.key(), known.value(), null);
        return new Decoded<>(key, value, beside);
    }

    private CausalReader reader(TreeEntry entry) {
        var in = new CausalReader(entry.leaf(), numbers);
        in.returnTo(entry.valueFrom());
        return in;
    }

    private V value(K key, TreeEntry entry, CausalReader in) {
        return !large.isEmpty() && in.position() == entry.valueTo()
                ? large.find(key).orElseThrow()
                : form.readKept(key, base, in);
    }

    public K key(TreeEntry entry) {
        return form.readKey(entry.name(), reader(entry));
    }

    public void decode(TreeEntry entry, BiConsumer<K, V> action) {
        var in = reader(entry);
        var key = form.readKey(entry.name(), in);
        action.accept(key, value(key, entry, in));
    }

    Map.Entry<K, V> decode(TreeEntry entry) {
        var in = reader(entry);
        var key = form.readKey(entry.name(), in);
        return Map.entry(key, value(key, entry, in));
    }

    /// In the order of places, and then the [#hidden] entries.
    public void forEach(BiConsumer<K, V> action) {
        forEachInTree(action);
        if (!hidden.isEmpty()) {
            hidden.iterator()
                    .forEachRemaining(each -> action.accept(each.getKey(), each.getValue()));
        }
    }

    void forEachInTree(BiConsumer<K, V> action) {
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            decode(at, action);
        }
    }

    /// In the same order.
    public Iterator<K> keys() {
        var keys = tree.iterator(this::key);
        return hidden.isEmpty()
                ? keys
                : Iterators.concat(keys, Iterators.map(hidden.iterator(), Map.Entry::getKey));
    }

    /// In the order of keys.
    public void forEachByKey(BiConsumer<K, V> action) {
        if (hidden.isEmpty()) {
            tree.forEachByName(entry -> decode(entry, action));
            return;
        }
        var sources =
                new TreeMap<Map.Entry<K, V>, Iterator<Map.Entry<K, V>>>(Map.Entry.comparingByKey());
        Consumer<Iterator<Map.Entry<K, V>>> advance =
                source -> {
                    if (source.hasNext()) {
                        sources.put(source.next(), source);
                    }
                };
        advance.accept(Iterators.map(tree.byName(), this::decode));
        for (var layer : hidden.layers) {
            advance.accept(Iterators.map(layer.tree().byName(), layer::decode));
        }
        while (!sources.isEmpty()) {
            var least = sources.pollFirstEntry();
            action.accept(least.getKey().getKey(), least.getKey().getValue());
            advance.accept(least.getValue());
        }
    }

    /// The [#hidden] keys that share their place with an entry of the tree.
    public List<K> hiddenNeighbours() {
        var keys = new TreeSet<K>();
        for (var layer : hidden.layers) {
            for (var mine = tree.at(0); mine.hasEntry(); mine.next()) {
                for (var at = layer.tree().seek(mine.order(), Bytes.EMPTY);
                        at.hasEntry() && at.order() == mine.order();
                        at.next()) {
                    keys.add(layer.reader().key(at));
                }
            }
        }
        return List.copyOf(keys);
    }

    /// The [#living] entries in the order of keys.
    public void forEachLiving(BiConsumer<K, V> action) {
        living().forEachByName(entry -> decode(entry, action));
    }

    /// The result of a merge at one key.
    public record Merged<K, V>(K key, V before, V after) {}

    /// Merges the value of each key of both maps, and passes the changes of this map to `apply` in
    /// [batches][EntryBatches].
    ///
    /// @param room see `Crdt.merge`
    /// @param start the object of this map
    public <T> T merge(
            EntryMap<K, V> other,
            LongConsumer room,
            BiFunction<K, V, V> rule,
            T start,
            BiFunction<T, List<Merged<K, V>>, T> apply) {
        var changes = new EntryBatches<>(start, apply);
        forEachOfBoth(
                other,
                (key, before) -> {
                    var after = rule.apply(key, before);
                    if (!after.equals(before)) {
                        room.accept(ByteTree.SMALL_BYTES + key.weight()); // for the copied leaves
                        changes.add(key, before, after);
                    }
                });
        return changes.build();
    }

    /// Whether a merge had better begin with the other map, so that its traces stay hidden.
    public boolean hidesFarLess(EntryMap<K, V> other) {
        return other.hidden.size() - hidden.size() > other.size() / 2;
    }

    /// Passes the keys of this map and another one to `action`, each once with its value here.
    private void forEachOfBoth(EntryMap<K, V> other, BiConsumer<K, V> action) {
        forEach(action);
        for (var keys = other.keys(); keys.hasNext(); ) {
            var key = keys.next();
            if (!contains(key)) {
                action.accept(key, form.nothing(key));
            }
        }
    }

    /// See [PersistentMap#walk]. A walk that takes all entries at once may skip the traces.
    public long walk(long place, int count, Consumer<TreeEntry> action) {
        PersistentMap.checkWalk(count);
        if (!PersistentMap.isPlace(place)) {
            return PersistentMap.START;
        }
        var left = count;
        var before = -1L;
        var entries = count >= tree.size() ? living() : tree;
        for (var at = entries.seek(place, Bytes.EMPTY); at.hasEntry(); at.next()) {
            if (left-- <= 0 && at.order() != before) {
                return at.order();
            }
            before = at.order();
            action.accept(at);
        }
        return PersistentMap.START;
    }

    // --- stability and resets

    /// See `Crdt.awaitsStability`.
    public DotSet awaitsStability() {
        return awaited;
    }

    /// The keys in the tree with metadata that waits for an event in `stable`.
    public Set<K> awaiting(VectorClock stable) {
        return awaiting(stable, Quota.unlimited());
    }

    public Set<K> awaiting(VectorClock stable, Quota quota) {
        return awaited.isEmpty() ? Collections.emptySet() : waits.due(stable, quota);
    }

    /// Whether most entries are traces, and most have such metadata, as after a reset. Then the
    /// others are copied instead of changing these.
    public boolean isMostlyDue(VectorClock stable) {
        return hidden.isEmpty() && isSparse() && waits.countDue(stable) > size() / 2;
    }

    EntryBound bound() {
        if (bound != null) {
            return bound;
        }
        var all = new EntryBound[] {EntryBound.NONE};
        forEachInTree((_, value) -> all[0] = all[0].with(0, false, form.dots(value), 0));
        return all[0];
    }

    public EntryResets<K, V> resets() {
        return new EntryResets<>(this);
    }

    /// The keys of up to `most` neighbouring entries that meet a condition.
    ///
    /// @param seed chooses the start, so that repeated removals don't pass all their traces
    public List<K> some(int most, int seed, BiPredicate<K, V> condition) {
        var found = new ArrayList<K>();
        BiConsumer<K, V> add =
                (key, value) -> {
                    if (condition.test(key, value)) {
                        found.add(key);
                    }
                };
        var entries = living();
        var at =
                entries.at(
                        (int) (Integer.toUnsignedLong(seed * 0x9E3779B9) * entries.size() >>> 32));
        for (var left = entries.size(); left > 0 && found.size() < most; left--, at.next()) {
            at = at.hasEntry() ? at : entries.at(0);
            decode(at, add);
        }
        return found;
    }

    private int countTraces() {
        if (traces != UNCOUNTED
                || tree.isSmall()
                || 4L * waits.waits().size() <= 3L * tree.size()) {
            return traces;
        }
        var count = new int[1];
        forEachInTree((_, value) -> count[0] += asTraces(value, form.awaitsStability(value)));
        return count[0];
    }

    private int asTraces(V value, DotSet awaits) {
        return !awaits.isEmpty() && form.isTrace(value) ? 1 : 0;
    }

    /// The [#living] entries for this map, after a change that has left them as `kept`.
    private @Nullable ByteTree findLiving(@Nullable TreeEditor kept, int counted) {
        if (tree.isSmall() || 4L * counted <= (kept == null ? 3L : 2L) * tree.size()) {
            return null;
        }
        if (kept != null) {
            return kept.build();
        }
        var found = ByteTree.NARROW.edit();
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            var in = reader(at);
            if (!form.isTrace(value(form.readKey(at.name(), in), at, in))) {
                found.put(at.order(), at.name(), at.value());
            }
        }
        return found.build();
    }

    // --- changes

    public Editor<K, V> edit() {
        return new Editor<>(this);
    }

    /// A successor of this map, with its indexes.
    ///
    /// @param used begins with the numbers of this map
    @SuppressWarnings("ReferenceEquality")
    EntryMap<K, V> changed(
            ByteTree tree,
            ReplicaNumbers used,
            EntryBase base,
            PersistentMap<K, V> large,
            Waits<K> waits,
            @Nullable EntryBound bound,
            @Nullable TreeEditor living,
            int traces) {
        var shared = numbers;
        while (shared.size() < used.size()) {
            shared = shared.with(used.replica(shared.size() + 1));
        }
        var firsts = waits == this.waits && hidden.isEmpty() ? awaited : waits.firsts();
        var map =
                new EntryMap<>(
                        form,
                        tree,
                        shared,
                        base,
                        large,
                        waits,
                        firsts,
                        bound,
                        null,
                        firsts.isEmpty() ? 0 : traces,
                        hidden);
        var indexed = bound == null && tree.isSmall() ? null : map.resets().indexedBound();
        var counted = map.countTraces();
        var alive = map.findLiving(living, counted);
        return indexed == bound && alive == null && counted == map.traces
                ? map
                : new EntryMap<>(
                        form, tree, shared, base, large, waits, firsts, indexed, alive, counted,
                        hidden);
    }

    /// The same tree beside other hidden entries.
    @SuppressWarnings("ReferenceEquality")
    public EntryMap<K, V> with(HiddenTraces<K, V> others) {
        return others == hidden
                ? this
                : new EntryMap<>(
                        form,
                        tree,
                        numbers,
                        base,
                        large,
                        waits,
                        waits.firsts(),
                        bound,
                        living,
                        traces,
                        others);
    }

    /// An empty map that decodes the entries of this one, except the large ones.
    EntryMap<K, V> reader() {
        return reader(numbers, base, PersistentMap.empty());
    }

    private EntryMap<K, V> reader(
            ReplicaNumbers numbers, EntryBase base, PersistentMap<K, V> large) {
        return empty(form)
                .changed(
                        ByteTree.NARROW,
                        numbers,
                        base,
                        large,
                        Waits.none(),
                        EntryBound.NONE,
                        null,
                        0);
    }

    /// A map of this form for a saved tree with many traces, which it hides.
    EntryMap<K, V> hiding(
            ByteTree saved, ReplicaNumbers numbers, EntryBase base, PersistentMap<K, V> large) {
        var reader = reader(numbers, base, large);
        var pass = new LayerPass<>(TraceLayer.of(reader, saved), null);
        var index = new WaitsEditor<>(Waits.<K>none());
        var all = EntryBound.NONE;
        for (var at = saved.at(0); at.hasEntry(); at.next()) {
            var entry = reader.decode(at);
            var value = entry.getValue();
            if (!pass.keeps(at.rank(), entry.getKey(), value, value)) {
                index.change(entry.getKey(), DotSet.EMPTY, form.awaitsStability(value));
                all = all.with(at.order(), false, form.dots(value), 0);
            }
        }
        return reader.changed(
                        pass.others(), numbers, base, large, index.build(), all, null, UNCOUNTED)
                .with(HiddenTraces.of(List.of(pass.build())));
    }

    /// Any number of changes, in any order.
    public static final class Editor<K extends Comparable<K> & Weighed, V extends Weighed> {

        /// No string up to this length is [large][EntryForm#isLarge].
        private static final int LONGEST_OVERWRITTEN = ByteTree.SMALL_BYTES / 2;

        /// Bytes that suffice to write most entries.
        private static final int USUAL_ENTRY = 48;

        private final EntryMap<K, V> old;
        private final TreeEditor tree;
        private final @Nullable TreeEditor living;
        private @Nullable CausalWriter out;
        private EntryBase base;
        private PersistentMap<K, V> large;
        private @Nullable WaitsEditor<K> waits;
        private @Nullable EntryBound bound;
        private @Nullable Decoded<K, V> latest;
        private @Nullable Survivors survivors;
        private HiddenTraces<K, V> hidden;
        private int traces;
        private boolean isChanged;

        private Editor(EntryMap<K, V> old) {
            this.old = old;
            tree = old.tree.edit();
            living = old.living == null ? null : old.living.edit();
            base = old.base;
            large = old.large;
            bound = old.bound;
            latest = old.latest;
            survivors = old.survivors;
            traces = old.traces;
            hidden = old.hidden;
        }

        /// @param before the value of the key so far
        public void put(K key, V before, V after) {
            var count = hidden.size();
            if (count > 0 && old.form.isTrace(before)) {
                hidden = hidden.without(PersistentMap.place(key), old.form.name(key));
            }
            putIntoTree(key, hidden.size() < count ? old.form.nothing(key) : before, after);
        }

        private void putIntoTree(K key, V before, V after) {
            var form = old.form;
            var place = PersistentMap.place(key);
            if (!large.isEmpty()) {
                large = large.without(key);
            }
            var isNothing = form.isNothing(key, after);
            var encoded = isNothing ? null : encode(key, after);
            if (encoded == null) {
                tree.remove(place, form.name(key));
            } else {
                tree.put(place, form.name(key), encoded);
            }
            if (living != null && encoded != null && !form.isTrace(after)) {
                living.put(place, form.name(key), encoded);
            } else if (living != null && !form.isTrace(before)) {
                living.remove(place, form.name(key));
            }
            var wasNamed =
                    bound != null
                            && bound.named() > 0
                            && !form.isNothing(key, before)
                            && form.dots(before) == null;
            noteChange(
                    place, wasNamed, isNothing || bound == null ? DotSet.EMPTY : form.dots(after));
            var awaited = form.awaitsStability(before);
            var awaits = form.awaitsStability(after);
            await(key, awaited, awaits);
            if (traces != UNCOUNTED) {
                traces += old.asTraces(after, awaits) - old.asTraces(before, awaited);
            }
            latest = old.remember(latest, key, isNothing ? form.nothing(key) : after);
        }

        /// Assigns a short string to a key, if the stamp has seen its [plain value][#plainDot].
        /// Nothing else is left of such a value, so only the bytes of its entry change.
        ///
        /// @param key not changed by this editor so far
        /// @return false, without a change, if the assignment needs [#put]
        public boolean overwrite(K key, Bytes value, Stamp stamp) {
            var isPossible = value.length() <= LONGEST_OVERWRITTEN && hasSeenPlain(key, stamp);
            if (isPossible) {
                putPlain(key, value, stamp);
            }
            return isPossible;
        }

        /// The same for a key without an entry.
        public boolean add(K key, Bytes value, Stamp stamp) {
            var isPossible = value.length() <= LONGEST_OVERWRITTEN && !old.contains(key);
            if (isPossible) {
                base =
                        base == EntryBase.NONE
                                ? new EntryBase(stamp.dot().counter(), stamp.time().packed())
                                : base;
                putPlain(key, value, stamp);
            }
            return isPossible;
        }

        /// The same for a reset, which leaves nothing of such a value.
        public boolean remove(K key, Stamp stamp) {
            var isPossible = hasSeenPlain(key, stamp);
            if (isPossible) {
                var place = PersistentMap.place(key);
                tree.remove(place, old.form.name(key));
                if (living != null) {
                    living.remove(place, old.form.name(key));
                }
                noteChange(place, false, DotSet.EMPTY);
                latest = old.remember(null, key, old.form.nothing(key));
            }
            return isPossible;
        }

        private boolean hasSeenPlain(K key, Stamp stamp) {
            var earlier = old.plainDot(key);
            return earlier != null && stamp.saw(earlier);
        }

        private void putPlain(K key, Bytes value, Stamp stamp) {
            var dot = stamp.dot();
            var head = beginEntry(key);
            base.writeStamp(dot.replica(), dot.counter(), stamp.time().packed(), head);
            head.writeVarint(value.length());
            var encoded = head.toBytes(head.length(), value);
            var place = PersistentMap.place(key);
            tree.put(place, old.form.name(key), encoded);
            if (living != null) {
                living.put(place, old.form.name(key), encoded);
            }
            noteChange(place, false, dot);
            latest = null;
        }

        /// @param dots see [EntryForm#dots]
        private void noteChange(long place, boolean wasNamed, @Nullable DotSet dots) {
            if (bound != null) {
                bound = bound.with(place, wasNamed, dots, old.tree.size());
            }
            if (survivors != null) {
                survivors = survivors.withChange(place, old.tree.size());
            }
            isChanged = true;
        }

        private void await(K key, DotSet before, DotSet after) {
            if (!before.equals(after)) {
                if (waits == null) {
                    waits = new WaitsEditor<>(old.waits);
                }
                waits.change(key, before, after);
            }
        }

        /// The writer with the rest of a key.
        private CausalWriter beginEntry(K key) {
            if (out == null) {
                out = new CausalWriter(old.numbers.fork(), USUAL_ENTRY);
            }
            out.clear();
            old.form.writeRest(key, out);
            return out;
        }

        private Bytes encode(K key, V value) {
            var entry = beginEntry(key);
            if (old.form.isLarge(value)) {
                large = large.with(key, value);
            } else {
                base = base == EntryBase.NONE ? old.form.baseOf(value) : base;
                old.form.writeKept(key, value, base, entry);
            }
            return entry.toBytes();
        }

        /// Ends the changes. Without any it returns the map that they began with.
        public EntryMap<K, V> build() {
            if (!isChanged) {
                return old;
            }
            var map =
                    old.changed(
                                    tree.build(),
                                    out == null ? old.numbers : out.numbers(),
                                    base,
                                    large,
                                    waits == null ? old.waits : waits.build(),
                                    bound,
                                    living,
                                    traces)
                            .with(hidden);
            map.latest = latest;
            map.survivors = survivors;
            return map;
        }
    }

    // --- bytes

    public EntryWriter<K, V> writer() {
        return new EntryWriter<>(this);
    }

    /// Whether it is one leaf without large values, which [#writeKept] needs.
    public boolean isSmall() {
        return tree.isSmall() && large.isEmpty() && hidden.isEmpty();
    }

    /// See `DataType.writeKept`.
    public void writeKept(CausalWriter out) {
        numbers.write(out);
        base.write(out);
        tree.write(out);
        out.writeVarint(waits.waits().size());
        if (!awaited.isEmpty()) {
            waits.waits()
                    .forEach(wait -> {
                        out.writeDot(wait.dot());
                        out.writeBytes(form.name(wait.key()));
                        form.writeRest(wait.key(), out);
                    });
        }
    }

    public static <K extends Comparable<K> & Weighed, V extends Weighed> EntryMap<K, V> readKept(
            EntryForm<K, V> form, CausalReader in) {
        var numbers = ReplicaNumbers.read(in);
        var base = EntryBase.read(in);
        var tree = ByteTree.read(in, ByteTree.NARROW);
        var waits = Waits.<K>none();
        if (!in.skip(0)) {
            var all = new ArrayList<Waits.Wait<K>>();
            for (var left = in.readVarint(); left > 0; left--) {
                all.add(new Waits.Wait<>(in.readDot(), form.readKey(in.readBytes(), in)));
            }
            waits = new Waits<>(PersistentSortedSet.of(all));
        }
        return new EntryMap<>(
                form,
                tree,
                numbers,
                base,
                PersistentMap.empty(),
                waits,
                waits.firsts(),
                null,
                null,
                UNCOUNTED,
                HiddenTraces.none());
    }

    /// The bases and the numbers of the replicas may differ.
    @Override
    @SuppressWarnings("unchecked") // one form has one type of keys and values
    public boolean equals(Object other) {
        return this == other
                || other instanceof EntryMap<?, ?> that
                        && size() == that.size()
                        && form == that.form
                        && hasEntriesOf((EntryMap<K, V>) that);
    }

    private boolean hasEntriesOf(EntryMap<K, V> other) {
        if (!hidden.isEmpty() || !other.hidden.isEmpty()) {
            var entries = Iterators.concat(tree.iterator(this::decode), hidden.iterator());
            while (entries.hasNext()) {
                var mine = entries.next();
                if (!mine.getValue().equals(other.get(mine.getKey()))) {
                    return false;
                }
            }
            return true;
        }
        if (base.equals(other.base)
                && (numbers.includes(other.numbers) || other.numbers.includes(numbers))
                && hasLargeKeysOf(other)) {
            return tree.equals(other.tree) && large.equals(other.large);
        }
        var there = other.tree.at(0);
        for (var at = tree.at(0); at.hasEntry(); at.next(), there.next()) {
            var mine = reader(at);
            var theirs = other.reader(there);
            var key = form.readKey(at.name(), mine);
            if (!key.equals(form.readKey(there.name(), theirs))
                    || !value(key, at, mine).equals(other.value(key, there, theirs))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasLargeKeysOf(EntryMap<K, V> other) {
        var isSame = large.size() == other.large.size();
        for (var keys = large.keys(); isSame && keys.hasNext(); ) {
            isSame = other.large.contains(keys.next());
        }
        return isSame;
    }

    @Override
    public int hashCode() {
        var first = tree.isEmpty() ? Long.MAX_VALUE : tree.at(0).order();
        for (var layer : hidden.layers) {
            first = Math.min(first, layer.tree().at(0).order());
        }
        return size() == 0 ? 0 : 31 * size() + Long.hashCode(first);
    }

    @Override
    public String toString() {
        var text = new StringJoiner(", ", "{", "}");
        forEachByKey((key, value) -> text.add(key + "=" + value));
        return text.toString();
    }
}
