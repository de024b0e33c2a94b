package io.minidote.storage;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.codec.SavedCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// The bytes of a snapshot: a header, chunks, and a footer that counts them.
final class SnapshotFormat {

    static final int VERSION = 1;

    private static final Bytes MAGIC = Bytes.of("MDOTSNAP");
    static final int HEADER = 24;
    static final int CHUNK_HEADER = 16;
    static final int FOOTER = 32;

    /// A chunk up to this length is joined with its header, which saves a write.
    private static final int LONGEST_COPIED = 64 << 10;

    private static final int CHUNK = 'C' << 24 | 'H' << 16 | 'N' << 8 | 'K';
    private static final int END = 'D' << 24 | 'O' << 16 | 'N' << 8 | 'E';

    private static final String PREFIX = "snapshot-";
    private static final String SUFFIX = ".snap";

    private SnapshotFormat() {}

    static String fileName(long logIndex) {
        return PREFIX + "%019d".formatted(logIndex) + SUFFIX;
    }

    static boolean isFileName(String name) {
        return name.matches(PREFIX + "[0-9]{19}" + SUFFIX)
                && name.compareTo(fileName(Long.MAX_VALUE)) <= 0;
    }

    static long logIndex(String fileName) {
        return Long.parseLong(fileName, PREFIX.length(), PREFIX.length() + 19, 10);
    }

    /// The checksum of a chunk. It includes its number, so that exchanged chunks are detected.
    private static int checksum(long number, ByteBuffer chunk) {
        var crc = Checksums.beginningWith(number);
        crc.update(chunk);
        return (int) crc.getValue();
    }

    private static int checksum(ByteWriter writer) {
        return Checksums.of(writer.toArray(), 0, writer.length());
    }

    /// The place of a chunk's content in its file.
    record Extent(long start, int length, int checksum) {
        long end() {
            return start + length;
        }
    }

    /// The chunk at a position, if its header is undamaged and it ends within `size`.
    static Optional<Extent> extentAt(DiskFile file, long position, long size) throws IOException {
        return checked(file, position, CHUNK_HEADER, CHUNK)
                .map(header ->
                        new Extent(position + CHUNK_HEADER, header.readInt(), header.readInt()))
                .filter(chunk -> chunk.length() >= 0 && chunk.end() <= size);
    }

    /// Whether an undamaged footer is at a position.
    static boolean endsAt(DiskFile file, long position) throws IOException {
        return checked(file, position, FOOTER, END).isPresent();
    }

    /// The fields between a kind and its checksum, if both are right.
    private static Optional<ByteReader> checked(DiskFile file, long position, int length, int kind)
            throws IOException {
        var bytes = new byte[length];
        if (file.read(position, ByteBuffer.wrap(bytes)) < length) {
            return Optional.empty();
        }
        var all = Bytes.owning(bytes);
        var stored = new ByteReader(all.slice(length - 4, length)).readInt();
        var fields = new ByteReader(all);
        return fields.readInt() == kind && stored == Checksums.of(bytes, 0, length - 4)
                ? Optional.of(fields)
                : Optional.empty();
    }

    /// Writes chunk after chunk.
    static final class Writer implements SavedCodec.Sink {

        private final DiskFile file;
        private long position;
        private long chunks;
        private long payload;

        /// The bytes of the next chunk that are written, and their checksum.
        private int early;

        private CRC32C crc = Checksums.beginningWith(0);

        Writer(DiskFile file, long logIndex) throws IOException {
            this.file = file;
            var header = new ByteWriter();
            header.writeRaw(MAGIC);
            header.writeInt(VERSION);
            header.writeLong(logIndex);
            header.writeInt(checksum(header));
            put(header);
        }

        /// Continues a file behind its first chunks.
        Writer(DiskFile file, List<Extent> first) {
            this.file = file;
            position = first.getLast().end();
            chunks = first.size();
            payload = first.stream().mapToLong(Extent::length).sum();
            crc = Checksums.beginningWith(chunks);
        }

