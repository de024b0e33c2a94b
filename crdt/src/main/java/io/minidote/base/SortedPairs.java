package io.minidote.base;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Pairs of numbers in ascending order, in a B-tree without an object for each. A pair may occur
/// several times. Not thread-safe.
public final class SortedPairs {

    /// Maximum pairs of a node.
    private static final int MOST = 64;

    /// Number of pairs whose nodes are loaded together.
    private static final int TOGETHER = 32;

    /// Maximum pairs that wait to be added. Their sorting takes 32 bytes for each.
    static final int MOST_COMING = 1 << 22;

    private static final Node[] LEAF = {};

    @FunctionalInterface
    public interface Visitor {
        /// @return whether to continue
        boolean visit(long first, long second);
    }

    /// In a branch, each pair but the first is a lower bound of its child. Nodes are never joined:
    /// their arrays shrink, and empty ones are removed.
    private static final class Node {
        long[] pairs;
        Node[] children;
        int size;

        Node(long[] pairs, Node[] children) {
            this.pairs = pairs;
            this.children = children;
            size = pairs.length / 2;
        }

        /// The index of the last pair that is not greater; in a leaf -1 if there is none.
        int floor(long first, long second) {
            var low = children == LEAF ? 0 : 1;
            var high = size;
            var middle = high - 1; // new pairs are mostly the greatest
            while (low < high) {
                var other = pairs[2 * middle];
                if (other < first || other == first && pairs[2 * middle + 1] <= second) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
                middle = low + high >>> 1;
            }
            return low - 1;
        }

        boolean has(int index, long first, long second) {
            return index >= 0 && pairs[2 * index] == first && pairs[2 * index + 1] == second;
        }

        void insert(int index, long first, long second) {
            if (2 * size == pairs.length) {
                pairs = Arrays.copyOf(pairs, 2 * Math.min(MOST, size + MOST / 2));
            }
            System.arraycopy(pairs, 2 * index, pairs, 2 * index + 2, 2 * (size++ - index));
            pairs[2 * index] = first;
            pairs[2 * index + 1] = second;
        }

        void delete(int index) {
            System.arraycopy(pairs, 2 * index + 2, pairs, 2 * index, 2 * (--size - index));
            if (children != LEAF) {
                var fewer = Arrays.copyOf(children, size);
                System.arraycopy(children, index + 1, fewer, index, size - index);
                children = fewer;
            }
            if (6 * size < pairs.length) {
                pairs = Arrays.copyOf(pairs, 2 * size);
            }
        }

        /// Divides a full child.
        void split(int index) {
            var left = children[index];
            var isLeaf = left.children == LEAF;
            var right =
                    new Node(
                            Arrays.copyOfRange(left.pairs, MOST, 2 * MOST),
                            isLeaf ? LEAF : Arrays.copyOfRange(left.children, MOST / 2, MOST));
            children = Arrays.copyOf(children, size + 1);
            System.arraycopy(children, index + 1, children, index + 2, size - index - 1);
            children[index] =
                    new Node(
                            Arrays.copyOf(left.pairs, MOST),
                            isLeaf ? LEAF : Arrays.copyOf(left.children, MOST / 2));
            children[index + 1] = right;
            insert(index + 1, right.pairs[0], right.pairs[1]);
        }

        boolean remove(long first, long second) {
            var index = floor(first, second);
            var isRemoved =
                    children == LEAF
                            ? has(index, first, second)
                            : children[index].remove(first, second);
            if (isRemoved && (children == LEAF || children[index].size == 0)) {
                delete(index);
            }
            return isRemoved;
        }

        boolean walk(long first, long second, Visitor visitor) {
            for (var i = Math.max(0, floor(first, second)); i < size; i++) {
                var continues =
                        children == LEAF
                                ? pairs[2 * i] < first
                                        || pairs[2 * i] == first && pairs[2 * i + 1] < second
                                        || visitor.visit(pairs[2 * i], pairs[2 * i + 1])
                                : children[i].walk(first, second, visitor);
                if (!continues) {
                    return false;
                }
            }
            return true;
        }
    }

    private record Pair(long first, long second) {}

    private Node root = new Node(new long[0], LEAF);

    /// How often a pair occurs beyond the first time.
    private final Map<Pair, Integer> repeated = new HashMap<>(); // never iterated

    /// The pairs of [#addSoon].
    private long[] firsts = {};

    private long[] seconds = {};

    private int comingCount;

    /// The pairs of [#removeSoon].
    private final long[] leaving = new long[2 * TOGETHER];

    private int leavingCount;

    /// Never used: without it the compiler would remove the loads in [#removeLeaving].
    @SuppressWarnings("UnusedVariable")
    private long loaded;

    public boolean isEmpty() {
        removeLeaving();
        return root.size == 0;
    }

    public void clear() {
        root = new Node(new long[0], LEAF);
        repeated.clear();
        comingCount = 0;
        leavingCount = 0;
    }

    public void add(long first, long second) {
        if (comingCount > 0) {
            addSoon(first, second); // only an empty tree can be built at once
        } else {
            insert(first, second);
        }
    }

    private void insert(long first, long second) {
        if (root.size == MOST) {
            root = new Node(new long[2], new Node[] {root});
        }
        var node = root;
        while (node.children != LEAF) {
            var index = node.floor(first, second);
            if (node.children[index].size == MOST) {
                node.split(index);
                index = node.floor(first, second);
            }
            node = node.children[index];
        }
        var index = node.floor(first, second);
        if (node.has(index, first, second)) {
            repeated.merge(new Pair(first, second), 1, Integer::sum);
        } else {
            node.insert(index + 1, first, second);
        }
    }

