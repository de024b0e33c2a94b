package io.minidote.reissue;

import io.minidote.storage.Disk;
import io.minidote.storage.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The file with the keys and fields that a forgotten replica has created in its unsent updates.
///
/// Neither side has a trace of a key of the same name that the cluster has created and removed. So
/// each of these names may differ from the result of a healed partition, and hardly any does. They
/// would hide the conflicts in the [SkippedChangesFile], which only refers to them.
///
/// The names follow from the archive alone, so the file is written anew after a crash.
final class CreatedKeysFile implements Closeable {

    static final String FILE = "created.txt";

    private final DiskFile file;
    private long length;

    CreatedKeysFile(Disk disk) throws IOException {
        disk.deleteIfPresent(FILE);
        file = disk.create(FILE, 0);
    }

    void add(List<String> names) throws IOException {
        var lines = new StringBuilder();
        names.forEach(name -> lines.append(SkippedChangesFile.escaped(name)).append('\n'));
        var bytes = lines.toString().getBytes(StandardCharsets.UTF_8);
        file.write(length, ByteBuffer.wrap(bytes));
        length += bytes.length;
    }

    /// Syncs the file, and refers to it.
    void finish(SkippedChangesFile notes) throws IOException {
        file.sync();
        var entry =
                ("The node has created the keys and fields in %s. If the cluster has meanwhile had one"
                                + " of the same name, its MINIDOTE.DEL, MINIDOTE.HDEL or time to live does"
                                + " not apply to them.")
                        .formatted(FILE);
        if (length > 0 && !notes.hasEntry(entry)) {
            notes.addEntry(entry, List.of());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
