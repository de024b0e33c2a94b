package io.minidote.storage;

import io.minidote.base.MalformedBytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/// Shows a log or a folder of snapshots to a person. Changes nothing, and continues after damage
/// where that is possible.
///
/// A running node may write, begin segments and prune meanwhile. So anything that looks broken is
/// read once more: a group is written before any later one, and is complete when a later one is
/// visible.
public final class Inspection {

    private static final int WINDOW = 1 << 20;

    private final Disk disk;
    private final Appendable out;
    private final boolean inUse;
    private boolean damaged;

    /// @param disk the folder, such as a [FileDisk#readOnly]
    /// @param inUse whether a node is running on it
    public Inspection(Disk disk, Appendable out, boolean inUse) {
        this.disk = disk;
        this.out = out;
        this.inUse = inUse;
    }

    /// Whether anything shown so far was damaged. An end that a crash has torn is no damage.
    public boolean damaged() {
        return damaged;
    }

    /// Segments, groups and frames, one a line.
    ///
    /// @param content what is in a frame, in one line, or nothing
    public void log(Function<Frame, String> content) throws IOException {
        var names = disk.list().stream().filter(SegmentHeader::isFileName).toList();
        if (names.isEmpty()) {
            line("no log in %s", disk.path("."));
        }
        for (var i = 0; i < names.size(); i++) {
            var next = i + 1 < names.size() ? firstIndex(names.get(i + 1)) : OptionalLong.empty();
            try (var file = disk.open(names.get(i))) {
                segment(names.get(i), file, next, content);
            } catch (NoSuchFileException _) {
                line("%s  was pruned meanwhile", names.get(i));
            }
        }
    }

    /// The number of frames in the log before a segment; empty if its header can't be read.
    private OptionalLong firstIndex(String segment) throws IOException {
        try (var file = disk.open(segment)) {
            var header = SegmentHeader.read(file, disk.path(segment));
            return OptionalLong.of(header.firstIndex() - (header.adopted() ? 1 : 0));
        } catch (CorruptFile | OtherFormat | NoSuchFileException _) {
            return OptionalLong.empty();
        }
    }

    /// @param until the index of the next segment's first frame; empty for the last segment
    private void segment(
            String name, DiskFile file, OptionalLong until, Function<Frame, String> content)
            throws IOException {
        SegmentHeader header;
        try {
            header = SegmentHeader.read(file, disk.path(name));
        } catch (CorruptFile | OtherFormat unreadable) {
            damaged = true;
            line("%s  unreadable: %s", name, String.valueOf(unreadable.getMessage()));
            return;
        }
        line(
                "%s  segment %d, format %d, %d bytes, begins with frame %d%s, at %s",
                name,
                header.number(),
                SegmentHeader.VERSION,
                header.size(),
                header.firstIndex(),
                header.adopted() ? " behind a state taken over" : "",
                header.begun());
        var numbered = new ArrayList<ReplicaId>();
        for (var origin : header.origins()) {
            numbered.add(origin.replica());
            line(
                    "  has %s up to %d, whole from %d",
                    origin.replica(), origin.last(), origin.wholeFrom());
        }
        var offset = header.length();
        var index = header.firstIndex();
        var reader = new FrameGroupReader(file, header, WINDOW);
        while (until.isEmpty() || index < until.getAsLong()) {
            var found = reader.at(offset, header.size());
            if (!isFrames(found)) {
                // Nothing that was read before may hide what has been written since.
                var remains =
                        new FrameGroupReader(file, header, WINDOW).remains(behind(found, offset));
                reader = new FrameGroupReader(file, header, WINDOW);
                found = reader.at(offset, header.size());
                if (!inUse
                        && found instanceof FrameGroupReader.Found.Broken(var why)
                        && remains.vouched() <= offset
                        && until.isEmpty()
                        && reader.hasChangedByte(offset)) {
                    damaged = true;
                    line("  @%d DAMAGED: %s; no crash tears a write like that", offset, why);
                    return;
                }
                if (!isFrames(found)) {
                    end(found, offset, remains, header, until.isEmpty());
                    return;
                }
            }
            var whole = (FrameGroupReader.Found.Whole) found;
            group(whole, numbered, content);
            offset = whole.group().end();
            index += whole.group().frames();
        }
        line("  @%d end, %d bytes free", offset, header.size() - offset);
    }

    private static boolean isFrames(FrameGroupReader.Found found) {
        return found instanceof FrameGroupReader.Found.Whole whole
                && whole.group().kind() == FrameGroup.Kind.FRAMES;
    }

