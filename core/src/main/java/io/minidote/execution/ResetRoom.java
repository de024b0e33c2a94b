package io.minidote.execution;

import java.util.function.LongPredicate;

/// The memory for a reset that names elements, such as incremented or expiring fields.
public final class ResetRoom {

    /// Even a full node has room for this many, so they need no measurement.
    private static final long ALWAYS = 50_000;

    /// The heap for each element while the reset runs.
    private static final long ELEMENT = 512;

    private ResetRoom() {}

    /// @param room whether the process has room for this many more bytes
    public static boolean fits(LongPredicate room, long named) {
        return named <= ALWAYS || room.test(named * ELEMENT);
    }
}
