package io.minidote.crdt;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.MemberNode.Branch;
import io.minidote.crdt.MemberNode.Leaf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The members of an [AddWinsSet], each with its dots: an immutable value with the meaning, the
/// places and the encoding of a [DotMap].
///
/// Members are bytes in the leaves of a [tree][MemberNode], and take a third of the memory of
/// objects. They have the weight of objects nevertheless: a command such as `SUNION` makes an
/// object of each, and the heap must have room for that.
public final class Members implements Weighed {

    static final Members EMPTY = new Members(MemberNode.EMPTY, List.of(), 0, 0);

    /// Up to this number of members are changed one by one.
    private static final int FEW = 32;

    private final MemberNode root;

    /// The replicas by their indexes in the entries.
    private final List<ReplicaId> replicas;

    private final long entryWeight;

    /// The number of dots of all members.
    private final long dots;

    private Members(MemberNode root, List<ReplicaId> replicas, long entryWeight, long dots) {
        this.root = root;
        this.replicas = replicas;
        this.entryWeight = entryWeight;
        this.dots = dots;
    }

    public int size() {
        return root.size();
    }

    /// Whether each member has a single dot.
    boolean haveOneDot() {
        return dots == size();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + (size() == 0 ? 0 : PersistentMap.weight(entryWeight));
    }

    private static int place(Bytes member) {
        return (int) PersistentMap.place(member);
    }

    // --- reading

    boolean contains(Bytes member) {
        return !get(member).isEmpty();
    }

    DotSet get(Bytes member) {
        var place = place(member);
        var node = root;
        while (node instanceof Branch branch) {
            node = branch.child(place, member);
        }
        var in = new ByteReader(node.first().bytes());
        if (!Leaf.find(in, place, member)) {
            return DotSet.EMPTY;
        }
        in.readInt();
        in.skipBytes();
        return readDots(in);
    }

    private DotSet readDots(ByteReader in) {
        var count = in.readVarint();
        if (count == 1) {
            return readDot(in);
        }
        var several = new ArrayList<Dot>();
        for (var i = 0; i < count; i++) {
            several.add(readDot(in));
        }
        return DotSet.of(several);
    }

    private Dot readDot(ByteReader in) {
        return new Dot(replicas.get((int) in.readVarint()), in.readVarint());
    }

    /// In the order of places.
    public void forEach(BiConsumer<Bytes, DotSet> action) {
        var _ =
                root.visit(
                        0,
                        leaf -> {
                            for (var in = new ByteReader(leaf.bytes()); in.remaining() > 0; ) {
                                in.readInt();
                                action.accept(in.readBytes(), readDots(in));
                            }
                            return true;
                        });
    }

    /// The member at an index: see [PersistentMap#at].
    public Bytes at(int index) {
        var left = Objects.checkIndex(index, size());
        var node = root;
        while (node instanceof Branch branch) {
            for (var child : branch.children()) {
                node = child;
                if (left < child.size()) {
                    break;
                }
                left -= child.size();
            }
        }
        var in = new ByteReader(node.first().bytes());
        for (; left > 0; left--) {
            Leaf.skipEntry(in);
        }
        in.readInt();
        return in.readBytes();
    }

    /// Shows members from a place on: see [PersistentMap#walk].
    public long walk(long place, int count, Consumer<Bytes> action) {
        PersistentMap.checkWalk(count);
        var walk = new Walk(place, count, action);
        return !PersistentMap.isPlace(place) || root.visit((int) place, walk)
                ? PersistentMap.START
                : walk.latest;
    }

    private static final class Walk implements Predicate<Leaf> {

        private final long from;
        private final Consumer<Bytes> action;
        private int left;

        /// The place of the entry that was read last.
        private long latest = -1;

        Walk(long from, int count, Consumer<Bytes> action) {
            this.from = from;
            left = count;
            this.action = action;
        }

        @Override
        public boolean test(Leaf leaf) {
            for (var in = new ByteReader(leaf.bytes()); in.remaining() > 0; Leaf.skipDots(in)) {
                var before = latest;
                latest = Integer.toUnsignedLong(in.readInt());
                if (latest < from) {
                    in.skipBytes();
                } else if (left > 0 || latest == before) {
                    action.accept(in.readBytes());
                    left--;
                } else {
                    return false;
                }
            }
            return true;
        }
    }

