package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.runtime.Incarnation;
import io.minidote.storage.DataDirectory;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.util.Optional;

/// Opens the data directory, and decides which replica its data belongs to.
final class OwnedData {

    private OwnedData() {}

    static NodeStorage open(Configuration configuration) throws IOException {
        var directory =
                DataDirectory.open(
                        configuration.get(Setting.DATA_DIR),
                        configuration.get(Setting.NODE_NAME),
                        Incarnation.nonZero());
        try {
            identify(directory, configuration);
            return directory;
        } catch (IOException | RuntimeException failed) {
            directory.close();
            throw failed;
        }
    }

    /// Decides whether the last replica of this data may continue with its id. If its log may lack
    /// some of its events, it must not: it would use their dots again.
    ///
    /// An edge must serve without a hub, which alone could admit a new replica. It can lose no
    /// event that a peer has heard of, and the identity check finds out whether its data is a copy.
    private static void identify(DataDirectory directory, Configuration configuration)
            throws IOException {
        var why = Optional.<String>empty();
        if (directory.state() == DataDirectory.State.MOVED && !configuration.isEdge()) {
            why = Optional.of("the data directory was copied or moved here");
        } else if (directory.mayHaveLost()) {
            why =
                    Optional.of(
                            "it ran with a log.sync that may lose the end of the log, and did not"
                                    + " stop cleanly; the machine or the disk may have failed");
        } else if (configuration.get(Setting.NEW_REPLICA)) {
            why = Optional.of("--new-replica says so");
        }
        if (why.isPresent()) {
            var before = directory.replica();
            directory.renew(Incarnation.nonZero());
            LOG.warn("{} goes on as a new replica, {}: {}", before, directory.replica(), why.get());
        }
        directory.mayLose(configuration.sync() != SyncMode.ALWAYS && !configuration.isEdge());
    }
}
