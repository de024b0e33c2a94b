package io.minidote.migration.importing;

import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RdbValue;

/// The limits of a node.
///
/// @param word maximum bytes of a value
/// @param transaction maximum bytes of the items in one request
/// @param memory `memory.max`
record Capacity(int word, long transaction, int databases, long memory) {

    /// The default settings, with unlimited memory.
    public static final Capacity USUAL =
            new Capacity(Limits.DEFAULT.bulk(), Limits.DEFAULT.query(), 16, Long.MAX_VALUE);

    /// The weight of a usual transaction. The node passes over its keys several times, so they must
    /// fit into the processor's cache.
    long batch() {
        return Math.min(32 << 10, transaction / 8);
    }

    /// The limits that both nodes keep.
    Capacity least(Capacity other) {
        return new Capacity(
                Math.min(word, other.word),
                Math.min(transaction, other.transaction),
                Math.min(databases, other.databases),
                Math.min(memory, other.memory));
    }

    RdbValue.Sizes sizes() {
        return new RdbValue.Sizes(word, Math.min(64 << 10, transaction / 16));
    }

    CommandReader commands(RdbInput in, long database) {
        return new CommandReader(in, database, word, transaction);
    }
}
