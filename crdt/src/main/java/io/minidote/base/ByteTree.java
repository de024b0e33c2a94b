package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// An immutable B-tree with leaves of bytes, whose branches count their entries. A change copies
/// one leaf and the path to it, so all earlier versions stay valid.
///
/// An entry has a number, its _order_, then a _name_ and a _value_. Entries are sorted by order,
/// and those of one order by name. The _rank_ of an entry is the number of entries before it. A
/// tree that is used by ranks alone need not be sorted.
///
/// A long entry has a leaf of its own, which changes of its neighbours don't copy. A small tree is
/// a single leaf, which [#write] and [#read] copy to and from a record.
public final class ByteTree implements Weighed {

    /// Maximum length of the entries of a [small][#isSmall] tree.
    public static final int SMALL_BYTES = 2_048;

    /// The empty tree for any orders.
    public static final ByteTree EMPTY = new ByteTree(TreeLeaf.allocate(true, 0, 0));

    /// The empty tree for orders from 0 to 2³² - 1, which take four bytes less.
    public static final ByteTree NARROW = new ByteTree(TreeLeaf.allocate(false, 0, 0));

    final Object root;
    final boolean isWide;
    private final int size;
    private final long bytes;

    private ByteTree(byte[] leaf) {
        this(leaf, TreeLeaf.isWide(leaf), leaf.length - TreeLeaf.HEADER);
    }

    private ByteTree(Object root, boolean isWide, long bytes) {
        this.root = root;
        this.isWide = isWide;
        this.bytes = bytes;
        size = TreeBranch.size(root);
    }

    private ByteTree empty() {
        return isWide ? EMPTY : NARROW;
    }

    private byte[] emptyLeaf() {
        return (byte[]) empty().root;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /// The length of all entries in their leaves.
    public long bytes() {
        return bytes;
    }

    /// Branches and the headers of arrays add about a twelfth to short entries.
    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : Weighed.object(17) + Weighed.array(bytes) + Math.min(bytes / 12, 40L * size);
    }

    // --- reading

    /// A cursor at a rank, which may be outside the tree.
    public TreeCursor at(int rank) {
        return new TreeCursor(root, size, emptyLeaf(), 0, rank, false);
    }

    /// A cursor at the first entry that is not before this order and name.
    public TreeCursor seek(long order, Bytes name) {
        var node = root;
        var before = 0;
        while (node instanceof TreeBranch branch) {
            var child = branch.childFor(order, name);
            before += branch.before(child);
            node = branch.children[child];
        }
        var found = TreeLeaf.search((byte[]) node, order, name);
        var index = found < 0 ? ~found : found;
        return new TreeCursor(root, size, (byte[]) node, index, before + index, found >= 0);
    }

    /// The number of entries whose order is at most `order`.
    public int countUpTo(long order) {
        return order == Long.MAX_VALUE ? size : seek(order + 1, Bytes.EMPTY).rank();
    }

    /// Shows all entries sorted by name, and those of one name by value.
    public void forEachByName(Consumer<TreeEntry> action) {
        for (var entries = byName(); entries.hasNext(); ) {
            action.accept(entries.next());
        }
    }

    /// The same on demand. An entry is valid until the next one is requested.
    public Iterator<TreeEntry> byName() {
        return NameOrder.of(this);
    }

    /// Reads the entries in the order of ranks, each when it is requested.
    public <T> Iterator<T> iterator(Function<TreeEntry, T> read) {
        var at = at(-1);
        return Iterators.until(() -> {
            at.next();
            return at.hasEntry() ? read.apply(at) : null;
        });
    }

    // --- changes

    /// Adds an entry, or replaces the value of the one with this order and name.
    public ByteTree with(long order, Bytes name, Bytes value) {
        var at = seek(order, name);
        return replace(at.rank(), at.rank() + (at.isFound() ? 1 : 0), order, name, value);
    }

    public ByteTree without(long order, Bytes name) {
        var at = seek(order, name);
        return at.isFound() ? remove(at.rank(), at.rank() + 1) : this;
    }

