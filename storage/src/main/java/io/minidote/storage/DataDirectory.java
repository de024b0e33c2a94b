package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The data directory of one node, locked by this process: its identity, its log, its snapshots,
/// and the archived data of earlier replicas.
///
/// The identity names the replica that the data belongs to, and the machine and inode on which the
/// directory was made. A copied, restored or moved directory has others. It must not continue as
/// the same replica, or one dot would name two events. Then the caller requests a new identity by
/// [#renew].
public final class DataDirectory implements NodeStorage {

    /// The state of the directory when it was opened.
    public enum State {
        /// It was empty: this is a new replica.
        FRESH,
        /// The same replica continues.
        KNOWN,
        /// It was made elsewhere, and copied or moved here.
        MOVED
    }

    /// The file by which an operator holds the format level.
    public static final String HOLD_FILE = "hold-level";

    /// The file that marks the data of an edge that has left its cluster.
    public static final String LEFT_FILE = "left";

    /// The folder of the search indexes.
    private static final String SEARCH = "search";

    private final Path folder;
    private final UnsyncedMark unsynced;
    private final DirectoryLock lock;
    private final State state;
    private final Succession succession;

    private DataDirectory(Path folder, DirectoryLock lock, State state, Succession succession) {
        this.folder = folder;
        unsynced = new UnsyncedMark(FileDisk.in(folder), succession.log());
        this.lock = lock;
        this.state = state;
        this.succession = succession;
    }

    /// Opens the directory for the node called `node`, or creates it.
    ///
    /// @param freshIncarnation 64 random bits for a new replica
    /// @throws UnusableDirectory if it is locked, belongs to another node, or can't be written
    public static DataDirectory open(Path folder, String node, long freshIncarnation)
            throws IOException {
        var fresh = new ReplicaId(node, freshIncarnation);
        try {
            makeFolder(folder);
            return open(folder, fresh);
        } catch (AccessDeniedException denied) {
            throw new UnusableDirectory(
                    folder,
                    "cannot be written by user %s: %s"
                            .formatted(System.getProperty("user.name"), denied.getMessage()));
        }
    }

    private static DataDirectory open(Path folder, ReplicaId fresh) throws IOException {
        var lock = DirectoryLock.take(folder);
        try {
            var ifFresh = new Identity(fresh, machine(), inode(folder), List.of(), false);
            var folders = new FileFolders(folder);
            var found = Succession.find(folders);
            var state = found.isPresent() ? state(folder, found.get(), ifFresh) : State.FRESH;
            if (state == State.FRESH) {
                refuseForeignFiles(folder);
                closeToOthers(folder);
            }
            var succession = Succession.open(folders, ifFresh);
            return new DataDirectory(folder, lock, state, succession);
        } catch (Throwable failed) {
            lock.close();
            throw failed;
        }
    }

    private static void makeFolder(Path folder) throws IOException {
        try {
            FileFolders.make(folder);
        } catch (FileAlreadyExistsException _) {
            throw new UnusableDirectory(folder, "is not a directory");
        }
        if (!Files.isWritable(folder)) {
            throw new UnusableDirectory(
                    folder, "cannot be written by user " + System.getProperty("user.name"));
        }
    }

    /// Whether a node is running on the directory. Changes nothing.
    public static boolean isInUse(Path folder) throws IOException {
        return DirectoryLock.isTaken(folder);
    }

    private static State state(Path folder, Identity found, Identity ifFresh)
            throws UnusableDirectory {
        if (!found.replica().name().equals(ifFresh.replica().name())) {
            throw new UnusableDirectory(
                    folder,
                    "belongs to node %s, this is node %s"
                            .formatted(found.replica().name(), ifFresh.replica().name()));
        }
        return found.machine().equals(ifFresh.machine()) && found.inode().equals(ifFresh.inode())
                ? State.KNOWN
                : State.MOVED;
    }

    /// Refuses a directory without an identity, unless it is empty or a crash has interrupted its
    /// creation.
    private static void refuseForeignFiles(Path folder) throws IOException {
        var names = new TreeSet<String>();
        try (var paths = Files.newDirectoryStream(folder)) {
            paths.forEach(path -> names.add(path.getFileName().toString()));
        }
        names.remove(DirectoryLock.FILE);
        names.remove(Succession.NEW_IDENTITY);
        names.remove(HOLD_FILE);
        names.remove("lost+found");
        if (!names.isEmpty()) {
            throw new UnusableDirectory(
                    folder,
                    "has no file '%s', but is not empty: %s".formatted(Succession.IDENTITY, names));
        }
    }

    /// Makes the directory readable by its owner only, if this user may do so. Its files are
    /// private in any case.
    private static void closeToOthers(Path folder) throws IOException {
        if (Files.getOwner(folder).getName().equals(System.getProperty("user.name"))) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
        var parent = folder.toRealPath().getParent();
        if (parent != null && Files.isReadable(parent)) {
            FileDisk.in(parent).sync(); // so that the folder itself survives a crash
        }
    }

