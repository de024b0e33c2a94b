package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayList;
import java.util.List;

/// Builds a [ByteTree] by filling one leaf after the other. It makes no object for an entry.
///
/// An entry is a call of [#begin], and calls of [#append] for the bytes of its value.
public final class TreeAppender {

    private final ByteTree empty;
    private final int slot;
    private final List<byte[]> leaves = new ArrayList<>();

    /// The entries of the next leaf: their bodies, their orders, and the starts of their bodies.
    private final byte[] bodies = new byte[TreeLeaf.LONGEST];

    private final long[] orders;
    private final char[] starts;
    private int size;
    private int filled;

    /// The place of the next bytes: in [#bodies], or in the leaf of a long entry.
    private byte[] target = bodies;

    private int at;

    private int count;
    private long length;

    /// @param empty [ByteTree#EMPTY] or [ByteTree#NARROW]
    public TreeAppender(ByteTree empty) {
        this.empty = empty;
        slot = TreeLeaf.slot(empty.isWide);
        orders = new long[TreeLeaf.LONGEST / (slot + 1)];
        starts = new char[orders.length];
    }

    /// Begins an entry whose name is the bytes of `source` from `from` up to `to`.
    public void begin(long order, Bytes source, int from, int to, int valueLength) {
        reserve(order, ByteWriter.length(to - from) + to - from + valueLength);
        var digits = to - from;
        for (; digits > 0x7F; digits >>>= 7) {
            target[at++] = (byte) (digits | 0x80);
        }
        target[at++] = (byte) digits;
        append(source, from, to);
    }

    /// Adds an entry whose body lies in another leaf.
    void add(long order, byte[] leaf, int from, int to) {
        reserve(order, to - from);
        System.arraycopy(leaf, from, target, at, to - from);
    }

    private void reserve(long order, int body) {
        if (body > TreeLeaf.LONGEST - TreeLeaf.HEADER - (size + 1) * slot - filled) {
            endLeaf();
        }
        if (body > TreeLeaf.LONGEST - TreeLeaf.HEADER - slot) {
            target = TreeLeaf.allocate(empty.isWide, 1, body);
            at = TreeLeaf.putSlot(target, 0, 0, order);
            leaves.add(target);
        } else {
            target = bodies;
            at = filled;
            orders[size] = order;
            starts[size++] = (char) filled;
            filled += body;
        }
        count++;
        length += slot + body;
    }

    public void append(Bytes source, int from, int to) {
        source.copyTo(from, to, target, at);
        at += to - from;
    }

    public void append(Bytes source) {
        append(source, 0, source.length());
    }

    private void endLeaf() {
        if (size > 0) {
            var leaf = TreeLeaf.allocate(empty.isWide, size, filled);
            for (var i = 0; i < size; i++) {
                var _ = TreeLeaf.putSlot(leaf, i, starts[i], orders[i]);
            }
            System.arraycopy(bodies, 0, leaf, leaf.length - filled, filled);
            leaves.add(leaf);
            size = 0;
            filled = 0;
        }
    }

    /// The tree of entries that have come in their order.
    public ByteTree build() {
        endLeaf();
        var row = new Row(leaves.size() + 1);
        leaves.forEach(row::add);
        return empty.changed(row, length);
    }

    /// The tree of entries that have come in any order. Of several with one order and name the last
    /// one counts.
    public ByteTree sort() {
        endLeaf();
        var sorted = new TreeAppender(empty);
        new LeafSort(leaves, count).into(sorted);
        return sorted.build();
    }
}
