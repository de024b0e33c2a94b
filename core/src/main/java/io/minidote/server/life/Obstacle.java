package io.minidote.server.life;

/// A reason why a replica may not do some [Work]. Of several reasons, the first one here is named.
public enum Obstacle {
    /// The replica has an [Ending].
    ENDED,

    /// That ending is no renewal, so no later incarnation continues the log as it is.
    LOG_ENDED,

    /// The members refuse this node. Its updates would reach none of them.
    EXPELLED,

    /// The replica has begun its own forgetting. That event may never reach a member. So no client
    /// may get a clock with it: all members would refuse that clock.
    LEAVE_ANNOUNCED,

    /// The replica has ended after it had announced its leave, confirmed or not.
    ENDED_BY_LEAVE,

    /// An operator has asked the replica to leave.
    LEAVING,

    /// The check of identity has not passed, and members hear another node under this name.
    NAME_IN_USE,

    /// The members have yet to compare what they have of this replica. It may be a copy.
    UNCHECKED,

    /// The data of this edge is a copy. The updates of peers may depend on events that it lacks.
    COPY,

    /// The published view does not name this replica as a member.
    NOT_JOINED,

    /// No hub is complete, and this one takes edges, to fetch what the hubs have lost.
    AWAITS_EDGE,

    /// The working state does not name this replica as a remaining member.
    NOT_REMAINING,

    /// The archived writes of the node are being reissued.
    REISSUING,

    /// The replica has not caught up since its start.
    STARTING,

    /// The view may lack updates that the members showed at the start or after a freeze.
    CATCHING_UP,

    /// A drain has begun.
    STOPPING,

    /// The node has reported a trouble for which clients should prefer another one.
    TROUBLED;

    @SuppressWarnings("EnumOrdinal") // the bits are neither stored nor sent
    int bit() {
        return 1 << ordinal();
    }

    int bitIf(boolean holds) {
        return holds ? bit() : 0;
    }
}
