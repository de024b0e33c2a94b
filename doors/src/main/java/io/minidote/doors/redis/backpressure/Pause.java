package io.minidote.doors.redis.backpressure;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The time until which CLIENT PAUSE holds back requests.
public final class Pause {

    /// @param until by [System#nanoTime]
    /// @param all whether reads are held back too
    private record Said(long until, boolean all) {
        long left() {
            return Math.max(0, until - System.nanoTime());
        }
    }

    /// The remaining time of a pause without a known end. Its end wakes the clients.
    private static final long UNKNOWN = Duration.ofSeconds(1).toNanos();

    private volatile Optional<Said> said = Optional.empty();

    private CompletableFuture<Boolean> nextEnd = new CompletableFuture<>();

    /// The number of commands that wait for the accepted writes.
    private volatile int holds;

    /// Holds writes back until [#release].
    public synchronized void hold() {
        holds = holds + 1;
    }

    public synchronized void release() {
        holds = holds - 1;
    }

    /// Begins a pause after an event, unless [#end] comes first.
    ///
    /// @return completes in either case
    public synchronized CompletableFuture<Void> beginAfter(
            CompletableFuture<?> event, Duration length, boolean all) {
        var cancelled = nextEnd;
        return CompletableFuture.anyOf(event, cancelled)
                .thenRun(() -> beginUnless(cancelled, length, all));
    }

    /// A present pause is extended, never shortened or restricted.
    private synchronized void beginUnless(
            CompletableFuture<?> cancelled, Duration length, boolean all) {
        if (cancelled.isDone()) {
            return;
        }
        long left = said.map(Said::left).orElse(0L);
        said =
                Optional.of(
                        new Said(
                                System.nanoTime() + Math.max(left, length.toNanos()),
                                all || left > 0 && said.filter(Said::all).isPresent()));
    }

    public synchronized void end() {
        said = Optional.empty();
        var ended = nextEnd;
        nextEnd = new CompletableFuture<>();
        ended.complete(true);
    }

    /// The remaining time of the pause for a request, in nanoseconds; 0 if it may run.
    public long left(boolean writes) {
        if (writes && holds > 0) {
            return UNKNOWN;
        }
        var here = said;
        return here.isPresent() && (writes || here.get().all()) ? here.get().left() : 0;
    }
}
