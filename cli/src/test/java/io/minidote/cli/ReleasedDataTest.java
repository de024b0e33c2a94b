package io.minidote.cli;

import static io.minidote.cli.Released.EIGHTH;
import static io.minidote.cli.Released.FIFTH;
import static io.minidote.cli.Released.FIRST;
import static io.minidote.cli.Released.FOURTH;
import static io.minidote.cli.Released.SECOND;
import static io.minidote.cli.Released.SEVENTH;
import static io.minidote.cli.Released.SIXTH;
import static io.minidote.cli.Released.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.storage.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.zip.CRC32C;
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
    @EnumSource(names = {"FIFTH", "SIXTH", "SEVENTH", "EIGHTH"})
    void backupBringsIndexesAndLargeKeys(Released release) throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            restore(release, node);
            check(node, Transcript.of(release, "reads"));
            check(node, Transcript.of(release, "updates"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SIXTH,killed",
        "SIXTH,clean",
        "SIXTH,joined",
        "SEVENTH,killed",
        "SEVENTH,clean",
        "EIGHTH,killed",
        "EIGHTH,clean"
    })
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
            names = {"FIRST", "FIFTH", "SEVENTH", "EIGHTH"},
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

    /// The sample has a held level, which this release can't keep.
    @Test
    void deletionsOfLargeKeysThatAreNotStableSpareConcurrentUpdates() throws IOException {
        var data = SEVENTH.unpack("unstable", folder);
        assertRefusedUnchanged(data, "a", 6);
        var settings = Map.of("node.name", "a", "found", "true", "release-level", "true");
        try (var node = open(data, settings)) {
            check(node, Transcript.of(SEVENTH, "unstable"));
            check(node, Transcript.of(SEVENTH, "unstable-updates"));
        }
        try (var node = open(data, Map.of("node.name", "a"))) {
            assertThat(status(node)).contains("\"held\":false");
        }
    }

    @Test
    void aFileThatHoldsAnOldLevelIsRefused() throws IOException {
        var data = FIRST.unpack("killed", folder);
        Files.createFile(data.resolve("hold-level"));
        assertRefusedUnchanged(data, "minidote", 0);
    }

    private static void assertRefusedUnchanged(Path data, String name, int level)
            throws IOException {
        var before = files(data);
        assertThatThrownBy(() -> open(data, Map.of("node.name", name, "log.sync", "everysec")))
                .hasMessageContainingAll("format level at " + level, "0.8", "--release-level");
        assertThat(files(data)).isEqualTo(before);
    }

    /// The time of the last change of each file but the lock.
    private static Map<Path, FileTime> files(Path data) throws IOException {
        var times = new TreeMap<Path, FileTime>();
        try (var all = Files.walk(data)) {
            for (var file : all.filter(Files::isRegularFile).toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        times.remove(data.resolve("lock"));
        return times;
    }

    @Test
    void bulkCopiesThatAreNotStableSpareConcurrentUpdates() throws IOException {
        var settings = Map.of("node.name", "a", "found", "true");
        try (var node = open(EIGHTH.unpack("unstable", folder), settings)) {
            check(node, Transcript.of(EIGHTH, "unstable"));
            check(node, Transcript.of(EIGHTH, "unstable-updates"));
        }
    }

    @Test
    void aHubAndItsEdgeExchangeTheirUnsharedUpdates() throws IOException {
        var port = FreePorts.find(1).getFirst().toString();
        var nodes = "hub@" + NodePlace.HOST + ":" + port;
        var ofHub = Map.of("node.name", "hub", "nodes", nodes, "peer.port", port, "found", "true");
        var ofEdge = Map.of("node.name", "shop", "nodes", nodes, "node.role", "edge");
        try (var hub = open(EIGHTH.unpack("edge-hub", folder.resolve("hub")), ofHub);
                var edge = open(EIGHTH.unpack("edge-shop", folder.resolve("shop")), ofEdge)) {
            awaitAll(Transcript.of(EIGHTH, "edge"), hub, edge);
        }
    }

    /// Both were cut off. Each first serves alone, so its new updates are concurrent with the old
    /// ones of the other.
    @Test
    void nodesThatAreAllStoppedAndStartedKeepTheirUnsharedUpdates() throws IOException {
        var ports = FreePorts.find(2);
        var nodes = "a@%1$s:%2$d,b@%1$s:%3$d".formatted(NodePlace.HOST, ports.get(0), ports.get(1));
        Function<String, Map<String, String>> settings =
                name ->
                        Map.of(
                                "node.name",
                                name,
                                "nodes",
                                nodes,
                                "peer.port",
                                ports.get(name.equals("a") ? 0 : 1).toString());
        var ofA = inPlace(SEVENTH.unpack("unshared-a", folder.resolve("a")));
        var ofB = inPlace(SEVENTH.unpack("unshared-b", folder.resolve("b")));
        try (var a = open(ofA, settings.apply("a"))) {
            var commands = List.of("COPY queue queue-of-a", "JSON.SET document $ [1]", "GET stock");
            check(a, new Transcript(commands, List.of("1", "OK", "105")));
            assertThat(Said.by("status", "--at", "" + a.port()).out())
                    .contains("not complete: waiting for the upgrade of b");
        }
        try (var b = open(ofB, settings.apply("b"));
                var a = open(ofA, settings.apply("a"))) {
            awaitAll(Transcript.of(SEVENTH, "unshared"), a, b);
            var commands = List.of("LLEN queue-of-a", "JSON.GET document", "INCR lock:number");
            check(b, new Transcript(commands, List.of("3", "[1]", "2")));
            check(a, new Transcript(List.of("INCR lock:number"), List.of("3")));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> status(a).contains("\"complete\":true"));
        }
    }

    /// Makes an unpacked directory the original, so that its replica continues with its vote.
    private static Path inPlace(Path data) throws IOException {
        var here = data.resolveSibling("here");
        DataDirectory.open(here, "here", 1).close();
        var machine = Files.readAllLines(here.resolve("identity")).get(2);
        var text =
                Files.readString(data.resolve("identity"))
                        .replaceFirst("machine: .*", machine)
                        .replaceFirst("inode: .*", "inode: " + Files.getAttribute(data, "unix:ino"))
                        .replaceFirst("checksum: .*\n", "");
        var checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        Files.writeString(
                data.resolve("identity"), text + "checksum: %08x\n".formatted(checksum.getValue()));
        return data;
    }

    private static void awaitAll(Transcript transcript, NodeInTest... nodes) {
        for (var node : nodes) {
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> check(node, transcript));
        }
    }

    private static String status(NodeInTest node) throws IOException {
        try (var connection = node.connect()) {
            return connection.call("MINIDOTE.ADMIN", "status", "--json").text();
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

    /// The port answers as release 0.7 does.
    @Test
    void aToolRefusesAnOldNode() throws IOException {
        try (var node = open(folder.resolve("data"), Map.of())) {
            var options = RedisDoorOptions.at(0).with(it -> it.version = "0.7.0");
            var access = node.server().node();
            try (var door = RedisDoor.open(options, access, Admin.none(), NodeInfo.none())) {
                var file = folder.resolve("old.backup");
                var said =
                        Said.by("backup", "--at", "" + door.address().getPort(), file.toString());
                assertThat(said.exitCode()).isNotZero();
                assertThat(said.err())
                        .contains("runs 0.7 or earlier: use its own minidote command");
                assertThat(file).doesNotExist();
            }
        }
    }

    private static void restore(Released release, NodeInTest node) {
        var backup = release.sample("all.backup").toString();
        var restored =
                Said.by("restore", "--allow-open", "--at", Integer.toString(node.port()), backup);
        assertThat(restored.exitCode()).as(restored.err()).isZero();
    }

    private static NodeInTest open(Path data, Map<String, String> settings) throws IOException {
        var all = new TreeMap<>(settings);
        // Scripts read all data, which takes long on a busy machine.
        all.put("script.timeout", "60 s");
        all.put("log.segment.bytes", "64MiB"); // the default, with which the samples were written
        return NodeInTest.serving(data, all);
    }

    private static void check(NodeInTest node, Transcript transcript) throws IOException {
        try (var connection = node.connect()) {
            transcript.check(connection);
        }
    }
}
