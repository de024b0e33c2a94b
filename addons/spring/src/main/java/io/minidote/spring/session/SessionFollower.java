package io.minidote.spring.session;

import io.minidote.api.NotDone;
import io.minidote.spring.store.Store;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that keeps the events and the index up to date with the stored sessions.
final class SessionFollower {

    private static final Duration TICK = Duration.ofSeconds(1);

    /// The time for which a stop waits for a listener.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(SessionFollower.class);

    private final Store store;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile @Nullable Thread thread;

    SessionFollower(Store store) {
        this.store = store;
    }

    /// The first round learns the existing sessions, which get no event. If the node serves, that
    /// round precedes the first request.
    void start(SessionEvents events, UserIndex users) {
        if (store.serves()) {
            round(events, users, true);
        }
        var started =
                Thread.ofPlatform()
                        .daemon()
                        .name("minidote-sessions")
                        .unstarted(() -> run(events, users));
        thread = started;
        started.start();
    }

    boolean isRunning() {
        return thread != null;
    }

    void wake() {
        wakeUps.release();
    }

    private void run(SessionEvents events, UserIndex users) {
        var nextTick = System.nanoTime();
        while (Thread.currentThread().equals(thread) && !store.hasStopped()) {
            var ticks = System.nanoTime() - nextTick >= 0;
            if (ticks) {
                nextTick = System.nanoTime() + TICK.toNanos();
            }
            if (store.serves()) {
                round(events, users, ticks);
            }
            pause(nextTick - System.nanoTime());
        }
    }

    private void pause(long nanos) {
        try {
            var _ = wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException byListener) {
            // Only a stop ends this thread.
        }
        wakeUps.drainPermits();
    }

    private static void round(SessionEvents events, UserIndex users, boolean ticks) {
        try {
            if (ticks) {
                events.tick();
            }
            events.follow();
            if (ticks) {
                users.tend();
            }
        } catch (NotDone refused) {
            LOG.debug("the events of sessions are late: {}", refused.getMessage());
        } catch (RuntimeException failed) {
            LOG.error("the events of sessions are late", failed);
        }
    }

    void stop() {
        var running = thread;
        thread = null;
        if (running != null) {
            wake();
            try {
                var _ = running.join(PATIENCE);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
