package io.minidote.sim.model;

import org.jspecify.annotations.Nullable;

/// The database differs from the [Model].
public final class Mismatch extends RuntimeException {

    private static final long serialVersionUID = 1;

    Mismatch(String message, @Nullable Object... values) {
        super(message.formatted(values));
    }
}
