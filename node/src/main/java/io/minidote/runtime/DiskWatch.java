package io.minidote.runtime;

import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import io.minidote.storage.ForwardingDisk;
import io.minidote.storage.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Measures the writes and syncs in progress, so that another thread can tell that the disk hangs.
public final class DiskWatch {
    /// Filling a larger file may take long on a healthy disk.
    private static final long SMALL_FILE = 1 << 20;

    /// The oldest first.
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    /// The duration of the oldest call in progress; zero without one.
    public Duration longestWait() {
        var oldest = calls.peek();
        return oldest == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - oldest.began);
    }

    Disk watch(Disk disk) {
        return new WatchedDisk(disk);
    }

    private Call begin() {
        var call = new Call();
        calls.add(call);
        return call;
    }

    private final class Call implements AutoCloseable {
        private final long began = System.nanoTime();

        @Override
        public void close() {
            calls.remove(this);
        }
    }

    private final class WatchedDisk extends ForwardingDisk {

        WatchedDisk(Disk disk) {
            super(disk);
        }

        @Override
        public DiskFile create(String name, long size) throws IOException {
            if (size > SMALL_FILE) {
                return new WatchedFile(disk.create(name, size));
            }
            try (var _ = begin()) {
                return new WatchedFile(disk.create(name, size));
            }
        }

        @Override
        public DiskFile open(String name) throws IOException {
            return new WatchedFile(disk.open(name));
        }

        @Override
        public void rename(String from, String to) throws IOException {
            try (var _ = begin()) {
                disk.rename(from, to);
            }
        }

        @Override
        public void sync() throws IOException {
            try (var _ = begin()) {
                disk.sync();
            }
        }
    }

    private final class WatchedFile extends ForwardingFile {

        WatchedFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(long at, ByteBuffer from) throws IOException {
            try (var _ = begin()) {
                file.write(at, from);
            }
        }

        @Override
        public void writeLast(long at, ByteBuffer from) throws IOException {
            try (var _ = begin()) {
                file.writeLast(at, from);
            }
        }

        @Override
        public void sync() throws IOException {
            try (var _ = begin()) {
                file.sync();
            }
        }
    }
}
