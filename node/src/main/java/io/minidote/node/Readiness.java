package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.PeerMessage;
import io.minidote.node.report.ComparisonReport;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.runtime.DiskWatch;
import io.minidote.runtime.Loop;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Decides whether clients should avoid a node that serves. For any thread: it needs no turn of the
/// loop, which may be waiting for the disk.
///
/// A full disk is a reason only while a healthy member is reachable. If all disks are full, all
/// nodes still serve reads.
public final class Readiness {
    private static final Duration CHECK_EVERY = Duration.ofMillis(500);

    /// A write or sync of this duration hangs.
    private static final Duration HANGING = Duration.ofSeconds(5);

    /// From this duration on, the node looks for a healthy member.
    private static final Duration SLOW = Duration.ofSeconds(2);

    /// A small disk is often full for a moment, until the log is pruned.
    private static final int CHECKS_UNTIL_FULL = 6;

    /// The time for which an answer of a member counts.
    private static final Duration VALID = Duration.ofSeconds(3);

    /// @param at by [System#nanoTime]
    private record Healthy(String name, String redisAddress, long at) {}

    private final Loop loop;
    private final DiskWatch disk;
    private final String path;
    private final BiConsumer<String, PeerMessage> send;

    /// The latest answers, by the names of the members.
    private final Map<String, Healthy> healthy = new ConcurrentHashMap<>();

    private volatile boolean staysFull;
    private volatile String redisAddress = "";

    /// @param path the folder of the log
    Readiness(Loop loop, DiskWatch disk, String path, BiConsumer<String, PeerMessage> send) {
        this.loop = loop;
        this.disk = disk;
        this.path = path;
        this.send = send;
    }

    /// Sets the `host:port` to which other members may send their Redis clients.
    public void offer(String redisAddress) {
        this.redisAddress = redisAddress;
    }

    /// The reason why this node is not ready, even if it serves.
    public Optional<String> trouble() {
        if (diskHangs()) {
            return Optional.of(
                    "the disk of %s hangs: a write has waited for %d s"
                            .formatted(path, disk.longestWait().toSeconds()));
        }
        if (staysFull && loop.writer().diskFull() && healthyMembers().findAny().isPresent()) {
            return Optional.of(
                    "the disk of %s is full, and another member has room".formatted(path));
        }
        return wrongDataOrClock();
    }

    boolean diskHangs() {
        return disk.longestWait().compareTo(HANGING) >= 0;
    }

    private Optional<String> wrongDataOrClock() {
        return loop.status()
                .flatMap(status ->
                        new ComparisonReport(status)
                                .contradiction()
                                .or(() -> status.clocks().troubleOf(status.self())));
    }

    /// Whether this node is not ready, and its clients have a better one. Any connected member is
    /// better than a hanging disk, also one whose release does not report its health.
    public boolean shouldClientsLeave() {
        if (healthyMembers().findAny().isPresent()) {
            return trouble().isPresent();
        }
        return diskHangs()
                && loop.status().stream()
                        .flatMap(status -> status.peers().stream())
                        .anyMatch(AntiEntropy.PeerState::connected);
    }

    /// The `host:port` of the Redis port of a healthy member: that with the lowest name, so that
    /// all connections of a client move to the same one.
    public Optional<String> substitute() {
        return healthyMembers()
                .filter(member -> !member.redisAddress().isEmpty())
                .min(Comparator.comparing(Healthy::name))
                .map(Healthy::redisAddress);
    }

    private Stream<Healthy> healthyMembers() {
        var now = System.nanoTime();
        return healthy.values().stream().filter(member -> now - member.at() < VALID.toNanos());
    }

    private boolean isHealthy() {
        return !loop.writer().diskFull()
                && disk.longestWait().compareTo(SLOW) < 0
                && trouble().isEmpty();
    }

    void told(String peer, PeerMessage.Health health) {
        if (health.isHealthy()) {
            healthy.put(peer, new Healthy(peer, health.redisAddress(), System.nanoTime()));
            return;
        }
        healthy.remove(peer);
        if (loop.gateway().serving() instanceof Serving.Yes && isHealthy()) {
            send.accept(peer, new PeerMessage.Health(true, redisAddress));
        }
    }

    /// Asks the members while this node is in trouble, and logs changes. Runs until an interrupt.
    void watch() {
        var fullChecks = 0L;
        var wasReady = true;
        try {
            while (true) {
                Thread.sleep(CHECK_EVERY);
                fullChecks = loop.writer().diskFull() ? fullChecks + 1 : 0;
                staysFull = fullChecks >= CHECKS_UNTIL_FULL;
                if (!isHealthy()) {
                    askMembers();
                }
                var trouble = trouble();
                if (trouble.isPresent() || !wasReady) { // again and again, for a new incarnation
                    loop.tell(new Input.Troubled(trouble.isPresent()));
                }
                if (trouble.isEmpty() != wasReady) {
                    wasReady = trouble.isEmpty();
                    trouble.ifPresentOrElse(
                            why -> LOG.warn("this node is not ready: {}", why),
                            () -> LOG.info("this node is ready again"));
                }
            }
        } catch (InterruptedException _) {
            // The node has stopped.
        }
    }

    private void askMembers() {
        loop.status()
                .ifPresent(status -> {
                    for (var member : status.membership().remaining()) {
                        if (!member.equals(status.self())
                                && status.upgrade().acceptedBy(member)
                                        >= PeerMessage.Health.LEVEL) {
                            send.accept(member.name(), new PeerMessage.Health(false, ""));
                        }
                    }
                });
    }
}
