package io.minidote.base;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Immutable bytes in which reading or overwriting a range costs only its length.
///
/// The overwritten pages lie in a trie. All other bytes are those of a base, followed by zeros.
public final class PatchedBytes {

    private static final int PAGE_BITS = 7;
    private static final int BRANCH_BITS = 4;
    private static final int CHILDREN = 1 << BRANCH_BITS;

    private final Bytes base;
    private final int length;

    /// A page, an array of children, or null if nothing in its range is overwritten.
    private final @Nullable Object root;

    /// The root spans 2 to this power of bytes.
    private final int rootBits;

    private PatchedBytes(Bytes base, int length, @Nullable Object root, int rootBits) {
        this.base = base;
        this.length = length;
        this.root = root;
        this.rootBits = rootBits;
    }

    public static PatchedBytes of(Bytes base) {
        return new PatchedBytes(base, base.length(), null, PAGE_BITS);
    }

    public int length() {
        return length;
    }

    /// The byte at an index; 0 beyond the end.
    public byte at(int index) {
        var node = (long) index >> rootBits == 0 ? root : null;
        for (var bits = rootBits; node instanceof Object[] children; ) {
            bits -= BRANCH_BITS;
            node = children[index >> bits & CHILDREN - 1];
        }
        if (node instanceof byte[] page) {
            return page[index & page.length - 1];
        }
        return index < base.length() ? base.at(index) : 0;
    }

    /// The bytes from `from` up to, not including, `to`.
    public Bytes slice(int from, int to) {
        if (root == null && from == 0 && to == base.length()) {
            return base;
        }
        var slice = new byte[to - from];
        copyTo(from, to, slice);
        return Bytes.owning(slice);
    }

    public Bytes whole() {
        return slice(0, length);
    }

    /// Copies a range to the start of `target`, with zeros beyond the end.
    public void copyTo(int from, int to, byte[] target) {
        var copied = copyBase(from, to, target);
        Arrays.fill(target, copied, to - from, (byte) 0);
        copyPages(root, rootBits, 0, from, to, target);
    }

    private int copyBase(long from, long to, byte[] target) {
        var count = (int) Math.max(0, Math.min(to, base.length()) - from);
        if (count > 0) {
            base.copyTo((int) from, (int) from + count, target, 0);
        }
        return count;
    }

    /// @param start index of the first byte that the node spans
    private static void copyPages(
            @Nullable Object node, int bits, long start, int from, int to, byte[] target) {
        var first = (int) Math.max(from, start);
        var end = (int) Math.min(to, start + (1L << bits));
        if (node == null || first >= end) {
            return;
        }
        if (node instanceof Object[] children) {
            var below = bits - BRANCH_BITS;
            for (var i = first - start >> below; i <= end - 1 - start >> below; i++) {
                copyPages(children[(int) i], below, start + (i << below), from, to, target);
            }
        } else {
            System.arraycopy(node, (int) (first - start), target, first - from, end - first);
        }
    }

    /// Overwrites the bytes from `offset` on. Zeros fill a gap before it.
    public PatchedBytes with(int offset, Bytes range) {
        var end = Math.addExact(offset, range.length());
        if (range.length() > Math.max(ByteWriter.LARGE, Math.max(length, end) / 2)) {
            // Pages would take about as much memory, and whole() would copy them again.
            var all = new byte[Math.max(length, end)];
            copyTo(0, length, all);
            range.copyTo(all, offset);
            return of(Bytes.owning(all));
        }
        var node = root;
        var bits = rootBits;
        for (; end > 1L << bits; bits += BRANCH_BITS) {
            var children = new @Nullable Object[CHILDREN];
            children[0] = node;
            node = children;
        }
        var written = end == offset ? node : write(node, bits, 0, offset, range);
        return new PatchedBytes(base, Math.max(length, end), written, bits);
    }

    private Object write(@Nullable Object node, int bits, long start, int offset, Bytes range) {
        var first = (int) Math.max(offset, start);
        var end = (int) Math.min(offset + range.length(), start + (1L << bits));
        if (bits == PAGE_BITS) {
            var page = node == null ? new byte[1 << PAGE_BITS] : ((byte[]) node).clone();
            if (node == null) {
                copyBase(start, start + page.length, page);
            }
            range.copyTo(first - offset, end - offset, page, (int) (first - start));
            return page;
        }
        var children = node == null ? new Object[CHILDREN] : ((Object[]) node).clone();
        var below = bits - BRANCH_BITS;
        for (var i = first - start >> below; i <= end - 1 - start >> below; i++) {
            children[(int) i] =
                    write(children[(int) i], below, start + (i << below), offset, range);
        }
        return children;
    }
}
