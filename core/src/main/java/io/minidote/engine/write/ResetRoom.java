package io.minidote.engine.write;

import io.minidote.store.Layout;

/// The memory for a reset that names elements, such as incremented or expiring fields.
public final class ResetRoom {

    /// Even a full node has room for this many, so they need no measurement.
    private static final long ALWAYS = 50_000;

    /// The heap for each element while the reset runs.
    private static final long ELEMENT = 512;

    private ResetRoom() {}

    public static boolean fits(Layout layout, long named) {
        return named <= ALWAYS || layout.fits().test(named * ELEMENT);
    }
}
