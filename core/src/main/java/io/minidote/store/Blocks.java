package io.minidote.store;

import io.minidote.base.Invariant;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Memory in blocks, which come from chunks of nearly one size.
///
/// An address counts units of eight bytes, so 32 bits reach 32 GiB; 0 is no address. Chunks are
/// bounded buffers: a wrong address ends in an exception and never in a crash of the process.
///
/// There are blocks of each size up to [#EXACT] units, then of eight sizes for each doubling, so a
/// large block wastes an eighth at most. A freed block is used again for its size, cut into smaller
/// ones or joined with its neighbours before another chunk is taken.
///
/// A [Compaction] closes sparse chunks. Their blocks are not given out again, and an empty one is
/// released to the garbage collector.
final class Blocks {

    static final int UNIT = Long.BYTES;

    private static final int EXACT = 64;

    /// Upper bound of the number of kinds: the largest blocks are an eighth of a chunk.
    static final int KINDS = 256;

    /// The content of freed memory in tests. No header contains it.
    static final long POISON = 0xDDDD_DDDD_DDDD_DDDDL;

    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Layout layout;
    private final int chunkUnits;
    private final int shift;

    /// Volatile, because a reader of an old record may meet a new copy of the array. Without
    /// ordering it could see the copy before its elements.
    private volatile ByteBuffer[] chunks = {};

    /// The numbers of the chunks that are not [#NONE].
    private final BitSet present = new BitSet();

    private int count;

    /// The bytes of each chunk's blocks that are not free.
    private int[] usedIn = {};

    /// Released chunks are used again until the garbage collector has freed them.
    private final Deque<WeakReference<ByteBuffer>> released = new ArrayDeque<>();

    /// The units of the newest chunk that have not been given out.
    private int next;

    private int end;

    final FreeBlocks free;
    private final FreedBlocks freed;

    /// The kind of the block that was given out last: the next ones are often of the same kind.
    private int latest;

    /// The units that were given out since free blocks were last joined.
    private long sinceJoin;

    private long used;
    private long taken;

    Blocks(Layout layout) {
        this.layout = layout;
        chunkUnits = layout.chunkBytes() / UNIT;
        shift = Integer.numberOfTrailingZeros(chunkUnits);
        free = new FreeBlocks(chunkUnits);
        freed = new FreedBlocks(free);
    }

    /// Size of a block that was given out recently. For any thread.
    int latestBytes() {
        return bytes(latest);
    }

    /// Size of the largest block, in bytes.
    int largest() {
        return layout.chunkBytes() / 8;
    }

    /// Whether most addresses are taken. The others are reserved for the records of values that are
    /// kept as objects, so that a bucket can still grow.
    boolean isScarce() {
        return count >= (1 << Integer.SIZE - shift) / 8 * 7;
    }

    /// Bytes of all blocks that are not free.
    long used() {
        return used;
    }

    /// Bytes of all chunks.
    long taken() {
        return taken;
    }

    /// The kind of the blocks for a number of bytes.
    static int kind(int bytes) {
        var units = bytes + UNIT - 1 >>> 3;
        if (units <= EXACT) {
            return units;
        }
        var doublings = 31 - Integer.numberOfLeadingZeros(units - 1);
        var step = 1 << doublings - 3;
        return EXACT + (doublings - 6) * 8 + (units - (1 << doublings) + step - 1) / step;
    }

    static int units(int kind) {
        if (kind <= EXACT) {
            return kind;
        }
        var doublings = 6 + (kind - EXACT - 1) / 8;
        var steps = (kind - EXACT - 1) % 8 + 1;
        return (1 << doublings) + steps * (1 << doublings - 3);
    }

    static int bytes(int kind) {
        return units(kind) * UNIT;
    }

    int allocate(int kind) {
        var block = find(kind);
        var bytes = bytes(kind);
        used += bytes;
        usedIn[block >>> shift] += bytes;
        return block;
    }

    private int find(int kind) {
        latest = kind;
        var units = units(kind);
        sinceJoin += units;
        if (!free.has(kind)) {
            freed.release();
        }
        if (free.has(kind)) {
            return free.take(kind);
        }
        if (end - next < units) {
            var larger = larger(kind);
            if (larger > 0) {
                var block = free.take(larger);
                free.cut(block + units, units(larger) - units);
                return block;
            }
            free.cut(next, end - next);
            addChunk(units);
        }
        var block = next;
        next += units;
        return block;
    }

