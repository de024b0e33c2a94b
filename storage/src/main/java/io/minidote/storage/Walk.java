package io.minidote.storage;

import io.minidote.base.MalformedBytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// One visit of the frames of all origins in an open log, in the order in which they were appended.
final class Walk {

    private static final int WINDOW = 1 << 20;

    private final long from;
    private final Predicate<Frame> visit;
    private long index;

    /// @param from the index of the first frame
    /// @param visit returns whether to continue
    Walk(long from, Predicate<Frame> visit) {
        this.from = from;
        this.visit = visit;
    }

    /// Returns whether all requested frames were there.
    boolean over(List<Segment> segments) throws IOException {
        var first = segments.size() - 1;
        while (first >= 0 && segments.get(first).header.firstIndex() > from) {
            first--;
        }
        if (first < 0) {
            return false;
        }
        index = segments.get(first).header.firstIndex();
        for (var segment : segments.subList(first, segments.size())) {
            if (segment.header.firstIndex() != index) {
                return false; // a state was taken over in between
            }
            try {
                if (!visit(segment)) {
                    return true;
                }
            } catch (IOException failed) {
                if (segment.isDropped()) {
                    return false;
                }
                throw failed;
            }
        }
        return true;
    }

    /// Visits the frames of a segment. Returns whether to continue with the next one.
    private boolean visit(Segment segment) throws IOException {
        var limit = segment.readable;
        var reader = new FrameGroupReader(segment.file, segment.header, WINDOW);
        var numbered = new ArrayList<ReplicaId>();
        segment.header.origins().forEach(origin -> numbered.add(origin.replica()));
        for (var offset = segment.header.length(); offset < limit; ) {
            var whole = reader.whole(offset, limit, segment.path);
            var cursor = whole.frames();
            try {
                while (cursor.next()) {
                    numbered.addAll(cursor.newcomer());
                    var number = cursor.number() == 0 ? numbered.size() : cursor.number();
                    if (index++ >= from && !visit.test(cursor.frame(numbered.get(number - 1)))) {
                        return false;
                    }
                }
            } catch (MalformedBytes malformed) {
                throw segment.damagedAt(offset, malformed);
            }
            offset = whole.group().end();
        }
        return true;
    }
}
