package io.minidote.crdt.entries;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteTree;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeAppender;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Waits;
import io.minidote.crdt.entries.EntryMap.Merged;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Names with their values, laid out as the leaves of an [EntryMap]: the content of a whole set,
/// sorted set or hash on its way to a key.
///
/// The ordinary operations and effects that add elements carry it, as a [BulkList] or a [BulkMap].
/// So it means the same as a list of its elements, and code that does not know it reads such a
/// list. A data type that knows it [adopts][#adopt] the leaves.
public final class BulkEntries {

    /// Fewer elements are not worth a [Builder].
    public static final int FROM = 16;

    /// An effect is written in arrays of this length, so that no buffer grows to its size.
    private static final int CHUNK = 256 << 10;

    /// A collection that shows bulk entries.
    public sealed interface Shown permits BulkList, BulkMap {
        BulkEntries bulk();
    }

    /// The meaning of an effect for a key that has an entry already.
    public interface Rule<K, V> {
        /// @param value that of the key's name in the effect
        V add(K key, V before, Bytes value);
    }

    final BulkForm form;
    final ByteTree tree;

    /// See [#index]. Threads that race find equal ones.
    private @Nullable ByteTree index;

    private BulkEntries(BulkForm form, ByteTree tree) {
        this.form = form;
        this.tree = tree;
    }

    /// The members of a set. They share its tree.
    public static BulkEntries of(SetMembers members) {
        return new BulkEntries(BulkForm.MEMBERS, members.names());
    }

    /// The values in a map. They share its tree if that is an unchanged copy.
    ///
    /// @param decodesAll whether `others` judges the plain entries, too
    /// @param others gives the value of an entry that is not plain, or null to leave it out
    public static <K extends Comparable<K> & Weighed, V extends Weighed> BulkEntries of(
            BulkForm form,
            EntryMap<K, V> map,
            boolean decodesAll,
            BiFunction<K, V, @Nullable Bytes> others) {
        if (!decodesAll && hasOnly(form, map.living())) {
            return new BulkEntries(form, map.living());
        }
        var all = new Builder(form);
        for (var at = map.living().at(0); at.hasEntry(); at.next()) {
            if (decodesAll || !all.addPlain(at)) {
                var entry = map.decode(at);
                var value = others.apply(entry.getKey(), entry.getValue());
                if (value != null) {
                    all.add(at.name(), value);
                }
            }
        }
        return new BulkEntries(form, all.tree.build());
    }

    private static boolean hasOnly(BulkForm form, ByteTree tree) {
        var at = tree.at(0);
        while (at.hasEntry() && isBulk(form, at)) {
            at.next();
        }
        return !at.hasEntry();
    }

    private static boolean isBulk(BulkForm form, TreeEntry entry) {
        var leaf = entry.leaf();
        var from = entry.valueFrom();
        var payload = form.findPayload(leaf, from, entry.valueTo());
        return payload >= 0 && leaf.compare(from, payload, form.prefix) == 0;
    }

    /// Collects names with their values in any order. Of equal names the last one counts.
    public static final class Builder {
        private final BulkForm form;
        private final TreeAppender tree = new TreeAppender(ByteTree.NARROW);

        public Builder(BulkForm form) {
            this.form = form;
        }

        public void add(Bytes name, Bytes value) {
            var payload = form.payload(value);
            begin(form.place(name.hashCode()), name, 0, name.length(), payload.length());
            tree.append(payload);
        }

        /// Checks and adds the payload at the position of a reader.
        ///
        /// @param from the start of its name in the same bytes, which ends at `to`
        /// @return the place of the name
        public long read(ByteReader in, int from, int to) {
            var payload = in.position();
            form.skipPayload(in);
            var place = form.place(in.all().hashCode(from, to));
            begin(place, in.all(), from, to, in.position() - payload);
            tree.append(in.all(), payload, in.position());
            return place;
        }

        private void begin(long place, Bytes source, int from, int to, int payload) {
            tree.begin(place, source, from, to, form.prefix.length() + payload);
            tree.append(form.prefix);
        }

        private boolean addPlain(TreeEntry entry) {
            var leaf = entry.leaf();
            var from = entry.valueFrom();
            var to = entry.valueTo();
            var payload = form.findPayload(leaf, from, to);
            if (payload >= 0) {
                begin(entry.order(), leaf, entry.nameFrom(), from, to - payload);
                tree.append(leaf, payload, to);
            }
            return payload >= 0;
        }

        public BulkEntries build() {
            return new BulkEntries(form, tree.sort());
        }
    }

    // --- reading

    public int size() {
        return tree.size();
    }

    /// The length of its leaves.
    public long bytes() {
        return tree.bytes();
    }

