package io.minidote.cli.warmup;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess.Serving;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [SampleLoad] once at a member of a cluster, unless both its clients and its peers
/// write.
///
/// A failover, or the end of an import, brings all clients at once. The JVM has then not linked or
/// compiled their commands, and they would wait for that.
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /// From this number of updates on, clients or peers count as writing.
    private static final long MANY_UPDATES = 100;

    /// With less data, a node is worth the work only if it follows its peers for [#LONG_LOOKS].
    private static final long MUCH_DATA = 128 << 20;

    private static final int LONG_LOOKS = 120;

    /// Clients that return at once go first.
    private static final int LEAST_LOOKS = 5;

    private static final long LEAST_HEAP = 256 << 20;

    private final Node node;
    private final ReplicaId self;
    private final VectorClock atStart;

    /// The number of looks in a row at which the node served with peers and without a state
    /// transfer.
    private int looks;

    private WarmUp(Node node, ReplicaId self) {
        this.node = node;
        this.self = self;
        atStart = node.view().clock();
    }

    /// Watches a node that has read its data, on another thread.
    public static void watch(Node node, ReplicaId self) {
        if (ProcessMemory.BUDGET.size() >= LEAST_HEAP) {
            Thread.ofPlatform()
                    .daemon()
                    .name("minidote-warm-up")
                    .start(new WarmUp(node, self)::run);
        }
    }

    private void run() {
        try {
            do {
                Thread.sleep(LOOK_EVERY);
                if (!isNeeded()) {
                    return;
                }
                var hasPeers = node.view().membership().remaining().size() > 1;
                looks =
                        hasPeers && node.serving() instanceof Serving.Yes && !isTransferring()
                                ? looks + 1
                                : 0;
            } while (!isDue());
            var began = System.nanoTime();
            SampleLoad.run(this::continues);
            LOG.info(
                    "warmed up for clients in {} ms",
                    Duration.ofNanos(System.nanoTime() - began).toMillis());
        } catch (IOException failed) {
            LOG.info("gave up the warm-up for clients: {}", failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits during a state transfer, which needs the processors more.
    private boolean continues() {
        while (isNeeded() && isTransferring()) {
            LockSupport.parkNanos(LOOK_EVERY.toNanos());
        }
        return isNeeded();
    }

    private boolean isTransferring() {
        return node.status().filter(status -> status.states().isActive()).isPresent();
    }

    private boolean isNeeded() {
        return !node.ended().isDone()
                && Math.min(node.answeredUpdates(), remoteUpdates()) < MANY_UPDATES;
    }

    private long remoteUpdates() {
        var now = node.view().clock();
        return now.total() - now.get(self) - (atStart.total() - atStart.get(self));
    }

    private boolean isDue() {
        return (looks >= LEAST_LOOKS && node.view().objects().weight() >= MUCH_DATA
                        || looks >= LONG_LOOKS && remoteUpdates() >= MANY_UPDATES)
                && !node.memoryGuard().isScarce();
    }
}
