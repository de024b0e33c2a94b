package io.minidote.crdt;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;

/// The entries of a [MemberNode] in the order of their members, as a snapshot needs them.
///
/// It sorts their positions. Objects for millions of members would live long enough for the
/// collector to copy them, and its pauses would delay clients.
final class SortedEntries {

    private final List<Bytes> leaves = new ArrayList<>();

    /// For each entry the index of its leaf, and the position of its member's length there.
    private final long[] positions;

    private int size;

    SortedEntries(MemberNode root) {
        positions = new long[root.size()];
        var _ = root.visit(0, this::add);
        sort(positions, 0, size, this::compare);
    }

    private boolean add(MemberNode.Leaf leaf) {
        for (var in = new ByteReader(leaf.bytes()); in.remaining() > 0; ) {
            positions[size++] =
                    (long) leaves.size() << Integer.SIZE | in.position() + Integer.BYTES;
            MemberNode.Leaf.skipEntry(in);
        }
        return leaves.add(leaf.bytes());
    }

    private ByteReader at(long position) {
        var in = new ByteReader(leaves.get((int) (position >>> Integer.SIZE)));
        in.returnTo((int) position);
        return in;
    }

    private long compare(long one, long other) {
        return at(one).compareBytes(at(other));
    }

    /// @param action gets a reader at the member of each entry
    void forEach(Consumer<ByteReader> action) {
        for (var position : positions) {
            action.accept(at(position));
        }
    }

    /// A merge sort: the JDK sorts numbers only by their values.
    ///
    /// @param order as a comparator
    static void sort(long[] all, int from, int to, LongBinaryOperator order) {
        var copy = Arrays.copyOfRange(all, from, to);
        var sorted = copy.clone();
        sort(copy, sorted, 0, sorted.length, order);
        System.arraycopy(sorted, 0, all, from, sorted.length);
    }

    /// Sorts a range in which both arrays are equal into `target`.
    private static void sort(
            long[] source, long[] target, int from, int to, LongBinaryOperator order) {
        if (to - from < 2) {
            return;
        }
        var middle = from + to >>> 1;
        sort(target, source, from, middle, order);
        sort(target, source, middle, to, order);
        var left = from;
        var right = middle;
        for (var i = from; i < to; i++) {
            var isLeft =
                    right == to
                            || left < middle && order.applyAsLong(source[left], source[right]) <= 0;
            target[i] = isLeft ? source[left++] : source[right++];
        }
    }
}
