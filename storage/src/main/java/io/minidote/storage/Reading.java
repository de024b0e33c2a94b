package io.minidote.storage;

import io.minidote.base.MalformedBytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// One read of an origin's frames from the segments of an open log.
final class Reading {

    private static final int WINDOW = 128 << 10;

    private final ReplicaId origin;
    private final List<Frame> frames = new ArrayList<>();
    private long counter;
    private long bytesLeft;

    /// @param counter the first counter of the first frame
    /// @param maxBytes maximum bytes of all frames together, unless the first one is larger
    Reading(ReplicaId origin, long counter, long maxBytes) {
        this.origin = origin;
        this.counter = counter;
        this.bytesLeft = maxBytes;
    }

    List<Frame> from(List<Segment> segments) throws IOException {
        var first = segments.size() - 1;
        while (first >= 0 && !segments.get(first).index(origin).reachesBackTo(counter)) {
            first--;
        }
        if (first >= 0) {
            for (var segment : segments.subList(first, segments.size())) {
                if (!collectUnlessDropped(segment)) {
                    break;
                }
            }
        }
        return frames;
    }

    /// Collects frames of a segment. A segment that is being deleted ends the read, as if it were
    /// gone.
    private boolean collectUnlessDropped(Segment segment) throws IOException {
        try {
            return collect(segment);
        } catch (IOException failed) {
            if (segment.isDropped()) {
                return false;
            }
            throw failed;
        }
    }

    /// Collects the frames that `segment` has. Returns whether frames of the next segment are
    /// needed.
    private boolean collect(Segment segment) throws IOException {
        var limit = segment.readable;
        var index = segment.index(origin);
        if (index.isEmpty()) {
            return true;
        }
        var reader = new FrameGroupReader(segment.file, segment.header, WINDOW);
        var offset = index.offsetFor(counter);
        while (offset < limit) {
            var whole = reader.whole(offset, limit, segment.path);
            if (!collect(segment, whole, index.number())) {
                return false;
            }
            offset = index.from(whole.group().end());
        }
        return true;
    }

    private boolean collect(Segment segment, FrameGroupReader.Found.Whole whole, int number)
            throws CorruptFile {
        var cursor = whole.frames();
        try {
            while (cursor.next()) {
                var mine =
                        cursor.number() == 0
                                ? cursor.newcomer().getFirst().equals(origin)
                                : cursor.number() == number;
                if (!mine || cursor.counter() < counter) {
                    continue;
                }
                if (cursor.counter() > counter
                        || !frames.isEmpty() && cursor.length() > bytesLeft) {
                    return false;
                }
                frames.add(cursor.frame(origin));
                counter += cursor.dots();
                bytesLeft -= cursor.length();
            }
        } catch (MalformedBytes malformed) {
            throw segment.damagedAt(whole.group().offset(), malformed);
        }
        return true;
    }
}
