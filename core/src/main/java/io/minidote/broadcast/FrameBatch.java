package io.minidote.broadcast;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongToIntFunction;

/// The frames of one message.
///
/// @param run the mark of the run to which the event before each of them belongs
record FrameBatch(List<Frame> frames, int run) {

    /// Maximum bytes that a frame takes in a message beside its own.
    private static final int FRAME_OVERHEAD = 24;

    /// Divides consecutive frames. A portion ends behind the first frame of a run, so its mark
    /// holds wherever the receiver continues in it.
    ///
    /// @param runAt gives the mark of the run of an event
    static List<FrameBatch> of(Collection<Frame> frames, long mostBytes, LongToIntFunction runAt) {
        var portions = new ArrayList<FrameBatch>();
        var bytes = 0;
        for (var frame : frames) {
            var run = runAt.applyAsInt(frame.first().counter() - 1);
            if (portions.isEmpty()
                    || portions.getLast().run != run
                    || bytes + frame.bytes().length() > mostBytes) {
                portions.add(new FrameBatch(new ArrayList<>(), run));
                bytes = 0;
            }
            portions.getLast().frames.add(frame);
            bytes += frame.bytes().length() + FRAME_OVERHEAD;
        }
        return portions;
    }

    long last() {
        return frames.getLast().last();
    }
}
