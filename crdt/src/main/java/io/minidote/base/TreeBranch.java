package io.minidote.base;

import java.util.Arrays;
import java.util.function.Consumer;

/// An inner node of a [ByteTree]. A _node_ is a branch or a [leaf][TreeLeaf]. All leaves are at the
/// same depth, and no child is empty.
final class TreeBranch {

    /// A set of children fits into the bits of an `int`.
    private static final int MOST_CHILDREN = Integer.SIZE;

    final Object[] children;

    /// The order of each child's first entry: a search need not load the children that it passes.
    private final long[] orders;

    /// For each child the number of entries up to its end.
    private final int[] ends;

    private TreeBranch(Object[] children, long[] orders, int[] ends) {
        this.children = children;
        this.orders = orders;
        this.ends = ends;
    }

    /// The number of entries.
    static int size(Object node) {
        return node instanceof TreeBranch branch
                ? branch.ends[branch.ends.length - 1]
                : TreeLeaf.size((byte[]) node);
    }

    private static long firstOrder(Object node) {
        return node instanceof TreeBranch branch
                ? branch.orders[0]
                : TreeLeaf.order((byte[]) node, 0);
    }

    static byte[] firstLeaf(Object node) {
        var first = node;
        while (first instanceof TreeBranch branch) {
            first = branch.children[0];
        }
        return (byte[]) first;
    }

    static void forEachLeaf(Object node, Consumer<byte[]> action) {
        if (node instanceof TreeBranch branch) {
            for (var child : branch.children) {
                forEachLeaf(child, action);
            }
        } else {
            action.accept((byte[]) node);
        }
    }

    /// The number of entries before a child.
    int before(int child) {
        return child == 0 ? 0 : ends[child - 1];
    }

    /// The order of a child's first entry.
    long order(int child) {
        return orders[child];
    }

    /// The child with the entry of a rank; the last child for the rank behind all.
    int childAt(int rank) {
        var child = 0;
        while (child < ends.length - 1 && ends[child] <= rank) {
            child++;
        }
        return child;
    }

    /// The last child from `from` on that begins before an order; else `from`.
    int childBefore(long order, int from) {
        var next = from + 1;
        while (next < orders.length && orders[next] < order) {
            next++;
        }
        return next - 1;
    }

