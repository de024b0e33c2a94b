package io.minidote.limit;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import io.minidote.state.ReservedBuckets;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// At most `most` rights in each window of time, for all replicas together. Windows begin at the
/// multiples of their length since 1970. Limits that differ in any component count separately.
///
/// @param millis the length of a window
public record Limit(Location name, long most, long millis) {

    /// Has a map for each window in use, which expires after it. Keys of this bucket are not
    /// evicted.
    public static final Bytes BUCKET = ReservedBuckets.LIMITS;

    /// The greatest limit and window; sums of these don't overflow.
    private static final long GREATEST = 1_000_000_000_000_000L;

    /// @throws IllegalArgumentException if a number is out of range
    public Limit {
        check("a limit", most, 1, GREATEST);
        check("the milliseconds of a window", millis, 1, GREATEST);
    }

    private static void check(String what, long value, long least, long greatest) {
        if (value < least || value > greatest) {
            throw new IllegalArgumentException(
                    "%s must be from %d to %d, not %d".formatted(what, least, greatest, value));
        }
    }

    /// A request that takes `cost` rights or none. Its result is an [Allowance]. A cost of 0 only
    /// reads.
    ///
    /// @throws IllegalArgumentException if the cost is negative, or above the limit
    public Intent take(long cost) {
        check("the cost", cost, 0, most);
        Intent taking = writing -> take(writing, cost);
        return cost == 0 ? taking.reading() : taking;
    }

    private Intent.Outcome take(Writing writing, long cost) {
        var shareholder = writing.conditions().shareholder();
        if (shareholder == null) {
            return new Intent.Outcome.Refused(
                    "a limit can't be used in an interactive transaction or together with strong keys: use it before them");
        }
        var now = writing.time().millis();
        var window = new Window(this, now - now % millis);
        var ledger = new Ledger(writing, shareholder, window);
        var remaining = ledger.remaining();
        var lacking = cost - ledger.available();
        var reset = window.end() - now;
        var retry = lacking > 0 ? reset : 0;
        if (lacking <= 0) {
            ledger.use(cost);
            remaining -= cost;
        } else if (cost <= remaining) {
            ledger.ask(lacking, now - window.start());
            retry = Math.min(reset, Ledger.ASK_MILLIS);
        }
        var refusal = ledger.refusal();
        return refusal != null
                ? new Intent.Outcome.Refused(refusal)
                : new Intent.Outcome.Done(
                        new Allowance(
                                lacking <= 0,
                                remaining,
                                Duration.ofMillis(retry),
                                Duration.ofMillis(reset),
                                Instant.ofEpochMilli(window.start())));
    }

    /// @param start in milliseconds since 1970
    public record Window(Limit limit, long start) {

        long end() {
            return start + limit.millis;
        }

        /// The key of its [Ledger].
        public Location location() {
            var out = new ByteWriter();
            out.writeBytes(limit.name.bucket());
            out.writeBytes(limit.name.key());
            out.writeVarint(limit.most - 1);
            out.writeVarint(limit.millis - 1);
            out.writeVarint(start);
            return new Location(BUCKET, out.toBytes());
        }

        /// Null if the key is not that of a window.
        public static @Nullable Window of(Bytes key) {
            return Decoded.of(
                                    key,
                                    in ->
                                            new Window(
                                                    new Limit(
                                                            new Location(
                                                                    in.readBytes(), in.readBytes()),
                                                            in.readVarint(GREATEST - 1, "a limit")
                                                                    + 1,
                                                            in.readVarint(GREATEST - 1, "a length")
                                                                    + 1),
                                                    in.readVarint(GREATEST, "a time")))
                            instanceof Decoded.Value<Window>(var window)
                    ? window
                    : null;
        }
    }

    /// The slot by which any key is routed, or [Slots#NONE]. A window has the slot of its limit.
    public static int routingSlot(Location at) {
        if (!at.bucket().equals(BUCKET)) {
            return Slots.of(at.bucket(), at.key());
        }
        var window = Window.of(at.key());
        return window == null ? Slots.NONE : Slots.of(window.limit().name().key());
    }
}
