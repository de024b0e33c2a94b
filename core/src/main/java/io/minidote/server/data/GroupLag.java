package io.minidote.server.data;

import io.minidote.broadcast.Head;
import io.minidote.clock.HybridTime;
import java.time.Duration;

/// The most that the time of the group of strong keys is behind the stamps of its entries.
public final class GroupLag {

    private static final Duration MOST = Duration.ofSeconds(2);

    private GroupLag() {}

    /// The time that the group has passed with its last transaction. No later one extends a life
    /// that has ended by then.
    public static HybridTime passed(Head last) {
        return behind(last.time());
    }

    public static HybridTime behind(HybridTime stamp) {
        return HybridTime.at(stamp.instant().minus(MOST));
    }
}
