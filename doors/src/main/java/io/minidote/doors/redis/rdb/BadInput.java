package io.minidote.doors.redis.rdb;

/// Bytes that are not in the format of Redis. The message has the place and the cause.
public final class BadInput extends RuntimeException {
    private static final long serialVersionUID = 1;

    BadInput(String message) {
        super(message, null, false, false);
    }
}
