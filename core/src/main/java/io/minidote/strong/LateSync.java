package io.minidote.strong;

import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.state.View;
import java.util.List;

/// The rule by which a node answers a strong write after one sync, that of the Raft log.
///
/// A committed transaction is on the disks of a majority, and a replica that loses it gets it
/// again. So it counts as persisted once it is written. The operation log is synced before anything
/// relies on this replica's own copy: a report, a snapshot, or the release of entries.
public final class LateSync {
    /// With fewer members, the loss of one needs a restart of the group, which drops the Raft log.
    private static final int LEAST_MEMBERS = 3;

    private LateSync() {}

    /// Whether these frames need no sync yet.
    public static boolean allows(List<Frame> frames, View published) {
        var group = published.strong().group();
        return group.isPresent()
                && published.membership().remaining().size() >= LEAST_MEMBERS
                && frames.stream().allMatch(frame -> frame.first().replica().equals(group.get()));
    }

    /// Whether such frames must be synced before this action.
    public static boolean precedes(Action action) {
        return switch (action) {
            case Action.Append _,
                    Action.Publish _,
                    Action.Reply _,
                    Action.Tell _,
                    Action.Announce _,
                    Action.Notify _,
                    Action.Propose _ ->
                    false;
            case Action.Send(_, var envelope) ->
                    !(envelope.message() instanceof PeerMessage.Strong);
            default -> true;
        };
    }
}
