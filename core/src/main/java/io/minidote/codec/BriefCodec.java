package io.minidote.codec;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Expansion;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalReader.Following;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.util.Optional;
import java.util.function.Function;

/// The brief form of a transaction, for messages only. Its clock consists of its direct
/// dependencies; the others follow from them.
///
/// The receiver restores the whole [Frame] at once, with the same bytes as at its origin. So logs,
/// states and answers to a pull never contain the brief form.
public final class BriefCodec {

    private BriefCodec() {}

    /// @param before the origin's transaction just before this one
    /// @param direct the dots that imply everything in the transaction's `after` that is not in
    ///   `before`
    /// @param past the `after` of each of these dots
    public static Frame write(
            Tagged<Transaction> tagged,
            Head before,
            VectorClock direct,
            Function<Dot, VectorClock> past) {
        var out = new CausalWriter(128);
        var older = !tagged.seen().equals(tagged.after());
        out.writeVarint(2L * direct.size() + (older ? 1 : 0));
        out.writeFollowing(base(tagged.first(), before), direct, past);
        if (older) {
            out.writeClockWithin(tagged.after(), tagged.seen());
        }
        out.writeSigned(tagged.time().packed() - before.time().packed());
        FrameCodec.writePayload(tagged.runs(), tagged.payload(), out);
        return new Frame(tagged.first(), tagged.dots(), out.toBytes());
    }

    /// @param before the transaction of the same origin that ends just before the frame
    /// @param past the `after` of a dot, as far as it is known here
    public static Decoded<Expansion> expand(
            Frame brief, Head before, Function<Dot, Optional<VectorClock>> past) {
        return Decoded.of(
                new CausalReader(brief.bytes()),
                in -> {
                    var head = (int) in.readVarint(2L * in.remaining() + 1, "a number of dots");
                    var base = base(brief.first(), before);
                    return switch (in.readFollowing(head / 2, base, past)) {
                        case Following.Lacks(var dot) -> {
                            in.readRaw(in.remaining());
                            yield new Expansion.Lacks(dot);
                        }
                        case Following.Clock(var after) -> {
                            FrameCodec.checkFollows(in, brief, before, after);
                            var seen = head % 2 == 0 ? after : in.readClockWithin(after);
                            var time = FrameCodec.readTime(in, before.time());
                            var tagged = FrameCodec.readBehindTime(brief, after, seen, time, in);
                            yield new Expansion.Whole(FrameCodec.write(tagged, before));
                        }
                    };
                });
    }

    private static VectorClock base(Dot first, Head before) {
        return before.after().with(first.replica(), before.counter());
    }
}