        /// Writes a piece of the next chunk, whose header follows when its length is known.
        @Override
        public void early(ByteBuffer piece) {
            try {
                crc.update(piece.duplicate());
                put(piece);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void writePiece(Bytes piece) throws IOException {
            piece.addTo(crc); // the JDK would copy a read-only buffer for its checksum
            put(piece.asBuffer());
        }

        private void put(ByteBuffer piece) throws IOException {
            if (early == 0) {
                file.write(position, ByteBuffer.allocate(CHUNK_HEADER));
            }
            var at = position + CHUNK_HEADER + early;
            early = Math.addExact(early, piece.remaining());
            file.write(at, piece.slice());
        }

        @Override
        public void chunk(Bytes chunk) {
            try {
                write(chunk);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        /// Writes the chunks that a source passes to its sink.
        void writeAll(Consumer<SavedCodec.Sink> source) throws IOException {
            try {
                source.accept(this);
            } catch (UncheckedIOException wrapped) {
                throw Objects.requireNonNull(wrapped.getCause());
            }
        }

        /// Writes a chunk, or its rest.
        void write(Bytes chunk) throws IOException {
            var length = Math.addExact(early, chunk.length());
            var isCopied = early == 0 && length <= LONGEST_COPIED;
            var behindHeader = isCopied ? chunk : Bytes.EMPTY;
            if (isCopied) {
                chunk.addTo(crc);
            } else {
                writePiece(chunk);
            }
            var header = new ByteWriter(CHUNK_HEADER);
            header.writeInt(CHUNK);
            header.writeInt(length);
            header.writeInt((int) crc.getValue());
            header.writeInt(checksum(header));
            var whole =
                    ByteBuffer.allocate(CHUNK_HEADER + behindHeader.length()).put(header.toArray());
            behindHeader.copyTo(whole);
            file.write(position, whole.flip());
            var end = position + CHUNK_HEADER + length;
            PageCache.dropBehind(file, position, end);
            position = end;
            payload += length;
            early = 0;
            crc = Checksums.beginningWith(++chunks);
        }

        void finish() throws IOException {
            var footer = new ByteWriter();
            footer.writeInt(END);
            footer.writeLong(chunks);
            footer.writeLong(payload);
            footer.writeLong(position + FOOTER);
            footer.writeInt(checksum(footer));
            put(footer);
        }

        private void put(ByteWriter bytes) throws IOException {
            file.write(position, ByteBuffer.wrap(bytes.toArray()));
            position += bytes.length();
        }
    }

    /// Reads chunk after chunk, and checks that nothing is missing at the end.
    static final class Reader {

        private final DiskFile file;
        private final String path;
        private final long size;
        private long position;
        private long chunks;
        private long payload;
        private boolean ended;

        Reader(DiskFile file, String path, long logIndex) throws IOException {
            this.file = file;
            this.path = path;
            this.size = file.size();
            var header = take(HEADER, "a snapshot's header");
            var reader = new ByteReader(Bytes.copyOf(header));
            if (!reader.readRaw(MAGIC.length()).equals(MAGIC)) {
                throw new CorruptFile(path, 0, "a snapshot begins with " + MAGIC);
            }
            var version = reader.readInt();
            var stands = reader.readLong();
            verify("the header", reader.readInt(), Checksums.of(header, 0, HEADER - 4), HEADER - 4);
            if (version != VERSION) {
                throw new OtherFormat(path, Integer.toUnsignedLong(version), VERSION);
            }
            if (stands != logIndex) {
                throw new CorruptFile(
                        path, 12, "the snapshot of frame %d under a wrong name".formatted(stands));
            }
        }

        long size() {
            return size;
        }

        long position() {
            return position;
        }

        Optional<Bytes> next() throws IOException {
            if (ended) {
                return Optional.empty();
            }
            var start = position;
            var header = take(CHUNK_HEADER, "a chunk or the end");
            var reader = new ByteReader(Bytes.copyOf(header));
            var kind = reader.readInt();
            if (kind == END) {
                position = start;
                end();
                return Optional.empty();
            }
            if (kind != CHUNK) {
                throw new CorruptFile(path, start, "no chunk begins with %08x".formatted(kind));
            }
            var length = reader.readInt();
            var stored = reader.readInt();
            verify("the chunk's header", reader.readInt(), Checksums.of(header, 0, 12), start);
            if (length < 0 || length > size - position) {
                throw new CorruptFile(
                        path,
                        start,
                        "a chunk of %d bytes where %d are left".formatted(length, size - position));
            }
            var chunk = take(length, "a chunk");
            verify("chunk " + chunks, stored, checksum(chunks, ByteBuffer.wrap(chunk)), start);
            PageCache.dropBehind(file, start, position);
            chunks++;
            payload += length;
            return Optional.of(Bytes.owning(chunk));
        }

        private void end() throws IOException {
            var start = position;
            var footer = take(FOOTER, "the end");
            var reader = new ByteReader(Bytes.copyOf(footer));
            reader.readInt();
            var countedChunks = reader.readLong();
            var countedPayload = reader.readLong();
            var countedSize = reader.readLong();
            verify("the end", reader.readInt(), Checksums.of(footer, 0, FOOTER - 4), start);
            if (position < size) {
                throw new CorruptFile(
                        path, position, "%d bytes behind the end".formatted(size - position));
            }
            if (countedChunks != chunks || countedPayload != payload || countedSize != size) {
                throw new CorruptFile(
                        path,
                        start,
                        "%d chunks of %d bytes in a file of %d; the end counts %d, %d and %d"
                                .formatted(
                                        chunks,
                                        payload,
                                        size,
                                        countedChunks,
                                        countedPayload,
                                        countedSize));
            }
            ended = true;
        }

        private void verify(String what, int stored, int computed, long offset) throws CorruptFile {
            if (stored != computed) {
                throw new CorruptFile(path, offset, Checksums.differ(what, stored, computed));
            }
        }

        /// The next `length` bytes. The length is checked only against the size of the file.
        private byte[] take(int length, String what) throws IOException {
            if (length > size - position) {
                throw new CorruptFile(
                        path,
                        position,
                        "the file ends after %d of %d bytes of %s"
                                .formatted(size - position, length, what));
            }
            var bytes = new byte[length];
            file.read(position, ByteBuffer.wrap(bytes));
            position += length;
            return bytes;
        }
    }
}
