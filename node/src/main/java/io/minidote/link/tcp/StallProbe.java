package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ends a stalled uplink as soon as its hub answers a hello on a new connection.
///
/// TCP doubles its pause after each lost retry, so it stays silent for seconds after a break has
/// ended. A NAT that has lost its table never passes the old connections again. A hub or a line
/// that is only slow answers the hello late too, and keeps its uplink.
///
/// One thread calls [#watch]. Each call to the hub has a thread of its own.
final class StallProbe {

    /// The least time between the beginnings of two calls.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// A hub that has stood still answers both connections at once, in any order.
    private static final Duration GRACE = Duration.ofMillis(300);

    private record Call(PeerClient line, Thread thread) {}

    private final LocalPeer self;
    private final ConnectionPair pair;
    private final Supplier<PeerClient> connections;
    private volatile @Nullable Call latest;

    /// @param connections makes an unopened connection to the address of the uplink
    StallProbe(LocalPeer self, ConnectionPair pair, Supplier<PeerClient> connections) {
        this.self = self;
        this.pair = pair;
        this.connections = connections;
    }

    /// To be called from time to time.
    void watch() {
        var before = latest;
        if (before != null) {
            var age = System.nanoTime() - before.line().openedAt;
            if (age > handshakeNanos()) {
                before.line().abandon();
            }
            if (before.thread().isAlive() || age < PAUSE.toNanos()) {
                return;
            }
        }
        if (pair.isStalled()) {
            var line = connections.get();
            var name = "link-%s-probe".formatted(self.name());
            latest = new Call(line, Thread.ofVirtual().name(name).start(() -> call(line)));
        }
    }

    private void call(PeerClient line) {
        try {
            greet(line);
            Thread.sleep(GRACE);
            pair.endIfStalledSince(line.openedAt);
        } catch (Exception silent) {
            LOG.debug("{}: no answer from the stalled uplink: {}", self.name(), "" + silent);
        }
    }

    private void greet(PeerClient line) throws Exception {
        try {
            line.introduce("", handshakeNanos());
        } catch (PeerClient.Refused _) {
            // A refusal also shows that the line works.
        } finally {
            line.abandon();
        }
    }

    private long handshakeNanos() {
        return self.options().edgePace().handshake().toNanos();
    }

    /// Gives up a running call.
    void close() {
        var running = latest;
        if (running != null) {
            running.line().abandon();
        }
    }
}
