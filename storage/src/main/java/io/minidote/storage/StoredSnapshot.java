package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.codec.SavedCodec;
import io.minidote.state.SavedState;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// A snapshot on disk.
public final class StoredSnapshot {

    private final Disk disk;
    private final String name;
    private final long logIndex;
    private final long bytes;

    StoredSnapshot(Disk disk, String name, long logIndex, long bytes) {
        this.disk = disk;
        this.name = name;
        this.logIndex = logIndex;
        this.bytes = bytes;
    }

    /// The number of frames that the snapshot contains; a replay continues after them.
    public long logIndex() {
        return logIndex;
    }

    /// The size of the file.
    public long bytes() {
        return bytes;
    }

    public String path() {
        return disk.path(name);
    }

    /// All its chunks. They are checked again while they are read.
    public Chunks chunks(Progress progress) throws IOException {
        var file = disk.open(name);
        try {
            var reader = new SnapshotFormat.Reader(file, path(), logIndex);
            if (name.equals(IncomingState.NAME)) {
                var _ = reader.next(); // its label
            }
            return new Chunks(path(), reader, file, progress);
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    /// The saved state without objects.
    SavedState summary() throws IOException {
        var reader = new SavedCodec.Reader();
        try (var chunks = chunks(Progress.SILENT)) {
            chunks.into(reader);
        }
        return reader.finish();
    }

    void check(Progress progress) throws IOException {
        try (var chunks = chunks(progress)) {
            while (chunks.next().isPresent()) {
                continue;
            }
        }
    }

    /// The chunks of one snapshot, read one at a time.
    public static final class Chunks implements Closeable {

        private final String path;
        private final SnapshotFormat.Reader reader;
        private final DiskFile file;
        private final Progress progress;

        private Chunks(
                String path, SnapshotFormat.Reader reader, DiskFile file, Progress progress) {
            this.path = path;
            this.reader = reader;
            this.file = file;
            this.progress = progress;
        }

        /// The next chunk; empty after the last. Throws [CorruptFile] if it is damaged.
        public Optional<Bytes> next() throws IOException {
            var chunk = reader.next();
            progress.at(reader.position(), reader.size());
            return chunk;
        }

        /// Passes the next chunk to `reader`. Returns whether there was one.
        public boolean into(SavedCodec.Reader reader) throws IOException {
            var next = next();
            if (next.isPresent()
                    && reader.accept(next.get()) instanceof Decoded.Malformed<Integer> malformed) {
                throw new CorruptFile(path, 0, "a chunk " + malformed);
            }
            return next.isPresent();
        }

        /// Passes all further chunks to `reader`.
        public void allInto(SavedCodec.Reader reader) throws IOException {
            while (into(reader)) {
                continue;
            }
            if (!reader.mayEnd()) {
                throw new CorruptFile(
                        path, 0, "the last chunk ends within an object or the answers");
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
