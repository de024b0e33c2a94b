package io.minidote.crdt.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sequence as a balanced binary tree: a leaf, or a branch that sums up its leaves.
/// The empty sequence is null.
interface Rope<R extends Rope<R>> {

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

    static <R extends Rope<R>> @Nullable R of(List<? extends R> leaves) {
        if (leaves.size() < 2) {
            return leaves.isEmpty() ? null : leaves.getFirst();
        }
        var half = leaves.size() / 2;
        return concat(
                Rope.<R>of(leaves.subList(0, half)),
                Rope.<R>of(leaves.subList(half, leaves.size())));
    }

    static <R extends Rope<R>> @Nullable R concat(@Nullable R left, @Nullable R right) {
        return left == null ? right : right == null ? left : join(left, right);
    }

    private static <R extends Rope<R>> R join(R left, R right) {
        if (left.height() > right.height() + 1) {
            return balance(left.left(), join(left.right(), right));
        }
        if (right.height() > left.height() + 1) {
            return balance(join(left, right.left()), right.right());
        }
        return left.before(right);
    }

    /// Joins trees whose heights differ by at most two.
    private static <R extends Rope<R>> R balance(R left, R right) {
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
    static <R extends Rope<R>> @Nullable R replace(
            @Nullable R rope, int from, int to, @Nullable R by) {
        if (rope == null || from == 0 && to == rope.leaves()) {
            return by;
        }
        if (rope.height() == 0) {
            return from == 0 ? concat(by, rope) : concat(rope, by);
        }
        var half = rope.left().leaves();
        if (to <= half) {
            return concat(replace(rope.left(), from, to, by), rope.right());
        }
        if (from >= half) {
            return concat(rope.left(), replace(rope.right(), from - half, to - half, by));
        }
        return concat(
                replace(rope.left(), from, half, by), replace(rope.right(), 0, to - half, null));
    }

    static <R extends Rope<R>> R leaf(R rope, int index) {
        var part = rope;
        var rest = index;
        while (part.height() > 0) {
            var half = part.left().leaves();
            part = rest < half ? part.left() : part.right();
            rest -= rest < half ? 0 : half;
        }
        return part;
    }

    /// The index of the last leaf that passes a test, or 0. The leaves that pass must come first.
    static <R extends Rope<R>> int last(R rope, Predicate<R> passes) {
        var part = rope;
        var index = 0;
        while (part.height() > 0) {
            var goesRight = passes.test(part.right().firstLeaf());
            index += goesRight ? part.left().leaves() : 0;
            part = goesRight ? part.right() : part.left();
        }
        return index;
    }

    static <R extends Rope<R>> List<R> list(@Nullable R rope) {
        return list(rope, _ -> true);
    }

    /// The leaves that pass a test. A branch that fails it is not entered.
    static <R extends Rope<R>> List<R> list(@Nullable R rope, Predicate<R> passes) {
        var leaves = new ArrayList<R>();
        if (rope != null) {
            collect(rope, passes, leaves);
        }
        return leaves;
    }

    private static <R extends Rope<R>> void collect(R rope, Predicate<R> passes, List<R> leaves) {
        if (!passes.test(rope)) {
            return;
        }
        if (rope.height() == 0) {
            leaves.add(rope);
        } else {
            collect(rope.left(), passes, leaves);
            collect(rope.right(), passes, leaves);
        }
    }
}
