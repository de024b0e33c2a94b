package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Upgrade;
import io.minidote.runtime.Incarnation;
import io.minidote.server.Replica;
import io.minidote.storage.DataDirectory;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.SyncMode;
import io.minidote.storage.UnusableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.OptionalInt;

/// Decides which replica the data of a directory belongs to, and whether this release may write
/// there. The directory stays as it is until its data has been read.
final class OwnedData implements Incarnation.Claim {

    private final DataDirectory directory;
    private final Configuration configuration;

    /// Why the last replica of this data must not continue with its id.
    private final Optional<String> whyRenewed;

    private final ReplicaId replica;

    private OwnedData(DataDirectory directory, Configuration configuration) throws IOException {
        this.directory = directory;
        this.configuration = configuration;
        whyRenewed = whyRenewed(directory, configuration);
        replica =
                whyRenewed.isPresent()
                        ? new ReplicaId(directory.replica().name(), Incarnation.nonZero())
                        : directory.replica();
    }

    static NodeStorage open(Configuration configuration) throws IOException {
        return DataDirectory.open(
                configuration.get(Setting.DATA_DIR),
                configuration.get(Setting.NODE_NAME),
                Incarnation.nonZero());
    }

    static Incarnation.Claim claim(NodeStorage storage, Configuration configuration)
            throws IOException {
        if (!(storage instanceof DataDirectory directory)) {
            return storage::replica;
        }
        directory.eraseIfLeft(); // a crash may have come first
        var left = configuration.get(Setting.DATA_DIR).resolve(DataDirectory.LEFT_FILE);
        if (Files.exists(left) && !configuration.get(Setting.NEW_REPLICA)) {
            throw new UnusableDirectory(
                    configuration.get(Setting.DATA_DIR),
                    "belongs to an edge that has left its cluster: delete it, or start once with --new-replica to join again");
        }
        // The flag has to count even if this start fails: the next one may lack it.
        if (configuration.get(Setting.NEW_REPLICA)) {
            renew(directory, Incarnation.nonZero(), "--new-replica says so");
            directory.markLeft(false);
        }
        return new OwnedData(directory, configuration);
    }

    /// Keeps an edge that has left from joining at its next start. Its device may start the node at
    /// each boot, far from any operator.
    static void noteLeave(NodeStorage storage, Configuration configuration) {
        if (configuration.isEdge() && storage instanceof DataDirectory directory) {
            try {
                directory.markLeft(true);
            } catch (IOException failed) {
                LOG.warn("the next start of this edge will join again: {}", failed.toString());
            }
        }
    }

    /// If the log may lack some events of the last replica, that must not continue: it would use
    /// their dots again.
    ///
    /// An edge must serve without a hub, which alone could admit a new replica. It can lose no
    /// event that a peer has heard of, and the identity check finds out whether its data is a copy.
    private static Optional<String> whyRenewed(DataDirectory directory, Configuration configuration)
            throws IOException {
        if (configuration.get(Setting.NEW_REPLICA)) {
            return Optional.empty();
        }
        if (directory.state() == DataDirectory.State.MOVED && !configuration.isEdge()) {
            return Optional.of("the data directory was copied or moved here");
        }
        return directory.mayHaveLost()
                ? Optional.of(
                        "it ran with a log.sync that may lose the end of the log, and did not"
                                + " stop cleanly; the machine or the disk may have failed")
                : Optional.empty();
    }

    private static void renew(DataDirectory directory, long incarnation, String why)
            throws IOException {
        var before = directory.replica();
        directory.renew(incarnation);
        LOG.warn("{} goes on as a new replica, {}: {}", before, directory.replica(), why);
    }

    @Override
    public ReplicaId replica() {
        return replica;
    }

    @Override
    public void confirm(Replica recovered) throws IOException {
        checkHold(Upgrade.of(recovered.recoveredMembers(), recovered.recovered()::get));
        if (whyRenewed.isPresent()) {
            renew(directory, replica.incarnation(), whyRenewed.get());
        }
        directory.mayLose(configuration.sync() != SyncMode.ALWAYS && !configuration.isEdge());
    }

    /// A hold promises a way back, which the first write of this release would close.
    private void checkHold(Upgrade upgrade) throws IOException {
        var folder = configuration.get(Setting.DATA_DIR);
        var file = folder.resolve(DataDirectory.HOLD_FILE);
        if (configuration.get(Setting.RELEASE_LEVEL)) {
            Files.deleteIfExists(file);
            return;
        }
        var held =
                Files.exists(file) && !upgrade.members().isEmpty()
                        ? OptionalInt.of(upgrade.requiredToJoin())
                        : upgrade.hold().level();
        if (held.isPresent() && held.getAsInt() < Capability.OLDEST_LEVEL) {
            throw new UnusableDirectory(
                    folder,
                    "holds the format level at %d, but this release writes level %d: upgrade to 0.8 first and release the level there, or give up the way back with --release-level"
                            .formatted(held.getAsInt(), Capability.OLDEST_LEVEL));
        }
    }
}
