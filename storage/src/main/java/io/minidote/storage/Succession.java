package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// The identity of a data directory, and the change from one replica to the next, with its data or
/// without.
///
/// Each change replaces one file. If a crash interrupts the work that follows from it, the next
/// opening completes that.
public final class Succession {

    static final String IDENTITY = "identity";
    static final String NEW_IDENTITY = "identity.new";

    private static final String HERE = "";
    static final String LOG = "log";
    static final String SNAPSHOTS = "snapshots";
    static final String ASIDE = "aside";

    private final Folders folders;
    private Identity identity;

    private Succession(Folders folders, Identity identity) {
        this.folders = folders;
        this.identity = identity;
    }

    /// The identity of the directory, if it has one.
    ///
    /// @throws CorruptFile if it is damaged
    public static Optional<Identity> find(Folders folders) throws IOException {
        var disk = folders.in(HERE);
        if (!disk.list().contains(IDENTITY)) {
            return Optional.empty();
        }
        return Optional.of(Identity.parse(disk.path(IDENTITY), disk.read(IDENTITY).array()));
    }

    /// Continues the identity of the directory, or begins with `first`.
    public static Succession open(Folders folders, Identity first) throws IOException {
        var found = find(folders);
        var succession = new Succession(folders, found.orElse(first));
        if (found.isEmpty()) {
            succession.write(first);
        }
        if (succession.identity.settingAside()) {
            succession.moveAside();
        }
        succession.makeFolders();
        return succession;
    }

    private void makeFolders() throws IOException {
        folders.make(LOG);
        folders.make(SNAPSHOTS);
        folders.in(HERE).sync();
    }

    private void write(Identity next) throws IOException {
        write(folders.in(HERE), next);
        identity = next;
    }

    private static void write(Disk disk, Identity next) throws IOException {
        disk.replace(IDENTITY, ByteBuffer.wrap(next.text().getBytes(StandardCharsets.UTF_8)));
    }

    /// Makes the data that of a new replica with the same name, in the directory as this machine
    /// identifies it. The last replica is listed among the earlier ones.
    public void renew(long incarnation, String machine, String inode) throws IOException {
        write(identity.renewed(incarnation, machine, inode));
    }

    /// Archives the data, and begins a new replica with the same name and without data. The archive
    /// is a folder under `aside/` with the layout of a data directory.
    ///
    /// The log and the snapshots must be closed. After a crash either nothing has changed, or the
    /// next opening completes the work: the new identity is written first, and records that the old
    /// data has to be moved.
    public void setAside(long incarnation, String machine, String inode) throws IOException {
        var old = identity;
        write(makePlace(), old);
        folders.in(ASIDE).sync();
        folders.in(HERE).sync();
        write(old.renewed(incarnation, machine, inode).settingAside(true));
        moveAside();
        makeFolders();
    }

    /// Makes the folder for the archive of the present replica.
    Disk makePlace() throws IOException {
        var place = place(identity.replica());
        folders.make(place);
        return folders.in(place);
    }

    private void moveAside() throws IOException {
        var place = place(identity.earlier().getLast());
        for (var each : List.of(LOG, SNAPSHOTS)) {
            if (!folders.contains(place + "/" + each)) {
                folders.move(each, place + "/" + each);
            }
        }
        folders.in(place).sync();
        folders.in(HERE).sync();
        write(identity.settingAside(false));
    }

    static String place(ReplicaId replica) {
        return "%s/%s-%016x".formatted(ASIDE, replica.name(), replica.incarnation());
    }

    static String logAside(ReplicaId replica) {
        return place(replica) + "/" + LOG;
    }

    static String snapshotsAside(ReplicaId replica) {
        return place(replica) + "/" + SNAPSHOTS;
    }

    /// The present identity.
    public Identity identity() {
        return identity;
    }

    /// The folder of the operation log.
    public Disk log() {
        return folders.in(LOG);
    }

    /// The folder of the snapshots.
    public Disk snapshots() {
        return folders.in(SNAPSHOTS);
    }
}
