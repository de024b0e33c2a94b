package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.crdt.Sequence.Hook;
import io.minidote.crdt.Sequence.Side;
import java.util.Optional;

/// An insert at an end of a packed or empty [Sequence] that is stable at once, as at a lone
/// replica.
///
/// @param bytes contain the runs before the insert, from `start` to their end
/// @param runs the number of these runs
/// @param size the number of elements after the insert
public record PushSplice(
        Sequence.Effect.Insert effect, boolean isFirst, Bytes bytes, int start, int runs, int size)
        implements Splice {

    /// Upper bound of the bytes of a run beside its element.
    private static final int MOST_AROUND = 32;

    private static final Hook ROOT = new Hook(Optional.empty(), Side.RIGHT, 1);

    /// The first insert; empty unless it is a push of one short element.
    public static Optional<PushSplice> begin(Sequence.Operation.Insert insert) {
        var effect = new Sequence.Effect.Insert(ROOT, insert.elements());
        return fits(insert, 0)
                ? Optional.of(new PushSplice(effect, true, Bytes.EMPTY, 0, 0, 1))
                : Optional.empty();
    }

    /// A later insert; also empty if it continues the last run.
    ///
    /// @param in a packed state, which ends with the input
    public static Optional<PushSplice> find(
            Sequence.Operation.Insert insert, Dot dot, CausalReader in) {
        if (!fits(insert, in.remaining())) {
            return Optional.empty();
        }
        var runs = PackedRuns.read(in).orElseThrow();
        var isFirst = insert.index() == 0;
        if (!isFirst
                && runs.last()
                        .isFollowedBy(true, in.numbers().find(dot.replica()), dot.counter(), 0)) {
            return Optional.empty();
        }
        var effect =
                new Sequence.Effect.Insert(isFirst ? runs.front() : runs.back(), insert.elements());
        return Optional.of(
                new PushSplice(
                        effect, isFirst, in.all(), runs.start(), runs.count(), runs.size() + 1));
    }

    private static boolean fits(Sequence.Operation.Insert insert, int length) {
        return (insert.index() == 0 || insert.index() == -1)
                && insert.elements().size() == 1
                && insert.elements().joined().length()
                        <= PackedEntries.MOST_BYTES - MOST_AROUND - length;
    }

    @Override
    public DataType<?, ?, ?> type() {
        return Sequence.TYPE;
    }

    @Override
    public void write(Stamp stamp, CausalWriter out) {
        var place = isFirst ? start : bytes.length();
        out.writeVarint(runs + 1);
        out.writeRaw(bytes, start, place);
        SequenceType.writeStable(out, stamp.dot());
        effect.elements().write(out);
        out.writeRaw(bytes, place, bytes.length());
    }
}
