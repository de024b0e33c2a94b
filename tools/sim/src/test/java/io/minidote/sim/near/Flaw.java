package io.minidote.sim.near;

/// A rule that the simulated hubs break on purpose. The product has no switch for any of them.
enum Flaw {
    NONE,

    /// A reply waits for no copy.
    NO_COPY,

    /// A wait for a copy never expires.
    ENDLESS_WAIT,

    /// Greetings lose their clocks, so a claimant fetches no data.
    NO_CLOCKS,

    /// Greetings never offer a way round a cut link.
    NO_FORWARDING,

    /// Greetings hide that a claim has followers.
    NO_FOLLOWERS,

    /// A door ignores the end of the lease.
    NO_LEASE,

    /// A follower answers reads itself.
    LOCAL_READS,

    /// A write with an unknown result is sent again.
    RESENDS,

    /// A stopping hub does not hand over.
    NO_HAND_OVER,

    /// A start does not know the near hubs of the one before.
    NOT_STORED,

    /// Each round trip is measured as zero.
    NO_DISTANCE
}
