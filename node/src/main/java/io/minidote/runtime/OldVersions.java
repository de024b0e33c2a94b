package io.minidote.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Lets the JVM collect garbage when much data is kept for views that may be gone.
///
/// The garbage collector tells which views of the data are gone. It rarely looks at objects that
/// have lived for some seconds, as the view of a snapshot does; so it is asked to. That happens
/// only where it works beside the program (`-XX:+ExplicitGCInvokesConcurrent`, which `minidote`
/// sets): the pause would hurt more than the memory.
final class OldVersions {

    private static final long PAUSE = Duration.ofSeconds(2).toNanos();

    private static final boolean MAY_ASK = mayAsk();

    private static final AtomicLong LATEST = new AtomicLong(System.nanoTime() - PAUSE);

    private OldVersions() {}

    private static boolean mayAsk() {
        try {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption("ExplicitGCInvokesConcurrent")
                    .getValue()
                    .equals("true");
        } catch (RuntimeException | LinkageError _) { // another JVM
            return false;
        }
    }

    /// Asks for a collection, unless that was done a moment ago. Returns at once.
    static void collect() {
        var latest = LATEST.get();
        var now = System.nanoTime();
        if (MAY_ASK && now - latest >= PAUSE && LATEST.compareAndSet(latest, now)) {
            Thread.ofPlatform().daemon().name("minidote-collect").start(System::gc);
        }
    }

    /// The same after a moment, in which the readers of the present view end.
    static void collectSoon() {
        if (MAY_ASK) {
            CompletableFuture.delayedExecutor(PAUSE, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(OldVersions::collect);
        }
    }
}
