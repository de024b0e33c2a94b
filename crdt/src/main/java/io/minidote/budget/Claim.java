package io.minidote.budget;

/// A purpose of memory. As the process fills, they are refused in about this order.
public enum Claim {
    /// A merge while clients are served. The data of clients grows up to the same limit.
    MERGE,
    /// Caches and background jobs. They get only the room in which no update waits.
    BACKGROUND,
    /// A merge while nothing else runs. All data fits that a node with this memory has accepted.
    MERGE_IN_PLACE,
    /// The work of a request, which soon ends. It may use the margin.
    REQUEST
}
