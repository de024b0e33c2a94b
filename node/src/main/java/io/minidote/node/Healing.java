package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.runtime.Readable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/// The wait for peers whose links have just been healed: until they are reachable, and both sides
/// have applied what the other one had.
///
/// A peer has what this node had when it says so. This node has what the peer had when it covers
/// the first clock that the peer reports after the healing.
final class Healing {

    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    private final Node node;
    private final SortedSet<String> behind;
    private final Duration timeout;
    private final long began = System.nanoTime();

    /// What this node had when the links were healed.
    private final VectorClock had;

    /// What each peer had.
    private final Map<String, VectorClock> theirs = new TreeMap<>();

    /// @param peers the names of those whose links have been healed
    Healing(Node node, Collection<String> peers, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
        behind = new TreeSet<>(peers);
        had = node.view().clock();
    }

    /// Blocks until nothing is lacking, the timeout has passed, or the node stops.
    ///
    /// @return what to add to the answer: nothing, or what is still lacking
    String await() {
        while (true) {
            var passed = Duration.ofNanos(System.nanoTime() - began);
            switch (node.askAndWait(Input.Inspect::new)) {
                case Response.Inspected(var status) -> note(status, passed);
                case Response.Stopped(var why) -> {
                    return "; " + why;
                }
                default -> {} // too busy to say
            }
            if (behind.isEmpty()) {
                return "";
            }
            if (passed.compareTo(timeout) >= 0) {
                return "; after %s these are not up to date yet: %s"
                        .formatted(Readable.time(timeout), String.join(", ", behind));
            }
            LockSupport.parkNanos(LOOK_EVERY.toNanos());
        }
    }

    private void note(Status status, Duration passed) {
        var hubs = names(status.membership().hubs());
        var together = behind.stream().filter(peer -> isTogether(peer, status, passed)).toList();
        behind.removeIf(together::contains);
        // An edge talks to one hub only, and to its site.
        if (node.configuration().isEdge() && together.stream().anyMatch(hubs::contains)) {
            behind.retainAll(names(status.membership().siteOf(status.self())));
        }
    }

    private static List<String> names(Collection<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::name).toList();
    }

    private boolean isTogether(String name, Status status, Duration passed) {
        for (var peer : status.peers()) {
            if (peer.replica().name().equals(name)
                    && peer.connected()
                    && peer.reportedAgo().filter(ago -> ago.compareTo(passed) < 0).isPresent()) {
                theirs.putIfAbsent(name, peer.clock());
                return peer.clock().covers(had) && status.persisted().covers(theirs.get(name));
            }
        }
        return false;
    }
}
