package io.minidote.crdt;

import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;

/// The bytes in memory of a _plain_ [Expiry]: one given life.
///
/// They end with the time of the update, moved on by the length of the life. So their last eight
/// bytes begin with the deadline, and a start indexes a key without decoding it.
public final class KeptExpiry {
    /// The bits of a hybrid time behind its milliseconds.
    static final int COUNT_BITS = 16;

    private KeptExpiry() {}

    static void write(ReplicaId replica, long counter, long until, long given, CausalWriter out) {
        var length = until - (given >> COUNT_BITS);
        out.writeVarint(counter);
        out.writeSigned(length);
        out.writeReplica(replica);
        out.writeLong(given + (length << COUNT_BITS));
    }

    /// Whether [#deadline] finds the deadline of a key in the bytes of its expiry.
    public static boolean endsWith(Expiry expiry, long deadline) {
        return fits(deadline) && ExpiryType.isPlain(expiry);
    }

    private static boolean fits(long deadline) {
        return deadline > 0 && deadline(deadline << COUNT_BITS) == deadline;
    }

    /// @param end the last eight bytes
    public static long deadline(long end) {
        return end >>> COUNT_BITS;
    }
}
