package io.minidote.near;

/// How well a member would do as the primary, the best first.
public enum Fitness {
    FIT,

    /// It has started or stalled in the last minute.
    SHAKY,

    /// It is not ready, refuses writes, or its writer has been busy for many seconds.
    TROUBLED,

    /// It holds its clients for a stop, a leave or a merge in place.
    STOPPING,

    /// It serves no clients.
    LOADING;

    /// Whether such a member may become the primary, and counts as a copy.
    boolean isAble() {
        return compareTo(TROUBLED) <= 0;
    }

    /// Whether a primary of this fitness hands over to another member.
    boolean yieldsTo(Fitness other) {
        return other.isAble() && compareTo(TROUBLED) >= 0 && compareTo(other) > 0;
    }
}
