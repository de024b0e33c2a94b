package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads the groups of one segment, a window of the file at a time. Not thread-safe.
final class FrameGroupReader {

    private final DiskFile file;
    private final SegmentHeader header;
    private final int windowBytes;
    private byte[] window = new byte[0];
    private int windowAt;
    private int windowLength;

    FrameGroupReader(DiskFile file, SegmentHeader header, int windowBytes) {
        this.file = file;
        this.header = header;
        this.windowBytes = windowBytes;
    }

    /// The content of a place where a group may begin.
    sealed interface Found {
        /// @param bytes the buffer with its frames, from `from` to `to`, until the next group is
        ///   read
        record Whole(FrameGroup group, byte[] bytes, int from, int to) implements Found {
            FrameCursor frames() {
                return new FrameCursor(bytes, from, to);
            }
        }

        record Broken(String why) implements Found {}
    }

    /// @param limit the end of the readable part
    Found at(int offset, int limit) throws IOException {
        if (limit - offset < FrameGroup.HEADER) {
            return new Found.Broken("the segment ends here");
        }
        load(offset, FrameGroup.HEADER, limit);
        var decoded =
                FrameGroup.decode(
                        window, offset - windowAt, offset, limit, header.salt(), header.number());
        return switch (decoded) {
            case FrameGroup.Header.Broken(var why) -> new Found.Broken(why);
            case FrameGroup.Header.Valid(var group) -> {
                if (group.end() > limit) {
                    yield new Found.Broken("a group that goes on beyond the end");
                }
                load(offset, group.end() - offset, limit);
                var from = offset - windowAt + FrameGroup.HEADER;
                var computed = Checksums.of(window, from, group.end() - windowAt);
                yield computed == group.payloadChecksum()
                        ? new Found.Whole(group, window, from, from + group.payloadLength())
                        : new Found.Broken(
                                Checksums.differ(
                                        "the group's frames", group.payloadChecksum(), computed));
            }
        };
    }

    /// The group at `offset`, which has been found whole before.
    Found.Whole whole(int offset, int limit, String path) throws IOException {
        return switch (at(offset, limit)) {
            case Found.Whole whole -> whole;
            case Found.Broken(var why) -> throw new CorruptFile(path, offset, why);
        };
    }

    /// Whether the broken group at `offset` has a fault that no crash causes.
    boolean hasChangedByte(int offset) throws IOException {
        var limit = header.size();
        var start = FrameGroup.HEADER + FrameGroup.ALIGNMENT;
        if (limit - offset < start) {
            return false;
        }
        load(offset, start, limit);
        if (!(FrameGroup.decode(
                        window, offset - windowAt, offset, limit, header.salt(), header.number())
                instanceof FrameGroup.Header.Valid(var group))) {
            return ChangedByte.isInHeader(loaded(offset, offset + start), offset);
        }
        return group.end() <= limit
                && ChangedByte.isInFrames(loaded(offset + FrameGroup.HEADER, group.end()), group);
    }

    private ByteBuffer loaded(int from, int to) throws IOException {
        load(from, to - from, header.size());
        return ByteBuffer.wrap(window).slice(from - windowAt, to - from);
    }

    /// The bytes behind the end of the log.
    ///
    /// @param vouched the furthest position that a group in them knew to be synced, or 0
    /// @param by that group, or 0
    /// @param lastByte the position after the last byte that is not zero, or the beginning of the
    ///   search
    record Remains(int vouched, int by, int lastByte) {}

    /// Searches for groups at every possible position from `offset` on.
    Remains remains(int offset) throws IOException {
        var vouched = 0;
        var by = 0;
        var lastByte = offset;
        var at = offset;
        while (at < header.size()) {
            var step = Math.min(windowBytes, header.size() - at);
            load(at, Math.min(step + FrameGroup.HEADER, header.size() - at), header.size());
            var longs = ByteBuffer.wrap(window);
            var from = isZero(at, step) ? at + step : at;
            for (var each = from; each < at + step; each += FrameGroup.ALIGNMENT) {
                var inWindow = each - windowAt;
                if (longs.getLong(inWindow) == 0) {
                    continue;
                }
                lastByte = each + FrameGroup.ALIGNMENT;
                if (each + FrameGroup.HEADER <= header.size()
                        && FrameGroup.mayBeginAt(window, inWindow)
                        && FrameGroup.decode(
                                        window,
                                        inWindow,
                                        each,
                                        header.size(),
                                        header.salt(),
                                        header.number())
                                instanceof FrameGroup.Header.Valid(var group)
                        && group.synced() > vouched) {
                    vouched = group.synced();
                    by = each;
                }
            }
            at += step;
        }
        return new Remains(vouched, by, lastByte);
    }

    /// Whether loaded bytes are all zero, as nearly all behind the end of the log are. The JVM
    /// compares arrays quickly even before it has compiled anything.
    private boolean isZero(int offset, int length) {
        var from = offset - windowAt;
        var to = from + length;
        return window[from] == 0 && Arrays.equals(window, from, to - 1, window, from + 1, to);
    }

    /// Loads the `length` bytes at `offset`, which must exist, into the window.
    private void load(int offset, int length, int limit) throws IOException {
        if (offset >= windowAt && offset + length <= windowAt + windowLength) {
            return;
        }
        var wanted = Math.max(length, Math.min(windowBytes, limit - offset));
        if (window.length < wanted) {
            window = new byte[wanted];
        }
        var read = file.read(offset, ByteBuffer.wrap(window, 0, wanted));
        windowAt = offset;
        windowLength = read;
        if (read < length) {
            throw new IOException("%d bytes read at %d, not %d".formatted(read, offset, length));
        }
    }
}
