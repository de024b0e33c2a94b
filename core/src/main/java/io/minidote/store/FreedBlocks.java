package io.minidote.store;

import java.util.Arrays;

/// Recently freed blocks, which become [FreeBlocks] in the rough order of their addresses.
///
/// Updates free blocks all over a table. Used again in that order, each block would lie in another
/// page. Finding a page takes the processor longer than loading the block.
final class FreedBlocks {

    /// Maximum number of blocks that are ordered at a time. The writer waits meanwhile.
    private static final int MOST = 1 << 15;

    /// Blocks are ordered by this number of leading bits of their addresses.
    private static final int REGION_BITS = 11;

    /// Ordering fewer blocks would gain nothing.
    private static final int FEW = 1 << REGION_BITS;

    private final FreeBlocks free;

    /// The address of each block in the upper half, its kind in the lower.
    private long[] blocks = {};

    private int count;

    /// The bits that occur in the addresses.
    private int bits;

    FreedBlocks(FreeBlocks free) {
        this.free = free;
    }

    void add(int address, int kind) {
        if (count == blocks.length) {
            blocks = Arrays.copyOf(blocks, Math.max(16, 2 * count));
        }
        blocks[count++] = (long) address << Integer.SIZE | kind;
        bits |= address;
        if (count == MOST) {
            release();
        }
    }

    /// Makes all of them free blocks.
    void release() {
        var ordered = count < FEW ? blocks : byRegion();
        for (var i = 0; i < count; i++) {
            free.put((int) (ordered[i] >>> Integer.SIZE), (int) ordered[i]);
        }
        count = 0;
        bits = 0;
    }

    /// A counting sort.
    private long[] byRegion() {
        var significant = Integer.SIZE - Integer.numberOfLeadingZeros(bits);
        var shift = Integer.SIZE + Math.max(0, significant - REGION_BITS);
        var next = new int[(1 << REGION_BITS) + 1];
        for (var i = 0; i < count; i++) {
            next[(int) (blocks[i] >>> shift) + 1]++;
        }
        for (var region = 1; region < next.length; region++) {
            next[region] += next[region - 1];
        }
        var ordered = new long[count];
        for (var i = 0; i < count; i++) {
            ordered[next[(int) (blocks[i] >>> shift)]++] = blocks[i];
        }
        return ordered;
    }
}
