package io.minidote.cli;

import static io.minidote.cli.Released.FIFTH;
import static io.minidote.cli.Released.FIRST;
import static io.minidote.cli.Released.FOURTH;
import static io.minidote.cli.Released.SECOND;
import static io.minidote.cli.Released.SEVENTH;
import static io.minidote.cli.Released.SIXTH;
import static io.minidote.cli.Released.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Data directories, backups and dumps of the releases, with every data type, are read whole.
@Tag("slow")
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

    @ParameterizedTest
    @CsvSource({"THIRD,killed", "THIRD,clean", "FOURTH,killed", "FOURTH,clean"})
    void dataOfLaterReleasesKeepsItsStrongKeys(Released release, String archive)
            throws IOException {
        try (var node = open(release.unpack(archive, folder), Map.of())) {
            check(node, Transcript.of(release, "reads"));
            restartGroup(node);
            check(node, Transcript.of(release, "updates"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "clean", "joined"})
    void dataOfTheFifthReleaseKeepsItsIndexes(String archive) throws IOException {
        var settings =
                archive.equals("joined")
                        ? Map.of("node.name", "b", "found", "true")
                        : Map.<String, String>of();
        try (var node = open(FIFTH.unpack(archive, folder), settings)) {
            check(node, Transcript.of(FIFTH, "reads"));
            check(node, Transcript.of(FIFTH, "updates"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FIFTH", "SIXTH", "SEVENTH"})
    void backupBringsIndexesAndLargeKeys(Released release) throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            restore(release, node);
            check(node, Transcript.of(release, "reads"));
            check(node, Transcript.of(release, "updates"));
        }
    }

    @ParameterizedTest
    @CsvSource({"SIXTH,killed", "SIXTH,clean", "SIXTH,joined", "SEVENTH,killed", "SEVENTH,clean"})
    void recordsAndImagesAreReadAndUpdated(Released release, String archive) throws IOException {
        var joined = archive.equals("joined");
        var settings =
                joined
                        ? Map.of("node.name", "b", "found", "true")
                        : Map.of("dedup.window.time", "10000 d");
        try (var node = open(release.unpack(archive, folder), settings)) {
            if (!joined) {
                check(
                        node,
                        new Transcript(
                                List.of(
                                        "MINIDOTE.ONCE once-snap INCRBY snap:s-once 5",
                                        "MINIDOTE.ONCE once-log INCRBY log:s-once 5"),
                                List.of("5", "5")));
            }
            check(node, Transcript.of(release, "reads"));
            check(node, Transcript.of(release, "updates"));
        }
    }

    @Test
    void bothSidesOfAnInterruptedTransferStartAndEndWithTheData() throws IOException {
        var port = FreePorts.find(1).getFirst().toString();
        var first = Map.of("node.name", "a", "found", "true", "peer.port", port);
        var second = Map.of("node.name", "b", "join", NodePlace.HOST + ":" + port);
        try (var donor = open(SIXTH.unpack("transfer-donor", folder.resolve("a")), first);
                var receiver =
                        open(SIXTH.unpack("transfer-receiver", folder.resolve("b")), second)) {
            check(donor, Transcript.of(SIXTH, "transfer"));
            check(receiver, Transcript.of(SIXTH, "transfer"));
        }
    }

    /// A copied directory has no vote.
    private static void restartGroup(NodeInTest node) throws IOException {
        var at = Integer.toString(node.port());
        assertThat(Said.by("strong", "list", "--at", at).out()).contains("lock:*");
        var restarted = Said.by("strong", "restart", "--force", "--at", at);
        assertThat(restarted.exitCode()).as(restarted.err()).isZero();
        awaitGroup(node);
    }

    private static void awaitGroup(NodeInTest node) throws IOException {
        try (var connection = node.connect()) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> connection.call("DEL", "lock:{b}") instanceof Reply.Number);
        }
    }

    @Test
    void aMovedDatabaseStillRedirects() throws IOException {
        try (var node = open(FOURTH.unpack("moved-old", folder), Map.of("node.name", "old"))) {
            check(node, Transcript.of(FOURTH, "moved-old"));
        }
    }

    @Test
    void itsSuccessorKeepsItsClockScriptsAndRequestIds() throws IOException {
        var map = "s1@127.0.0.1:%d,s2@127.0.0.1:%d".formatted(FreePorts.find(2).toArray());
        var settings =
                Map.of(
                        "node.name",
                        "s1",
                        "shard.name",
                        "s1",
                        "shard.map",
                        map,
                        "dedup.window.time",
                        "10000 d");
        try (var node = open(FOURTH.unpack("moved-new", folder), settings)) {
            restartGroup(node);
            check(node, Transcript.of(FOURTH, "moved-new"));
        }
    }

    @Test
    void backupAndDumpsOfTheFourthReleaseBringDocumentsAndPatterns() throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            restore(FOURTH, node);
            assertThat(Said.by("strong", "list", "--at", "" + node.port()).out())
                    .contains("lock:*", "jobs");
            check(node, Transcript.of(FOURTH, "reads"));
            awaitGroup(node);
            check(node, Transcript.of(FOURTH, "updates"));
            check(node, Transcript.of(FOURTH, "dumps"));
        }
    }

    @Test
    void dataOfAShardIsRead() throws IOException {
        // The node connects to the other shard, so that gets an unused port in place of the
        // recorded one.
        var other = FreePorts.find(1).getFirst();
        var settings =
                Map.of("shard.name", "s1", "shard.map", "s1@127.0.0.1:26001,s2@127.0.0.1:" + other);
        try (var node = open(THIRD.unpack("shard", folder), settings)) {
            var recorded = Transcript.of(THIRD, "shard");
            var output =
                    recorded.output().stream().map(line -> line.replace(":26002", ":" + other));
            check(node, new Transcript(recorded.commands(), output.toList()));
        }
    }

    @Test
    void backupOfTheThirdReleaseIsRestored() throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            restore(THIRD, node);
            check(node, Transcript.of(THIRD, "reads"));
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {"FIRST", "FIFTH", "SEVENTH"},
            mode = EnumSource.Mode.EXCLUDE)
    void concurrentUpdatesThatAreNotStableAreRead(Released release) throws IOException {
        var settings = Map.of("node.name", "a", "found", "true");
        try (var node = open(release.unpack("concurrent", folder), settings)) {
            check(node, Transcript.of(release, "concurrent"));
            if (release == FOURTH || release == SIXTH) {
                check(node, Transcript.of(release, "concurrent-updates"));
            }
        }
    }

    @Test
    void deletionsOfLargeKeysThatAreNotStableSpareConcurrentUpdates() throws IOException {
        var settings = Map.of("node.name", "a", "found", "true");
        try (var node = open(SEVENTH.unpack("unstable", folder), settings)) {
            check(node, Transcript.of(SEVENTH, "unstable"));
            check(node, Transcript.of(SEVENTH, "unstable-updates"));
        }
    }

    @Test
    void backupAndDumpsAreRestored() throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            restore(SECOND, node);
            // This backup has no users.
            check(node, Transcript.of(SECOND, "reads").before("users"));
            check(node, Transcript.of(SECOND, "dumps"));
        }
    }

    private static void restore(Released release, NodeInTest node) {
        var backup = release.sample("all.backup").toString();
        var restored = Said.by("restore", "--at", Integer.toString(node.port()), backup);
        assertThat(restored.exitCode()).as(restored.err()).isZero();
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