    /// In the order of the members.
    private void forEachSorted(BiConsumer<Bytes, DotSet> action) {
        new SortedEntries(root).forEach(in -> action.accept(in.readBytes(), readDots(in)));
    }

    /// A sorted copy.
    SortedSet<Bytes> sorted() {
        var all = new TreeSet<Bytes>();
        forEachSorted((member, _) -> all.add(member));
        return Collections.unmodifiableSortedSet(all);
    }

    // --- changes

    /// Changes the dots of some members. A member without dots is absent.
    Members change(List<Bytes> members, UnaryOperator<DotSet> change) {
        if (members.size() > Math.max(FEW, size())) {
            return rebuild(new LinkedHashSet<>(members), change);
        }
        var changed = this;
        for (var member : members) {
            var before = changed.get(member);
            var after = change.apply(before);
            changed = after.equals(before) ? changed : changed.with(member, before, after);
        }
        return changed;
    }

    /// Makes a new tree, which is faster than a new path for each of many members.
    private Members rebuild(Set<Bytes> members, UnaryOperator<DotSet> change) {
        var all = new Builder();
        forEach((member, set) -> all.add(member, members.remove(member) ? change.apply(set) : set));
        members.forEach(member -> all.add(member, change.apply(DotSet.EMPTY)));
        return all.build();
    }

    private Members with(Bytes member, DotSet before, DotSet after) {
        var entry = new ByteWriter(member.length() + 24);
        var known = after.isEmpty() ? replicas : writeEntry(member, after, replicas, entry);
        var tree = MemberNode.root(root.with(place(member), member, entry.toBytes()));
        return tree.size() == 0
                ? EMPTY
                : new Members(
                        tree,
                        known,
                        entryWeight + weight(member, after) - weight(member, before),
                        dots + after.size() - before.size());
    }

    private static long weight(Bytes member, DotSet dots) {
        return dots.isEmpty() ? 0 : PersistentMap.weight(member, dots);
    }

    /// @return the replicas, with those that had no index
    private static List<ReplicaId> writeEntry(
            Bytes member, DotSet dots, List<ReplicaId> replicas, ByteWriter out) {
        var known = replicas;
        out.writeInt(place(member));
        out.writeBytes(member);
        out.writeVarint(dots.size());
        for (var dot : dots.list()) {
            var index = known.indexOf(dot.replica());
            if (index < 0) {
                index = known.size();
                var more = new ArrayList<>(known);
                more.add(dot.replica());
                known = List.copyOf(more);
            }
            out.writeVarint(index);
            out.writeVarint(dot.counter());
        }
        return known;
    }

    /// Silences all dots that `saw` names, of every member.
    Members without(Predicate<Dot> saw) {
        var rest = new Builder();
        forEach((member, set) -> rest.add(member, set.without(saw)));
        return rest.build();
    }

    Members merge(VectorClock mine, Members other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        var merged = new Builder();
        forEach((member, set) -> merged.add(member, set.merge(mine, other.get(member), theirs)));
        other.forEach((member, set) -> {
            if (!contains(member)) {
                merged.add(member, set.without(mine::contains));
            }
        });
        return merged.build();
    }

    /// Collects different members in any order, without an object for each.
    static final class Builder {

        /// The entries in the order of their arrival, in pages: one array may be too short.
        private final List<Bytes> pages = new ArrayList<>();

        private final ByteWriter page = new ByteWriter();

        /// For each entry its place, so that they sort as unsigned, and its index in [#starts].
        private long[] order = new long[8];

        /// For each entry its page and its position there.
        private long[] starts = new long[8];

        private int size;
        private List<ReplicaId> replicas = List.of();
        private long entryWeight;
        private long dots;