    /// A kind with a free block that is larger, or 0. Joins free blocks before the table takes more
    /// memory, if a quarter of what it has is free. Not more often than it has given out a
    /// sixteenth, as looking at all free blocks takes time.
    private int larger(int kind) {
        var larger = free.larger(kind);
        var all = (long) count * chunkUnits;
        if (larger == 0 && free.units() >= all / 4 && sinceJoin >= all / 16) {
            sinceJoin = 0;
            return free.join(present.length()) ? free.larger(kind - 1) : 0;
        }
        return larger;
    }

    /// Further blocks are likely to have the size of the first. A chunk is shorter if they would
    /// leave much of it unused.
    private void addChunk(int firstUnits) {
        var index = present.nextClearBit(0);
        Invariant.check(index < 1 << Integer.SIZE - shift, "%d chunks are all there can be", index);
        if (index == chunks.length) {
            var more = Arrays.copyOf(chunks, Math.max(4, index * 2));
            Arrays.fill(more, index, more.length, NONE);
            chunks = more;
            usedIn = Arrays.copyOf(usedIn, more.length);
        }
        var rest = chunkUnits % firstUnits;
        var units = rest > chunkUnits / 64 ? chunkUnits - rest : chunkUnits;
        var chunk = obtain(units * UNIT);
        VarHandle.releaseFence(); // a reader with an outdated address may meet the chunk at once
        chunks[index] = chunk;
        present.set(index);
        count++;
        taken += chunk.limit();
        next = index << shift;
        end = next + chunk.limit() / UNIT;
        next += index == 0 ? 1 : 0;
    }

    private ByteBuffer obtain(int bytes) {
        while (!released.isEmpty()) {
            var chunk = released.removeLast().get();
            if (chunk != null) {
                return chunk;
            }
        }
        return layout.chunk(bytes);
    }

    /// The numbers of all chunks.
    IntStream numbers() {
        return present.stream();
    }

    int sizeOf(int number) {
        return chunks[number].limit();
    }

    int usedIn(int number) {
        return usedIn[number];
    }

    /// Whether new blocks are still cut from the end of a chunk.
    boolean isFilling(int number) {
        return next != end && next >>> shift == number;
    }

    /// Closes a chunk. Its free blocks may be given out until [FreeBlocks#sweep] has finished.
    void close(int number) {
        if (isFilling(number)) {
            next = end;
        }
        free.close(number);
    }

    /// Releases a closed chunk that is empty and swept.
    void release(int number) {
        freed.release(); // drops its last blocks
        released.add(new WeakReference<>(chunks[number]));
        taken -= sizeOf(number);
        chunks[number] = NONE;
        present.clear(number);
        count--;
        free.reopen(number);
    }

    /// Bytes of the released chunks that wait for the garbage collector.
    long uncollected() {
        while (!released.isEmpty() && released.getFirst().refersTo(null)) {
            released.removeFirst();
        }
        return (long) released.size() * layout.chunkBytes();
    }

    void free(int address, int kind) {
        var bytes = bytes(kind);
        used -= bytes;
        usedIn[address >>> shift] -= bytes;
        if (layout.poisons()) {
            for (var at = 0; at < bytes; at += UNIT) {
                chunk(address).putLong(offset(address) + at, POISON);
            }
        }
        freed.add(address, kind);
    }

    /// The free block that will be given out after `count` others, if the next blocks are of the
    /// latest kind; 0 if there is none.
    int upcoming(int count) {
        return free.upcoming(latest, count);
    }

    ByteBuffer chunk(int address) {
        return chunks[address >>> shift];
    }

    int offset(int address) {
        return (address & chunkUnits - 1) * UNIT;
    }

    /// The chunk of an address at which a record may begin, or null. For a reader whose address may
    /// be outdated: it must ask only once, because the chunk may be released at any time.
    @Nullable ByteBuffer chunkIfAny(int address) {
        var all = chunks;
        var chunk = address != 0 && address >>> shift < all.length ? all[address >>> shift] : NONE;
        return offset(address) < chunk.limit() - UNIT ? chunk : null;
    }
}
