package io.minidote.doors.redis.statistics;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import java.util.concurrent.ThreadLocalRandom;

/// The time and frequency of uses of keys at this door, for OBJECT and for eviction. From any
/// thread.
///
/// Keys with certain equal hash bits share an entry. So a key may seem to be used more recently or
/// more often than it was, never less. An entry has the second of the last use and, in its lowest
/// byte, a frequency as in Redis: it grows with the logarithm of the uses, and shrinks by one in
/// each idle minute.
public final class KeyUse {

    private static final int FEW_PLACES = 1 << 18;

    /// The number of entries while eviction depends on the use of keys.
    private static final int MANY_PLACES = 1 << 22;

    /// The frequency of a key that is used for the first time.
    private static final int NEW = 5;

    private static final int MOST = 255;
    private static final int GROWTH = 10;

    /// A constant, because the division of [java.util.concurrent.TimeUnit] shows in each request.
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final long began;

    /// If two threads write an entry at the same time, one of the uses is lost.
    private volatile int[] places = new int[FEW_PLACES];

    /// Whether frequencies are needed.
    private volatile boolean counts;

    /// @param began by [System#nanoTime]
    public KeyUse(long began) {
        this.began = began;
    }

    /// Changes the number of entries. All recorded uses are lost.
    ///
    /// @param exact whether eviction depends on the use of keys
    /// @param frequency whether it depends on the frequency
    public void beExact(boolean exact, boolean frequency) {
        counts = frequency;
        var wanted = exact ? MANY_PLACES : FEW_PLACES;
        if (places.length != wanted) {
            places = new int[wanted];
        }
    }

    /// @param now by [System#nanoTime]
    public void note(Command.Keys keys, Request request, long now) {
        var last = keys.last() < 0 ? request.size() + keys.last() : keys.last();
        for (var i = keys.first(); i <= last && i < request.size(); i += keys.step()) {
            note(request.bucket(), request.word(i), now);
        }
    }

    public void note(Bytes bucket, Bytes key, long now) {
        var all = places;
        var place = place(bucket, key, all.length);
        var frequency = counts ? frequency(all[place], now) : NEW;
        if (counts && frequency < MOST) {
            var more = Math.max(0, frequency - NEW) * GROWTH + 1;
            frequency += ThreadLocalRandom.current().nextInt(more) == 0 ? 1 : 0;
        }
        all[place] =
                since(now) << 8 | frequency; // no read before: a write does not wait for memory
    }

    /// Some commands do not count as a use, as in Redis.
    public static boolean isUse(Command command) {
        return switch (command.name()) {
            case "exists",
                    "type",
                    "ttl",
                    "pttl",
                    "expiretime",
                    "pexpiretime",
                    "memory|usage",
                    "object|encoding",
                    "object|freq",
                    "object|idletime",
                    "object|refcount",
                    "debug|object" ->
                    false;
            default -> command.keys().first() > 0;
        };
    }

    /// The seconds since the last use of a key, or since the door opened.
    public long idle(Bytes bucket, Bytes key, long now) {
        return since(now) - (at(bucket, key) >>> 8);
    }

    public int frequency(Bytes bucket, Bytes key, long now) {
        return frequency(at(bucket, key), now);
    }

    private int frequency(int used, long now) {
        if (used == 0) {
            return NEW;
        }
        var minutes = (since(now) - (used >>> 8)) / 60;
        return Math.max(0, (used & MOST) - minutes);
    }

    private int at(Bytes bucket, Bytes key) {
        var all = places;
        return all[place(bucket, key, all.length)];
    }

    private int since(long now) {
        return (int) ((now - began) / NANOS_PER_SECOND);
    }

    private static int place(Bytes bucket, Bytes key, int places) {
        var hash = (key.hashCode() * 31 + bucket.hashCode()) * 0x9E3779B9;
        return hash >>> 32 - Integer.numberOfTrailingZeros(places);
    }
}