    /// The position after a group, or that of a mark, which the next group overwrites.
    private static int behind(FrameGroupReader.Found found, int offset) {
        return found instanceof FrameGroupReader.Found.Whole whole ? whole.group().end() : offset;
    }

    private void group(
            FrameGroupReader.Found.Whole whole,
            List<ReplicaId> numbered,
            Function<Frame, String> content)
            throws IOException {
        var group = whole.group();
        line(
                "  @%d group of %d frames, %d bytes, synced before %d",
                group.offset(), group.frames(), group.payloadLength(), group.synced());
        var cursor = whole.frames();
        var index = group.index();
        try {
            while (cursor.next()) {
                numbered.addAll(cursor.newcomer());
                var number = cursor.number() == 0 ? numbered.size() : cursor.number();
                if (number > numbered.size()) {
                    throw new MalformedBytes(0, "a replica's number", "" + number);
                }
                var frame = cursor.frame(numbered.get(number - 1));
                var text = content.apply(frame);
                line(
                        "    %d  %s%s  %d bytes%s",
                        index,
                        frame.first(),
                        frame.dots() > 1 ? ".." + frame.last() : "",
                        frame.bytes().length(),
                        text.isEmpty() ? "" : "  " + text);
                index++;
            }
        } catch (MalformedBytes malformed) {
            damaged = true;
            line("    damaged: %s", String.valueOf(malformed.getMessage()));
        }
    }

    /// Shows how the segment ends: cleanly, torn by a crash, or damaged.
    ///
    /// @param found the content at `offset`: a mark, or no complete group
    /// @param remains the bytes behind it, as read before
    private void end(
            FrameGroupReader.Found found,
            int offset,
            FrameGroupReader.Remains remains,
            SegmentHeader header,
            boolean last)
            throws IOException {
        var end = behind(found, offset);
        if (found instanceof FrameGroupReader.Found.Whole whole) {
            var mark = whole.group().kind() == FrameGroup.Kind.OPENED ? "opened" : "closed";
            line("  @%d %s here", offset, mark);
        }
        var why =
                found instanceof FrameGroupReader.Found.Broken(var broken)
                        ? broken
                        : "a group behind the end";
        if (remains.vouched() > end || !last) {
            damaged = true;
            line(
                    "  @%d DAMAGED: %s; %s",
                    end,
                    why,
                    remains.vouched() > end
                            ? "the group at %d knew everything before %d on disk"
                                    .formatted(remains.by(), remains.vouched())
                            : "the next segment goes on behind frames that are missing here");
        } else if (remains.lastByte() <= end) {
            line("  @%d end, %d bytes free", end, header.size() - end);
        } else if (inUse) {
            line("  @%d being written up to %d", end, remains.lastByte());
        } else {
            line("  @%d torn by a crash up to %d: %s", end, remains.lastByte(), why);
        }
    }

    /// Shows the snapshots, the newest first, each checked to its end.
    public void snapshots() throws IOException {
        var snapshots = new ArrayList<String>();
        for (var name : disk.list()) {
            if (SnapshotFormat.isFileName(name)) {
                snapshots.addFirst(name);
            } else {
                line(
                        "%s  %s",
                        name,
                        inUse && name.endsWith(Snapshots.TEMPORARY)
                                ? "being written"
                                : "not a snapshot, or one that was not finished");
            }
        }
        if (snapshots.isEmpty()) {
            line("no snapshots in %s", disk.path("."));
        }
        for (var name : snapshots) {
            try (var file = disk.open(name)) {
                snapshot(name, file);
            } catch (NoSuchFileException _) {
                line("%s  was deleted meanwhile", name);
            }
        }
    }

    private void snapshot(String name, DiskFile file) throws IOException {
        var logIndex = SnapshotFormat.logIndex(name);
        var chunks = 0;
        line("%s  the first %d frames, %d bytes", name, logIndex, file.size());
        try {
            var reader = new SnapshotFormat.Reader(file, disk.path(name), logIndex);
            while (true) {
                var at = reader.position();
                var chunk = reader.next();
                if (chunk.isEmpty()) {
                    break;
                }
                line("  @%d chunk %d, %d bytes", at, chunks, chunk.get().length());
                chunks++;
            }
            line("  whole, %d chunks", chunks);
        } catch (CorruptFile | OtherFormat unreadable) {
            damaged = true;
            line("  DAMAGED: %s", String.valueOf(unreadable.getMessage()));
        }
    }

    private void line(String pattern, Object... values) throws IOException {
        out.append(pattern.formatted(values)).append('\n');
    }
}
