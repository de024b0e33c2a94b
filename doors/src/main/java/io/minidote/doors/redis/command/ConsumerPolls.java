package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The times at which consumers of streams last asked this door for entries and got none. Most such
/// polls write nothing, so the stream does not know of them.
///
/// Thread-safe.
public final class ConsumerPolls {

    /// A consumer in a group of the stream at a key.
    public record Consumer(Bytes bucket, Bytes key, Bytes group, Bytes name) {
        public Consumer {
            key = Excerpt.identity(key);
            group = Excerpt.identity(group);
            name = Excerpt.identity(name);
        }
    }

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

    /// Lets the polls of a key's consumers count for those of its copy, if the key is a stream.
    public void copy(Writing writing, Location from, Location to) {
        if (!writing.types(from.bucket(), from.key()).contains(EntryStream.TYPE)) {
            return;
        }
        var stream = writing.read(new Key<>(from.bucket(), from.key(), EntryStream.TYPE));
        for (var group : stream.groupNames()) {
            for (var name : stream.group(group).orElseThrow().consumerNames()) {
                var polled = latest(new Consumer(from.bucket(), from.key(), group, name));
                var copy = new Consumer(to.bucket(), to.key(), group, name);
                if (polled != latest(copy)) {
                    add(copy, polled);
                }
            }
        }
    }
}
