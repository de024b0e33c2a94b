package io.minidote.cli.init;

/// The request or the folder is unusable, and nothing was written.
public final class InitRefused extends RuntimeException {

    InitRefused(String format, Object... values) {
        super(format.formatted(values));
    }
}
