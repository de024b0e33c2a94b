package io.minidote.crdt;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// A node of the immutable B-tree of [Members]. Its entries are in the order of their places, and
/// those of one place in the order of their members.
///
/// ```
/// entry:  place 4 | member with its length | number of dots | for each: replica's index, counter
/// ```
sealed interface MemberNode {

    /// A leaf is divided above this length. An update copies one leaf.
    int LEAF_BYTES = 768;

    /// A branch is divided above this number of children.
    int CHILDREN = 32;

    MemberNode EMPTY = new Leaf(Bytes.EMPTY, 0);

    /// The number of entries.
    int size();

    /// The leftmost leaf.
    Leaf first();

    /// The place of the first entry.
    int place();

    /// Replaces, adds or removes the entry of a member. The result may be too large or too small.
    ///
    /// @param entry empty for a removal
    MemberNode with(int place, Bytes member, Bytes entry);

    /// The node itself if it is not too large, otherwise its halves.
    List<MemberNode> divided();

    /// Whether it should be joined with a neighbour.
    boolean isSmall();

    /// @param next its right neighbour
    MemberNode joined(MemberNode next);

    /// Shows the leaves that may have places from `from` on, until `visit` returns false.
    ///
    /// @return false if it did
    boolean visit(int from, Predicate<Leaf> visit);

    /// The root of a tree after a change of its earlier root.
    static MemberNode root(MemberNode changed) {
        var parts = changed.divided();
        var root = parts.size() > 1 ? Branch.of(parts) : changed;
        while (root instanceof Branch branch && branch.children.length <= 1) {
            root = branch.children.length == 0 ? EMPTY : branch.children[0];
        }
        return root;
    }

    /// The tree above nodes of one level.
    static MemberNode above(List<MemberNode> nodes) {
        if (nodes.size() <= 1) {
            return nodes.isEmpty() ? EMPTY : nodes.getFirst();
        }
        var parents = new ArrayList<MemberNode>();
        var each = CHILDREN * 3 / 4;
        for (var from = 0; from < nodes.size(); from += each) {
            parents.add(Branch.of(nodes.subList(from, Math.min(from + each, nodes.size()))));
        }
        return above(parents);
    }

    record Leaf(Bytes bytes, int size) implements MemberNode {

        @Override
        public Leaf first() {
            return this;
        }

        @Override
        public int place() {
            return new ByteReader(bytes).readInt();
        }

        /// Skips the rest of an entry behind its member.
        static void skipDots(ByteReader in) {
            in.skipVarints(2 * (int) in.readVarint());
        }

        static void skipEntry(ByteReader in) {
            in.returnTo(in.position() + Integer.BYTES);
            in.skipBytes();
            skipDots(in);
        }

        /// Reads the place and the member of an entry, and compares them with others.
        static int compare(ByteReader in, int place, Bytes member) {
            var order = Integer.compareUnsigned(in.readInt(), place);
            if (order == 0) {
                return in.compareBytes(member);
            }
            in.skipBytes();
            return order;
        }

        /// Moves a reader to the entry of a member, or to the position for it.
        ///
        /// @return whether there is such an entry
        static boolean find(ByteReader in, int place, Bytes member) {
            while (in.remaining() > 0) {
                var start = in.position();
                var order = compare(in, place, member);
                if (order >= 0) {
                    in.returnTo(start);
                    return order == 0;
                }
                skipDots(in);
            }
            return false;
        }

        @Override
        public MemberNode with(int place, Bytes member, Bytes entry) {
            var in = new ByteReader(bytes);
            var isPresent = find(in, place, member);
            var from = in.position();
            if (isPresent) {
                skipEntry(in);
            }
            return new Leaf(
                    bytes.replace(0, bytes.length(), from, in.position(), entry),
                    size - (isPresent ? 1 : 0) + (entry.length() > 0 ? 1 : 0));
        }

        @Override
        public List<MemberNode> divided() {
            if (bytes.length() <= LEAF_BYTES || size == 1) {
                return List.of(this);
            }
            var in = new ByteReader(bytes);
            for (var i = 0; i < size / 2; i++) {
                skipEntry(in);
            }
            return List.of(
                    new Leaf(bytes.slice(0, in.position()), size / 2),
                    new Leaf(bytes.slice(in.position(), bytes.length()), size - size / 2));
        }