        /// Adds nothing if there are no dots.
        void add(Bytes member, DotSet set) {
            if (set.isEmpty()) {
                return;
            }
            if (size == order.length) {
                order = Arrays.copyOf(order, 2 * size);
                starts = Arrays.copyOf(starts, 2 * size);
            }
            order[size] = (long) (place(member) ^ Integer.MIN_VALUE) << Integer.SIZE | size;
            starts[size++] = (long) pages.size() << Integer.SIZE | page.length();
            replicas = writeEntry(member, set, replicas, page);
            entryWeight += weight(member, set);
            dots += set.size();
            if (page.length() >= 64 << 10) {
                endPage();
            }
        }

        private void endPage() {
            pages.add(page.toBytes());
            page.clear();
        }

        private ByteReader entry(long ordered) {
            var start = starts[(int) ordered];
            var in = new ByteReader(pages.get((int) (start >>> Integer.SIZE)));
            in.returnTo((int) start);
            return in;
        }

        private Bytes member(long ordered) {
            var in = entry(ordered);
            in.readInt();
            return in.readBytes();
        }

        /// Sorts by place, and the few entries that share one by their members.
        private void sort() {
            Arrays.sort(order, 0, size);
            var from = 0;
            for (var to = 1; to <= size; to++) {
                if (to == size || order[to] >> Integer.SIZE != order[from] >> Integer.SIZE) {
                    if (to - from > 1) {
                        SortedEntries.sort(
                                order, from, to, (a, b) -> member(a).compareTo(member(b)));
                    }
                    from = to;
                }
            }
        }

        Members build() {
            endPage();
            sort();
            var leaves = new ArrayList<MemberNode>();
            var count = 0;
            for (var i = 0; i < size; i++) {
                var in = entry(order[i]);
                var from = in.position();
                Leaf.skipEntry(in);
                in.copy(from, in.position(), page);
                count++;
                if (page.length() >= MemberNode.LEAF_BYTES * 3 / 4 || i == size - 1) {
                    leaves.add(new Leaf(page.toBytes(), count));
                    page.clear();
                    count = 0;
                }
            }
            return size == 0
                    ? EMPTY
                    : new Members(MemberNode.above(leaves), replicas, entryWeight, dots);
        }
    }

    // --- bytes

    /// Writes the members in their order, each with its dots.
    void write(CausalWriter out) {
        out.writeVarint(size());
        forEachSorted((member, set) -> {
            out.writeBytes(member);
            out.writeDots(set);
        });
    }

    static Members read(CausalReader in) {
        var all = new Builder();
        var before = Bytes.EMPTY;
        var count = in.readCount("keys");
        for (var i = 0; i < count; i++) {
            var start = in.position();
            var member = in.readBytes();
            all.add(member, DotMap.readSome(in));
            if (i > 0 && before.compareTo(member) >= 0) {
                throw in.malformed(start, "keys in ascending order", before + " before " + member);
            }
            before = member;
        }
        return all.build();
    }

    /// The shapes of the trees and the indexes of the replicas may differ.
    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Members that
                        && size() == that.size()
                        && entryWeight == that.entryWeight
                        && isIn(root, that.root, that);
    }

    /// Whether `other` has all entries of a node. Nodes that both trees share are not read.
    ///
    /// @param similar the node of `other` at the same position
    @SuppressWarnings("ReferenceEquality")
    private boolean isIn(MemberNode node, MemberNode similar, Members other) {
        if (node == similar) {
            return true;
        }
        if (node instanceof Branch mine
                && similar instanceof Branch theirs
                && mine.children().size() == theirs.children().size()) {
            return IntStream.range(0, mine.children().size())
                    .allMatch(i -> isIn(mine.children().get(i), theirs.children().get(i), other));
        }
        return node.visit(0, leaf -> isIn(leaf, other));
    }

    private boolean isIn(Leaf leaf, Members other) {
        for (var in = new ByteReader(leaf.bytes()); in.remaining() > 0; ) {
            in.readInt();
            if (!other.get(in.readBytes()).equals(readDots(in))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return 31 * size() + Long.hashCode(entryWeight);
    }

    @Override
    public String toString() {
        var text = new StringJoiner(", ", "{", "}");
        forEachSorted((member, set) -> text.add(member + "=" + set));
        return text.toString();
    }
}
