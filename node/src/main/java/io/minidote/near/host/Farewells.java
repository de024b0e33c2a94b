package io.minidote.near.host;

import io.minidote.near.NearMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Prepares the cut of a link for a test: both sides take their sessions off it, so that no client
/// loses its connection. Runs on the thread of the election.
///
/// The farewell is said twice. A third member may have sent a session through this node before it
/// heard of the first, and only the peer knows when that session has left.
final class Farewells {

    /// The time for other members to take back the sessions that pass through these two. It follows
    /// the answer, and grows by the time that this took.
    private static final long GRACE_NANOS = Duration.ofMillis(50).toNanos();

    /// An unanswered farewell is given up after this time.
    private static final long LONGEST_NANOS = NearMember.HAND_OVER.toNanos();

    private static final class Cut {
        final String peer;
        final CompletableFuture<Boolean> parted;
        final long began = System.nanoTime();
        int said = 1;
        int answers;
        long graceEnds;

        Cut(String peer, CompletableFuture<Boolean> parted) {
            this.peer = peer;
            this.parted = parted;
        }

        void answered(long now) {
            answers = said;
            graceEnds = now + GRACE_NANOS + (now - began);
        }
    }

    private final HostNode node;
    private final Tunnels tunnels;
    private final List<Cut> cuts = new ArrayList<>();

    /// The peers that await an answer, with the time of their farewell.
    private final Map<String, Long> owed = new TreeMap<>();

    Farewells(HostNode node, Tunnels tunnels) {
        this.node = node;
        this.tunnels = tunnels;
    }

    void begin(String peer, CompletableFuture<Boolean> parted) {
        cuts.add(new Cut(peer, parted));
        var _ = node.send(peer, new NearMessage.Farewell(false));
    }

    void received(String peer, NearMessage.Farewell farewell) {
        if (farewell.isAnswer()) {
            cuts.stream()
                    .filter(cut -> cut.peer.equals(peer))
                    .forEach(cut -> cut.answered(System.nanoTime()));
        } else {
            owed.put(peer, System.nanoTime());
        }
    }

    /// @return whether any farewell is unfinished
    boolean step(long now) {
        owed.entrySet()
                .removeIf(each ->
                        now - each.getValue() > LONGEST_NANOS
                                || isUnused(each.getKey())
                                        && node.send(
                                                each.getKey(), new NearMessage.Farewell(true)));
        for (var cut : cuts) {
            if (cut.answers == 2 && isUnused(cut.peer)) {
                cut.parted.complete(true);
            } else if (cut.said == 1 && cut.answers == 1 && now - cut.graceEnds >= 0) {
                cut.said = 2;
                var _ = node.send(cut.peer, new NearMessage.Farewell(false));
            }
        }
        cuts.removeIf(cut -> cut.parted.isDone());
        return !cuts.isEmpty() || !owed.isEmpty();
    }

    private boolean isUnused(String peer) {
        return tunnels.over(peer).findAny().isEmpty();
    }
}
