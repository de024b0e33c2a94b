package io.minidote.crdt;

import io.minidote.base.BitCursor;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeCursor;
import io.minidote.base.TreeEditor;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.StreamGroup.Delivery;
import io.minidote.crdt.StreamGroup.Pending;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The entries that were delivered to a group and not acknowledged, in the order of their ids.
/// Immutable, and kept in trees of bytes.
public final class PendingEntries implements Iterable<Pending>, Weighed {

    static final PendingEntries EMPTY =
            new PendingEntries(
                    ByteTree.EMPTY, new ReplicaNumbers(), PersistentMap.empty(), ByteTree.EMPTY);

    /// The deliveries of each id, written with [#numbers].
    private final ByteTree all;

    private final ReplicaNumbers numbers;

    /// The ids by the consumer of their newest delivery.
    private final PersistentMap<Bytes, ByteTree> owned;

    /// The ids with several deliveries.
    private final ByteTree contested;

    private PendingEntries(
            ByteTree all,
            ReplicaNumbers numbers,
            PersistentMap<Bytes, ByteTree> owned,
            ByteTree contested) {
        this.all = all;
        this.numbers = numbers;
        this.owned = owned;
        this.contested = contested;
    }

    private static long order(StreamId id) {
        return id.millis() ^ Long.MIN_VALUE;
    }

    /// The number of bytes of the sequence, and these bytes, so that names sort as sequences do.
    private static Bytes name(StreamId id) {
        var length = Math.ceilDiv(BitCursor.width(id.sequence()), Byte.SIZE);
        var name = new byte[1 + length];
        name[0] = (byte) length;
        for (var i = 0; i < length; i++) {
            name[length - i] = (byte) (id.sequence() >>> Byte.SIZE * i);
        }
        return Bytes.owning(name);
    }

    private static StreamId id(TreeCursor at) {
        var name = at.name();
        var sequence = 0L;
        for (var i = 1; i < name.length(); i++) {
            sequence = sequence << Byte.SIZE | name.at(i) & 0xFF;
        }
        return new StreamId(at.order() ^ Long.MIN_VALUE, sequence);
    }

    private DotFun<Delivery> read(TreeCursor at) {
        var in = new CausalReader(at.leaf(), numbers);
        in.returnTo(at.valueFrom());
        return DotFun.read(in, StreamType::readDelivery);
    }

    private Pending pending(TreeCursor at) {
        return new Pending(id(at), read(at));
    }