    /// The child that has an entry, or would get it.
    int childFor(long order, Bytes name) {
        var low = childBefore(order, 0) + 1;
        var high = low;
        while (high < orders.length && orders[high] == order) {
            high++;
        }
        while (low < high) {
            var middle = low + high >>> 1;
            if (TreeLeaf.compare(firstLeaf(children[middle]), 0, order, name) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    boolean isDividedLike(TreeBranch other) {
        return Arrays.equals(ends, other.ends);
    }

    /// Replaces a child by a node or a row of nodes, and returns a node or a row.
    Object replace(int index, Object changed) {
        var others = children.clone();
        others[index] = changed;
        return replaceAll(1 << index, others);
    }

    /// The same for several children.
    ///
    /// @param changed a bit for each of them
    /// @param others a copy of [#children] with the replacements; the result may keep it
    Object replaceAll(int changed, Object[] others) {
        for (var left = changed; left != 0; left &= left - 1) {
            var index = Integer.numberOfTrailingZeros(left);
            if (others[index] instanceof Row row && row.length == 1) {
                others[index] = row.nodes[0];
            }
            if (others[index] instanceof Row || loses(index, others[index])) {
                return regroup(changed, others);
            }
        }
        return with(changed, others);
    }

    private Object regroup(int changed, Object[] others) {
        var row = new Row(children.length + 2);
        var done = 0;
        for (var left = changed; left != 0; left &= left - 1) {
            var index = Integer.numberOfTrailingZeros(left);
            row.add(this, done, index);
            row.add(others[index]);
            done = index + 1;
        }
        row.add(this, done, children.length);
        return row.parents();
    }

    /// Arrays that stay the same are shared.
    private TreeBranch with(int changed, Object[] others) {
        var otherOrders = orders;
        var otherEnds = ends;
        for (var left = changed; left != 0; left &= left - 1) {
            var index = Integer.numberOfTrailingZeros(left);
            var order = firstOrder(others[index]);
            if (order != orders[index]) {
                otherOrders = otherOrders == orders ? orders.clone() : otherOrders;
                otherOrders[index] = order;
            }
            var more = size(others[index]) - (ends[index] - before(index));
            if (more != 0) {
                otherEnds = otherEnds == ends ? ends.clone() : otherEnds;
                for (var i = index; i < ends.length; i++) {
                    otherEnds[i] += more;
                }
            }
        }
        return new TreeBranch(others, otherOrders, otherEnds);
    }

    /// Whether a child is empty after a change, or so small that it joins a neighbour.
    private boolean loses(int index, Object child) {
        return fill(child) < TreeLeaf.LONGEST / 3
                && (size(child) == 0
                        || index > 0 && areJoined(children[index - 1], child)
                        || index + 1 < children.length && areJoined(child, children[index + 1]));
    }

    /// The length of a leaf that is as full as a node.
    private static long fill(Object node) {
        return node instanceof TreeBranch branch
                ? (long) branch.children.length * TreeLeaf.LONGEST / MOST_CHILDREN
                : ((byte[]) node).length;
    }

    private static boolean areJoined(Object node, Object next) {
        return fill(node) + fill(next) <= TreeLeaf.LONGEST * 7 / 8;
    }

    /// Collects the nodes of one level in their order. It drops empty ones and joins small ones.
    static final class Row {

        private Object[] nodes;
        private long[] orders;
        private int[] sizes;
        private int length;

        Row(int capacity) {
            nodes = new Object[capacity];
            orders = new long[capacity];
            sizes = new int[capacity];
        }

        /// @param node a node, or a row of them
        void add(Object node) {
            if (node instanceof Row row) {
                for (var i = 0; i < row.length; i++) {
                    add(row.nodes[i]);
                }
            } else if (size(node) > 0) {
                var added =
                        length > 0 && areJoined(nodes[length - 1], node)
                                ? join(nodes[--length], node)
                                : node;
                append(added, firstOrder(added), size(added));
            }
        }

        /// Adds children of a branch, and loads only the first of them.
        void add(TreeBranch branch, int from, int to) {
            for (var i = from; i < to; i++) {
                if (i == from && length > 0) {
                    add(branch.children[i]);
                } else {
                    append(branch.children[i], branch.orders[i], branch.ends[i] - branch.before(i));
                }
            }
        }

        private void append(Object node, long order, int size) {
            if (length == nodes.length) {
                nodes = Arrays.copyOf(nodes, 2 * length);
                orders = Arrays.copyOf(orders, 2 * length);
                sizes = Arrays.copyOf(sizes, 2 * length);
            }
            nodes[length] = node;
            orders[length] = order;
            sizes[length++] = size;
        }

        private static Object join(Object node, Object next) {
            if (node instanceof TreeBranch left && next instanceof TreeBranch right) {
                var both = new Row(MOST_CHILDREN);
                both.add(left, 0, left.children.length);
                both.add(right, 0, right.children.length);
                return both.parent(0, both.length);
            }
            return TreeLeaf.splice((byte[]) next, 0, 0, (byte[]) node);
        }

        private TreeBranch parent(int from, int to) {
            var ends = Arrays.copyOfRange(sizes, from, to);
            for (var i = 1; i < ends.length; i++) {
                ends[i] += ends[i - 1];
            }
            return new TreeBranch(
                    Arrays.copyOfRange(nodes, from, to),
                    Arrays.copyOfRange(orders, from, to),
                    ends);
        }

        /// The branch above these nodes, or a row if they need none or several.
        Object parents() {
            var count = Math.ceilDiv(length, MOST_CHILDREN);
            if (count <= 1) {
                return count == 0 ? this : parent(0, length);
            }
            var parents = new Row(count);
            for (var i = 0L; i < count; i++) {
                parents.add(parent((int) (i * length / count), (int) ((i + 1) * length / count)));
            }
            return parents;
        }

        /// The root above a node, or above a row that is not empty.
        static Object root(Object changed) {
            var root = changed;
            while (root instanceof Row row) {
                Invariant.check(row.length > 0, "a root above no nodes");
                root = row.parents();
            }
            while (root instanceof TreeBranch branch && branch.children.length == 1) {
                root = branch.children[0];
            }
            return root;
        }
    }
}
