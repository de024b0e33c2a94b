package io.minidote.cli;

import static io.minidote.cli.Released.FIRST;
import static io.minidote.cli.Released.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data directories, backups and dumps of the releases, with every data type, are read whole.
class ReleasedDataTest {

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"killed", "clean"})
    void dataOfTheFirstReleaseIsRead(String archive) throws IOException {
        try (var node = open(FIRST.unpack(archive, folder), Map.of())) {
            check(node, Transcript.of(FIRST, "reads"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "clean"})
    void dataOfTheSecondReleaseIsReadAndUpdated(String archive) throws IOException {
        // The updates repeat request ids that are as old as the sample.
        var settings = Map.of("dedup.window.time", "10000 d");
        try (var node = open(SECOND.unpack(archive, folder), settings)) {
            check(node, Transcript.of(SECOND, "reads"));
            check(node, Transcript.of(SECOND, "updates"));
        }
    }

    @Test
    void concurrentUpdatesThatAreNotStableAreRead() throws IOException {
        var settings = Map.of("node.name", "a", "found", "true");
        try (var node = open(SECOND.unpack("concurrent", folder), settings)) {
            check(node, Transcript.of(SECOND, "concurrent"));
        }
    }

    @Test
    void backupAndDumpsAreRestored() throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            var backup = SECOND.sample("all.backup").toString();
            var restored = Said.by("restore", "--at", Integer.toString(node.port()), backup);
            assertThat(restored.exitCode()).as(restored.err()).isZero();
            // This backup has no users.
            check(node, Transcript.of(SECOND, "reads").before("users"));
            check(node, Transcript.of(SECOND, "dumps"));
        }
    }

    private static NodeInTest open(Path data, Map<String, String> settings) throws IOException {
        var all = new TreeMap<>(settings);
        // Scripts read all data, which takes long on a busy machine.
        all.put("script.timeout", "60 s");
        return NodeInTest.serving(data, all);
    }

    private static void check(NodeInTest node, Transcript transcript) throws IOException {
        try (var connection = node.connect()) {
            transcript.check(connection);
        }
    }
}