    /// Adds a pair, at the latest before the next query. Many pairs are added faster in their
    /// order, because each finds the nodes of the one before it in the processor's cache.
    public void addSoon(long first, long second) {
        if (comingCount == firsts.length) {
            firsts = Arrays.copyOf(firsts, Math.max(TOGETHER, 2 * comingCount));
            seconds = Arrays.copyOf(seconds, firsts.length);
        }
        firsts[comingCount] = first;
        seconds[comingCount] = second;
        if (++comingCount == MOST_COMING) {
            settle();
        }
    }

    /// Adds the pairs of [#addSoon] now.
    public void settle() {
        if (comingCount == 0) {
            return;
        }
        PairSort.sort(firsts, seconds, comingCount);
        var left = root.size == 0 ? build() : comingCount;
        for (var i = 0; i < left; i++) {
            insert(firsts[i], seconds[i]);
        }
        comingCount = 0;
        firsts = new long[0];
        seconds = firsts;
    }

    /// Makes the tree of those waiting pairs that ascend. The others move to the front.
    ///
    /// @return the number of the others
    private int build() {
        List<Node> level = new ArrayList<>();
        var leaf = new Node(new long[] {firsts[0], seconds[0]}, LEAF);
        level.add(leaf);
        var left = 0;
        for (var i = 1; i < comingCount; i++) {
            var last = 2 * leaf.size - 2;
            if (firsts[i] == leaf.pairs[last] && seconds[i] <= leaf.pairs[last + 1]) {
                firsts[left] = firsts[i];
                seconds[left++] = seconds[i];
            } else {
                if (leaf.size == MOST) {
                    leaf = new Node(new long[2 * MOST], LEAF);
                    leaf.size = 0;
                    level.add(leaf);
                }
                leaf.insert(leaf.size, firsts[i], seconds[i]);
            }
        }
        while (level.size() > 1) {
            level = parents(level);
        }
        root = level.getFirst();
        return left;
    }

    private static List<Node> parents(List<Node> nodes) {
        var parents = new ArrayList<Node>();
        for (var from = 0; from < nodes.size(); from += MOST) {
            var children =
                    nodes.subList(from, Math.min(from + MOST, nodes.size())).toArray(Node[]::new);
            var bounds = new long[2 * children.length];
            Arrays.setAll(bounds, i -> children[i / 2].pairs[i % 2]);
            parents.add(new Node(bounds, children));
        }
        return parents;
    }

    /// Removes one occurrence of a pair, and returns whether there was one.
    public boolean remove(long first, long second) {
        removeLeaving();
        if (isRepeated(first, second)) {
            repeated.computeIfPresent(
                    new Pair(first, second), (_, count) -> count > 1 ? count - 1 : null);
            return true;
        }
        var isRemoved = root.remove(first, second);
        while (root.children.length == 1) {
            root = root.children[0];
        }
        return isRemoved;
    }

    private boolean isRepeated(long first, long second) {
        return !repeated.isEmpty() && repeated.containsKey(new Pair(first, second));
    }

    /// Removes one occurrence of a pair that is present, at the latest before the next query.
    public void removeSoon(long first, long second) {
        leaving[2 * leavingCount] = first;
        leaving[2 * leavingCount + 1] = second;
        if (++leavingCount == TOGETHER) {
            removeLeaving();
        }
    }

    /// Most nodes are not in the processor's cache. So all searches descend together, and the
    /// processor waits once for each level.
    private void removeLeaving() {
        settle();
        var count = leavingCount;
        if (count == 0) {
            return;
        }
        leavingCount = 0;
        var nodes = new Node[count];
        Arrays.fill(nodes, root);
        var sum = 0L;
        while (nodes[0].children != LEAF) {
            for (var i = 0; i < count; i++) {
                nodes[i] = nodes[i].children[nodes[i].floor(leaving[2 * i], leaving[2 * i + 1])];
            }
            for (var at = 0; at < MOST; at += Long.BYTES) {
                for (var node : nodes) {
                    sum += node.pairs[Math.min(at, node.pairs.length - 1)];
                }
            }
        }
        loaded = sum;
        for (var i = 0; i < count; i++) {
            var isDone =
                    nodes[i].size > 1
                            && !isRepeated(leaving[2 * i], leaving[2 * i + 1])
                            && nodes[i].remove(leaving[2 * i], leaving[2 * i + 1]);
            if (!isDone) {
                var _ = remove(leaving[2 * i], leaving[2 * i + 1]);
            }
        }
    }

    /// Visits each different pair whose first number is at least `from`. The visitor must not
    /// change them.
    public void walk(long from, Visitor visitor) {
        walk(from, Long.MIN_VALUE, visitor);
    }

    /// The same from a pair on.
    public void walk(long first, long second, Visitor visitor) {
        removeLeaving();
        var _ = root.walk(first, second, visitor);
    }

    /// Removes the pairs whose first number is at most `upTo`, as long as the visitor continues.
    public void drain(long upTo, Visitor visitor) {
        while (!isEmpty()) {
            var node = root;
            while (node.children != LEAF) {
                node = node.children[0];
            }
            var first = node.pairs[0];
            var second = node.pairs[1];
            if (first > upTo || !remove(first, second) || !visitor.visit(first, second)) {
                return;
            }
        }
    }

    /// The least first number from `from` on; [Long#MAX_VALUE] if there is none.
    public long ceiling(long from) {
        var found = new long[] {Long.MAX_VALUE};
        walk(
                from,
                (first, _) -> {
                    found[0] = first;
                    return false;
                });
        return found[0];
    }
}
