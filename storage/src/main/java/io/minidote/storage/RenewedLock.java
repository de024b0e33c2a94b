package io.minidote.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The system's usual lock of a file, taken again and again. The process loses that lock when it
/// closes any descriptor of the file, and does not learn of it.
///
/// The JDK takes a lock again only after its release. So the file is locked in two parts, and one
/// of them is always held.
final class RenewedLock implements Closeable {

    private static final Duration PAUSE = Duration.ofMillis(200);

    /// After this time, a holder that runs has its lock again.
    static final Duration RETURN = PAUSE.multipliedBy(8);

    private final FileChannel channel;
    private final @Nullable FileLock[] parts = new FileLock[2];
    private @Nullable Thread keeper;
    private boolean isClosed;

    RenewedLock(FileChannel channel) {
        this.channel = channel;
    }

    /// Locks the file, and keeps it locked if that succeeds.
    synchronized boolean take() throws IOException {
        if (!renew(0) || !renew(1)) {
            return false;
        }
        keeper =
                Thread.ofPlatform()
                        .daemon()
                        .name("minidote-lock")
                        .inheritInheritableThreadLocals(false)
                        .start(this::keep);
        return true;
    }

    private void keep() {
        for (var part = 0; renewUnlessClosed(part); part = 1 - part) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private synchronized boolean renewUnlessClosed(int part) {
        try {
            if (!isClosed) {
                var _ = renew(part); // fails while another process looks at the lock
            }
        } catch (IOException | OverlappingFileLockException | OutOfMemoryError _) {
            // The next round tries again.
        }
        return !isClosed;
    }

    private boolean renew(int part) throws IOException {
        var held = parts[part];
        if (held != null) {
            held.release();
        }
        parts[part] = channel.tryLock(part, part == 0 ? 1 : Long.MAX_VALUE - 1, false);
        return parts[part] != null;
    }

    /// Ends the renewals. The lock ends with its channel.
    @Override
    public void close() {
        Thread ending;
        synchronized (this) {
            isClosed = true;
            ending = keeper;
        }
        if (ending != null) {
            LockSupport.unpark(ending);
            try {
                ending.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // the thread ends by itself
            }
        }
    }
}
