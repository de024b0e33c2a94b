package io.minidote.near.host;

import io.minidote.storage.FileDisk;
import io.minidote.storage.side.NearFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the [NearFile], and writes it in the background, because the election must not wait for a
/// disk. The node continues after a failure. For any thread.
final class StoredNearness {

    private static final Logger LOG = LoggerFactory.getLogger(StoredNearness.class);

    /// A hanging disk delays a stop only by this time.
    private static final Duration LAST_WRITE = Duration.ofSeconds(2);

    private static final Executor THREADS =
            work -> Thread.ofPlatform().daemon().name("minidote-near-file").start(work);

    private final Optional<Path> folder;
    private final Duration limit;
    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    /// @param folder the data directory; empty if nothing outlives the process
    /// @param limit `peer.near`
    StoredNearness(Optional<Path> folder, Duration limit) {
        this.folder = folder;
        this.limit = limit;
    }

    List<String> read() {
        if (folder.isEmpty()) {
            return List.of();
        }
        var why = "it is damaged";
        try {
            var hubs = NearFile.read(FileDisk.in(folder.get()), limit);
            if (hubs.isPresent()) {
                return hubs.get();
            }
        } catch (IOException unreadable) {
            why = unreadable.getMessage();
        }
        LOG.warn("the file near is ignored, so this hub measures its round trips anew: {}", why);
        return List.of();
    }

    synchronized void store(List<String> hubs) {
        if (!isClosed && folder.isPresent()) {
            written = written.whenCompleteAsync((_, _) -> write(folder.get(), hubs), THREADS);
        }
    }

    private void write(Path directory, List<String> hubs) {
        try {
            NearFile.write(FileDisk.in(directory), limit, hubs);
        } catch (IOException | RuntimeException failed) {
            LOG.warn(
                    "the next start may not know the near hubs, because the file near can't be written: {}",
                    failed.getMessage());
        }
    }

    /// Waits for the writes so far, and takes no more.
    void close() {
        CompletableFuture<Void> last;
        synchronized (this) {
            isClosed = true;
            last = written.copy();
        }
        last.completeOnTimeout(null, LAST_WRITE.toMillis(), TimeUnit.MILLISECONDS).join();
    }
}
