package io.minidote.runtime;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The requests of clients for a snapshot. One that has begun may lack their latest updates, so
/// they share the next one. Any thread may call it.
final class SaveRequests {
    private volatile @Nullable CompletableFuture<Void> next;
    private @Nullable CompletableFuture<Void> running;
    private boolean isClosed;

    synchronized CompletableFuture<Void> add() {
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException(Lifecycle.STOPPED));
        }
        var shared = next;
        if (shared == null) {
            shared = new CompletableFuture<>();
            next = shared;
        }
        return shared;
    }

    boolean areWaiting() {
        return next != null;
    }

    /// The state for a snapshot is about to be taken.
    synchronized void begin() {
        postpone();
        running = next;
        next = null;
    }

    /// The snapshot was given up. Its requests wait for the next one.
    synchronized void postpone() {
        var waiting = running;
        running = null;
        if (waiting != null) {
            var _ = add().whenComplete((_, failure) -> complete(waiting, failure));
        }
    }

    /// @param failure null if the snapshot is on disk
    synchronized void end(@Nullable Throwable failure) {
        if (running != null) {
            complete(running, failure);
            running = null;
        }
    }

    private static void complete(CompletableFuture<Void> request, @Nullable Throwable failure) {
        if (failure == null) {
            request.complete(null);
        } else {
            request.completeExceptionally(failure);
        }
    }

    synchronized void close() {
        begin();
        end(new IOException(Lifecycle.STOPPED));
        isClosed = true;
    }
}
