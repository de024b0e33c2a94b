package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.data.SetAlgebra.Rule;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.function.Supplier;

/// The limit of the commands that write stored data anew: `RENAME`, `COPY`, `MOVE`, `SWAPDB` and
/// those that store a result.
public final class CopyLimit {

    /// The maximum weight of a copy, as `MEMORY USAGE` counts it.
    static final long MOST = 1_536L << 20;

    private CopyLimit() {}

    /// Makes a copy of this weight, or refuses it before the work.
    public static Answer copy(Writing writing, long weight, Supplier<Answer> work) {
        if (weight > MOST) {
            return Answer.error(
                    "the data to copy takes %d bytes, but a copy takes at most %d: copy it in pieces"
                            .formatted(weight, MOST));
        }

        writing.copies(weight);
        return work.get();
    }

    /// The weight of a key.
    public static long weight(Writing writing, Bytes bucket, Bytes key) {
        var weight = 0L;
        for (var type : writing.types(bucket, key)) {
            weight += writing.read(new Key<>(bucket, key, type)).weight();
        }
        return weight;
    }

    /// The most that a combination of keys can weigh.
    public static long weight(Writing writing, Bytes bucket, List<Bytes> keys, Rule rule) {
        var weights = keys.stream().distinct().mapToLong(key -> weight(writing, bucket, key));
        return switch (rule) {
            case UNION -> weights.sum();
            case INTER -> weights.min().orElse(0);
            case DIFF -> weights.findFirst().orElse(0);
        };
    }
}
