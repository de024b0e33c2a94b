package io.minidote.crdt.lanes;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaId;
import java.util.Optional;

/// The id of an entry in a stream, as in Redis: a time and a sequence within it,
/// `1526919030474-55`.
///
/// While no other node can make updates, a replica counts the sequence from 0 within each
/// millisecond, as Redis does. Otherwise the lowest bits of a sequence are a number that belongs to
/// the replica, so that two replicas never generate the same id. A sequence stays below 2⁵³,
/// because JavaScript clients calculate with it.
///
/// @param millis since 1970; unsigned, as is the sequence
public record StreamId(long millis, long sequence) implements Comparable<StreamId>, Weighed {

    public static final StreamId ZERO = new StreamId(0, 0);
    public static final StreamId GREATEST = new StreamId(-1, -1);

    /// Number of bits of a sequence that contain the replica's number.
    private static final int NUMBER_BITS = 32;

    private static final long NUMBER = (1L << NUMBER_BITS) - 1;

    /// The least number of a replica. Sequences with a lesser one were counted, or chosen by
    /// clients.
    private static final long LEAST_NUMBER = 1 << 16;

    private static final long LEAST_UNSAFE_INTEGER = 1L << 53;

    /// @param sequence the default for a text without one
    public static Optional<StreamId> parse(Bytes text, long sequence) {
        if (text.length() > 127) {
            return Optional.empty();
        }
        var words = text.text();
        var dash = words.indexOf('-');
        var millis = number(dash < 0 ? words : words.substring(0, dash));
        var within = dash < 0 ? Optional.of(sequence) : number(words.substring(dash + 1));
        return millis.isPresent() && within.isPresent()
                ? Optional.of(new StreamId(millis.get(), within.get()))
                : Optional.empty();
    }

    /// Parses an unsigned number of 64 bits.
    public static Optional<Long> number(String digits) {
        for (var i = 0; i < digits.length(); i++) {
            if (digits.charAt(i) < '0' || digits.charAt(i) > '9') {
                return Optional.empty();
            }
        }
        try {
            return Optional.of(Long.parseUnsignedLong(digits));
        } catch (NumberFormatException outOfRange) {
            return Optional.empty();
        }
    }

    public StreamId max(StreamId other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /// The next id; empty after the greatest.
    public Optional<StreamId> next() {
        if (sequence != -1) {
            return Optional.of(new StreamId(millis, sequence + 1));
        }
        return millis == -1 ? Optional.empty() : Optional.of(new StreamId(millis + 1, 0));
    }

    /// The previous id; empty before the least.
    public Optional<StreamId> previous() {
        if (sequence != 0) {
            return Optional.of(new StreamId(millis, sequence - 1));
        }
        return millis == 0 ? Optional.empty() : Optional.of(new StreamId(millis - 1, -1));
    }

    /// The id of a new entry: greater than this one, which is the last known one, and not before
    /// `now`. Empty if all ids are used up.
    ///
    /// @param isOnlyWriter whether no other node can be making updates
    public Optional<StreamId> generate(long now, ReplicaId self, boolean isOnlyWriter) {
        if (Long.compareUnsigned(now, millis) > 0) {
            return generateAt(now, self, isOnlyWriter);
        }
        if (isOnlyWriter) {
            return next();
        }
        return generateWithin(self)
                .or(() ->
                        millis == -1
                                ? Optional.empty()
                                : new StreamId(millis + 1, 0).generateWithin(self));
    }

    /// The id of a new entry in a millisecond that a client has chosen. It may be less than this
    /// one.
    public Optional<StreamId> generateAt(long time, ReplicaId self, boolean isOnlyWriter) {
        var order = Long.compareUnsigned(time, millis);
        if (order == 0) {
            return isOnlyWriter && sequence != -1 ? next() : generateWithin(self);
        }
        var first = new StreamId(time, 0);
        return order < 0 || isOnlyWriter ? Optional.of(first) : first.generateWithin(self);
    }

    /// The next id of this millisecond that no other replica generates.
    private Optional<StreamId> generateWithin(ReplicaId self) {
        var candidate = sequence & ~NUMBER | number(self);
        if (Long.compareUnsigned(candidate, sequence) <= 0) {
            candidate += NUMBER + 1;
        }
        return Long.compareUnsigned(candidate, sequence) > 0
                ? Optional.of(new StreamId(millis, candidate))
                : Optional.empty();
    }

    /// Whether the id was generated in a cluster of several members. A client may have chosen such
    /// an id, too.
    public boolean hasNumber() {
        return Long.compareUnsigned(sequence, LEAST_UNSAFE_INTEGER) < 0
                && (sequence & NUMBER) >= LEAST_NUMBER;
    }

    public boolean hasNumberOf(ReplicaId replica) {
        return hasNumber() && (sequence & NUMBER) == number(replica);
    }

    /// Two replicas have the same number with a probability of about one in four thousand million.
    private static long number(ReplicaId replica) {
        var mixed = (replica.incarnation() + replica.name().hashCode()) * 0x9E3779B97F4A7C15L;
        return Math.max(LEAST_NUMBER, (mixed ^ mixed >>> 29) & NUMBER);
    }

    @Override
    public int compareTo(StreamId other) {
        var order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public long weight() {
        return Weighed.object(16);
    }

    @Override
    public String toString() {
        return (millis | sequence) >= 0
                ? millis + "-" + sequence
                : Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
