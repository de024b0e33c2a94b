package io.minidote.strong;

import io.minidote.clock.HybridTime;
import io.minidote.server.data.GroupLag;

/// The time that decides in an entry which keys have expired: that of the leader's clock.
///
/// The hybrid time follows the fastest member that writes, so it would end locks early. It still
/// stamps the transactions of the group, and times to live count from it. A key therefore lives at
/// least as long as its client has asked.
///
/// The stamps of the group can thus be ahead of its decisions. So it reports a time that is 2 s
/// earlier than its last stamp.
final class GroupTime {

    private final Host host;
    private final Quorum quorum;

    /// An earlier entry may have used this time.
    private HybridTime used = HybridTime.ZERO;

    GroupTime(Host host, Quorum quorum) {
        this.host = host;
        this.quorum = quorum;
    }

    void leaderChanged() {
        used = host.head(quorum.group).time();
    }

    HybridTime now() {
        var hybrid = host.expiryTime();
        var clock = HybridTime.at(host.clock(quorum.status.leader().orElse(host.self())));
        // A time beyond the hybrid one comes from a clock that was wrong.
        used = clock.max(GroupLag.behind(hybrid)).max(used.compareTo(hybrid) < 0 ? used : hybrid);
        return used;
    }
}
