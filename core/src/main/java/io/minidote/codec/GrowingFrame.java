package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Stamp;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The frame of a transaction to which changes are still added.
///
/// Each change is encoded once, when it is added, so the length of the frame is known before the
/// change is applied. The bytes are the same as those of [FrameCodec#write] for the finished
/// transaction.
public final class GrowingFrame {

    private final Stamp start;
    private final VectorClock after;
    private final Head before;
    private final CausalWriter out;

    private final List<Effect<?, ?, ?>> effects = new ArrayList<>(2);
    private Optional<RequestRecord> once = Optional.empty();
    private List<Announcement> announced = List.of();

    /// The position of the number of changes.
    private int countAt;

    private int dots;

    /// @param start the stamp of the first change
    /// @param after the clock of the transaction's origin
    /// @param before the origin's transaction just before this one
    /// @param out a writer that is used only for this frame; its earlier content is dropped.
    ///   Effects share their values, so a frame may be far larger than its transaction in memory:
    ///   the writer needs a limit
    public GrowingFrame(Stamp start, VectorClock after, Head before, CausalWriter out) {
        this.start = start;
        this.after = after;
        this.before = before;
        this.out = out;
        out.truncate(0, 0);
    }

    /// The stamp of the next change.
    public Stamp next() {
        return dots == 0
                ? start
                : new Stamp(start.first().plus(dots), start.first(), start.seen(), start.time());
    }

    /// Adds the changes of a request, unless the frame would be longer than `most` bytes. Only the
    /// first request may have an id or messages.
    ///
    /// @return the length with the request; [Integer#MAX_VALUE] if that exceeds the limit of the
    ///   writer
    public int add(
            List<Effect<?, ?, ?>> more,
            Optional<RequestRecord> once,
            List<Announcement> announced,
            long most) {
        var earlier = out.length();
        var replicas = out.replicas();
        var next = dots;
        int length;
        try {
            if (dots == 0) {
                begin(once, announced);
            }
            for (var i = 0; i < more.size(); i++) {
                FrameCodec.writeEffect(more.get(i), next, out);
                next = more.get(i).offset() + 1;
            }
            var count = effects.size() + more.size();
            length = out.length() + (count < 1 << 7 ? 1 : count < 1 << 14 ? 2 : 3);
        } catch (ByteWriter.TooLong tooLong) {
            length = Integer.MAX_VALUE;
        }
        if (length > most) {
            out.truncate(earlier, replicas);
        } else {
            for (var i = 0; i < more.size(); i++) {
                effects.add(more.get(i));
            }
            dots = Math.max(1, next);
        }
        return length;
    }

    private void begin(Optional<RequestRecord> once, List<Announcement> announced) {
        this.once = once;
        this.announced = announced;
        FrameCodec.writeClocks(
                start.dot().replica(), after, start.seen(), start.time(), before, out);
        FrameCodec.writeExtras(once, announced, out);
        out.writeByte(FrameCodec.CHANGES);
        countAt = out.length();
    }

    public boolean isEmpty() {
        return dots == 0;
    }

    public Tagged<Transaction> transaction() {
        return new Tagged<>(
                start.first(),
                dots,
                after,
                start.seen(),
                start.time(),
                new Transaction.Changes(effects, once, announced));
    }

    public Frame end() {
        return new Frame(start.first(), dots, out.toBytes(countAt, effects.size()));
    }
}
