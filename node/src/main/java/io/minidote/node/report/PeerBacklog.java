package io.minidote.node.report;

import io.minidote.link.LinkStatus;
import io.minidote.replica.Status;
import java.time.Duration;
import java.util.Optional;

/// The data that this node still has to send to a peer.
///
/// @param bytes before compression. The part that has not been queued yet is an estimate
/// @param catchUp the time that they need at the link's recent rate, without further writes; empty
///   while the link is down or carries nothing
public record PeerBacklog(long bytes, Optional<Duration> catchUp) {

    /// A link that needs longer for its backlog is called slow.
    private static final Duration SLOW = Duration.ofSeconds(10);

    public static PeerBacklog of(Status replica, String name, LinkStatus.Peer link) {
        var bytes = link.queuedBytes() + link.line().unfinishedBytes();
        for (var peer : replica.peers()) {
            bytes += peer.replica().name().equals(name) ? peer.unsent() : 0;
        }
        for (var transfer : replica.states().giving()) {
            if (transfer.peer().name().equals(name)) {
                bytes += Math.max(0, transfer.total() - transfer.bytes());
            }
        }
        var rate = link.line().bytesPerSecond();
        var isKnown = link.connected() && (rate > 0 || bytes == 0);
        var time = Duration.ofMillis(1000 * bytes / Math.max(1, rate));
        return new PeerBacklog(bytes, isKnown ? Optional.of(time) : Optional.empty());
    }

    boolean isSlow() {
        return catchUp.filter(time -> time.compareTo(SLOW) > 0).isPresent();
    }
}
