package io.minidote.migration.importing;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A queue of bytes on disk, between a thread that receives them and one reader.
///
/// A source disconnects a replica that reads slowly, so its bytes are taken as they come. The files
/// are deleted when they have been read, or when the process ends.
final class Spool extends InputStream {

    private final Path folder;
    private final int segmentBytes;
    private final Deque<FileChannel> segments = new ArrayDeque<>();
    private long written;
    private long taken;

    /// The reason why no more bytes come. The reader gets it after the last byte.
    private @Nullable Exception end;

    Spool(Path folder, int segmentBytes) {
        this.folder = folder;
        this.segmentBytes = segmentBytes;
    }

    /// Copies a stream until it ends or fails.
    void fill(InputStream source) {
        var buffer = new byte[64 << 10];
        try {
            for (var count = source.read(buffer); count >= 0; count = source.read(buffer)) {
                append(buffer, count);
            }
            end(new EOFException());
        } catch (IOException | ImportFailed failed) {
            end(failed);
        }
    }

    private synchronized void end(Exception reason) {
        end = reason;
        notifyAll();
    }

    private synchronized void append(byte[] bytes, int length) {
        try {
            for (var at = 0; at < length && end == null; ) {
                var offset = (int) (written % segmentBytes);
                if (offset == 0) {
                    segments.add(createFile(folder));
                }
                var count =
                        segments.getLast()
                                .write(
                                        ByteBuffer.wrap(
                                                bytes,
                                                at,
                                                Math.min(length - at, segmentBytes - offset)));
                at += count;
                written += count;
            }
        } catch (IOException failed) {
            throw unusable(folder, failed);
        }
        notifyAll();
    }

    /// The file is deleted when it is closed, or when the process ends.
    static FileChannel createFile(Path folder) throws IOException {
        return FileChannel.open(
                Files.createTempFile(folder, "minidote-", ".spool"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    static ImportFailed unusable(Path folder, IOException failed) {
        return new ImportFailed(
                "the data of the source can't be stored in %s (%s); --spool names another folder"
                        .formatted(folder, failed.getMessage()));
    }

    /// Whether a read would return at once, after a wait of up to `millis`.
    @SuppressWarnings("WaitNotInLoop") // the callers repeat it
    synchronized boolean await(long millis) {
        if (millis > 0 && taken == written && end == null) {
            try {
                wait(millis);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new ImportFailed("the import was interrupted");
            }
        }
        return taken < written || end != null;
    }

    @Override
    public synchronized int read(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (taken == written) {
            if (end instanceof IOException lost) {
                throw lost;
            }
            if (end instanceof ImportFailed failed) {
                throw failed;
            }
            await(1_000);
        }
        var count =
                segments.getFirst()
                        .read(ByteBuffer.wrap(bytes, from, length), taken % segmentBytes);
        taken += count;
        if (taken % segmentBytes == 0) {
            segments.remove().close();
        }
        return count;
    }

    @Override
    public int read() throws IOException {
        return readNBytes(1)[0] & 0xff;
    }

    @Override
    public synchronized void close() throws IOException {
        end(new EOFException());
        for (var segment : segments) {
            segment.close();
        }
    }
}
