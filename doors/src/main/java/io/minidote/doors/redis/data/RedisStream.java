package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.StreamCopy;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StreamOperation.Claimed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/// Converts a stream in Redis's format into operations.
final class RedisStream {

    /// The type numbers of streams in RDB files, by release: 5.0, 7.0 and 7.2.
    static final int FIRST = 15;

    static final int SECOND = 19;
    static final int THIRD = 21;

    /// Bits in the flags of an entry.
    private static final long DELETED = 1;

    private static final long SAME_FIELDS = 2;

    private record Pending(long millis, long count) {}

    private final RedisPayload in;
    private final int type;
    private final List<StreamOperation> operations = new ArrayList<>();
    private StreamId previous = StreamId.ZERO;

    private RedisStream(RedisPayload in, int type) {
        this.in = in;
        this.type = type;
    }

    static List<StreamOperation> read(RedisPayload in, int type) {
        var stream = new RedisStream(in, type);
        for (var nodes = in.length(); nodes > 0; nodes--) {
            stream.readNode(RedisPayload.id(in.string()), RedisPayload.listpack(in.string()));
        }
        var size = in.number();
        RedisPayload.require(size == stream.operations.size());
        var last = new StreamId(in.number(), in.number());
        if (type >= SECOND) {
            for (var i = 0; i < 4; i++) {
                in.number(); // the first id and the greatest deleted one
            }
            size = in.number();
        }
        stream.operations.add(new StreamOperation.SetLast(last, OptionalLong.of(size)));
        for (var groups = in.length(); groups > 0; groups--) {
            stream.readGroup(in.string());
        }
        return stream.operations;
    }

    /// Reads entries that are encoded as differences from the first one.
    private void readNode(StreamId first, List<Bytes> packed) {
        var words = packed.iterator();
        var count = next(words) + next(words);
        var fields = new ArrayList<Bytes>();
        for (var left = next(words); left > 0; left--) {
            fields.add(words.next());
        }
        next(words);
        for (; count > 0; count--) {
            var flags = next(words);
            var id = new StreamId(first.millis() + next(words), first.sequence() + next(words));
            var entry = new ArrayList<Bytes>();
            if ((flags & SAME_FIELDS) != 0) {
                for (var field : fields) {
                    entry.add(field);
                    entry.add(words.next());
                }
            } else {
                for (var left = 2 * next(words); left > 0; left--) {
                    entry.add(words.next());
                }
            }
            next(words);
            if ((flags & DELETED) == 0) {
                RedisPayload.require(!entry.isEmpty() && id.compareTo(previous) > 0);
                previous = id;
                operations.add(new StreamOperation.Restore(id, entry));
            }
        }
        RedisPayload.require(!words.hasNext());
    }

    private static long next(Iterator<Bytes> words) {
        return words.next().integer().orElseThrow();
    }

    private void readGroup(Bytes group) {
        var last = new StreamId(in.number(), in.number());
        var read = type >= SECOND ? in.number() : -1; // -1 if Redis does not know it
        operations.addAll(StreamCopy.group(group, last, read >= 0));
        var all = new HashMap<StreamId, Pending>();
        for (var left = in.length(); left > 0; left--) {
            all.put(in.id(), new Pending(in.time(), in.number()));
        }
        for (var consumers = in.length(); consumers > 0; consumers--) {
            var consumer = in.string();
            operations.add(new StreamOperation.CreateConsumer(group, consumer));
            in.time();
            if (type >= THIRD) {
                in.time();
            }
            for (var left = in.length(); left > 0; left--) {
                var id = in.id();
                var pending = all.getOrDefault(id, new Pending(0, 1));
                operations.add(
                        new StreamOperation.Claim(
                                group,
                                consumer,
                                pending.millis(),
                                List.of(new Claimed(id, Math.max(0, pending.count())))));
            }
        }
    }
}
