package io.minidote.crdt;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.Stamp;

/// The ranks of the edits of a string. Edits are applied in the order of their ranks, and dots
/// order those of equal rank. So the edits of one replica with one rank stay together.
///
/// - An edit comes after all edits that it has seen, even if a clock is wrong.
/// - An append directly after an edit of its own replica shares that one's rank. So the appends of
///   two replicas are not interleaved.
/// - Every other edit has at least the rank of its time. So the newer one overwrites the older.
/// - The edits of a transaction share the greatest of their ranks: see [Edits#raised].
///
/// Below format level 8, a rank is one more than the highest one that the edit has seen.
///
/// Such an edit precedes a concurrent one of level 8.
final class EditRanks {

    /// The rank of the time 0. Ranks that only count edits stay below it.
    static final long TIMED = 1L << 40;

    /// Ranks are decoded like counters, with a limit far below an overflow.
    static final long HIGHEST = Long.MAX_VALUE / 2;

    /// Each millisecond has room for 16 turns of different replicas.
    static final int TURN_BITS = 4;

    private EditRanks() {}

    static long of(HybridTime time) {
        return TIMED + (time.millis() << TURN_BITS);
    }

    /// The rank at a distance from that of a time. The distance may come from damaged bytes.
    static long of(HybridTime time, long distance) {
        return Math.clamp(of(time) + Math.min(distance, HIGHEST), 1, HIGHEST);
    }

    /// @param last the place of the last edit that the issuer sees
    static long next(Folded last, Edit edit, Stamp stamp) {
        var followsOwn =
                last instanceof Folded.UpTo(var rank, var dot)
                        && rank >= TIMED
                        && dot.replica().equals(stamp.dot().replica());
        if (followsOwn && edit instanceof Edit.Append) {
            return last.rank();
        }
        return Math.clamp(last.rank() + (followsOwn ? 0 : 1), of(stamp.time()), HIGHEST);
    }
}
