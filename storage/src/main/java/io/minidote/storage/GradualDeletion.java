package io.minidote.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Removes the name of a large file at once, and frees its blocks in steps. Freeing a gigabyte in
/// one step can delay the syncs of the log for half a second.
///
/// A file with another name or a reader, such as a backup script, stays whole.
final class GradualDeletion {
    static final long LARGE = 32 << 20;
    static final long STEP = 4 << 20;

    /// With less free space, or after this time, the rest of a file is freed in one step.
    static final long LEAST_FREE = 1 << 30;

    private static final Duration LONGEST = Duration.ofMinutes(1);

    /// One thread for all folders. It ends when it has no work.
    private static final Executor BACKGROUND =
            new ThreadPoolExecutor(
                    0,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("minidote-delete").factory());

    private static final Map<Volume, GradualDeletion> OF_VOLUME = new ConcurrentHashMap<>();

    private final LongSupplier free;
    private final Executor executor;
    private final AtomicLong pending = new AtomicLong();

    /// @param free the free bytes of the file system
    GradualDeletion(LongSupplier free, Executor executor) {
        this.free = free;
        this.executor = executor;
    }

    static GradualDeletion on(Volume volume) {
        return OF_VOLUME.computeIfAbsent(
                volume, _ -> new GradualDeletion(volume::free, BACKGROUND));
    }

    /// The bytes that will be free soon.
    long pending() {
        return pending.get();
    }

    void delete(Disk folder, String name) throws IOException {
        var path = Path.of(folder.path(name));
        var size = Files.size(path);
        var file =
                size >= LARGE && free.getAsLong() >= LEAST_FREE
                        ? LinuxFile.openForWriting(path)
                        : Optional.<LinuxFile>empty();
        var isQueued = false;
        try {
            Files.delete(path);
            if (file.isPresent() && file.get().isLastReference()) {
                var deadline = System.nanoTime() + LONGEST.toNanos();
                pending.addAndGet(size);
                isQueued = true;
                executor.execute(() -> shrink(folder, file.get(), size, deadline));
            }
        } finally {
            if (!isQueued) {
                file.ifPresent(LinuxFile::close);
            }
        }
    }

    private void shrink(Disk folder, LinuxFile file, long size, long deadline) {
        var left = size;
        try {
            folder.sync(); // a power loss must not bring the name back with a part of the file
            while (left > STEP && free.getAsLong() >= LEAST_FREE) {
                var began = System.nanoTime();
                if (began - deadline > 0 || !file.truncate(left - STEP)) {
                    break;
                }
                left -= STEP;
                pending.addAndGet(-STEP);
                LockSupport.parkNanos(System.nanoTime() - began);
            }
        } catch (IOException _) {
            // Closing frees the file, too. The next sync of the log reports a broken disk.
        } finally {
            file.close();
            pending.addAndGet(-left);
        }
    }
}
