package io.minidote.storage;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A snapshot file whose complete chunks can be read while one thread writes further ones.
final class GrowingSnapshot extends ForwardingFile {

    private final String path;
    private final Runnable onChunk;
    private final List<SnapshotFormat.Extent> chunks = new ArrayList<>();

    /// The end of the last complete chunk, and of the written bytes.
    private long frontier = SnapshotFormat.HEADER;

    private long written;

    /// @param onChunk runs on the writing thread when there are more chunks
    GrowingSnapshot(DiskFile file, String path, Runnable onChunk) {
        super(file);
        this.path = path;
        this.onChunk = onChunk;
        file.hurry();
    }

    synchronized int chunks() {
        return chunks.size();
    }

    synchronized SnapshotFormat.Extent extent(int number) {
        return chunks.get(number);
    }

    /// Takes a chunk that the file already had when it was opened.
    synchronized void add(SnapshotFormat.Extent chunk) {
        chunks.add(chunk);
        frontier = chunk.end();
    }

    /// A whole chunk, checked.
    Bytes chunk(int number) throws IOException {
        var extent = extent(number);
        return new ChunkCursor(file, path, number, extent).next(extent.length());
    }

    ChunkCursor cursor(int number) {
        return new ChunkCursor(file, path, number, extent(number));
    }

    /// Checks, after the last write, that no damaged header has hidden a chunk.
    void checkEnd() throws CorruptFile {
        if (frontier + SnapshotFormat.FOOTER != written) {
            throw new CorruptFile(path, frontier, "no chunk begins here");
        }
    }

    @Override
    public void write(long at, ByteBuffer from) throws IOException {
        written = Math.max(written, at + from.remaining());
        file.write(at, from);
        if (at > frontier) {
            return; // the header of a chunk is written last
        }
        var next = SnapshotFormat.extentAt(file, frontier, written);
        if (next.isPresent()) {
            add(next.get());
            onChunk.run();
        }
    }

    /// Written bytes stay in the cache until a [ChunkCursor] has read them.
    @Override
    public void uncache(long at, long length) {}
}
