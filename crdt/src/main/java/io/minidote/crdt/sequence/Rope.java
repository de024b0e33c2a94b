package io.minidote.crdt.sequence;

import io.minidote.base.Weighed;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node of an immutable B-tree whose entries are ordered by position. This class keeps the tree
/// balanced; subclasses have the leaves and the counts.
///
/// A change of a node yields its *replacement*: null if nothing is left, a node of the same height,
/// or a node that is higher by one, whose children take the place of the changed node.
public abstract class Rope<N extends Rope<N>> implements Weighed {

    static final int MOST_CHILDREN = 32;

    /// 0 for a leaf.
    final int height;

    /// Number of entries.
    public final long size;

    private final long weight;

    Rope(int height, long size, long weight) {
        this.height = height;
        this.size = size;
        this.weight = weight;
    }

    @Override
    public final long weight() {
        return weight;
    }

    /// None for a leaf. The array must not be changed.
    abstract N[] children();

    /// Passes the leaves that have entries, in their order.
    static <N extends Rope<N>> void forEachLeaf(N node, Consumer<N> action) {
        if (node.height == 0 && node.size > 0) {
            action.accept(node);
        }
        for (var child : node.children()) {
            forEachLeaf(child, action);
        }
    }

    /// The number of children that counts for the balance.
    int width() {
        return children().length;
    }

    /// A new branch of the same kind of tree.
    abstract N branch(N[] children);

    /// This branch with `children`, among which `made` has replaced `old`.
    abstract N changed(N[] children, N old, N made);

    /// This leaf and the next one as one leaf; null if that would be too large.
    abstract @Nullable N joinedLeaf(N next);

    /// Whether a joined node would have room left, so that the next insert does not split it.
    static boolean leavesRoom(long used, int most) {
        return used <= most - most / 4;
    }

    private static <N extends Rope<N>> @Nullable N joined(N one, N next) {
        if (one.height == 0) {
            return one.joinedLeaf(next);
        }
        return leavesRoom((long) one.width() + next.width(), MOST_CHILDREN)
                ? one.branch(spliced(one.children(), one.width(), one.width(), next.children()))
                : null;
    }

    private static <N> N[] spliced(N[] nodes, int from, int to, N[] others) {
        var all = Arrays.copyOf(nodes, nodes.length - (to - from) + others.length);
        System.arraycopy(others, 0, all, from, others.length);
        System.arraycopy(nodes, to, all, from + others.length, nodes.length - to);
        return all;
    }

    private static <N> N[] without(N[] nodes, int index) {
        var rest = Arrays.copyOf(nodes, nodes.length - 1);
        System.arraycopy(nodes, index + 1, rest, index, rest.length - index);
        return rest;
    }

    /// Joins the node at `index` with the one before it, if both are small.
    private static <N extends Rope<N>> N[] joinedAt(N[] nodes, int index) {
        var both =
                index > 0 && index < nodes.length ? joined(nodes[index - 1], nodes[index]) : null;
        if (both == null) {
            return nodes;
        }
        var fewer = without(nodes, index);
        fewer[index - 1] = both;
        return fewer;
    }

    /// The replacement of this branch, given that of one child.
    final @Nullable N with(int index, @Nullable N made) {
        var children = children();
        if (made == null) {
            return children.length == 1 ? null : branch(joinedAt(without(children, index), index));
        }
        if (made.height == height) {
            var more = spliced(children, index, index + 1, made.children());
            return grouped(joinedAt(joinedAt(more, index + made.width()), index));
        }
        var old = children[index];
        var copy = children.clone();
        copy[index] = made;
        var fewer =
                made.weight() < old.weight() ? joinedAt(joinedAt(copy, index + 1), index) : copy;
        return fewer == copy ? changed(copy, old, made) : branch(fewer);
    }

    /// Appends the replacement of a node of this height to `nodes`.
    static <N extends Rope<N>> void add(List<N> nodes, int height, @Nullable N made) {
        if (made == null) {
            return;
        }
        if (made.height > height) {
            for (var child : made.children()) {
                add(nodes, height, child);
            }
            return;
        }
        var both = nodes.isEmpty() ? null : joined(nodes.getLast(), made);
        if (both == null) {
            nodes.add(made);
        } else {
            nodes.set(nodes.size() - 1, both);
        }
    }

    /// The replacement of a leaf by other leaves, or of a branch by one with other children.
    final @Nullable N replacedBy(List<N> nodes) {
        if (nodes.isEmpty()) {
            return null;
        }
        if (height == 0 && nodes.size() == 1) {
            return nodes.getFirst();
        }
        var array = nodes.toArray(Arrays.copyOf(children(), nodes.size()));
        return height == 0 ? branch(array) : grouped(array);
    }

    final N grouped(N[] nodes) {
        if (nodes.length <= MOST_CHILDREN) {
            return branch(nodes);
        }
        var groups = Arrays.copyOf(nodes, Math.ceilDiv(nodes.length, MOST_CHILDREN));
        for (int i = 0, from = 0; i < groups.length; i++) {
            var to = (int) ((i + 1L) * nodes.length / groups.length);
            groups[i] = branch(Arrays.copyOfRange(nodes, from, to));
            from = to;
        }
        return branch(groups);
    }

    /// The tree that results from the replacement of its root.
    static <N extends Rope<N>> N root(@Nullable N made, N empty) {
        var root = made == null ? empty : made;
        while (root.width() > MOST_CHILDREN) {
            root = root.grouped(root.children());
        }
        while (root.width() == 1) {
            root = root.children()[0];
        }
        return root;
    }
}
