package io.minidote.migration.load;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file that a command writes.
///
/// A regular file is replaced at once when its content is complete, and links to it stay. A pipe, a
/// device and standard output get the bytes as they come. Each failure names the file, which
/// distinguishes it from one of a connection.
public final class OutputFile extends OutputStream {

    /// The limit of Linux.
    private static final int MOST_LINKS = 40;

    private record Replacement(Path unfinished, Path finished) {}

    private final Path name;
    private final FileOutputStream out;
    private final @Nullable Replacement replacement;
    private long size;

    public OutputFile(Path name) throws IOException {
        this.name = name;
        if (isStandard(name)) {
            replacement = null;
            out = new FileOutputStream(FileDescriptor.out);
        } else if (Files.exists(name) && !Files.isRegularFile(name)) {
            replacement = null;
            out = open(name);
        } else {
            var file = behindLinks(name);
            replacement =
                    new Replacement(file.resolveSibling(file.getFileName() + ".unfinished"), file);
            create(replacement.unfinished());
            out = open(replacement.unfinished());
        }
    }

    /// Whether the name is that of standard output. Then messages belong to standard error.
    public static boolean isStandard(Path name) {
        return List.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1")
                .contains(name.toString());
    }

    /// The last link may lead to a file that does not exist yet.
    private static Path behindLinks(Path name) throws IOException {
        var file = name;
        for (var links = 0; Files.isSymbolicLink(file); links++) {
            if (links == MOST_LINKS) {
                throw new FileSystemException(name.toString(), null, "its links form a loop");
            }
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    /// Creates a file that only its owner can read, like the data directory.
    private static void create(Path file) throws IOException {
        var folder = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(folder)) {
            throw new NoSuchFileException(folder.toString());
        }
        Files.deleteIfExists(file);
        try {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (UnsupportedOperationException _) {
            Files.createFile(file); // the file system has no such permissions
        }
    }

    private FileOutputStream open(Path file) throws IOException {
        try {
            return new FileOutputStream(file.toFile());
        } catch (IOException failed) {
            throw named(failed);
        }
    }

    private FileSystemException named(IOException failed) {
        return new FileSystemException(
                (replacement == null ? name : replacement.unfinished()).toString(),
                null,
                failed.getMessage());
    }

    /// The number of bytes that were written.
    public long size() {
        return size;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        try {
            out.write(bytes, from, length);
        } catch (IOException failed) {
            throw named(failed);
        }
        size += length;
    }

    /// Gives a regular file its name.
    public void complete() throws IOException {
        if (replacement != null) {
            try {
                out.getFD().sync();
            } catch (IOException failed) {
                throw named(failed);
            }
            Files.move(
                    replacement.unfinished(),
                    replacement.finished(),
                    StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// Deletes a regular file that is not complete.
    @Override
    public void close() throws IOException {
        if (!isStandard(name)) {
            out.close();
        }
        if (replacement != null) {
            Files.deleteIfExists(replacement.unfinished());
        }
    }
}
