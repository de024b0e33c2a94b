package io.minidote.state;

/// The limit of the data's weight.
///
/// Updates of clients may let the data grow up to `max`. The reserve beyond that is for necessary
/// growth: removals, which may have to be remembered, and updates of other replicas. Updates that
/// don't let the data grow are never refused.
///
/// @param max `memory.max`, in bytes
/// @param reserve `memory.reserve`, in bytes
/// @param old `limit.old-versions`: maximum memory, in bytes, for old versions that views keep
public record MemoryLimit(long max, long reserve, long old) {

    public static final MemoryLimit NONE = new MemoryLimit(Long.MAX_VALUE / 4, 0);

    /// Without a limit of old versions.
    public MemoryLimit(long max, long reserve) {
        this(max, reserve, Long.MAX_VALUE);
    }

    public MemoryLimit {
        if (max < 1 || reserve < 0 || max + reserve < max) {
            throw new IllegalArgumentException(
                    "memory.max is at least 1 byte and memory.reserve at least 0, not %d and %d"
                            .formatted(max, reserve));
        }
    }

    /// The part of the reserve that restores and imports may use. The same values take slightly
    /// more or less memory at each node, and the data of a full node must fit into an equal one.
    public static long loadMargin(long max, long reserve) {
        return Math.min(max / 8, reserve);
    }

    /// Whether the data may have this weight, including updates of other replicas and the metadata
    /// that removals leave.
    public boolean fits(long weight) {
        return weight <= max + reserve;
    }

    @Override
    public String toString() {
        return "memory.max and memory.reserve (%d + %d)".formatted(max, reserve);
    }
}
