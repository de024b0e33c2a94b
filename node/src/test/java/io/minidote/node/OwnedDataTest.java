package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.eviction.Eviction;
import io.minidote.server.Replica;
import io.minidote.state.SavedState;
import io.minidote.storage.LogOptions;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The replica that a start finds after a run with a weak `log.sync`.
@EnabledOnOs(OS.LINUX)
class OwnedDataTest {

    @TempDir private Path folder;

    private Configuration configuration(SyncMode sync) {
        return Configuration.defaults()
                .with(Setting.DATA_DIR, folder.resolve("data"))
                .with(Setting.LOG_SYNC, sync);
    }

    /// The steps of a node's start that decide on its replica. They leave the log unread.
    private static NodeStorage start(Configuration configuration) throws IOException {
        var storage = OwnedData.open(configuration);
        var claim = OwnedData.claim(storage, configuration);
        var settings = configuration.runtime(new Eviction()).replica().apply(1L);
        claim.confirm(new Replica(claim.replica(), settings, SavedState.NOTHING));
        assertThat(storage.replica()).isEqualTo(claim.replica());
        return storage;
    }

    /// A killed process releases the lock, and does nothing else.
    private ReplicaId startAndKill(SyncMode sync) throws IOException {
        try (var storage = start(configuration(sync))) {
            return storage.replica();
        }
    }

    private Path mark() {
        return folder.resolve("data/unsynced");
    }

    @ParameterizedTest
    @EnumSource(names = {"EVERYSEC", "OS"})
    void aKilledNodeStaysTheSameReplica(SyncMode sync) throws IOException {
        var first = startAndKill(sync);
        assertThat(startAndKill(sync)).isEqualTo(first);
        assertThat(startAndKill(SyncMode.ALWAYS)).isEqualTo(first);
        assertThat(mark()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"boot: ", "mount: "})
    void anotherBootOrMountMakesOneNewReplica(String line) throws IOException {
        var first = startAndKill(SyncMode.EVERYSEC);
        Files.writeString(mark(), Files.readString(mark()).replace(line, line + "1"));
        var second = startAndKill(SyncMode.EVERYSEC);
        assertThat(second).isNotEqualTo(first);
        assertThat(startAndKill(SyncMode.EVERYSEC)).isEqualTo(second);
    }

    /// Linux forgets a failed write-back when it drops the file from its cache, so no later sync
    /// reports it. The segment then has the content of the disk again.
    @ParameterizedTest
    @CsvSource({"EVERYSEC, true", "OS, true", "EVERYSEC, false"})
    void aWriteBackThatFailsAfterAKillMakesOneNewReplica(SyncMode sync, boolean fails)
            throws IOException {
        ReplicaId first;
        Path segment;
        byte[] afterKill;
        try (var storage = start(configuration(sync))) {
            first = storage.replica();
            var log =
                    OperationLog.open(
                            storage.log(),
                            new LogOptions(8_192, sync, 1, InstantSource.system()),
                            0,
                            VectorClock.EMPTY,
                            _ -> {},
                            Progress.SILENT);
            segment = Path.of(storage.log().path(storage.log().list().getFirst()));
            log.append(List.of(new Frame(new Dot(first, 1), 1, Bytes.of("synced"))));
            log.sync();
            var onDisk = Files.readAllBytes(segment);
            log.append(List.of(new Frame(new Dot(first, 2), 1, Bytes.of("acknowledged"))));
            afterKill = fails ? onDisk : Files.readAllBytes(segment);
            log.close();
        }
        Files.write(segment, afterKill);

        var second = startAndKill(sync);
        assertThat(second.equals(first)).as("the same replica").isNotEqualTo(fails);
        assertThat(startAndKill(sync)).isEqualTo(second);
    }

    @Test
    void theEmptyFileOfEarlierReleasesMakesANewReplica() throws IOException {
        var first = startAndKill(SyncMode.EVERYSEC);
        Files.writeString(mark(), "");
        assertThat(startAndKill(SyncMode.ALWAYS)).isNotEqualTo(first);
    }

    @Test
    void aCopyOfARunningNodeThatIsRestoredInPlaceMakesANewReplica() throws IOException {
        var first = startAndKill(SyncMode.EVERYSEC);
        for (var file : new Path[] {mark(), folder.resolve("data/identity")}) {
            var copy = Files.copy(file, folder.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);
            Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(startAndKill(SyncMode.EVERYSEC)).isNotEqualTo(first);
    }

    /// Without the mark, no boot or mount can make a new replica.
    @Test
    void anEdgeLeavesNoMarkButObeysThatOfAHub() throws IOException {
        var edge = configuration(SyncMode.EVERYSEC).with(Setting.NODE_ROLE, "edge");
        var first = startAndKill(SyncMode.EVERYSEC);
        Files.writeString(mark(), "");
        try (var storage = start(edge)) {
            assertThat(storage.replica()).isNotEqualTo(first);
            assertThat(mark()).doesNotExist();
        }
    }

    @Test
    void aSuccessorSurvivesAKillToo() throws IOException {
        try (var storage = start(configuration(SyncMode.EVERYSEC))) {
            storage.setAside(7);
        }
        assertThat(startAndKill(SyncMode.EVERYSEC).incarnation()).isEqualTo(7);
        try (var storage = start(configuration(SyncMode.EVERYSEC))) {
            storage.renew(8);
        }
        assertThat(startAndKill(SyncMode.EVERYSEC).incarnation()).isEqualTo(8);
    }
}
