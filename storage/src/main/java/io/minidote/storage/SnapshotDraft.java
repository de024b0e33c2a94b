package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.codec.DraftCodec;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The snapshot of a merged state, written while the merge proceeds. It is a temporary file until
/// it is complete. One thread uses it at a time.
public final class SnapshotDraft {

    private static final String NAME = "snapshot-merged" + Snapshots.TEMPORARY;

    private final Disk disk;
    private final String name;
    private final int headerBytes;
    private @Nullable DiskFile file;
    private SnapshotFormat.@Nullable Writer writer;
    private boolean isDropped;

    /// @param headerBytes the room for clocks and members
    public SnapshotDraft(Snapshots snapshots, int headerBytes) {
        disk = snapshots.disk();
        name = NAME;
        this.headerBytes = headerBytes;
    }

    /// A received state, which only lacks the header of this replica. That and an empty chunk
    /// replace its first two chunks.
    ///
    /// @param headerBytes the length of those two chunks
    SnapshotDraft(Disk disk, String name, DiskFile received, int headerBytes) {
        this.disk = disk;
        this.name = name;
        this.headerBytes = headerBytes;
        file = received;
    }

    /// Writes objects, which replace earlier ones. Drops the draft if the disk is full.
    public void add(List<Objects.Entry<?, ?, ?>> objects) throws IOException {
        if (!objects.isEmpty()) {
            write(open -> open.writeAll(sink -> DraftCodec.objects(objects, sink)));
        }
    }

    private interface Content {
        void writeTo(SnapshotFormat.Writer writer) throws IOException;
    }

    private void write(Content content) throws IOException {
        if (isDropped) {
            return;
        }
        isDropped = true; // after any failure the file may lack objects
        try {
            if (writer == null) {
                file = disk.create(name, 0);
                writer = new SnapshotFormat.Writer(file, 0);
                writer.write(Bytes.owning(new byte[headerBytes]));
            }
            content.writeTo(writer);
            isDropped = false;
        } catch (DiskFull _) {
            drop();
        }
    }

    /// Makes it the snapshot of `saved`, whose objects it has received. [OperationLog#sync] must
    /// come first.
    ///
    /// @return false if it has no objects, or there was no room; then it is dropped
    public boolean complete(SavedState saved) throws IOException {
        var header = DraftCodec.header(saved, headerBytes);
        if (isDropped || file == null || header.isEmpty()) {
            drop();
            return false;
        }
        try {
            var beginning = new SnapshotFormat.Writer(file, saved.appends());
            beginning.write(header.get());
            if (writer == null) {
                beginning.write(Bytes.EMPTY);
            } else {
                for (var chunk : DraftCodec.end(saved)) {
                    writer.write(chunk);
                }
                writer.finish();
            }
            file.sync();
        } catch (DiskFull _) {
            drop();
            return false;
        }
        close();
        disk.rename(name, SnapshotFormat.fileName(saved.appends()));
        disk.sync();
        return true;
    }

    /// Deletes the file, and ignores further objects.
    public void drop() throws IOException {
        close();
        disk.deleteIfPresent(name);
    }

    private void close() throws IOException {
        isDropped = true;
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
