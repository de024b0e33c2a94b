package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.SliceContent;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;

/// Encodes a [SliceContent]. Each clock is written as the difference to the one before, and the
/// first as that to a _base_: the end of the previous slice.
public final class SliceCodec {

    private SliceCodec() {}

    /// @param base `since` covers it
    public static Bytes write(SliceContent slice, VectorClock base) {
        var out = new CausalWriter();
        out.writeClockSince(base, slice.since(), null);
        out.writeVarint(slice.steps().size());
        var clock = slice.since();
        for (var step : slice.steps()) {
            var tagged = step.tagged();
            var before = clock.join(step.before());
            out.writeClockSince(clock, before, null);
            writeOrigin(tagged.first().replica(), before, out);
            out.writeVarint(tagged.dots() - 1L);
            out.writeClockWithin(before, tagged.after());
            out.writeClockWithin(tagged.after(), tagged.seen());
            out.writeTime(tagged.time());
            out.writeSigned(tagged.runs());
            out.writeBytes(tagged.payload());
            clock = before.with(tagged.last());
        }
        out.writeClockSince(clock, slice.upTo(), null);
        slice.runs().forEach(out::writeVarint);
        return out.toBytes();
    }

    private static void writeOrigin(ReplicaId origin, VectorClock clock, CausalWriter out) {
        var place = clock.replicas().indexOf(origin);
        out.writeVarint(place + 1L);
        if (place < 0) {
            out.writeReplica(origin);
        }
    }

    public static Decoded<SliceContent> read(Bytes bytes, VectorClock base) {
        return Decoded.of(new CausalReader(bytes), in -> read(in, base));
    }

    private static SliceContent read(CausalReader in, VectorClock base) {
        var since = in.readClockSince(base);
        var steps = new ArrayList<SliceContent.Step>();
        var clock = since;
        for (var left = in.readCount("steps"); left > 0; left--) {
            var before = in.readClockSince(clock);
            var tagged = readTagged(in, before);
            steps.add(new SliceContent.Step(before, tagged));
            clock = before.with(tagged.last());
        }
        var upTo = in.readClockSince(clock);
        var runs = new ArrayList<Integer>();
        for (var left = since.lacking(upTo).size(); left > 0; left--) {
            runs.add((int) in.readVarint(Integer.MAX_VALUE, "the mark of a run"));
        }
        return new SliceContent(since, steps, upTo, runs);
    }

    private static Tagged<Bytes> readTagged(CausalReader in, VectorClock before) {
        var place = (int) in.readVarint(before.size(), "a place in the clock");
        var origin = place == 0 ? in.readReplica() : before.replicas().get(place - 1);
        var counter = before.get(origin);
        var dots = 1 + (int) in.readVarint(Frame.MAX_DOTS_IN_PARTS - 1L, "a number of dots");
        var after = in.readClockWithin(before);
        in.require(after.get(origin) == counter, "the earlier events of the origin");
        var seen = in.readClockWithin(after);
        var time = in.readTime();
        var runs = in.readSigned();
        in.require(runs >= Tagged.FILTERED && runs <= Integer.MAX_VALUE, "the mark of runs");
        return new Tagged<>(
                new Dot(origin, counter + 1), dots, after, seen, time, (int) runs, in.readBytes());
    }
}