    public int size() {
        return all.size();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public Pending at(int index) {
        return pending(all.at(index));
    }

    public List<Pending> slice(int from, int to) {
        var slice = new ArrayList<Pending>(to - from);
        for (var at = all.at(from); at.rank() < to; at.next()) {
            slice.add(pending(at));
        }
        return slice;
    }

    /// Empty if the id is not pending.
    DotFun<Delivery> deliveries(StreamId id) {
        var at = all.seek(order(id), name(id));
        return at.isFound() ? read(at) : DotFun.empty();
    }

    Iterable<Pending> from(StreamId id) {
        return walk(all, id, this::pending);
    }

    /// The entries with several deliveries.
    public Iterable<Pending> contested() {
        return walk(contested, StreamId.ZERO, at -> pending(all.seek(at.order(), at.name())));
    }

    /// The entries of one consumer from an id on.
    public Iterable<Pending> of(Bytes consumer, StreamId from) {
        return walk(owned(consumer), from, at -> pending(all.seek(at.order(), at.name())));
    }

    @Override
    public Iterator<Pending> iterator() {
        return from(StreamId.ZERO).iterator();
    }

    private static <T> Iterable<T> walk(
            ByteTree tree, StreamId from, Function<TreeCursor, T> read) {
        return () -> {
            var at = tree.seek(order(from), name(from));
            return Iterators.until(() -> {
                var next = at.hasEntry() ? read.apply(at) : null;
                at.next();
                return next;
            });
        };
    }

    private ByteTree owned(Bytes consumer) {
        return owned.getOrDefault(consumer, ByteTree.EMPTY);
    }

    int count(Bytes consumer) {
        return owned(consumer).size();
    }

    List<StreamId> ids(Bytes consumer, StreamId from, int most) {
        var ids = new ArrayList<StreamId>();
        for (var at = owned(consumer).seek(order(from), name(from));
                at.hasEntry() && ids.size() < most;
                at.next()) {
            ids.add(id(at));
        }
        return ids;
    }

    SequencedMap<Bytes, Integer> owners() {
        var owners = new TreeMap<Bytes, Integer>();
        owned.forEach((consumer, ids) -> owners.put(consumer, ids.size()));
        return owners;
    }

    /// Changes the entries that may have a delivery to a consumer.
    PendingEntries change(Bytes consumer, UnaryOperator<DotFun<Delivery>> change) {
        var editor = edit();
        for (var ids : List.of(owned(consumer), contested)) {
            walk(ids, StreamId.ZERO, PendingEntries::id).forEach(id -> editor.change(id, change));
        }
        return editor.build();
    }

    /// The number of ids whose deliveries differ.
    long differences(PendingEntries other) {
        long count = other.size();
        for (var each : this) {
            var theirs = other.deliveries(each.id());
            count += theirs.isEmpty() ? 1 : theirs.equals(each.deliveries()) ? -1 : 0;
        }
        return count;
    }

    Editor edit() {
        return new Editor();
    }

    /// Collects changes. Each is made on the deliveries from before the first change.
    final class Editor {

        private final TreeEditor entries = all.edit();
        private final TreeEditor several = contested.edit();
        private final Map<Bytes, TreeEditor> owners = new TreeMap<>();
        private @Nullable CausalWriter out;

        void change(StreamId id, UnaryOperator<DotFun<Delivery>> change) {
            var order = order(id);
            var name = name(id);
            var at = all.seek(order, name);
            var before = at.isFound() ? read(at) : DotFun.<Delivery>empty();
            var after = change.apply(before);
            if (after == before) {
                return;
            }
            if (after.isEmpty()) {
                entries.remove(order, name);
            } else {
                entries.put(order, name, bytes(after));
            }
            var from = owner(before);
            var to = owner(after);
            if (from != null && !Objects.equals(from, to)) {
                editorOf(from).remove(order, name);
            }
            if (to != null && !Objects.equals(from, to)) {
                editorOf(to).put(order, name, Bytes.EMPTY);
            }
            if (areSeveral(after)) {
                several.put(order, name, Bytes.EMPTY);
            } else if (areSeveral(before)) {
                several.remove(order, name);
            }
        }

        private static boolean areSeveral(DotFun<Delivery> deliveries) {
            return deliveries instanceof DotFun.Several && !deliveries.isEmpty();
        }

        private static @Nullable Bytes owner(DotFun<Delivery> deliveries) {
            return deliveries.isEmpty()
                    ? null
                    : DotFun.newest(deliveries).orElseThrow().value().consumer();
        }

        private TreeEditor editorOf(Bytes consumer) {
            return owners.computeIfAbsent(consumer, name -> owned(name).edit());
        }

        private Bytes bytes(DotFun<Delivery> deliveries) {
            if (out == null) {
                out = new CausalWriter(numbers.fork());
            }
            out.clear();
            deliveries.write(out, StreamType::writeDelivery);
            return out.toBytes();
        }

        public PendingEntries build() {
            var changed = entries.build();
            if (changed == all || changed.isEmpty()) {
                return changed == all ? PendingEntries.this : EMPTY;
            }
            var index = owned;
            for (var owner : owners.entrySet()) {
                var ids = owner.getValue().build();
                index =
                        ids.isEmpty()
                                ? index.without(owner.getKey())
                                : index.with(owner.getKey(), ids);
            }
            return new PendingEntries(
                    changed, out == null ? numbers : out.numbers(), index, several.build());
        }
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : 3 * Weighed.object(16) + all.weight() + owned.weight() + contested.weight();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof PendingEntries that
                        && size() == that.size()
                        && Iterators.match(iterator(), that.iterator());
    }

    @Override
    public int hashCode() {
        return size();
    }

    @Override
    public String toString() {
        return slice(0, size()).toString();
    }

    void writeImage(ImageWriter image) {
        image.tree(all);
        numbers.write(image.item());
        image.count(owned.size());
        owned.forEach((consumer, ids) -> {
            image.item(consumer);
            image.tree(ids);
        });
        image.tree(contested);
    }

    static PendingEntries readImage(ImageReader image) {
        var all = image.tree(ByteTree.EMPTY);
        var numbers = ReplicaNumbers.read(image.item());
        var owned = PersistentMap.<Bytes, ByteTree>empty().builder();
        for (var left = image.count(); left > 0; left--) {
            owned.put(image.itemBytes(), image.tree(ByteTree.EMPTY));
        }
        var contested = image.tree(ByteTree.EMPTY);
        return all.isEmpty() ? EMPTY : new PendingEntries(all, numbers, owned.build(), contested);
    }
}
