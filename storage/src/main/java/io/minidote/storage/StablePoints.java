package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.state.StablePoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The latest [StablePoint]s of a log, in two files beside it. A missing point only makes a replay
/// take more memory, so damage is no error, and the caller may continue after a failed write.
///
/// One thread adds points. Any thread may call [#sync].
public final class StablePoints {

    private static final String NAME = "stable";
    private static final String PREVIOUS = NAME + ".old";

    /// The length of a point, and its checksum.
    private static final int HEADER = 8;

    private final Disk disk;
    private final int fileBytes;

    // Guarded by this. The size is 0 if the next point needs a new file.
    private int size;
    private int end;
    private boolean isSynced = true;

    private StablePoints(Disk disk, int fileBytes) {
        this.disk = disk;
        this.fileBytes = fileBytes;
    }

    /// The points by their number of frames.
    public static Map<Long, StablePoint> read(Disk disk) throws IOException {
        var points = new HashMap<Long, StablePoint>();
        for (var name : List.of(PREVIOUS, NAME)) {
            var _ =
                    scan(
                            content(disk, name),
                            point -> {
                                points.put(point.appends(), point);
                                return true;
                            });
        }
        return points;
    }

    /// Erases the points behind the end of the log, which a crash may have shortened.
    ///
    /// @param appended the number of frames in the log
    /// @param fileBytes the size of a new file
    public static StablePoints open(Disk disk, long appended, int fileBytes) throws IOException {
        var points = new StablePoints(disk, fileBytes);
        for (var name : List.of(PREVIOUS, NAME)) {
            var content = content(disk, name);
            points.size = content.limit();
            points.end = scan(content, point -> point.appends() <= appended);
            var zeros = ByteBuffer.allocate(points.size - points.end);
            if (!content.position(points.end).equals(zeros)) {
                try (var file = disk.open(name)) {
                    file.write(points.end, zeros);
                    file.sync();
                } catch (IOException _) { // on ZFS, overwriting needs room
                    disk.delete(name);
                    disk.sync();
                    points.size = 0;
                }
            }
        }
        return points;
    }

    private static ByteBuffer content(Disk disk, String name) throws IOException {
        return disk.list().contains(name) ? disk.read(name) : ByteBuffer.allocate(0);
    }

    /// @return the position of the first point that is damaged or not accepted
    private static int scan(ByteBuffer content, Predicate<StablePoint> accepts) {
        var at = 0;
        while (at + HEADER < content.limit()) {
            var length = content.getInt(at);
            if (length <= 0
                    || length > content.limit() - at - HEADER
                    || content.getInt(at + 4) != Checksums.of(content.slice(at + HEADER, length))
                    || !accepts.test(StablePoint.of(Bytes.from(content, at + HEADER, length)))) {
                break;
            }
            at += HEADER + length;
        }
        return at;
    }

    /// The point survives a power loss after the next [#sync].
    public synchronized void add(StablePoint point) throws IOException {
        var bytes = point.toBytes();
        var record = ByteBuffer.allocate(HEADER + bytes.length());
        record.putInt(bytes.length()).putInt(Checksums.of(bytes.asBuffer())).put(bytes.asBuffer());
        try {
            if (end + record.limit() > size) {
                beginFile(Math.max(fileBytes, record.limit()));
            }
            try (var file = disk.open(NAME)) {
                file.write(end, record.flip());
            }
            end += record.limit();
            isSynced = false;
        } catch (NoSuchFileException _) {
            size = 0;
        }
    }

    private void beginFile(int bytes) throws IOException {
        if (disk.list().contains(NAME)) {
            sync();
            disk.rename(NAME, PREVIOUS);
        }
        size = 0;
        end = 0;
        disk.create(NAME, bytes).close();
        size = bytes;
        disk.sync();
    }

    /// [#add] does not wait for it.
    public void sync() throws IOException {
        DiskFile file;
        synchronized (this) {
            if (isSynced) {
                return;
            }
            isSynced = true;
            file = disk.open(NAME);
        }
        try (file) {
            file.sync();
        }
    }
}
