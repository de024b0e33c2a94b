package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The times at which consumers of streams last asked this door for entries and got none. Most such
/// polls write nothing, so the stream does not know of them.
///
/// Thread-safe.
public final class ConsumerPolls {

    /// A consumer in a group of the stream at a key.
    public record Consumer(Bytes bucket, Bytes key, Bytes group, Bytes name) {}

    private final int most;
    private final SequencedMap<Consumer, Long> times = new LinkedHashMap<>();

    /// @param most maximum number of remembered consumers; the oldest poll is dropped first
    public ConsumerPolls(int most) {
        this.most = most;
    }

    public synchronized void add(Consumer consumer, long millis) {
        times.putLast(consumer, millis);
        if (times.size() > most) {
            times.pollFirstEntry();
        }
    }

    /// In milliseconds since 1970; 0 if no poll is remembered.
    public synchronized long latest(Consumer consumer) {
        return times.getOrDefault(consumer, 0L);
    }
}
