package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds a [ByteTree] from different entries that come in the order of their names, as those of a
/// saved state do. It makes no object for an entry, and compares no names.
public final class TreeLoader {
    private static final int PAGE_BYTES = 16 << 10;

    /// Entries are sorted in runs, because that takes 32 bytes for each, and a copy of their
    /// bodies.
    static final int RUN_ENTRIES = 1 << 18;

    private static final int RUN_BYTES = 16 << 20;

    private final ByteTree empty;
    private final int slot;

    /// Two longer bodies don't share a leaf.
    private final int longestShort;

    private final int expected;

    /// The bodies of the entries. The page of a long one is its leaf, so that it is not in memory
    /// twice.
    private final List<byte[]> pages = new ArrayList<>(2);

    /// The page for the next short entry, and its index.
    private byte[] page = {};

    private long pageIndex;
    private int filled;

    private long[] orders;

    /// For each entry: its page in 32 bits, then the start and the end there in 16 bits each. The
    /// end is 0 for a leaf.
    private long[] spans;

    private int size;
    private long length;

    /// The runs before the present one, if there are any, and the [#length] at their end.
    private @Nullable LeafMerge runs;

    private long lengthOfRuns;

    /// @param empty [ByteTree#EMPTY] or [ByteTree#NARROW]
    /// @param expected the maximum number of entries. Memory is taken only as they come
    public TreeLoader(ByteTree empty, int expected) {
        this.empty = empty;
        slot = TreeLeaf.slot(empty.isWide);
        longestShort = (TreeLeaf.LONGEST - TreeLeaf.HEADER) / 2 - slot;
        this.expected = expected;
        orders = new long[Math.min(expected, 512)];
        spans = new long[orders.length];
    }

    /// @param body the name with its length, and then the value
    public void add(long order, ByteWriter body) {

        if (size == RUN_ENTRIES || length - lengthOfRuns >= RUN_BYTES) {
            endRun();
        }
        if (size == orders.length) {
            orders =
                    Arrays.copyOf(
                            orders, (int) Math.min(Math.min(expected, RUN_ENTRIES), 4L * size));
            spans = Arrays.copyOf(spans, orders.length);
        }
        spans[size] = body.length() > longestShort ? addLeaf(order, body) : addToPage(body);
        orders[size] = order;
        size++;
        length += slot + body.length();
    }

    private long addLeaf(long order, ByteWriter body) {
        var leaf = TreeLeaf.allocate(empty.isWide, 1, body.length());
        var start = TreeLeaf.putSlot(leaf, 0, 0, order);
        body.copyTo(leaf, start);
        pages.add(leaf);
        return (pages.size() - 1L) << 32 | (long) start << 16;
    }

    private long addToPage(ByteWriter body) {
        if (body.length() > page.length - filled) {
            page = new byte[(int) Math.min((body.length() + 8L) * (expected - size), PAGE_BYTES)];
            pageIndex = pages.size();
            pages.add(page);
            filled = 0;
        }
        var start = filled;
        body.copyTo(page, start);
        filled += body.length();
        return pageIndex << 32 | (long) start << 16 | filled;
    }

    private void endRun() {
        var leaves = new ArrayDeque<byte[]>();
        sortInto(leaves::add);
        if (runs == null) {
            runs = new LeafMerge();
        }
        runs.add(leaves);
        lengthOfRuns = length;
        size = 0;
        pages.clear();
        filled = page.length;
    }

    public ByteTree build() {
        if (length <= ByteTree.SMALL_BYTES) {
            PairSort.sort(orders, spans, size);
            return empty.changed(leaf(0, size, (int) length), length);
        }
        var leaves = new Row(16);
        if (runs == null) {
            sortInto(leaves::add);
        } else {
            endRun();
            runs.into(leaves::add);
        }
        return empty.changed(leaves, length);
    }

    private void sortInto(Consumer<byte[]> leaves) {
        PairSort.sort(orders, spans, size);
        var from = 0;
        var taken = 0;
        for (var rank = 0; rank < size; rank++) {
            var more = slot + bytes(spans[rank]);
            if (rank > from && more > TreeLeaf.LONGEST - TreeLeaf.HEADER - taken) {
                leaves.accept(leaf(from, rank, taken));
                from = rank;
                taken = 0;
            }
            taken += more;
        }
        leaves.accept(leaf(from, size, taken));
    }

    /// @param taken the length of these entries, with their slots
    private byte[] leaf(int from, int to, int taken) {
        if (to - from == 1 && bytes(spans[from]) > longestShort) {
            return page(spans[from]);
        }
        var leaf = TreeLeaf.allocate(empty.isWide, to - from, taken - (to - from) * slot);
        var bodies = 0;
        for (var rank = from; rank < to; rank++) {
            var span = spans[rank];
            var at = TreeLeaf.putSlot(leaf, rank - from, bodies, orders[rank]);
            System.arraycopy(page(span), start(span), leaf, at, bytes(span));
            bodies += bytes(span);
        }
        return leaf;
    }

    private byte[] page(long span) {
        return pages.get((int) (span >>> 32));
    }

    private static int start(long span) {
        return (int) span >>> 16;
    }

    private int bytes(long span) {
        var end = (int) span & 0xFFFF;
        return (end == 0 ? page(span).length : end) - start(span);
    }
}
