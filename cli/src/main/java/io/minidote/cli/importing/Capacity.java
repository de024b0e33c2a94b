package io.minidote.cli.importing;

import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RdbValue;

/// The limits of a node.
///
/// @param word maximum bytes of a value
/// @param transaction maximum bytes of the items in one request
/// @param memory `memory.max`
public record Capacity(int word, long transaction, int databases, long memory) {

    /// The default settings, with unlimited memory.
    public static final Capacity USUAL =
            new Capacity(Limits.DEFAULT.bulk(), Limits.DEFAULT.query(), 16, Long.MAX_VALUE);

    /// The weight of a usual transaction. The node serves no other update while it applies one.
    long batch() {
        return Math.min(128 << 10, transaction / 8);
    }

    RdbValue.Sizes sizes() {
        return new RdbValue.Sizes(word, batch() / 2);
    }

    CommandReader commands(RdbInput in, long database) {
        return new CommandReader(in, database, word, transaction);
    }
}
