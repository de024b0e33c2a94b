package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The frame of a transaction to which requests are still added.
///
/// Each change is encoded once, when it is added, so the length of the frame is known before the
/// change is applied. The bytes are the same as those of [FrameCodec#write] for the finished
/// transaction.
public final class GrowingFrame {

    private static final int[] NO_STARTS = {};

    private final Stamp start;
    private final VectorClock after;
    private final int runs;
    private final Head before;
    private final boolean hasSections;
    private final CausalWriter out;
    private final List<Effect<?, ?, ?>> effects = new ArrayList<>(2);
    private final List<Announcement> announced = new ArrayList<>(0);
    private Optional<RequestRecord> once = Optional.empty();

    /// The places at which the sections after the first begin, and their number.
    private int[] starts = NO_STARTS;

    private int later;

    /// The position of the time and of all that follows it up to the first effect. [#end] inserts
    /// these bytes.
    private int middleAt;

    /// The bytes that the request id, the messages and the starts of sections take there.
    private long listed;

    private int dots;
    private int length;
    private Stamp next;

    /// @param start the stamp of the first change
    /// @param after the clock of the transaction's origin
    /// @param runs see [Tagged#runs]
    /// @param before the origin's transaction just before this one
    /// @param hasSections whether each request gets a section of its own
    /// @param out a writer that is used only for this frame; its earlier content is dropped.
    ///   Effects share their values, so a frame may be far larger than its transaction in memory:
    ///   the writer needs a limit
    public GrowingFrame(
            Stamp start,
            VectorClock after,
            int runs,
            Head before,
            boolean hasSections,
            CausalWriter out) {
        this.start = start;
        this.after = after;
        this.runs = runs;
        this.before = before;
        this.hasSections = hasSections;
        this.out = out;
        next = start;
        out.truncate(0, 0);
    }

    public Dot first() {
        return start.first();
    }

    /// The stamp of the next request's first change.
    public Stamp next() {
        return next;
    }

    /// The place of that change.
    public int dots() {
        return dots;
    }

    public int length() {
        return length;
    }

    /// Adds the changes and messages of a request, unless the frame would be longer than `most`
    /// bytes. A request with an id must be the only one.
    ///
    /// @return the length with the request; [Integer#MAX_VALUE] if that exceeds the limit of the
    ///   writer
    public int add(
            List<Effect<?, ?, ?>> more,
            Optional<RequestRecord> id,
            List<Announcement> messages,
            long most) {
        Invariant.check(
                more.isEmpty() || more.getFirst().offset() >= dots,
                "a request would take a dot of an earlier one in its transaction");
        var earlier = out.length();
        var replicas = out.replicas();
        var isSection = hasSections && dots > 0 && !more.isEmpty();
        var sections = isSection ? later + 1 : later;
        var all =
                listed
                        + length(id, messages)
                        + (isSection ? ByteWriter.length(dots - lastStart()) : 0);
        var needed =
                write(more)
                        + all
                        + ByteWriter.signedLength(time(sections) - before.time().packed())
                        + FrameCodec.lengthOfRuns(runs)
                        + counted(announced.size() + messages.size())
                        + Math.max(1, counted(sections))
                        + ByteWriter.length(effects.size() + more.size());
        if (needed > most) {
            out.truncate(earlier, replicas);
            return (int) Math.min(needed, Integer.MAX_VALUE);
        }
        if (isSection) {
            starts = later < starts.length ? starts : Arrays.copyOf(starts, 2 * later + 16);
            starts[later++] = dots;
        }
        for (var i = 0; i < more.size(); i++) {
            effects.add(more.get(i));
        }
        for (var i = 0; i < messages.size(); i++) {
            announced.add(messages.get(i));
        }
        once = id;
        listed = all;
        length = (int) needed;
        if (dots == 0 || !more.isEmpty()) {
            advance(more.isEmpty() ? 1 : more.getLast().offset() + 1);
        }
        return length;
    }

    /// @return the bytes written so far; [Integer#MAX_VALUE] beyond the limit of the writer
    private long write(List<Effect<?, ?, ?>> more) {
        try {
            if (dots == 0) {
                FrameCodec.writeClocks(start.dot().replica(), after, start.seen(), before, out);
                middleAt = out.length();
            }
            var place = effects.isEmpty() ? 0 : dots;
            for (var i = 0; i < more.size(); i++) {
                FrameCodec.writeEffect(more.get(i), place, out);
                place = more.get(i).offset() + 1;
            }
            return out.length();
        } catch (ByteWriter.TooLong tooLong) {
            return Integer.MAX_VALUE;
        }
    }

    private static long length(Optional<RequestRecord> id, List<Announcement> messages) {
        var length = id.isEmpty() ? 0 : 1 + length(id.get().request()) + length(id.get().answer());
        for (var i = 0; i < messages.size(); i++) {
            length += length(messages.get(i).channel()) + length(messages.get(i).text());
        }
        return length;
    }

    private static long length(Bytes bytes) {
        return (long) ByteWriter.length(bytes.length()) + bytes.length();
    }

    /// The bytes of the kind and the count of a list that is left out if it is empty.
    private static int counted(int count) {
        return count == 0 ? 0 : 1 + ByteWriter.length(count);
    }

    private int lastStart() {
        return later == 0 ? 0 : starts[later - 1];
    }

    private long time(int section) {
        return start.time().packed() + section;
    }

    private void advance(int taken) {
        dots = taken;
        var dot = first().plus(dots);
        next =
                hasSections
                        ? new Stamp(
                                dot,
                                dot,
                                start.seen().with(dot.replica(), dot.counter() - 1),
                                new HybridTime(time(later + 1)))
                        : start.plus(dots);
    }

    public boolean isEmpty() {
        return dots == 0;
    }

    public Tagged<Transaction> transaction() {
        return new Tagged<>(
                first(),
                dots,
                after,
                start.seen(),
                new HybridTime(time(later)),
                runs,
                new Transaction.Changes(
                        effects, once, announced, Sections.beginningAt(starts, later)));
    }

    /// @param whole the result of [#transaction]
    public Frame end(Tagged<Transaction> whole) {
        var middle = new ByteWriter(length - out.length());
        middle.writeSigned(whole.time().packed() - before.time().packed());
        var flag = FrameCodec.writeExtras(runs, once, announced, middle);
        FrameCodec.writeKindOfChanges(whole.payload().sections(), flag, middle);
        middle.writeVarint(effects.size());
        return new Frame(first(), dots, out.toBytes(middleAt, middle.toBytes()));
    }
}
