package io.minidote.storage;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Reads one chunk of a snapshot in pieces. Damage shows before its last piece is returned.
final class ChunkCursor {

    private final DiskFile file;
    private final String path;
    private final int number;
    private final SnapshotFormat.Extent extent;
    private final CRC32C crc;
    private int done;

    ChunkCursor(DiskFile file, String path, int number, SnapshotFormat.Extent extent) {
        this.file = file;
        this.path = path;
        this.number = number;
        this.extent = extent;
        crc = Checksums.beginningWith(number);
    }

    boolean hasNext() {
        return done < extent.length();
    }

    Bytes next(int most) throws IOException {
        var piece = new byte[Math.min(most, extent.length() - done)];
        file.read(extent.start() + done, ByteBuffer.wrap(piece));
        crc.update(piece);
        done += piece.length;
        if (!hasNext() && (int) crc.getValue() != extent.checksum()) {
            throw new CorruptFile(
                    path,
                    extent.start(),
                    Checksums.differ("chunk " + number, extent.checksum(), (int) crc.getValue()));
        }
        if (!hasNext()) {
            PageCache.dropBehind(file, extent.start() - SnapshotFormat.CHUNK_HEADER, extent.end());
        }
        return Bytes.owning(piece);
    }
}
