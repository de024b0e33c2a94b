package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.membership.LevelHold;
import io.minidote.replica.Input;
import io.minidote.storage.DataDirectory;
import io.minidote.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The file by which an operator holds the format level before a node starts in a new release. A
/// setting can't do that, because the earlier release would refuse it after a rollback.
final class HoldFile {

    /// The file, from the start that has found it until its deletion.
    private Optional<Path> found = Optional.empty();

    /// The input for the first step of an incarnation, if the data directory has the file.
    Optional<Input> find(NodeStorage storage) {
        found =
                storage.folder()
                        .map(it -> it.resolve(DataDirectory.HOLD_FILE))
                        .filter(Files::exists);
        return found.map(_ -> new Input.WantLevelHold(true));
    }

    /// Deletes the file once the data has the hold. Otherwise a start would undo its release.
    ///
    /// @param stored the hold that is on disk
    void deleteIfHeld(LevelHold stored) {
        if (found.isEmpty() || !stored.isHeld()) {
            return;
        }
        LOG.info(
                "the format level is held at {}; '{}' ends the hold",
                stored.level().getAsInt(),
                LevelHold.RELEASE);
        delete(found.get());
        found = Optional.empty();
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("delete {}, or each start holds the level again: {}", file, failed.toString());
        }
    }
}
