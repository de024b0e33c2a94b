package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.runtime.Incarnation;
import io.minidote.runtime.NodeStorage;
import io.minidote.storage.DataDirectory;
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
        var storage = new NodeStorage.OnDisk(directory);
        try {
            identify(directory, storage, configuration);
            return storage;
        } catch (IOException | RuntimeException failed) {
            storage.close();
            throw failed;
        }
    }

    /// Decides whether the last replica of this data may continue with its id. If its log may lack
    /// some of its events, it must not: it would use their dots again.
    private static void identify(
            DataDirectory directory, NodeStorage storage, Configuration configuration)
            throws IOException {
        var why = Optional.<String>empty();
        if (directory.state() == DataDirectory.State.MOVED) {
            why = Optional.of("the data directory was copied or moved here");
        } else if (storage.mayHaveLost()) {
            why =
                    Optional.of(
                            "it ran with a log.sync that may lose the end of the log, and did not"
                                    + " stop cleanly");
        } else if (configuration.get(Setting.NEW_REPLICA)) {
            why = Optional.of("--new-replica says so");
        }
        if (why.isPresent()) {
            var before = storage.replica();
            storage.renew(Incarnation.nonZero());
            LOG.warn("{} goes on as a new replica, {}: {}", before, storage.replica(), why.get());
        }
        storage.mayLose(configuration.sync() != SyncMode.ALWAYS);
    }
}
