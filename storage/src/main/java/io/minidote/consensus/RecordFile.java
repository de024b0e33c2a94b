package io.minidote.consensus;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.storage.Checksums;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// A file of checksummed records. Each appended one is synced before the next is written.
///
/// A record has its length, the checksum of its content, the checksum of these two with its offset,
/// and the content. After each sync an empty record marks the end; the next record overwrites it. A
/// crash can tear only the last write. So a broken record with a valid header anywhere behind it
/// was damaged after its sync.
final class RecordFile implements Closeable {
    static final String NAME = "strong.raft";
    private static final String DRAFT = NAME + ".new";
    private static final int HEADER = 12;

    /// The most bytes of one write, and of one read in a search.
    private static final int STEP = 256 << 10;

    private final DiskFile file;
    private final long size;
    private long end;

    private RecordFile(DiskFile file, long size, long end) {
        this.file = file;
        this.size = size;
        this.end = end;
    }

    /// Replaces the file in one step by one with these records and `room` bytes for more.
    static RecordFile replace(Disk disk, List<? extends ByteWriter> records, long room)
            throws IOException {
        if (disk.list().contains(DRAFT)) {
            disk.delete(DRAFT);
            disk.sync();
        }
        var end = records.stream().mapToLong(each -> HEADER + each.length()).sum();
        var size = end + HEADER + room;
        try (var draft = new RecordFile(disk.create(DRAFT, size), size, 0)) {
            for (var record : records) {
                draft.add(record);
            }
            draft.sync();
        }
        disk.rename(DRAFT, NAME);
        disk.sync();
        return new RecordFile(disk.open(NAME), size, end);
    }

    boolean hasRoomFor(int length) {
        return end + length + 2L * HEADER <= size;
    }

    /// Empties the writer. Its large values are not copied as a whole.
    void append(ByteWriter content) throws IOException {
        add(content);
        sync();
    }

    private void add(ByteWriter content) throws IOException {
        var length = content.length();
        var parts = new ArrayList<ByteBuffer>();
        content.moveTo(parts::add); // they stay valid until its next write
        write(parts, length);
        end += HEADER + length;
    }

    private void sync() throws IOException {
        file.sync();
        write(List.of(), 0);
    }

    private void write(List<ByteBuffer> parts, int length) throws IOException {
        var crc = new CRC32C();
        parts.forEach(part -> crc.update(part.duplicate()));
        var checksum = (int) crc.getValue();
        var step = ByteBuffer.allocate(Math.min(STEP, HEADER + length));
        step.putInt(length).putInt(checksum).putInt(checksum(end, length, checksum));
        var at = end;
        for (var part : parts) {
            while (part.remaining() > step.remaining()) {
                var fitting = part.slice(part.position(), step.remaining());
                part.position(part.position() + fitting.limit());
                file.write(at, step.put(fitting).flip());
                at += step.clear().capacity();
            }
            step.put(part);
        }
        file.write(at, step.flip());
    }

    /// Hands each record of the file, if it exists, to `reader`.
    ///
    /// @throws CorruptFile if a synced record is damaged
    static void read(Disk disk, Consumer<Bytes> reader) throws IOException {
        if (!disk.list().contains(NAME)) {
            return;
        }
        try (var file = disk.open(NAME)) {
            var at = 0L;
            while (true) {
                var header = read(file, at, HEADER);
                var length = isHeader(header, 0, at) ? header.getInt(0) : 0;
                var next = at + HEADER + length;
                if (next > file.size()) {
                    throw damaged(disk, at, "the file has lost its end");
                }
                var content = read(file, at + HEADER, length);
                if (length == 0 || header.getInt(4) != Checksums.of(content)) {
                    if (at == 0 || hasHeader(file, next)) {
                        throw damaged(disk, at, "a synced record has a wrong checksum");
                    }
                    return;
                }
                try {
                    reader.accept(Bytes.owning(content.array()));
                } catch (MalformedBytes malformed) {
                    throw damaged(disk, at, String.valueOf(malformed.getMessage()));
                }
                at = next;
            }
        }
    }

    /// Fewer bytes at the end of the file.
    private static ByteBuffer read(DiskFile file, long at, int length) throws IOException {
        var bytes = ByteBuffer.allocate(length);
        var count = file.read(at, bytes);
        return bytes.position(0).limit(count);
    }

    private static boolean hasHeader(DiskFile file, long from) throws IOException {
        for (var at = from; at < file.size(); at += STEP) {
            var bytes = read(file, at, (int) Math.min(STEP + HEADER, file.size() - at));
            for (var i = 0; i < bytes.limit(); i++) {
                if (isHeader(bytes, i, at + i)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static CorruptFile damaged(Disk disk, long at, String why) {
        return new CorruptFile(
                disk.path(NAME),
                at,
                why
                        + "; delete this file, and a majority of the other voters admits the node again");
    }

    /// @param offset the place of `at` in the file
    private static boolean isHeader(ByteBuffer bytes, int at, long offset) {
        return at <= bytes.limit() - HEADER
                && bytes.getInt(at + 8) != 0
                && bytes.getInt(at) >= 0
                && bytes.getInt(at + 8) == checksum(offset, bytes.getInt(at), bytes.getInt(at + 4));
    }

    /// Never 0, so that unwritten room holds no header.
    private static int checksum(long offset, int length, int ofContent) {
        var header = ByteBuffer.allocate(16).putLong(offset).putInt(length).putInt(ofContent);
        var checksum = Checksums.of(header.flip());
        return checksum == 0 ? 1 : checksum;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
