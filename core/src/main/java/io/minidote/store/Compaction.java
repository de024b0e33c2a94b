package io.minidote.store;

import java.util.ArrayList;
import java.util.List;

/// Empties the sparse chunks of a [Table] in short steps, so that their memory serves values of any
/// size, other tables, or the heap.
///
/// A round closes the emptiest chunks, drops their free blocks, and copies their records. A copy
/// replaces its original as an update would, so [Retired] frees that only after its last reader.
/// Then the chunk is released.
///
/// The newest view advances to the version of the copies, and the replica notices nothing. A chunk
/// returns to the system only after two collections. A long reader can make a quarter of a table
/// unusable until it ends.
final class Compaction {

    /// The work of one step, in examined slots or free blocks: about a millisecond.
    private static final int STEP = 1 << 16;

    /// The work of copying a record, beside one for each of its units.
    private static final int COPY = 32;

    /// A table keeps free memory of this number of chunks, or a sixteenth of its size.
    private static final int KEPT_CHUNKS = 2;

    /// A table is sparse if this number of chunks and a quarter of its size are free.
    private static final int SPARSE_CHUNKS = 32;

    private final Records records;
    private final Blocks blocks;
    private final Places places;
    private final Retired retired;
    private final long chunkBytes;

    /// The numbers of the closed chunks, and the sum of their sizes.
    private final List<Integer> closed = new ArrayList<>();

    private long closedBytes;

    /// The next segment of places whose records are copied.
    private int segment = Places.SEGMENTS;

    /// The bytes that further rounds should release.
    private long wanted;

    /// The size of the table when the present series of rounds began.
    private long initialSize;

    /// The least free memory at any step since the latest [#review].
    private long leastFree;

    private long work;

    Compaction(Records records, Places places, Retired retired, Layout layout) {
        this.records = records;
        blocks = records.blocks;
        this.places = places;
        this.retired = retired;
        chunkBytes = layout.chunkBytes();
    }

    /// The free bytes that will remain when the closed chunks are released, at least.
    private long free() {
        return blocks.taken() - closedBytes - blocks.used();
    }

    private boolean isSparse(long free) {
        return free > Math.max(blocks.taken() / 4, SPARSE_CHUNKS * chunkBytes);
    }

    /// Requests the memory that has stayed free since the previous call, if it is much.
    void review() {
        if (isSparse(leastFree)) {
            request(leastFree);
        }
        leastFree = free();
    }

    void requestIfSparse() {
        if (isSparse(free())) {
            requestAll();
        }
    }

    void requestAll() {
        request(free());
    }

    private void request(long bytes) {
        initialSize = Math.max(wanted > 0 ? initialSize : 0, blocks.taken());
        wanted = bytes;
    }

    /// The bytes that return to the system after garbage collections, unless a reader keeps them.
    long returning() {
        return (segment == Places.SEGMENTS ? closedBytes : 0) + blocks.uncollected();
    }

    /// @param version of the copies
    /// @return whether there was work
    boolean step(long version) {
        leastFree = Math.min(leastFree, free());
        if (!blocks.free.isSwept()) {
            blocks.free.sweep(STEP);
            return true;
        }
        if (releaseEmpty()) {
            return true;
        }
        if (segment == Places.SEGMENTS || closed.isEmpty()) {
            return wanted > 0 && beginRound();
        }
        for (work = 0; work < STEP && segment < Places.SEGMENTS; segment++) {
            var slots = places.replaceAll(segment, record -> move(record, version));
            work += slots;
        }
        return true;
    }

    private boolean releaseEmpty() {
        var before = closedBytes;
        for (int chunk : closed) {
            if (blocks.usedIn(chunk) == 0) {
                closedBytes -= blocks.sizeOf(chunk);
                blocks.release(chunk);
            }
        }
        return closedBytes < before && closed.removeIf(chunk -> !blocks.free.isClosed(chunk));
    }

    /// A reader may keep closed chunks for long, and their free blocks are of no use meanwhile. So
    /// they are at most a quarter of the table, and their records a sixteenth. Empty chunks wait
    /// for no reader.
    private boolean beginRound() {
        var kept = Math.max(KEPT_CHUNKS * chunkBytes, blocks.taken() / 16);
        var surplus = Math.min(wanted, free() - kept);
        var before = closedBytes;
        // A round passes all places, so it must gain a share of the table.
        if (surplus >= kept / 2) {
            var size = Math.max(initialSize, 16 * chunkBytes);
            var chunkRoom = size / 4 - closedBytes;
            var copyRoom = size / 16 - closed.stream().mapToLong(blocks::usedIn).sum();
            var mayCopy = chunkRoom >= size / 8 && copyRoom >= size / 32;
            for (var chunk : candidates(mayCopy)) {
                copyRoom -= blocks.usedIn(chunk);
                chunkRoom -= blocks.usedIn(chunk) == 0 ? 0 : blocks.sizeOf(chunk);
                if (closedBytes - before >= surplus
                        || mayCopy && Math.min(copyRoom, chunkRoom) < 0) {
                    break;
                }
                close(chunk);
            }
        }
        wanted = closed.isEmpty() ? 0 : wanted - (closedBytes - before);
        return closedBytes > before;
    }

    /// The chunks to close, the emptiest first. The end of a full chunk may leave a seventh unused.
    private int[] candidates(boolean mayCopy) {
        return blocks.numbers()
                .filter(chunk ->
                        blocks.usedIn(chunk) <= (mayCopy ? blocks.sizeOf(chunk) / 6 * 5 : 0))
                .filter(chunk -> !blocks.free.isClosed(chunk) && !blocks.isFilling(chunk))
                .mapToLong(chunk -> (long) blocks.usedIn(chunk) << Integer.SIZE | chunk)
                .sorted()
                .mapToInt(usedAndNumber -> (int) usedAndNumber)
                .toArray();
    }

    /// For tests: begins a round that moves every record.
    void closeAll() {
        blocks.numbers().filter(chunk -> !blocks.free.isClosed(chunk)).forEach(this::close);
    }

    private void close(int chunk) {
        blocks.close(chunk);
        closed.add(chunk);
        closedBytes += blocks.sizeOf(chunk);
        segment = 0;
    }

    /// The record of a removed key stays: it is freed with the record that it has replaced.
    private int move(int record, long version) {
        if (!blocks.free.isInClosedChunk(record) || records.form(record) == Records.GONE) {
            return record;
        }
        var copy = records.copy(record, version);
        retired.add(record, copy, version);
        work += COPY + Blocks.units(records.kind(record));
        return copy;
    }
}
