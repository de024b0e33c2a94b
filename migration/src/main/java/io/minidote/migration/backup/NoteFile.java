package io.minidote.migration.backup;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.base.PersistentMap;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The overflow of [KeyNotes]: a hash table of binary search trees in a temporary file. The file
/// disappears with this object or with the process.
///
/// A record has the positions of two children, the hash of its key, two lengths, the key and the
/// note. Position 0 means no record.
final class NoteFile {

    private static final int LOWER = 0;
    private static final int HIGHER = 8;
    private static final int HASH = 16;
    private static final int KEY_LENGTH = 24;
    private static final int NOTE_LENGTH = 28;
    private static final int HEADER = 32;
    private static final long START = 1;

    /// @param link the position of the last child field that was followed; 0 in an empty tree
    private record Search(Optional<String> note, long link) {}

    private final long[] roots = new long[1 << 18];
    private final FileChannel file;
    private long end = START;

    NoteFile(Path folder) throws IOException {
        file =
                FileChannel.open(
                        Files.createTempFile(folder, "minidote-", ".keys"),
                        READ,
                        WRITE,
                        DELETE_ON_CLOSE);
    }

    Optional<String> find(BackupFile.Name name) throws IOException {
        var key = joined(name);
        return search(key, PersistentMap.place(key)).note();
    }

    /// Returns false if the key has a note already.
    boolean add(BackupFile.Name name, String note) throws IOException {
        var key = joined(name);
        var hash = PersistentMap.place(key);
        var search = search(key, hash);
        if (search.note().isPresent()) {
            return false;
        }
        var text = note.getBytes(StandardCharsets.UTF_8);
        var record = ByteBuffer.allocate(HEADER + key.length() + text.length).position(HASH);
        record.putLong(hash).putInt(key.length()).putInt(text.length).put(key.asBuffer()).put(text);
        write(end, record.flip());
        if (search.link() == 0) {
            roots[Math.floorMod(hash, roots.length)] = end;
        } else {
            write(search.link(), ByteBuffer.allocate(Long.BYTES).putLong(0, end));
        }
        end += record.limit();
        return true;
    }

    /// Visits the notes in the order of their addition.
    void forEach(BiConsumer<BackupFile.Name, String> visitor) throws IOException {
        for (var at = START; at < end; ) {
            var header = read(at, HEADER);
            var key =
                    StandardCharsets.ISO_8859_1
                            .decode(read(at + HEADER, header.getInt(KEY_LENGTH)))
                            .toString();
            visitor.accept(split(key), note(at, header));
            at += (long) HEADER + key.length() + header.getInt(NOTE_LENGTH);
        }
    }

    private String note(long at, ByteBuffer header) throws IOException {
        return StandardCharsets.UTF_8
                .decode(read(at + HEADER + header.getInt(KEY_LENGTH), header.getInt(NOTE_LENGTH)))
                .toString();
    }

    private Search search(Bytes key, long hash) throws IOException {
        var link = 0L;
        for (var at = roots[Math.floorMod(hash, roots.length)]; at != 0; ) {
            var header = read(at, HEADER);
            if (header.getLong(HASH) == hash
                    && read(at + HEADER, header.getInt(KEY_LENGTH)).equals(key.asBuffer())) {
                return new Search(Optional.of(note(at, header)), link);
            }
            var child = hash < header.getLong(HASH) ? LOWER : HIGHER;
            link = at + child;
            at = header.getLong(child);
        }
        return new Search(Optional.empty(), link);
    }

    private static Bytes joined(BackupFile.Name name) {
        return Latin1.bytes(name.bucket().length() + ":" + name.bucket() + name.key());
    }

    private static BackupFile.Name split(String joined) {
        var parts = joined.split(":", 2);
        var length = Integer.parseInt(parts[0]);
        return new BackupFile.Name(parts[1].substring(0, length), parts[1].substring(length));
    }

    private ByteBuffer read(long at, int length) throws IOException {
        var buffer = ByteBuffer.allocate(length);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, at + buffer.position()) < 0) {
                throw new EOFException();
            }
        }
        return buffer.flip();
    }

    private void write(long at, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            file.write(buffer, at + buffer.position());
        }
    }
}