    Bytes value(TreeEntry entry) {
        return form.value(entry.leaf(), entry.valueFrom() + form.prefix.length(), entry.valueTo());
    }

    /// The value of a name; null if the name is absent.
    public @Nullable Bytes find(Bytes name) {
        var at = tree.seek(form.place(name.hashCode()), name);
        return at.isFound() ? value(at) : null;
    }

    /// A second tree that the data type derives from the leaves, once.
    public ByteTree index(Function<ByteTree, ByteTree> derive) {
        var known = index;
        if (known == null) {
            known = derive.apply(tree);
            index = known;
        }
        return known;
    }

    // --- applying

    /// Whether [#adopt] and [#restore] are faster than adding each element to a map.
    public boolean outweighs(EntryMap<?, ?> map) {
        return map.hidden.isEmpty() && map.size() <= size() / 2;
    }

    /// The map that an effect with this content makes of an empty one.
    public <K extends Comparable<K> & Weighed, V extends Weighed> EntryMap<K, V> adopt(
            EntryMap<K, V> empty, Stamp stamp) {
        var dot = stamp.dot();
        var numbers = ReplicaNumbers.NONE.with(dot.replica());
        var hasBase = form != BulkForm.MEMBERS;
        return empty.changed(
                hasBase ? tree : stamped(numbers, stamp),
                numbers,
                hasBase ? new EntryBase(dot.counter(), stamp.time().packed()) : EntryBase.NONE,
                PersistentMap.empty(),
                Waits.none(),
                new EntryBound(VectorClock.upTo(dot), 0, null),
                null,
                0);
    }

    /// The entries of a set have whole dots, so its leaves are written anew.
    private ByteTree stamped(ReplicaNumbers numbers, Stamp stamp) {
        var out = new CausalWriter(numbers);
        out.writeDots(stamp.dot());
        var dots = out.toBytes();
        var all = new TreeAppender(ByteTree.NARROW);
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            all.begin(at.order(), at.leaf(), at.nameFrom(), at.valueFrom(), dots.length());
            all.append(dots);
        }
        return all.build();
    }

    /// Puts the entries that a map had before the effect into the [adopted][#adopt] one, in batches
    /// as [EntryMap#merge] does.
    ///
    /// @param start the object of the adopted map
    public <K extends Comparable<K> & Weighed, V extends Weighed, T> T restore(
            EntryMap<K, V> earlier,
            EntryMap<K, V> adopted,
            Rule<K, V> rule,
            T start,
            BiFunction<T, List<Merged<K, V>>, T> apply) {
        var changes = new EntryBatches<>(start, apply);
        earlier.forEach((key, before) -> {
            var now = adopted.get(key);
            var value = adopted.form.isNothing(key, now) ? null : find(adopted.form.name(key));
            changes.add(key, now, value == null ? before : rule.add(key, before, value));
        });
        return changes.build();
    }

    // --- in an effect

    /// Writes the number of entries, and the entries in the order of their places.
    public void write(ByteWriter out) {
        out.writeVarint(size());
        var chunk = new ByteWriter((int) Math.min(bytes(), CHUNK + ByteTree.SMALL_BYTES));
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            write(at, chunk);
            if (chunk.length() >= CHUNK) {
                out.refer(chunk.toBytes());
                chunk.clear();
            }
        }
        out.writeRaw(chunk.toBytes());
    }

    private void write(TreeEntry entry, ByteWriter out) {
        var leaf = entry.leaf();
        var name = entry.nameFrom();
        var value = entry.valueFrom();
        out.writeVarint(value - name);
        out.writeRaw(leaf, name, value);
        if (form != BulkForm.MEMBERS) {
            out.writeRaw(leaf, value + form.prefix.length(), entry.valueTo());
        }
    }

    /// Checks foreign bytes. The leaves are made here, and the places come from the names.
    public static BulkEntries read(BulkForm form, ByteReader in) {
        var count = in.readCount("elements");
        in.require(count > 0, "at least one element");
        var reader = new Reader(new Builder(form), in);
        for (var i = 0; i < count; i++) {
            reader.next();
        }
        return new BulkEntries(form, reader.all.tree.build());
    }

    private static final class Reader {
        private final Builder all;
        private final ByteReader in;

        /// The place of the latest entry, and the position of its name.
        private long latest = -1;

        private int latestFrom;
        private int latestTo;

        Reader(Builder all, ByteReader in) {
            this.all = all;
            this.in = in;
        }

        void next() {
            var from = in.skipToEnd();
            var to = in.position();
            var place = all.read(in, from, to);
            in.require(
                    latest < place
                            || latest == place && in.compare(latestFrom, latestTo, from, to) < 0,
                    "elements in the order of their places");
            latest = place;
            latestFrom = from;
            latestTo = to;
        }
    }
}
