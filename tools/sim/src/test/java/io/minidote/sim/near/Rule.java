package io.minidote.sim.near;

/// The rules that [Clients] and [Group] check.
enum Rule {
    /// P17: no two `INCR` get the same reply.
    UNIQUE_REPLIES,

    /// P17: a command sees each write that was acknowledged before it began.
    FRESH_READS,

    /// P17: each acknowledged write reaches all hubs.
    NOTHING_LOST,

    /// P17: a write runs at most once.
    NOTHING_TWICE,

    /// A group has one primary after its faults, and no change without a cause.
    PRIMARY_RESTS,

    /// Each hub counts exactly the hubs of its site as members.
    GROUPS_AGREE,

    /// Planned stops, test cuts and faults of followers cause no error at other hubs.
    STOP_IS_SILENT,

    BOUNDED_WAITS
}
