package io.minidote.eviction;

import io.minidote.base.Bytes;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The eviction settings of a node, and the use of its keys. Any thread may call it: reads don't
/// pass the writer, and `CONFIG SET` changes the settings while the node runs.
public final class Eviction {

    /// The reason why an edge has no policy.
    public static final String NOT_AT_EDGE =
            "an edge evicts nothing, because its evictions would delete the keys at all members";

    private static final Bytes FIRST_DATABASE = Bytes.of("0");

    private volatile EvictionPolicy policy = EvictionPolicy.NOEVICTION;
    private volatile long max;
    private volatile long room = Long.MAX_VALUE;
    private volatile boolean isLogFull;
    private volatile boolean isEdge;
    private volatile boolean followsPrimary;
    private volatile Predicate<Bytes> buckets = databases(16);

    /// Null unless the policy depends on the use of keys.
    private volatile @Nullable UseTable uses;

    private volatile long millis;
    private volatile long evicted;

    /// Accepts the buckets that are the first `count` Redis databases.
    public static Predicate<Bytes> databases(int count) {
        return bucket -> {
            var index = bucket.integer().orElse(-1);
            return index >= 0 && index < count;
        };
    }

    public EvictionPolicy policy() {
        return policy;
    }

    /// The policy for the Redis databases. A program may let its node evict only other buckets.
    public EvictionPolicy policyOfDatabases() {
        return isOn() && covers(FIRST_DATABASE) ? policy : EvictionPolicy.NOEVICTION;
    }

    public void policy(EvictionPolicy chosen) {
        if (chosen != policy) {
            uses = chosen.byUse() ? new UseTable(chosen.byFrequency()) : null;
            policy = chosen;
        }
    }

    public void setEdge(boolean isEdge) {
        this.isEdge = isEdge;
    }

    /// Sets whether a near primary serves the clients of this node. Only that one sees which keys
    /// they use, so it evicts first.
    public void setFollowsPrimary(boolean follows) {
        followsPrimary = follows;
    }

    public boolean followsPrimary() {
        return followsPrimary;
    }

    /// The reason why a policy can't be chosen.
    public Optional<String> refusal(EvictionPolicy wanted) {
        return isEdge && wanted != EvictionPolicy.NOEVICTION
                ? Optional.of(NOT_AT_EDGE)
                : Optional.empty();
    }

    public boolean isOn() {
        return policy != EvictionPolicy.NOEVICTION;
    }

    /// Sets `maxmemory`, a limit below `memory.max`; 0 for none.
    public void lowerLimit(long bytes) {
        max = bytes;
    }

    /// Sets the weight for which the process has memory; [Long#MAX_VALUE] if it has enough.
    public void setRoom(long bytes) {
        room = bytes;
    }

    /// Whether the process has no memory for more data.
    public boolean isProcessFull() {
        return room != Long.MAX_VALUE;
    }

    /// Sets whether the log lies in a heap that is full. Then even an overwrite takes memory.
    public void setLogFull(boolean isFull) {
        isLogFull = isFull;
    }

    public boolean isLogFull() {
        return isLogFull;
    }

    /// The limit of the data's weight that is in force.
    public long limit(long memoryMax) {
        var lower = max;
        return Math.min(room, lower == 0 ? memoryMax : Math.min(lower, memoryMax));
    }

    /// Chooses the buckets whose keys may be evicted.
    public void cover(Predicate<Bytes> buckets) {
        this.buckets = buckets;
    }

    public boolean covers(Bytes bucket) {
        return buckets.test(bucket);
    }

    /// Records a client's use of a key.
    public void used(Bytes bucket, Bytes key) {
        var table = uses;
        if (table != null) {
            table.note(UseTable.hash(bucket, key), millis, 0);
        }
    }

    /// Records a change of a key. It raises the frequency only after an idle second, because a door
    /// may have counted the same use.
    public void changed(Bytes bucket, Bytes key) {
        var table = uses;
        if (table != null) {
            table.note(UseTable.hash(bucket, key), millis, 1_000);
        }
    }

    /// The reply of `OBJECT FREQ`.
    public int frequency(Bytes bucket, Bytes key) {
        var table = uses;
        return UseTable.frequency(
                table == null ? 0 : table.find(UseTable.hash(bucket, key)), millis);
    }

    /// Number of keys that this node has evicted.
    public long evicted() {
        return evicted;
    }

    // --- for the writer

    public void setEvicted(long keys) {
        evicted = keys;
    }

    /// Sets the time of the next uses.
    ///
    /// @param millis since any beginning
    public void setTime(long millis) {
        this.millis = millis;
    }

    /// Makes room for the uses of a number of keys.
    void expect(long keys) {
        var table = uses;
        if (table != null) {
            table.grow(keys);
        }
    }

    /// The worth of a key by its use: the lowest is evicted first. It is 0 if the policy ignores
    /// use.
    long worth(long hash) {
        var table = uses;
        return table == null ? 0 : table.worth(hash, millis);
    }

    void forget(long hash) {
        var table = uses;
        if (table != null) {
            table.remove(hash);
        }
    }
}