    /// Replaces the entries with ranks from `from` up to `to`, perhaps none, by one entry.
    public ByteTree replace(int from, int to, long order, Bytes name, Bytes value) {
        return splice(from, to, TreeLeaf.of(isWide, order, name, value));
    }

    /// Removes the entries with ranks from `from` up to `to`. It copies two paths at most.
    public ByteTree remove(int from, int to) {
        return from == to ? this : splice(from, to, emptyLeaf());
    }

    /// Begins any number of changes. Many of them cost less together than one by one.
    public TreeEditor edit() {
        return new TreeEditor(this);
    }

    private ByteTree splice(int from, int to, byte[] by) {
        Objects.checkFromToIndex(from, to, size);
        if (to - from == size) {
            return changed(by, by.length - TreeLeaf.HEADER);
        }
        var splice =
                new Splice(root instanceof byte[] ? SMALL_BYTES : TreeLeaf.LONGEST, emptyLeaf());
        var changed = splice.in(root, from, to, by);
        return changed(changed, bytes + by.length - TreeLeaf.HEADER - splice.removed);
    }

    /// A tree becomes a single leaf again at half the length at which it was divided.
    ///
    /// @param changed the node, or the row of nodes, that replaces the root
    ByteTree changed(Object changed, long length) {
        if (length == 0) {
            return empty();
        }
        var top = Row.root(changed);
        if (top instanceof TreeBranch && length <= (isSmall() ? SMALL_BYTES : SMALL_BYTES / 2)) {
            var only = new ArrayList<byte[]>(1);
            var packer = new TreeLeaf.Packer(TreeLeaf.HEADER + SMALL_BYTES, only::add);
            TreeBranch.forEachLeaf(top, leaf -> packer.add(leaf, 0, TreeLeaf.size(leaf)));
            packer.flush();
            top = only.getFirst();
        }
        return new ByteTree(top, isWide, length);
    }

    /// The replacement of a range of entries. Its methods return a node or a row of nodes.
    static final class Splice {

        private final int longestLeaf;
        private final byte[] nothing;

        /// The length of the replaced entries.
        private long removed;

        Splice(int longestLeaf, byte[] nothing) {
            this.longestLeaf = longestLeaf;
            this.nothing = nothing;
        }

        Object in(Object node, int from, int to, byte[] by) {
            if (!(node instanceof TreeBranch branch)) {
                return inLeaf((byte[]) node, from, to, by);
            }
            var last = branch.childAt(to - 1);
            var first = to - from <= 1 ? last : branch.childAt(from);
            var before = branch.before(first);
            var end = Math.min(to, branch.before(first + 1));
            var child = in(branch.children[first], from - before, end - before, by);
            return first == last
                    ? branch.replace(first, child)
                    : regroup(branch, first, child, last, to);
        }

        private Object regroup(TreeBranch branch, int first, Object child, int last, int to) {
            var row = new Row(branch.children.length + 2);
            row.add(branch, 0, first);
            row.add(child);
            for (var i = first + 1; i < last; i++) {
                TreeBranch.forEachLeaf(
                        branch.children[i], leaf -> removed += leaf.length - TreeLeaf.HEADER);
            }
            row.add(in(branch.children[last], 0, to - branch.before(last), nothing));
            row.add(branch, last + 1, branch.children.length);
            return row.parents();
        }

        private Object inLeaf(byte[] leaf, int from, int to, byte[] by) {
            removed += TreeLeaf.length(leaf, from, to);
            return inLeaf(leaf, from, to, by, longestLeaf);
        }

        static Object inLeaf(byte[] leaf, int from, int to, byte[] by, int longest) {
            var kept = (long) leaf.length - TreeLeaf.length(leaf, from, to);
            return kept + by.length - TreeLeaf.HEADER <= longest || to - from == TreeLeaf.size(leaf)
                    ? TreeLeaf.splice(leaf, from, to, by)
                    : divide(leaf, from, to, by);
        }

