package io.minidote.storage;

import io.minidote.state.LogTimes;
import io.minidote.state.TimeMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The [TimeMark]s of a log, in memory and in a file beside it. Timestamps stand in for missing
/// marks, so damage is no error, and the caller may continue after a failed write.
///
/// Any thread may call its methods.
public final class TimeMarks {

    private static final String NAME = "times";

    private static final int CONTENT = 28;
    private static final int RECORD = CONTENT + Integer.BYTES;

    /// From this number on, marks with close times are joined.
    static final int MOST = 1 << 15;

    /// The number of needless records from which on the file may be written anew.
    private static final int SLACK = 1 << 10;

    private final Disk disk;

    // Guarded by this.
    private List<TimeMark> marks = new ArrayList<>();
    private long records;
    private boolean isSynced = true;

    /// Whether the file has all marks, and nothing behind them.
    private boolean isWhole;

    private TimeMarks(Disk disk) {
        this.disk = disk;
    }

    /// Reads the marks, and writes nothing.
    ///
    /// @param appended the number of frames in the log, which a crash may have shortened
    public static TimeMarks open(Disk disk, long appended) throws IOException {
        var opened = new TimeMarks(disk);
        if (disk.list().contains(NAME)) {
            opened.read(disk.read(NAME), appended);
        }
        return opened;
    }

    private synchronized void read(ByteBuffer content, long appended) {
        while (content.remaining() >= RECORD) {
            var record = content.slice(content.position(), RECORD);
            if (record.getInt(CONTENT) != Checksums.of(record.slice(0, CONTENT))) {
                break;
            }
            remember(
                    marks,
                    new TimeMark(
                            record.getLong(),
                            record.getLong(),
                            record.getLong(),
                            record.getInt() == 1));
            records++;
            content.position(content.position() + RECORD);
        }
        isWhole = !content.hasRemaining();
        // Each start has found the end of the log at its time.
        var end = appended;
        for (var i = marks.size() - 1; i >= 0; i--) {
            marks.set(i, marks.get(i).cutTo(end));
            end = marks.get(i).from();
        }
    }

    /// Only the last reading before a break matters.
    private static void remember(List<TimeMark> marks, TimeMark mark) {
        if (!marks.isEmpty() && !mark.isAfterBreak() && isReading(marks.getLast())) {
            marks.removeLast();
        }
        marks.add(mark);
    }

    private static boolean isReading(TimeMark mark) {
        return !mark.hasFrames() && !mark.isAfterBreak();
    }

    /// The mark survives a power loss after the next [#sync]; one after a break does so at once.
    public synchronized void add(TimeMark mark) throws IOException {
        remember(marks, mark);
        if (isWhole) {
            isWhole = false;
            try (var file = disk.open(NAME)) {
                file.write(records * RECORD, bytes(List.of(mark)));
            }
            records++;
            isWhole = true;
            isSynced = false;
        }
        if (mark.isAfterBreak()) {
            sync();
        }
    }

    private static ByteBuffer bytes(List<TimeMark> marks) {
        var bytes = ByteBuffer.allocate(marks.size() * RECORD);
        for (var mark : marks) {
            bytes.putLong(mark.from()).putLong(mark.to()).putLong(mark.millis());
            bytes.putInt(mark.isAfterBreak() ? 1 : 0);
            bytes.putInt(Checksums.of(bytes.slice(bytes.position() - CONTENT, CONTENT)));
        }
        return bytes.flip();
    }

    public LogTimes times() {
        List<TimeMark> all;
        synchronized (this) {
            all = List.copyOf(marks);
        }
        return LogTimes.of(all);
    }

    /// Drops the marks that a pruned log no longer needs, and repeats failed writes.
    ///
    /// @param from the index from which on the log can be replayed
    public synchronized void prune(long from) throws IOException {
        var old = 0;
        while (old < marks.size() && marks.get(old).to() < from) {
            old++;
        }
        var pruned = marks.subList(0, old);
        var readings = List.copyOf(pruned);
        pruned.clear();
        readings.forEach(mark -> remember(pruned, mark.cutTo(mark.from())));
        // Earlier periods tell whether the later ones are right. Each has at most two marks left.
        pruned.subList(0, Math.max(0, pruned.size() - 2 * LogTimes.CANDIDATES)).clear();
        if (marks.size() > MOST) {
            for (var close = 1L; marks.size() > MOST / 2 && close < Integer.MAX_VALUE; close *= 2) {
                marks = joined(marks, close);
            }
        }
        if (!isWhole || records > 2L * marks.size() + SLACK) {
            rewrite();
        }
    }

    /// The frames of joined marks count as shown less than `close` milliseconds too early.
    private static List<TimeMark> joined(List<TimeMark> marks, long close) {
        var fewer = new ArrayList<TimeMark>();
        for (var mark : marks) {
            var last = fewer.isEmpty() ? mark : fewer.getLast();
            if (last != mark
                    && last.hasFrames()
                    && mark.hasFrames()
                    && last.millis() / close == mark.millis() / close) {
                fewer.set(
                        fewer.size() - 1,
                        new TimeMark(last.from(), mark.to(), last.millis(), false));
            } else {
                fewer.add(mark);
            }
        }
        return fewer;
    }

    private void rewrite() throws IOException {
        isWhole = false;
        disk.replace(NAME, bytes(marks));
        records = marks.size();
        isWhole = true;
        isSynced = true;
    }

    /// [#add] waits for it only after a failed write.
    public void sync() throws IOException {
        DiskFile file;
        synchronized (this) {
            if (!isWhole) {
                rewrite();
            }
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
