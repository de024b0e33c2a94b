package io.minidote.runtime;

import io.minidote.link.HeapShortage;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Notices that the whole process has stood still: by a signal, a paused machine, or the garbage
/// collector. A thread notes the time regularly. After a stall, any thread that runs first finds
/// the gap.
final class StallWatch {
    private static final Duration EVERY = Duration.ofMillis(500);
    private static final long STALL_NANOS = Duration.ofMillis(1_500).toNanos();

    private final Consumer<Duration> listener;
    private volatile long noted;
    private volatile @Nullable Thread thread;

    /// @param listener gets the length of a stall before any [#check] returns
    StallWatch(Consumer<Duration> listener) {
        this.listener = listener;
    }

    /// Has no effect while it runs.
    void start(String node) {
        if (thread == null) {
            noted = System.nanoTime();
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .name(RuntimeOptions.thread(node, "stalls"))
                            .start(HeapShortage.outlasting(this::run));
        }
    }

    void stop() {
        var running = thread;
        thread = null;
        if (running != null) {
            running.interrupt();
        }
    }

    /// @param now by [System#nanoTime]
    void check(long now) {
        if (thread != null && now - noted > STALL_NANOS) {
            note(now);
        }
    }

    private synchronized void note(long now) {
        var gap = now - noted;
        if (gap > STALL_NANOS) {
            listener.accept(Duration.ofNanos(gap));
        }
        if (gap > 0) {
            noted = now;
        }
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(EVERY);
                note(System.nanoTime());
            }
        } catch (InterruptedException _) {
            // The node has stopped, or has no other member any more.
        }
    }
}
