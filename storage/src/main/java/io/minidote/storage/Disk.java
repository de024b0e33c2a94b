package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// A folder of files: the only access to a disk.
///
/// Only two calls make data survive a power loss: [DiskFile#sync] for the content of a file, and
/// [#sync] for the names of the files. Before that, any part may be kept or lost.
public interface Disk {

    /// Creates a file of `size` zero bytes, which are written, so that later writes into it need no
    /// new room. Throws [DiskFull], and leaves no file, if there is not enough room.
    DiskFile create(String name, long size) throws IOException;

    DiskFile open(String name) throws IOException;

    /// Renames a file, and replaces a file called `to` in the same step. An open file must be
    /// opened again by its new name before it is read.
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    default void deleteIfPresent(String name) throws IOException {
        if (list().contains(name)) {
            delete(name);
        }
    }

    /// The whole content of a small file.
    default ByteBuffer read(String name) throws IOException {
        try (var file = open(name)) {
            var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(0, content);
            return content.clear();
        }
    }

    /// Writes a small file as `name.new`, and renames it: a crash leaves the old content or the
    /// new.
    default void replace(String name, ByteBuffer content) throws IOException {
        var temporary = name + ".new";
        deleteIfPresent(temporary);
        try (var file = create(temporary, 0)) {
            file.write(0, content);
            file.sync();
        }
        rename(temporary, name);
        sync();
    }

    /// The names of the files, ascending.
    List<String> list() throws IOException;

    /// Makes the present names of the files survive a crash.
    void sync() throws IOException;

    /// Keeps a number in the metadata of a file, until its next write. The system may lose a file's
    /// content unnoticed while no process has it open. It loses no metadata while it stays mounted.
    default void stamp(String name, long number) throws IOException {
        throw new IOException(path(name) + " can keep no number in its metadata");
    }

    /// The number of [#stamp]; after a later write, one that is larger than any count.
    default long stampOf(String name) throws IOException {
        return Long.MAX_VALUE;
    }

    /// The log in this folder has this number of frames, which count as persisted without a sync.
    default void noteUnsynced(long frames) throws IOException {}

    /// Free bytes for new files, as the system reports them; a quota may allow less.
    default long free() throws IOException {
        return Long.MAX_VALUE;
    }

    /// Whether overwriting existing bytes needs no new room. File systems that write changed blocks
    /// elsewhere, such as btrfs and ZFS, need some.
    default boolean overwritesInPlace() {
        return true;
    }

    /// Whether the files lie in the heap. Then only written bytes take room.
    default boolean isInHeap() {
        return false;
    }

    /// The path of a file for messages.
    String path(String name);
}
