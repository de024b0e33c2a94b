package io.minidote.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongPredicate;

/// The memory layout of buckets.
///
/// @param tableFrom number of keys from which on a bucket is a [Table]
/// @param chunkBytes greatest size of the chunks that a table takes at a time: a power of two
/// @param chunks the source of chunks
/// @param poisons whether freed memory is overwritten, so that a test notices any use of it
/// @param wantsCollection called repeatedly while much unreachable memory waits for a garbage
///   collection
/// @param fits whether the process has room for this many more bytes of a peer's state, or of a
///   large reset
public record Layout(
        int tableFrom,
        int chunkBytes,
        Chunks chunks,
        boolean poisons,
        Runnable wantsCollection,
        LongPredicate fits) {

    /// Every bucket is an immutable map of objects.
    public static final Layout VALUES =
            new Layout(Integer.MAX_VALUE, 1 << 18, Chunks.IN_HEAP, false, () -> {});

    /// Larger buckets are tables outside the heap.
    public static final Layout OUTSIDE = new Layout(512, 1 << 18, Chunks.OUTSIDE, false, () -> {});

    /// For tests: even small buckets are tables, of tiny chunks, and freed memory is poisoned.
    public static final Layout TINY = new Layout(2, 1 << 12, Chunks.IN_HEAP, true, () -> {});

    /// For tests: every bucket is a table from its first key on, and freed memory is poisoned.
    public static final Layout TABLES = TINY.strict();

    public Layout {
        if (tableFrom < 1 || chunkBytes < 1 << 10 || Integer.bitCount(chunkBytes) != 1) {
            throw new IllegalArgumentException(
                    "a table holds at least 1 key, and its chunks have a power of two from 1024 bytes on, not %d and %d"
                            .formatted(tableFrom, chunkBytes));
        }
    }

    /// A layout without a limit for the state of a peer.
    public Layout(
            int tableFrom,
            int chunkBytes,
            Chunks chunks,
            boolean poisons,
            Runnable wantsCollection) {
        this(tableFrom, chunkBytes, chunks, poisons, wantsCollection, _ -> true);
    }

    /// For a node under test: every bucket is a table, and freed memory is poisoned.
    public Layout strict() {
        return new Layout(1, 1 << 14, chunks, true, wantsCollection, fits);
    }

    /// The same layout with another listener for memory that a collection would free.
    public Layout telling(Runnable wantsCollection) {
        return new Layout(tableFrom, chunkBytes, chunks, poisons, wantsCollection, fits);
    }

    /// The same layout with another source of chunks.
    public Layout taking(Chunks chunks) {
        return new Layout(tableFrom, chunkBytes, chunks, poisons, wantsCollection, fits);
    }

    /// The same layout with another limit for the state of a peer.
    public Layout within(LongPredicate fits) {
        return new Layout(tableFrom, chunkBytes, chunks, poisons, wantsCollection, fits);
    }

    ByteBuffer chunk(int bytes) {
        return chunks.take(bytes).order(ByteOrder.nativeOrder());
    }
}
