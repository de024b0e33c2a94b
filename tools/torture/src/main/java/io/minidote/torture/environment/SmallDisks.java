package io.minidote.torture.environment;

import io.minidote.local.Folders;
import io.minidote.local.Shell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// The folders of nodes. If the machine permits mounts, each is on a small file system, so that it
/// can be filled.
public final class SmallDisks implements AutoCloseable {

    private static final int MIB = 1 << 20;
    private static final String SIZE = "192m";
    private static final String SIZE_FOR_FULL_NODES = "1g";
    private static final String BALLAST = "ballast";

    private final Path folder;
    private final boolean mounting;
    private final String size;
    private final List<Path> mounted = new ArrayList<>();
    private boolean keep;

    /// @param folder that contains the folders of all nodes
    public SmallDisks(Path folder, boolean mounting, boolean forFullNodes) {
        size = forFullNodes ? SIZE_FOR_FULL_NODES : SIZE;
        this.folder = folder;
        this.mounting = mounting;
    }

    /// The command that mounts a small disk.
    public static String[] mount(Path place) {
        return mount(place, SIZE);
    }

    private static String[] mount(Path place, String size) {
        return new String[] {
            "mount",
            "-t",
            "tmpfs",
            "-o",
            "size=" + size,
            DeadRuns.PREFIX + DeadRuns.number(),
            place.toString()
        };
    }

    /// Makes the disk of a node.
    ///
    /// @return the path of its data directory, which does not exist yet
    synchronized Path make(String node) throws IOException, InterruptedException {
        var place = Files.createDirectories(disk(node));
        if (mounting && !mounted.contains(place)) {
            Shell.run(mount(place, size));
            mounted.add(place);
        }
        return data(node);
    }

    public Path data(String node) {
        return disk(node).resolve("data");
    }

    private Path disk(String node) {
        return folder.resolve(node);
    }

    /// Fills a node's disk.
    public void fill(String node) throws IOException, InterruptedException {
        var most = disk(node).toFile().getUsableSpace() - 32 * MIB;
        if (size.equals(SIZE_FOR_FULL_NODES) && most > 0) {
            try {
                // Writing that much would take longer than the fault.
                Shell.run(
                        "fallocate", "--length", "" + most, disk(node).resolve(BALLAST).toString());
            } catch (IOException _) {
                // The writes below fill the disk.
            }
        }
        try (var ballast =
                FileChannel.open(
                        disk(node).resolve(BALLAST),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND)) {
            var free = disk(node).toFile().getUsableSpace();
            for (var size = MIB; size >= 1 << 12; size /= 16) {
                while (free >= size) {
                    ballast.write(ByteBuffer.allocate(size));
                    free = disk(node).toFile().getUsableSpace();
                }
            }
        } catch (IOException full) {
            if (disk(node).toFile().getUsableSpace() > MIB) {
                throw full;
            }
        }
    }

    /// Frees the space that [#fill] took.
    public void makeRoom(String node) throws IOException {
        Files.deleteIfExists(disk(node).resolve(BALLAST));
    }

    /// Deletes all data of a node whose process has ended.
    public void wipe(String node) throws IOException {
        Folders.delete(data(node));
    }

    /// Keeps the final contents of the disks in the folder.
    public synchronized void keep() {
        keep = true;
    }

    @Override
    public synchronized void close() throws IOException, InterruptedException {
        while (!mounted.isEmpty()) {
            var place = mounted.removeLast();
            var copy = place.resolveSibling(place.getFileName() + ".kept");
            if (keep) {
                Shell.run("cp", "-r", place.toString(), copy.toString());
            }
            // A lazy unmount succeeds even if a process still has a file open there.
            Shell.run("umount", "--lazy", place.toString());
            if (keep) {
                Files.delete(place);
                Files.move(copy, place);
            }
        }
    }
}
