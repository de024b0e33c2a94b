package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import java.util.Optional;

/// A [StringValue] that consists of integer increments of a few replicas, none of them undone,
/// after one more increment.
///
/// Nearly all counters are like this. An increment decodes the total of its own replica, and copies
/// the bytes of the others.
///
/// @param bytes the state before the increment; its totals begin at `start`
/// @param from the new total replaces the bytes from here up to `to`
/// @param origins the number of replicas that have incremented it
/// @param first see [OriginTotals.Entry]
/// @param last see [OriginTotals.Entry]
/// @param total the sum of the increments of `origin`
/// @param sum the value that clients see
public record PlainCounter(
        Bytes bytes,
        int start,
        int from,
        int to,
        int origins,
        ReplicaId origin,
        long first,
        long last,
        long total,
        long sum) {

    private static final int MOST_REPLICAS = 16;

    /// The bytes behind the totals: there are no edits.
    private static final Bytes END = Bytes.owning(new byte[] {0});

    /// Upper bound of the memory that an increment adds to a state.
    public static final long MOST_WEIGHT = Weighed.object(64) + Weighed.object(28) + 64;

    /// The counter after its first increment.
    public static PlainCounter begin(long n, Dot dot) {
        return new PlainCounter(END, 0, 0, 0, 1, dot.replica(), dot.counter(), dot.counter(), n, n);
    }

    /// The counter after another increment; empty if it is not plain any more, or if a sum takes
    /// more than 64 bits.
    ///
    /// @param in the state of a string that is a plain counter, which ends with the input
    public static Optional<PlainCounter> plus(CausalReader in, long n, Dot dot) {
        var _ = in.skip(0); // assignments
        var origins = (int) in.readVarint();
        var start = in.position();
        var from = start;
        var to = start;
        var first = dot.counter();
        var last = first;
        var total = 0L;
        var sum = 0L;
        for (var i = 0; i < origins; i++) {
            var order = in.readReplica().compareTo(dot.replica());
            if (order == 0) {
                first = in.readVarint();
                last = Math.max(last, first + in.readVarint());
            } else {
                in.skipVarints(2);
            }
            var each = Codes.readSmall(in, (int) in.readVarint());
            var _ = in.skip(0); // increments that are undone
            if (overflows(sum, each)) {
                return Optional.empty();
            }
            sum += each;
            total = order == 0 ? each : total;
            from = order < 0 ? in.position() : from;
            to = order <= 0 ? in.position() : to;
        }
        origins += from == to ? 1 : 0;
        return origins > MOST_REPLICAS || overflows(total, n) || overflows(sum, n)
                ? Optional.empty()
                : Optional.of(
                        new PlainCounter(
                                in.all(),
                                start,
                                from,
                                to,
                                origins,
                                dot.replica(),
                                first,
                                last,
                                total + n,
                                sum + n));
    }

    private static boolean overflows(long a, long b) {
        return ((a ^ a + b) & (b ^ a + b)) < 0;
    }

    /// Whether the increment is the first one of its replica.
    public boolean begins() {
        return from == to;
    }

    static boolean is(StringValue string) {
        var totals = string.adjusted().totals();
        if (string.edits() != Edits.NONE
                || !string.adjusted().assigned().isEmpty()
                || totals.isEmpty()
                || totals.entries().size() > MOST_REPLICAS) {
            return false;
        }
        for (var entry : totals.entries()) {
            if (entry.undone() != OriginTotals.Undone.NOTHING || !(entry.total() instanceof Long)) {
                return false;
            }
        }
        return true;
    }

    /// Writes it in the format of a string.
    ///
    /// @param out has the same numbers for replicas as [#bytes]
    public void write(CausalWriter out) {
        out.writeVarint(0); // assignments
        out.writeVarint(origins);
        out.writeRaw(bytes, start, from);
        out.writeReplica(origin);
        out.writeVarint(first);
        out.writeVarint(last - first);
        Codes.writeSmall(out, total);
        out.writeVarint(0); // increments that are undone
        out.writeRaw(bytes, to, bytes.length());
    }
}
