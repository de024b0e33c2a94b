package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A message by which members compare their data.
///
/// One member, the _coordinator_, asks; all participants answer. In a _round_ each participant
/// holds one view, and is asked about one range of keys and then about the subranges that differ.
public sealed interface ComparisonMessage {

    /// The same message with other clocks.
    default ComparisonMessage withClocks(UnaryOperator<VectorClock> change) {
        return switch (this) {
            case Hold(var round, var atLeast, var range, var onlySkipped) ->
                    new Hold(round, change.apply(atLeast), range, onlySkipped);
            case Ask(var round, var low, var high, var range, var namesKeys) ->
                    new Ask(round, change.apply(low), change.apply(high), range, namesKeys);
            case Held(var round, var clock) -> new Held(round, change.apply(clock));
            case End _, Sums _, Keys _, Unable _, Found _, AskElsewhere _ -> this;
        };
    }

    /// The keys of all buckets whose places are among the `2^bits` from `from` on.
    record Range(long from, int bits) {
        public static final Range ALL = new Range(0, Integer.SIZE);

        /// [Sums] divides a range into `2^SUBRANGE_BITS` subranges.
        public static final int SUBRANGE_BITS = 6;

        public static final int SUBRANGES = 1 << SUBRANGE_BITS;

        /// One of `2^fewerBits` equal subranges.
        public Range subrange(int index, int fewerBits) {
            return new Range(from + ((long) index << bits - fewerBits), bits - fewerBits);
        }

        /// The index of the one of [#SUBRANGES] subranges that contains a place.
        public int subrangeOf(long place) {
            return (int) ((place - from << SUBRANGE_BITS) >>> bits);
        }

        public boolean contains(long place) {
            return place - from >>> bits == 0;
        }
    }

    /// Begins a round: the receiver holds a view that covers `atLeast`.
    ///
    /// @param onlySkipped whether the round is only about the keys that the round before skipped
    record Hold(long round, VectorClock atLeast, Range range, boolean onlySkipped)
            implements ComparisonMessage {}

    /// Requests checksums of the held view. Keys are skipped if an event changes them that only
    /// some of the views have.
    ///
    /// @param low the events that all views have
    /// @param high the events that any view has
    /// @param namesKeys whether the answer is [Keys] instead of [Sums]
    record Ask(long round, VectorClock low, VectorClock high, Range range, boolean namesKeys)
            implements ComparisonMessage {}

    /// The receiver drops its view.
    record End(long round) implements ComparisonMessage {}

    /// The answer of a participant.
    sealed interface Answer extends ComparisonMessage {
        long round();
    }

    /// The clock of the held view. It also answers a repeated [Ask] whose answer is being computed.
    record Held(long round, VectorClock clock) implements Answer {}

    /// The checksum of each of the [Range#SUBRANGES] subranges of a range.
    ///
    /// @param keys the number of keys in them
    record Sums(long round, Range range, long keys, List<Long> subranges) implements Answer {
        public Sums {
            subranges = List.copyOf(subranges);
        }
    }

    /// The checksum of each key of a range.
    record Keys(long round, Range range, SortedMap<KeyName, Long> keys) implements Answer {
        public Keys {
            keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        }
    }

    /// The sender no longer has the view, or does not remember which keys to skip.
    record Unable(long round) implements Answer {}

    /// The latest findings that the sender knows.
    record Found(Findings findings) implements ComparisonMessage {}

    /// The answer of a contradicted member to a request for its state.
    record AskElsewhere(ReplicaId donor) implements ComparisonMessage {}
}
