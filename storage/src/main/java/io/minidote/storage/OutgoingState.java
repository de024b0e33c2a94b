package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.StateChunk.End;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.state.SavedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The temporary snapshot that a donor sends. Each of its chunks becomes one or more pieces of a
/// fixed size, so the number of a piece names the same bytes at every reading.
///
/// One thread writes the file, and another reads it meanwhile.
final class OutgoingState {

    private final Disk disk;
    private final long transfer;
    private final String name;
    private final int pieceBytes;

    /// The size that is assumed until the file is complete.
    private final long estimate;

    private volatile @Nullable GrowingSnapshot file;
    private volatile boolean isComplete;
    private boolean isDeleted;

    // Only the reading thread knows the rest.

    private Action.@Nullable ReadState wanted;

    /// The next piece: its number, its chunk, and the bytes before it.
    private int piece;

    private int chunk;
    private long offset;

    /// Null at the beginning of a chunk.
    private @Nullable ChunkCursor cursor;

    /// The chunks that were counted, and their bytes.
    private int counted;

    private long bytes;

    OutgoingState(Disk disk, long transfer, long estimate, int pieceBytes) {
        this.disk = disk;
        this.transfer = transfer;
        this.estimate = estimate;
        this.pieceBytes = pieceBytes;
        name = "sent-%016x%s".formatted(transfer, Snapshots.TEMPORARY);
    }

    /// @param onProgress runs whenever more can be read
    void write(SavedState saved, Runnable onProgress) throws IOException {
        GrowingSnapshot created;
        synchronized (this) {
            if (isDeleted) {
                return;
            }
            created = new GrowingSnapshot(disk.create(name, 0), disk.path(name), onProgress);
            file = created;
        }
        Snapshots.writeTo(created, saved);
        created.checkEnd();
        isComplete = true;
        onProgress.run();
    }

    /// The donor's view is needed only until then.
    boolean isComplete() {
        return isComplete;
    }

    void request(Action.ReadState read) {
        wanted = read;
    }

    /// The answer to the latest request, once the file has a piece for it.
    Optional<Input.StateRead> read() throws IOException {
        var request = wanted;
        var hasEnd = isComplete;
        var open = file;
        if (request == null || open == null) {
            return Optional.empty();
        }
        for (; counted < open.chunks(); counted++) {
            bytes += open.extent(counted).length();
        }
        var total = hasEnd ? bytes : Math.max(estimate, bytes);
        var readable = hasEnd ? counted : counted - 1; // the newest chunk may be the last
        seek(open, request.from());
        var first = offset;
        var pieces = new ArrayList<StateChunk>();
        while (pieces.size() < request.count() && chunk < readable) {
            var next = next(open);
            var end = cursor != null ? End.NOTHING : chunk == counted ? End.STATE : End.UNIT;
            pieces.add(new StateChunk(end, (int) (100 * offset / total), next));
        }
        if (pieces.isEmpty()) {
            return Optional.empty();
        }
        wanted = null;
        return Optional.of(new Input.StateRead(transfer, request.from(), pieces, first, total));
    }

    /// @param target at most the number of pieces that were ever read
    private void seek(GrowingSnapshot open, int target) throws IOException {
        if (target < piece) {
            piece = 0;
            chunk = 0;
            offset = 0;
            cursor = null;
        }
        while (piece < target) {
            var length = open.extent(chunk).length();
            var pieces = Math.ceilDiv(length, pieceBytes);
            if (cursor == null && piece + pieces <= target) {
                piece += pieces;
                offset += length;
                chunk++;
            } else {
                var _ = next(open); // for the checksum of its chunk
            }
        }
    }

    private Bytes next(GrowingSnapshot open) throws IOException {
        var within = cursor == null ? open.cursor(chunk) : cursor;
        var next = within.next(pieceBytes);
        piece++;
        offset += next.length();
        cursor = within.hasNext() ? within : null;
        chunk += within.hasNext() ? 0 : 1;
        return next;
    }

    /// Also ends the writing, which fails at the closed file.
    synchronized void delete() throws IOException {
        isDeleted = true;
        var open = file;
        file = null;
        if (open != null) {
            open.close();
            disk.delete(name);
        }
    }
}