    /// Makes the data that of a new replica with the same name on this machine. The last one is
    /// listed among the earlier ones.
    @Override
    public void renew(long incarnation) throws IOException {
        succession.renew(incarnation, machine(), inode(folder));
        afterNewIdentity();
    }

    /// Archives the data, and begins a new replica with the same name and without data: see
    /// [Succession#setAside].
    @Override
    public void setAside(long incarnation) throws IOException {
        succession.setAside(incarnation, machine(), inode(folder));
        afterNewIdentity();
    }

    @Override
    public Optional<Disk> logAside(ReplicaId earlier) {
        return archived(Succession.logAside(earlier));
    }

    @Override
    public Optional<Disk> snapshotsAside(ReplicaId earlier) {
        return archived(Succession.snapshotsAside(earlier));
    }

    private Optional<Disk> archived(String path) {
        var part = folder.resolve(path);
        return Files.isDirectory(part) ? Optional.of(FileDisk.readOnly(part)) : Optional.empty();
    }

    @Override
    public List<ReplicaId> earlier() {
        return identity().earlier();
    }

    @Override
    public List<ReplicaId> setAside() {
        return identity().earlier().stream().filter(each -> logAside(each).isPresent()).toList();
    }

    /// The folder with the archived data of an earlier replica.
    @Override
    public Disk notesOn(ReplicaId earlier) {
        return FileDisk.in(folder.resolve(Succession.place(earlier)));
    }

    @Override
    public Disk prepareNotes() throws IOException {
        return succession.makePlace();
    }

    /// Creates or deletes the [#LEFT_FILE]. The change survives a power loss.
    public void markLeft(boolean hasLeft) throws IOException {
        var disk = FileDisk.in(folder);
        if (hasLeft) {
            disk.replace(LEFT_FILE, ByteBuffer.allocate(0));
        } else {
            disk.deleteIfPresent(LEFT_FILE);
            disk.sync();
        }
    }

    @Override
    public void eraseArchives(List<ReplicaId> replicas) throws IOException {
        for (var archived : replicas) {
            // The folder of the log goes last: an archive counts as long as it exists.
            for (var part :
                    List.of(Succession.snapshotsAside(archived), Succession.logAside(archived))) {
                empty(folder.resolve(part));
                Files.deleteIfExists(folder.resolve(part));
            }
        }
    }

    @Override
    public void eraseIfLeft() throws IOException {
        if (Files.exists(folder.resolve(LEFT_FILE))) {
            for (var part :
                    List.of(Succession.LOG, Succession.SNAPSHOTS, Succession.ASIDE, SEARCH)) {
                empty(folder.resolve(part));
            }
        }
    }

    /// Deletes the content of a folder, which may be a link to another disk.
    private static void empty(Path tree) throws IOException {
        if (Files.isDirectory(tree)) {
            try (var paths = Files.walk(tree.toRealPath())) {
                for (var path : paths.skip(1).toList().reversed()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    public State state() {
        return state;
    }

    @Override
    public ReplicaId replica() {
        return identity().replica();
    }

    public Identity identity() {
        return succession.identity();
    }

    @Override
    public Optional<Path> folder() {
        return Optional.of(folder);
    }

    @Override
    public Disk log() {
        return unsynced.watchedLog();
    }

    @Override
    public Disk snapshots() {
        return succession.snapshots();
    }

    @Override
    public void mayLose(boolean lose) throws IOException {
        if (lose) {
            unsynced.write(cache());
        } else {
            unsynced.delete();
        }
    }

    @Override
    public boolean mayHaveLost() throws IOException {
        return unsynced.mayHaveLost(cache());
    }

    @Override
    public void stoppedCleanly() throws IOException {
        unsynced.delete();
    }

    /// The system's cache of this directory. The file `identity` belongs to the name, because a
    /// backup that is restored in place changes only its inode or its time.
    private Optional<String> cache() throws IOException {
        var identity = folder.resolve(Succession.IDENTITY);
        var line =
                "identity: %s %s\n"
                        .formatted(inode(identity), Files.getAttribute(identity, "unix:ctime"));
        return SystemCache.of(folder).map(lines -> lines + line);
    }

    private void afterNewIdentity() throws IOException {
        unsynced.renew(cache());
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    private static String inode(Path folder) throws IOException {
        return String.valueOf(Files.getAttribute(folder.toRealPath(), "unix:ino"));
    }

    /// The id of the machine; if the system has none, the inode alone identifies the directory.
    private static String machine() throws IOException {
        var path = Path.of("/etc/machine-id");
        var id = Files.isReadable(path) ? Files.readString(path).strip() : "";
        return id.isEmpty() ? "unknown" : id;
    }
}
