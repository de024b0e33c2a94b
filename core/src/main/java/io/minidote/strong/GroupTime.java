package io.minidote.strong;

import io.minidote.broadcast.Head;
import io.minidote.clock.HybridTime;
import java.time.Duration;

/// The time that decides in an entry which keys have expired: that of the leader's clock.
///
/// The hybrid time follows the fastest member that writes, so it would end locks early. It still
/// stamps the transactions of the group, and times to live count from it. A key therefore lives at
/// least as long as its client has asked.
public final class GroupTime {
    /// The most that this time is behind the stamp of an earlier entry.
    private static final Duration LAG = Duration.ofSeconds(2);

    private final Host host;
    private final Quorum quorum;

    /// An earlier entry may have used this time.
    private HybridTime used = HybridTime.ZERO;

    GroupTime(Host host, Quorum quorum) {
        this.host = host;
        this.quorum = quorum;
    }

    /// The time that the group has passed with its last transaction. No later one extends a life
    /// that has ended by then.
    public static HybridTime passed(Head last) {
        return lagging(last.time());
    }

    private static HybridTime lagging(HybridTime time) {
        return HybridTime.at(time.instant().minus(LAG));
    }

    void leaderChanged() {
        used = host.head(quorum.group).time();
    }

    HybridTime now() {
        var hybrid = host.expiryTime();
        var clock = HybridTime.at(host.clock(quorum.status.leader().orElse(host.self())));
        // A time beyond the hybrid one comes from a clock that was wrong.
        used = clock.max(lagging(hybrid)).max(used.compareTo(hybrid) < 0 ? used : hybrid);
        return used;
    }
}
