package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.codec.SavedCodec;
import io.minidote.state.SavedState;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/// A snapshot on disk.
public final class StoredSnapshot {

    private final Disk disk;
    private final String name;
    private final long logIndex;

    StoredSnapshot(Disk disk, String name, long logIndex) {
        this.disk = disk;
        this.name = name;
        this.logIndex = logIndex;
    }

    /// The number of frames that the snapshot contains; a replay continues after them.
    public long logIndex() {
        return logIndex;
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

        /// Only snapshots of an old format have longer chunks, each with a whole key.
        private static final int SHORT_CHUNK = 1 << 20;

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
            if (next.isPresent()) {
                decode(next.get(), reader);
            }
            return next.isPresent();
        }

        private void decode(Bytes chunk, SavedCodec.Reader reader) throws CorruptFile {
            if (reader.accept(chunk) instanceof Decoded.Malformed<Integer> malformed) {
                throw new CorruptFile(path, 0, "a chunk " + malformed);
            }
        }

        /// Passes all further chunks to `reader`.
        ///
        /// @param ahead reads the next chunk while a short one is decoded
        public void allInto(SavedCodec.Reader reader, Executor ahead) throws IOException {
            var chunk = next();
            while (chunk.isPresent()) {
                var following = new FutureTask<>(this::next);
                if (chunk.get().length() <= SHORT_CHUNK) {
                    ahead.execute(following);
                }
                decode(chunk.get(), reader);
                chunk = Optional.empty(); // two long chunks may not fit together
                chunk = finish(following);
            }
            if (!reader.mayEnd()) {
                throw new CorruptFile(
                        path, 0, "the last chunk ends within an object or the answers");
            }
        }

        /// Reads on this thread, unless the other one has begun.
        private static Optional<Bytes> finish(FutureTask<Optional<Bytes>> reading)
                throws IOException {
            reading.run();
            try {
                return reading.get();
            } catch (ExecutionException failed) {
                switch (failed.getCause()) {
                    case IOException unread -> throw unread;
                    case Error error -> throw error;
                    case null, default -> throw new IllegalStateException(failed);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while reading a snapshot");
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
