package io.minidote.sim.checker;

import java.util.Locale;

/// The ways in which a simulated member is faulty.
public enum MemberFault {

    /// One of its objects changes without an update.
    ALTERED_STATE,

    /// One peer gets another payload under the same dot.
    TWO_PAYLOADS,

    /// One peer is told that it is forgotten.
    FALSE_REPORT,

    /// An effect throws at all peers.
    POISONED_EFFECT,

    /// No peer can decode a frame.
    MALFORMED_FRAME,

    /// It is an entry of its site, and passes no updates on.
    WITHHELD_UPDATES;

    /// As `minidote simulate --faulty` takes it.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
