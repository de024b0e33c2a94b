package io.minidote.cli;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/// The speed of clients that write in the background of a test.
///
/// They run at full speed while the test waits for them, and a moment longer: the next fault meets
/// the full load. Otherwise they pause between updates, so that starting nodes get a processor.
final class Pace {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private volatile long fastUntil = System.nanoTime();

    /// Lets the clients run at full speed until the condition holds.
    void hurryUntil(Callable<Boolean> condition) {
        fastUntil = System.nanoTime() + SOON.toNanos();
        try {
            await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(condition);
        } finally {
            fastUntil = System.nanoTime() + MOMENT.toNanos();
        }
    }

    /// A client calls this after each update.
    void keep() {
        if (System.nanoTime() - fastUntil > 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
