package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import java.util.Collection;
import java.util.List;

/// Answers the pulls of peers from the log, for transactions that no [PeerFeed] brings them.
final class PullAnswers {

    /// Maximum origins that one peer may pull at a time; it requests the others later.
    private static final int MOST_PULLS = 4;

    private final ExchangeLimits limits;
    private final SentBounds sentBounds;
    private final Transit transit;
    private final AntiEntropy.Out out;

    PullAnswers(
            ExchangeLimits limits, SentBounds sentBounds, Transit transit, AntiEntropy.Out out) {
        this.limits = limits;
        this.sentBounds = sentBounds;
        this.transit = transit;
        this.out = out;
    }

    /// Asks the log for the frames; [#send] them next.
    void fetch(PeerExchange peer, PeerMessage.Pull pull) {
        if (transit.maySend(peer.id.name())
                && !isOnItsWay(peer, pull)
                && sentBounds.mayGive(peer.id)
                && peer.pulls.size() < MOST_PULLS
                && peer.pulls.add(pull.origin())) {
            var bytes = (int) limits.windowBytes() / 2;
            out.fetch(new AntiEntropy.Fetch(peer.id, pull.origin(), pull.from(), bytes, true));
        }
    }

    private boolean isOnItsWay(PeerExchange peer, PeerMessage.Pull pull) {
        var answer = peer.answers.get(pull.origin());
        return answer != null
                && pull.from() <= answer.last()
                && !transit.mayRepeat(peer.id.name(), answer.mark());
    }

    void send(PeerExchange peer, ReplicaId origin, Collection<Frame> frames) {
        var portions =
                FrameBatch.of(frames, limits.messageBytes(), counter -> out.runAt(origin, counter));
        if (portions.isEmpty()) {
            out.send(peer.id.name(), new PeerMessage.Updates(origin, List.of(), true));
            return;
        }
        var last = portions.getLast().last();
        sentBounds.gave(peer.id, origin, last);
        peer.answers.put(origin, new PeerExchange.Answer(last, transit.mark()));
        for (var portion : portions) {
            var end = portion.last() == last;
            out.send(
                    peer.id.name(),
                    new PeerMessage.Updates(origin, portion.frames(), end, false, portion.run()));
        }
    }
}
