package io.minidote.consensus;

import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// A file of checksummed records, each of which is synced before the next is written.
///
/// A record has its length, the checksum of its content, the checksum of these two with its offset,
/// and the content. After each sync an empty record marks the end; the next record overwrites it. A
/// crash can tear only the last write. So a broken record with a valid header anywhere behind it
/// was damaged after its sync.
final class RecordFile implements Closeable {
    static final String NAME = "strong.raft";
    private static final String DRAFT = NAME + ".new";
    private static final int HEADER = 12;

    private final DiskFile file;
    private final long size;
    private long end;

    private RecordFile(DiskFile file, long size, long end) {
        this.file = file;
        this.size = size;
        this.end = end;
    }

    /// Replaces the file in one step by one with a single record and `room` bytes for more.
    static RecordFile replace(Disk disk, Bytes first, long room) throws IOException {
        if (disk.list().contains(DRAFT)) {
            disk.delete(DRAFT);
            disk.sync();
        }
        var size = first.length() + 2L * HEADER + room;
        try (var draft = new RecordFile(disk.create(DRAFT, size), size, 0)) {
            draft.append(first);
        }
        disk.rename(DRAFT, NAME);
        disk.sync();
        return new RecordFile(disk.open(NAME), size, (long) HEADER + first.length());
    }

    boolean hasRoomFor(int length) {
        return end + length + 2L * HEADER <= size;
    }

    void append(Bytes content) throws IOException {
        write(content);
        file.sync();
        end += HEADER + content.length();
        write(Bytes.EMPTY);
    }

    private void write(Bytes content) throws IOException {
        var checksum = checksum(content.asBuffer());
        var record = ByteBuffer.allocate(HEADER + content.length());
        record.putInt(content.length())
                .putInt(checksum)
                .putInt(checksum(end, content.length(), checksum));
        file.write(end, record.put(content.asBuffer()).flip());
    }

    /// Hands each record of the file, if it exists, to `reader`.
    ///
    /// @throws CorruptFile if a synced record is damaged
    static void read(Disk disk, Consumer<Bytes> reader) throws IOException {
        if (!disk.list().contains(NAME)) {
            return;
        }
        ByteBuffer bytes;
        try (var file = disk.open(NAME)) {
            bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, bytes);
        }
        var at = 0;
        for (; isWhole(bytes, at); at += HEADER + bytes.getInt(at)) {
            try {
                reader.accept(Bytes.from(bytes, at + HEADER, bytes.getInt(at)));
            } catch (MalformedBytes malformed) {
                throw damaged(disk, at, String.valueOf(malformed.getMessage()));
            }
        }
        var length = isHeader(bytes, at) ? bytes.getInt(at) : 0;
        if ((long) at + HEADER + length > bytes.limit()) {
            throw damaged(disk, at, "the file has lost its end");
        }
        if (at == 0
                || IntStream.range(at + HEADER + length, bytes.limit())
                        .anyMatch(later -> isHeader(bytes, later))) {
            throw damaged(disk, at, "a synced record has a wrong checksum");
        }
    }

    private static CorruptFile damaged(Disk disk, int at, String why) {
        return new CorruptFile(
                disk.path(NAME),
                at,
                why
                        + "; delete this file, and a majority of the other voters admits the node again");
    }

    private static boolean isWhole(ByteBuffer bytes, int at) {
        return isHeader(bytes, at)
                && bytes.getInt(at) > 0
                && bytes.getInt(at) <= bytes.limit() - at - HEADER
                && bytes.getInt(at + 4) == checksum(bytes.slice(at + HEADER, bytes.getInt(at)));
    }

    private static boolean isHeader(ByteBuffer bytes, int at) {
        return at <= bytes.limit() - HEADER
                && bytes.getInt(at + 8) != 0
                && bytes.getInt(at) >= 0
                && bytes.getInt(at + 8) == checksum(at, bytes.getInt(at), bytes.getInt(at + 4));
    }

    /// Never 0, so that unwritten room holds no header.
    private static int checksum(long offset, int length, int ofContent) {
        var checksum =
                checksum(
                        ByteBuffer.allocate(16)
                                .putLong(offset)
                                .putInt(length)
                                .putInt(ofContent)
                                .flip());
        return checksum == 0 ? 1 : checksum;
    }

    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
