package io.minidote.doors.redis.statistics;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.eviction.Eviction;
import java.util.List;

/// Records the uses of keys at this door, for `OBJECT IDLETIME` and for eviction. From any thread.
///
/// Keys with certain equal hash bits share the second of their last use. So a key may seem to be
/// used more recently than it was, never less.
public final class KeyUse {

    private static final int BITS = 18;

    /// A constant, because the division of [java.util.concurrent.TimeUnit] shows in each request.
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final long began;

    private final Eviction eviction;
    private final int[] seconds = new int[1 << BITS];

    /// @param began by [System#nanoTime]
    public KeyUse(long began, Eviction eviction) {
        this.began = began;
        this.eviction = eviction;
    }

    /// @param now by [System#nanoTime]
    public void note(Keys keys, Request request, long now) {
        if (keys.movable() != null) {
            for (var key : keys.in(request.from(0)).orElse(List.of())) {
                note(request.bucket(), key, now);
            }
            return;
        }
        for (int i = keys.first(), last = keys.lastOf(request.size());
                i <= last;
                i += keys.step()) {
            note(keys.bucket(request, i), request.word(i), now);
        }
    }

    public void note(Bytes bucket, Bytes key, long now) {
        seconds[place(bucket, key)] = since(now);
        eviction.used(bucket, key);
    }

    /// Some commands do not count as a use, as in Redis.
    public static boolean isUse(Command command) {
        return command.hasKeys() && !command.has(Trait.NO_USE);
    }

    /// The seconds since the last use of a key, or since the door opened.
    public long idle(Bytes bucket, Bytes key, long now) {
        return since(now) - seconds[place(bucket, key)];
    }

    private int since(long now) {
        return (int) ((now - began) / NANOS_PER_SECOND);
    }

    private static int place(Bytes bucket, Bytes key) {
        var hash = (key.hashCode() * 31 + bucket.hashCode()) * 0x9E3779B9;
        return hash >>> 32 - BITS;
    }
}
