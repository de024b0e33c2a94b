package io.minidote.cli;

import static io.minidote.cli.ImportFixture.fails;
import static io.minidote.cli.ImportFixture.succeeds;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Moves with a wrong clock, a forgotten node, or a restored disk.
@Timeout(240)
@Tag("slow")
class ReshardingLossesTest {

    /// The first belongs to the first of two shards.
    private static final List<String> KEYS = List.of("b", "a");

    @TempDir Path folder;

    @Test
    void aSwitchNeedsClocksThatAgree() throws IOException {
        try (var from = NodeInTest.serving(folder.resolve("old"), Map.of());
                var to = NodeInTest.serving(folder.resolve("new"), Map.of());
                var toOld = new Forwarder(from.port());
                var toNew = new Forwarder(to.port());
                var client = Peer.at(from.port())) {
            for (var ahead : List.of(List.of(toOld), List.of(toNew), List.of(toOld, toNew))) {
                ahead.forEach(network -> network.clockError = Duration.ofHours(2));
                fails(
                        Moves.imports(toOld.port(), toNew.port(), "--switch", "--max-pause=8s"),
                        ExitCode.FAILED,
                        "clock",
                        "nothing was switched");
                client.run("INCR n");
                ahead.forEach(network -> network.clockError = Duration.ZERO);
            }
            Moves.switches(toOld.port(), toNew.port());
        }
    }

    @Test
    void theClockOfAWriteThatOnlyAForgottenNodeHadStaysRefused() throws IOException {
        var faults = Map.of("test.faults", "true");
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 2, faults);
                var to = ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of())) {
            String kept;
            String lost;
            try (var client = Peer.at(from.port(0, 1))) {
                kept = client.run("SET a kept; MINIDOTE.CLOCK").text();
                from.call(0, 0, "MINIDOTE.AFTER", kept).orFail();
                client.run("MINIDOTE.ADMIN cut s1-a");
                lost = client.run("SET a lost; MINIDOTE.CLOCK").text();
            }
            from.stop(0, 1);
            eventually(() ->
                    succeeds(Said.by("forget", "s1-b", "--force", "--at=" + from.port(0, 0))));
            eventually(() -> assertThat(from.node(0, 0).view().membership().members()).hasSize(1));

            Moves.switches(from.port(0, 0), to.port(0, 0));

            var later = from.call(0, 0, "MINIDOTE.CLOCK", "NODE").text();
            assertThat(to.call(0, 0, "MINIDOTE.AFTER", kept).text()).isEqualTo("OK");
            assertThat(to.call(0, 0, "MINIDOTE.AFTER", later).text()).isEqualTo("OK");
            for (var shard = 0; shard < 2; shard++) {
                assertThat(to.call(shard, 0, "MINIDOTE.AFTER", lost).toString())
                        .contains("was forgotten");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, APPLY", "1, SEALED", "1, ARRIVED", "1, FILLING"})
    void aRepeatedSwitchRefillsARestoredShard(int restored, String copiedBefore) throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 1, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of())) {
            restoreAfterTheSwitch(from, to, restored, copiedBefore);

            Moves.switches(from.port(0, 0), to.port(0, 0));

            assertThat(to.call(restored, 0, "GET", KEYS.get(restored)).text()).isEqualTo("2");
            assertThat(to.call(1 - restored, 0, "GET", KEYS.get(1 - restored)).text())
                    .isEqualTo("3");
            assertThat(to.call(restored, 0, "ACL", "USERS").texts()).contains("app");
            assertThat(to.call(restored, 0, "MINIDOTE.ADMIN", "strong", "list").text())
                    .contains("lock:*");
            assertThat(from.call(0, 0, "GET", "a")).matches(it -> it.failsWith("MOVED"));
        }
    }

    @Test
    void aRestoredShardServesItsRestIfTheOldDatabaseIsGone() throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 1, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of())) {
            restoreAfterTheSwitch(from, to, 1, "SEALED");
            fails(
                    Moves.imports(from.port(0, 0), to.port(0, 0), "--abandon"),
                    ExitCode.FAILED,
                    "--switch");
            from.stopAll();
            var at = "--at=" + to.port(0, 0);

            fails(Said.by("import", "--abandon", at), ExitCode.FAILED, "--switch", "--force");
            succeeds(Said.by("import", "--abandon", "--force", at));

            assertThat(to.call(1, 0, "GET", "a").text()).isEqualTo("1");
            assertThat(to.call(0, 0, "GET", "b").text()).isEqualTo("3");
        }
    }

    /// Each key is 1 when the disk is copied, 2 at the switch, and 3 after it.
    private void restoreAfterTheSwitch(
            ShardsInTest from, ShardsInTest to, int shard, String copiedBefore) throws Exception {
        var source = from.port(0, 0);
        var target = to.port(0, 0);
        from.call(0, 0, "ACL", "SETUSER", "app").orFail();
        from.call(0, 0, "MINIDOTE.ADMIN", "strong", "add", "lock:*").orFail();
        increment(from, false);
        if (copiedBefore.equals("ARRIVED")) {
            increment(from, false); // the old database takes no further writes
        }
        assertThat(
                        ReshardingFaultsTest.switches(
                                source, target, ReshardingFaultsTest.at(copiedBefore, 1)))
                .isNotNull();
        var data = folder.resolve("new").resolve(ShardsInTest.name(shard, 0));
        var copy = folder.resolve("copy");
        to.stop(shard, 0);
        try (var files = Files.walk(data)) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)));
            }
        }
        to.start(shard, 0, Map.of());
        to.awaitServing();
        if (!copiedBefore.equals("ARRIVED")) {
            // A new attempt ends the hold.
            ReshardingFaultsTest.switches(source, target, ReshardingFaultsTest.at("NEXT", 1));
            increment(from, false);
        }
        Moves.switches(source, target);
        increment(to, true);
        to.stop(shard, 0);
        Files.move(data, folder.resolve("lost"));
        Files.move(copy, data);
        to.start(shard, 0, Map.of());
        to.awaitServing();
    }

    private static void increment(ShardsInTest database, boolean hasTwoShards) throws IOException {
        for (var i = 0; i < 2; i++) {
            database.call(hasTwoShards ? i : 0, 0, "INCR", KEYS.get(i)).number();
        }
    }
}
