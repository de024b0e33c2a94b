package io.minidote.storage;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Folders of the real file system. Those that are made are their owner's only.
final class FileFolders implements Folders {

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final int LONGEST_SECONDS = 5;

    private final Path root;

    FileFolders(Path root) {
        this.root = root;
    }

    @Override
    public Disk in(String path) {
        return FileDisk.in(root.resolve(path));
    }

    @Override
    public boolean contains(String path) {
        return Files.isDirectory(root.resolve(path));
    }

    @Override
    public void make(String path) throws IOException {
        make(root.resolve(path));
    }

    static void make(Path folder) throws IOException {
        Files.createDirectories(folder, OWNER_ONLY);
        if (Volume.of(folder).type().equals("btrfs")) {
            overwriteInPlace(folder);
        }
    }

    /// Makes btrfs write over the blocks of new files in a folder, as other file systems do. Then
    /// the log needs no room beside its segments, which a quota would count.
    private static void overwriteInPlace(Path folder) throws IOException {
        try {
            var command = new ProcessBuilder("chattr", "+C", folder.toString());
            var _ =
                    command.redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor(LONGEST_SECONDS, TimeUnit.SECONDS);
        } catch (IOException _) {
            // without chattr the log takes more room
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(folder + ": interrupted");
        }
    }

    @Override
    public void move(String from, String to) throws IOException {
        Files.move(root.resolve(from), root.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }
}