        @Override
        public boolean isSmall() {
            return bytes.length() < LEAF_BYTES / 4;
        }

        @Override
        public MemberNode joined(MemberNode next) {
            var both = new ByteWriter(bytes.length() + next.first().bytes.length());
            both.writeRaw(bytes);
            both.writeRaw(next.first().bytes);
            return new Leaf(both.toBytes(), size + next.size());
        }

        @Override
        public boolean visit(int from, Predicate<Leaf> visit) {
            return visit.test(this);
        }
    }

    final class Branch implements MemberNode {

        private final MemberNode[] children;

        /// The place of each child: a search need not load the children that it passes.
        private final int[] places;

        private final int size;

        private Branch(MemberNode[] children, int[] places, int size) {
            this.children = children;
            this.places = places;
            this.size = size;
        }

        static Branch of(List<MemberNode> children) {
            var places = new int[children.size()];
            var size = 0;
            for (var i = 0; i < places.length; i++) {
                places[i] = children.get(i).place();
                size += children.get(i).size();
            }
            return new Branch(children.toArray(MemberNode[]::new), places, size);
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public Leaf first() {
            return children[0].first();
        }

        @Override
        public int place() {
            return places[0];
        }

        List<MemberNode> children() {
            return Arrays.asList(children);
        }

        /// The child that has the entry of a member, or would get it.
        MemberNode child(int place, Bytes member) {
            return children[index(place, member)];
        }

        private int index(int place, Bytes member) {
            var index = lastBefore(place);
            while (index + 1 < children.length
                    && places[index + 1] == place
                    && Leaf.compare(
                                    new ByteReader(children[index + 1].first().bytes),
                                    place,
                                    member)
                            <= 0) {
                index++;
            }
            return index;
        }

        /// The last child that begins before a place, or the first one.
        private int lastBefore(int place) {
            var index = 0;
            while (index + 1 < places.length
                    && Integer.compareUnsigned(places[index + 1], place) < 0) {
                index++;
            }
            return index;
        }

        @Override
        public MemberNode with(int place, Bytes member, Bytes entry) {
            var index = index(place, member);
            var child = children[index].with(place, member, entry);
            var changedSize = size + child.size() - children[index].size();
            if (child.size() == 0) {
                return replace(index, index + 1, List.of(), changedSize);
            }
            if (entry.length() > 0 || !child.isSmall() || children.length == 1) {
                return replace(index, index + 1, child.divided(), changedSize);
            }
            var from = Math.max(0, index - 1);
            var both = index == 0 ? child.joined(children[1]) : children[from].joined(child);
            return replace(from, from + 2, both.divided(), changedSize);
        }

        private Branch replace(int from, int to, List<MemberNode> by, int changedSize) {
            var length = children.length - (to - from) + by.size();
            var others = Arrays.copyOf(children, length);
            var otherPlaces = Arrays.copyOf(places, length);
            if (length != children.length) {
                System.arraycopy(children, to, others, from + by.size(), children.length - to);
                System.arraycopy(places, to, otherPlaces, from + by.size(), children.length - to);
            }
            for (var i = 0; i < by.size(); i++) {
                others[from + i] = by.get(i);
                otherPlaces[from + i] = by.get(i).place();
            }
            return new Branch(others, otherPlaces, changedSize);
        }

        @Override
        public List<MemberNode> divided() {
            if (children.length <= CHILDREN) {
                return List.of(this);
            }
            var half = children.length / 2;
            return List.of(
                    of(children().subList(0, half)), of(children().subList(half, children.length)));
        }

        @Override
        public boolean isSmall() {
            return children.length < CHILDREN / 4;
        }

        @Override
        public MemberNode joined(MemberNode next) {
            var both = new ArrayList<>(children());
            both.addAll(((Branch) next).children());
            return of(both);
        }

        @Override
        public boolean visit(int from, Predicate<Leaf> visit) {
            for (var i = lastBefore(from); i < children.length; i++) {
                if (!children[i].visit(from, visit)) {
                    return false;
                }
            }
            return true;
        }
    }
}
