package io.minidote.crdt.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sequence as a balanced binary tree: a leaf, or a branch that sums up its leaves.
/// The empty sequence is null.
interface LeafTree<R extends LeafTree<R>> {

    /// A new branch with this on the left.
    R before(R right);

    R firstLeaf();

    default int height() {
        return 0;
    }

    default int leaves() {
        return 1;
    }

    default R left() {
        throw new IllegalStateException("a leaf has no halves");
    }

    default R right() {
        throw new IllegalStateException("a leaf has no halves");
    }

    static <R extends LeafTree<R>> @Nullable R of(List<? extends R> leaves) {
        if (leaves.size() < 2) {
            return leaves.isEmpty() ? null : leaves.getFirst();
        }
        var half = leaves.size() / 2;
        return concat(
                LeafTree.<R>of(leaves.subList(0, half)),
                LeafTree.<R>of(leaves.subList(half, leaves.size())));
    }

    static <R extends LeafTree<R>> @Nullable R concat(@Nullable R left, @Nullable R right) {
        return left == null ? right : right == null ? left : join(left, right);
    }

    private static <R extends LeafTree<R>> R join(R left, R right) {
        if (left.height() > right.height() + 1) {
            return balance(left.left(), join(left.right(), right));
        }
        if (right.height() > left.height() + 1) {
            return balance(join(left, right.left()), right.right());
        }
        return left.before(right);
    }

    /// Joins trees whose heights differ by at most two.
    private static <R extends LeafTree<R>> R balance(R left, R right) {
        if (left.height() > right.height() + 1) {
            var inner = left.right();
            return left.left().height() >= inner.height()
                    ? left.left().before(inner.before(right))
                    : left.left().before(inner.left()).before(inner.right().before(right));
        }
        if (right.height() > left.height() + 1) {
            var inner = right.left();
            return right.right().height() >= inner.height()
                    ? left.before(inner).before(right.right())
                    : left.before(inner.left()).before(inner.right().before(right.right()));
        }
        return left.before(right);
    }

    /// Replaces the leaves from index `from` up to `to`.
    static <R extends LeafTree<R>> @Nullable R replace(
            @Nullable R tree, int from, int to, @Nullable R by) {
        if (tree == null || from == 0 && to == tree.leaves()) {
            return by;
        }
        if (tree.height() == 0) {
            return from == 0 ? concat(by, tree) : concat(tree, by);
        }
        var half = tree.left().leaves();
        if (to <= half) {
            return concat(replace(tree.left(), from, to, by), tree.right());
        }
        if (from >= half) {
            return concat(tree.left(), replace(tree.right(), from - half, to - half, by));
        }
        return concat(
                replace(tree.left(), from, half, by), replace(tree.right(), 0, to - half, null));
    }

    static <R extends LeafTree<R>> R leaf(R tree, int index) {
        var part = tree;
        var rest = index;
        while (part.height() > 0) {
            var half = part.left().leaves();
            part = rest < half ? part.left() : part.right();
            rest -= rest < half ? 0 : half;
        }
        return part;
    }

    /// The index of the last leaf that passes a test, or 0. The leaves that pass must come first.
    static <R extends LeafTree<R>> int last(R tree, Predicate<R> passes) {
        var part = tree;
        var index = 0;
        while (part.height() > 0) {
            var goesRight = passes.test(part.right().firstLeaf());
            index += goesRight ? part.left().leaves() : 0;
            part = goesRight ? part.right() : part.left();
        }
        return index;
    }

    static <R extends LeafTree<R>> List<R> list(@Nullable R tree) {
        return list(tree, _ -> true);
    }

    /// The leaves that pass a test. A branch that fails it is not entered.
    static <R extends LeafTree<R>> List<R> list(@Nullable R tree, Predicate<R> passes) {
        var leaves = new ArrayList<R>();
        if (tree != null) {
            collect(tree, passes, leaves);
        }
        return leaves;
    }

    private static <R extends LeafTree<R>> void collect(
            R tree, Predicate<R> passes, List<R> leaves) {
        if (!passes.test(tree)) {
            return;
        }
        if (tree.height() == 0) {
            leaves.add(tree);
        } else {
            collect(tree.left(), passes, leaves);
            collect(tree.right(), passes, leaves);
        }
    }

    /// The indexes of the leaves that pass a test, in ascending order. A branch that fails it is
    /// not entered.
    static <R extends LeafTree<R>> List<Integer> indexes(R tree, Predicate<R> passes) {
        var indexes = new ArrayList<Integer>();
        addIndexes(tree, 0, passes, indexes);
        return indexes;
    }

    private static <R extends LeafTree<R>> void addIndexes(
            R tree, int first, Predicate<R> passes, List<Integer> indexes) {
        if (!passes.test(tree)) {
            return;
        }
        if (tree.height() == 0) {
            indexes.add(first);
        } else {
            addIndexes(tree.left(), first, passes, indexes);
            addIndexes(tree.right(), first + tree.left().leaves(), passes, indexes);
        }
    }

    /// The leaves that pass a test, and that an earlier version of the tree lacks. No branch is
    /// entered that both share.
    static <R extends LeafTree<R>> List<R> changed(
            @Nullable R tree, @Nullable R earlier, Predicate<R> passes) {
        if (tree == null || earlier == null || !passes.test(tree)) {
            return list(tree, passes);
        }
        List<R> mine = List.of(tree);
        List<R> others = List.of(earlier);
        for (var height = Math.max(tree.height(), earlier.height()); height >= 0; height--) {
            var inMine = identities(mine);
            mine = descend(mine, height, identities(others), passes);
            others = descend(others, height, inMine, passes);
        }
        return mine;
    }

    private static <R> Set<R> identities(List<R> trees) {
        Set<R> set =
                Collections.newSetFromMap(new IdentityHashMap<>(trees.size())); // never iterated
        set.addAll(trees);
        return set;
    }

    /// Leaves out the shared trees, and divides the branches of one height.
    private static <R extends LeafTree<R>> List<R> descend(
            List<R> trees, int height, Set<R> shared, Predicate<R> passes) {
        var rest = new ArrayList<R>();
        for (var tree : trees) {
            if (shared.contains(tree) || !passes.test(tree)) {
                continue;
            }
            if (height > 0 && tree.height() == height) {
                rest.add(tree.left());
                rest.add(tree.right());
            } else {
                rest.add(tree);
            }
        }
        return rest;
    }
}
