package io.minidote.strong;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An entry of the group's log: consecutive transactions of the group, which count together or not
/// at all.
///
/// @param frames at least one
/// @param after the events of other origins that they depend on
public record GroupEntry(List<Frame> frames, VectorClock after) {
    /// The fence: an entry counts only if it was made on the result of all entries that counted
    /// before it.
    ///
    /// @param last the last counter of these entries; 0 if there is none
    /// @return the last counter of this entry if it counts, otherwise `last`
    public static long fence(long last, Bytes entry) {
        var in = new ByteReader(entry);
        return in.readVarint() == last ? in.readVarint() : last;
    }

    /// The last counter of the group in the state on which it was made.
    public long base() {
        return frames.getFirst().first().counter() - 1;
    }

    public long last() {
        return frames.getLast().last();
    }

    /// The form in which an edge with a scope offers it. That edge may have skipped the group's
    /// latest transaction, so the bytes must not build on it.
    GroupEntry detached(Head own) {
        return rewritten(own, bareHead()).orElseThrow();
    }

    /// The usual form of a [#detached] entry. Empty if it is malformed, or has not seen all that
    /// the group's latest transaction has seen.
    Optional<GroupEntry> attached(Head head) {
        return rewritten(bareHead(), head);
    }

    private Head bareHead() {
        return new Head(base(), VectorClock.EMPTY, HybridTime.ZERO);
    }

    private Optional<GroupEntry> rewritten(Head from, Head to) {
        if (!(FrameCodec.read(frames.getFirst(), from)
                        instanceof Decoded.Value<Tagged<Transaction>>(var first)
                && first.after().covers(to.after()))) {
            return Optional.empty();
        }
        var all = new ArrayList<>(frames);
        all.set(0, FrameCodec.write(first, to));
        return Optional.of(new GroupEntry(all, after));
    }

    public Bytes bytes() {
        var out = new CausalWriter();
        out.writeVarint(base());
        out.writeVarint(last());
        out.writeClock(after);
        for (var frame : frames) {
            out.writeVarint(frame.dots() - 1L);
            out.writeBytes(frame.bytes());
        }
        return out.toBytes();
    }

    public static Decoded<GroupEntry> read(ReplicaId group, Bytes bytes) {
        return Decoded.of(
                new CausalReader(bytes),
                in -> {
                    var counter = in.readVarint(Long.MAX_VALUE / 2, "a counter");
                    var last = in.readCounter();
                    var after = in.readClock();
                    var frames = new ArrayList<Frame>();
                    do {
                        var dots = 1 + (int) in.readVarint(Frame.MAX_DOTS - 1L, "a number of dots");
                        frames.add(new Frame(new Dot(group, counter + 1), dots, in.readBytes()));
                        counter += dots;
                    } while (counter < last);
                    return new GroupEntry(frames, after);
                });
    }
}
