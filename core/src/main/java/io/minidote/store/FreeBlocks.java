package io.minidote.store;

import java.util.Arrays;
import java.util.BitSet;

/// The free blocks of [Blocks], by kind.
///
/// Neighbours are joined only by [#join]: doing it for each freed block would touch memory that
/// nothing else needs.
final class FreeBlocks {

    /// Upper bound of the number of blocks that one call of [#join] moves, so that it takes only
    /// milliseconds.
    private static final int MOST_MOVED = 1 << 17;

    private final int chunkUnits;
    private final int shift;

    /// The addresses of the blocks of each kind.
    private final int[][] blocks = new int[Blocks.KINDS][];

    private final int[] counts = new int[Blocks.KINDS];

    /// The kinds that have a block.
    private final long[] available = new long[Blocks.KINDS / Long.SIZE];

    private long units;

    /// The chunk at which the next call of [#join] begins to choose.
    private int following;

    /// The chunks whose blocks are dropped instead of listed.
    private final BitSet closed = new BitSet();

    /// The position of [#sweep], which moves downwards. No block above it is in a closed chunk.
    private int sweptKind;

    private int sweptIndex;

    /// @param chunkUnits the units of a chunk, a power of two
    FreeBlocks(int chunkUnits) {
        this.chunkUnits = chunkUnits;
        shift = Integer.numberOfTrailingZeros(chunkUnits);
        Arrays.fill(blocks, new int[0]);
    }

    /// The units of all blocks.
    long units() {
        return units;
    }

    boolean has(int kind) {
        return counts[kind] > 0;
    }

    /// Takes the newest block of a kind that [has][#has] one.
    int take(int kind) {
        var left = --counts[kind];
        if (left == 0) {
            available[kind >>> 6] &= ~(1L << kind);
        }
        units -= Blocks.units(kind);
        return blocks[kind][left];
    }

    /// The block that [#take] will return after `count` others, or 0.
    int upcoming(int kind, int count) {
        var index = counts[kind] - 1 - count;
        return index < 0 ? 0 : blocks[kind][index];
    }

    /// The next larger kind that has a block, or 0.
    int larger(int kind) {
        for (var word = kind + 1 >>> 6; word < available.length; word++) {
            var bits = available[word];
            if (word == kind + 1 >>> 6) {
                bits &= -1L << kind + 1;
            }
            if (bits != 0) {
                return word * Long.SIZE + Long.numberOfTrailingZeros(bits);
            }
        }
        return 0;
    }

    void close(int chunk) {
        closed.set(chunk);
        sweptKind = Blocks.KINDS - 1;
        sweptIndex = Integer.MAX_VALUE;
    }

    void reopen(int chunk) {
        closed.clear(chunk);
    }

    boolean isClosed(int chunk) {
        return closed.get(chunk);
    }

    boolean isInClosedChunk(int address) {
        return closed.get(address >>> shift);
    }

    boolean isSwept() {
        return sweptKind == 0;
    }

    /// Drops listed blocks of closed chunks.
    ///
    /// @param most maximum number of blocks to examine
    void sweep(int most) {
        var left = most;
        for (; sweptKind > 0; sweptKind--) {
            var listed = blocks[sweptKind];
            for (sweptIndex = Math.min(sweptIndex, counts[sweptKind]); sweptIndex > 0; ) {
                if (left-- == 0) {
                    return;
                }
                sweptIndex--;
                if (isInClosedChunk(listed[sweptIndex])) {
                    listed[sweptIndex] = take(sweptKind);
                }
            }
            if (counts[sweptKind] < listed.length / 4) {
                blocks[sweptKind] = Arrays.copyOf(listed, counts[sweptKind]);
            }
            sweptIndex = Integer.MAX_VALUE;
        }
    }

    void put(int address, int kind) {
        if (isInClosedChunk(address)) {
            return;
        }
        if (counts[kind] == blocks[kind].length) {
            blocks[kind] = Arrays.copyOf(blocks[kind], Math.max(16, counts[kind] * 2));
        }
        blocks[kind][counts[kind]++] = address;
        available[kind >>> 6] |= 1L << kind;
        units += Blocks.units(kind);
    }

    /// Puts units that match no kind, cut into the largest blocks that fit.
    void cut(int address, int length) {
        var from = address;
        var left = length;
        while (left > 1) { // no block is as small as one unit
            var kind = Blocks.kind(Math.min(left, chunkUnits / 8) * Blocks.UNIT);
            if (Blocks.units(kind) > left) {
                kind--;
            }
            put(from, kind);
            from += Blocks.units(kind);
            left -= Blocks.units(kind);
        }
    }

    /// Joins neighbours in chunks of which a quarter is free. A record that grows again and again
    /// leaves blocks of all sizes behind, which are too small for the next one.
    ///
    /// @param chunks the number of chunks
    /// @return whether there are such chunks
    boolean join(int chunks) {
        var freed = takeAll(choose(chunks));
        if (freed.length == 0) {
            return false;
        }
        Arrays.sort(freed);
        var from = (int) (freed[0] >>> 32);
        var to = from + (int) freed[0];
        for (var each : freed) {
            var address = (int) (each >>> 32);
            // One unit between two blocks was left over by a cut.
            if (address > to + 1 || address >>> shift != from >>> shift) {
                cut(from, to - from);
                from = address;
            }
            to = address + (int) each;
        }
        cut(from, to - from);
        return true;
    }

    /// The chunks of which at least a quarter is free, but not more than [#MOST_MOVED] allows.
    private BitSet choose(int chunks) {
        var lengths = new int[chunks];
        var sizes = new int[chunks];
        for (var kind = 0; kind < blocks.length; kind++) {
            var length = Blocks.units(kind);
            for (var i = 0; i < counts[kind]; i++) {
                var chunk = blocks[kind][i] >>> shift;
                lengths[chunk] += length;
                sizes[chunk]++;
            }
        }
        var chosen = new BitSet(chunks);
        var moved = 0;
        for (var left = chunks; left > 0 && moved < MOST_MOVED; left--) {
            following = following < chunks ? following : 0;
            if (lengths[following] >= chunkUnits / 4) {
                chosen.set(following);
                moved += sizes[following];
            }
            following++;
        }
        return chosen;
    }

    /// Takes all blocks of some chunks: the address of each in the upper half, its units in the
    /// lower.
    private long[] takeAll(BitSet chunks) {
        var taken = new long[64];
        var size = 0;
        for (var kind = 0; kind < blocks.length; kind++) {
            var length = Blocks.units(kind);
            var left = 0;
            for (var i = 0; i < counts[kind]; i++) {
                var address = blocks[kind][i];
                if (!chunks.get(address >>> shift)) {
                    blocks[kind][left++] = address;
                    continue;
                }
                if (size == taken.length) {
                    taken = Arrays.copyOf(taken, 2 * size);
                }
                taken[size++] = (long) address << 32 | length;
            }
            units -= (long) (counts[kind] - left) * length;
            counts[kind] = left;
            if (left == 0) {
                available[kind >>> 6] &= ~(1L << kind);
            }
        }
        return Arrays.copyOf(taken, size);
    }
}
