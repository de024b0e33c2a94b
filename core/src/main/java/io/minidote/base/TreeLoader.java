package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Builds a [narrow][ByteTree#NARROW] tree from different entries that come in the order of their
/// names, as those of a saved state do. It makes no object for an entry, and compares no names.
public final class TreeLoader {
    private static final int PAGE_BYTES = 16 << 10;
    private static final int SLOT = TreeLeaf.slot(false);

    private final int expected;

    /// The bodies of the entries. One that is longer than [#PAGE_BYTES] fills a page.
    private final List<byte[]> pages = new ArrayList<>(2);

    private byte[] page = {};
    private int filled;

    /// For each entry: its order with a sign, and its index in [#spans], 32 bits each.
    private long[] orders;

    /// For each entry: its page in 32 bits, then the start and the end there in 16 bits each. The
    /// end is 0 for a whole page.
    private long[] spans;

    private int size;
    private long length;

    /// @param expected the maximum number of entries. Memory is taken only as they come
    public TreeLoader(int expected) {
        this.expected = expected;
        orders = new long[Math.min(expected, 512)];
        spans = new long[orders.length];
    }

    /// @param body the name with its length, and then the value
    public void add(long order, ByteWriter body) {
        var bytes = body.length();
        if (size == orders.length) {
            orders = Arrays.copyOf(orders, (int) Math.min(expected, 4L * size));
            spans = Arrays.copyOf(spans, orders.length);
        }
        if (bytes > page.length - filled) {
            var rest = (bytes + 8L) * (expected - size);
            page = new byte[(int) Math.max(bytes, Math.min(rest, PAGE_BYTES))];
            pages.add(page);
            filled = 0;
        }
        body.copyTo(page, filled);
        var end = bytes > PAGE_BYTES ? 0 : filled + bytes;
        spans[size] = (pages.size() - 1L) << 32 | (long) filled << 16 | end;
        orders[size] = (order << 32 ^ Long.MIN_VALUE) | size;
        size++;
        filled += bytes;
        length += SLOT + bytes;
    }

    public ByteTree build() {
        Arrays.sort(orders, 0, size);
        if (length <= ByteTree.SMALL_BYTES) {
            return ByteTree.NARROW.changed(leaf(0, size, (int) length), length);
        }
        var leaves = new Row(16);
        var from = 0;
        var taken = 0;
        for (var rank = 0; rank < size; rank++) {
            var more = SLOT + bytes(span(rank));
            if (rank > from && more > TreeLeaf.LONGEST - TreeLeaf.HEADER - taken) {
                leaves.add(leaf(from, rank, taken));
                from = rank;
                taken = 0;
            }
            taken += more;
        }
        leaves.add(leaf(from, size, taken));
        return ByteTree.NARROW.changed(leaves, length);
    }

    /// @param taken the length of these entries, with their slots
    private byte[] leaf(int from, int to, int taken) {
        var leaf = TreeLeaf.allocate(false, to - from, taken - (to - from) * SLOT);
        var bodies = 0;
        for (var rank = from; rank < to; rank++) {
            var span = span(rank);
            var at =
                    TreeLeaf.putSlot(
                            leaf, rank - from, bodies, (orders[rank] ^ Long.MIN_VALUE) >>> 32);
            System.arraycopy(page(span), start(span), leaf, at, bytes(span));
            bodies += bytes(span);
        }
        return leaf;
    }

    private long span(int rank) {
        return spans[(int) orders[rank]];
    }

    private byte[] page(long span) {
        return pages.get((int) (span >>> 32));
    }

    private static int start(long span) {
        return (int) span >>> 16;
    }

    private int bytes(long span) {
        var end = (int) span & 0xFFFF;
        return end == 0 ? page(span).length : end - start(span);
    }
}