        /// An entry at either end begins a new leaf, so that sorted additions leave full ones.
        private static Row divide(byte[] leaf, int from, int to, byte[] by) {
            var size = TreeLeaf.size(leaf);
            var row = new Row(4);
            var isAtEnd = to == 0 || from == size;
            var packer = new TreeLeaf.Packer(TreeLeaf.LONGEST * (isAtEnd ? 8 : 5) / 8, row::add);
            packer.add(leaf, 0, from);
            packer.add(by, 0, TreeLeaf.size(by));
            if (isAtEnd) {
                packer.flush();
            }
            packer.add(leaf, to, size);
            packer.flush();
            return row;
        }
    }

    // --- in a record

    /// Whether it is a single leaf of at most [#SMALL_BYTES].
    public boolean isSmall() {
        return bytes <= SMALL_BYTES && root instanceof byte[];
    }

    /// Writes a [small][#isSmall] tree.
    public void write(ByteWriter out) {
        out.writeBytes(Bytes.owning((byte[]) root));
    }

    /// @param empty [#EMPTY] or [#NARROW]
    public static ByteTree read(ByteReader in, ByteTree empty) {
        var leaf = in.readBytes().array();
        if (in.isDistrusted()) {
            TreeLeaf.check(leaf, empty.isWide);
        }
        return new ByteTree(leaf);
    }

    // --- in a snapshot

    /// Passes the leaves in their order, without a copy.
    public void forEachLeaf(Consumer<Bytes> action) {
        if (!isEmpty()) {
            TreeBranch.forEachLeaf(root, leaf -> action.accept(Bytes.owning(leaf)));
        }
    }

    /// A sorted tree of this width with foreign leaves, which are checked and not copied.
    ///
    /// @param leaves gives empty bytes behind the last one
    public ByteTree withLeaves(Supplier<Bytes> leaves) {
        var row = new Row(16);
        var length = 0L;
        var before = emptyLeaf();
        for (var leaf = leaves.get().array(); leaf.length > 0; leaf = leaves.get().array()) {
            TreeLeaf.check(leaf, isWide);
            TreeLeaf.require(
                    TreeLeaf.size(leaf) > 0
                            && (length == 0
                                    || TreeLeaf.compare(before, TreeLeaf.size(before) - 1, leaf, 0)
                                            <= 0),
                    "leaves in their order");
            row.add(leaf);
            length += leaf.length - TreeLeaf.HEADER;
            before = leaf;
        }
        return changed(row, length);
    }

    /// Compares the entries, not the shapes. Nodes that both trees share are not read.
    @Override
    public boolean equals(Object other) {
        return other instanceof ByteTree that
                && size == that.size
                && bytes == that.bytes
                && areEqual(root, that.root);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean areEqual(Object node, Object other) {
        if (node == other) {
            return true;
        }
        if (node instanceof TreeBranch mine
                && other instanceof TreeBranch theirs
                && mine.isDividedLike(theirs)) {
            for (var i = 0; i < mine.children.length; i++) {
                if (!areEqual(mine.children[i], theirs.children[i])) {
                    return false;
                }
            }
            return true;
        }
        var count = TreeBranch.size(node);
        var a = new TreeCursor(node, count, emptyLeaf(), 0, 0, false);
        var b = new TreeCursor(other, count, emptyLeaf(), 0, 0, false);
        while (a.hasEntry()
                && TreeLeaf.compare(a.leaf, a.index, b.leaf, b.index) == 0
                && TreeLeaf.compareValues(a.leaf, a.index, b.leaf, b.index) == 0) {
            var isShared = a.leaf == b.leaf && a.index == b.index;
            a.moveTo(a.rank() + (isShared ? TreeLeaf.size(a.leaf) - a.index : 1));
            b.moveTo(a.rank());
        }
        return !a.hasEntry();
    }

    @Override
    public int hashCode() {
        return 31 * size + Long.hashCode(bytes);
    }

    @Override
    public String toString() {
        return size + " entries of " + bytes + " bytes";
    }
}
