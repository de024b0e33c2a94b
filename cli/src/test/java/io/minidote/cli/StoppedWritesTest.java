package io.minidote.cli;

import static io.minidote.cli.ReshardingFaultsTest.at;
import static io.minidote.cli.ReshardingFaultsTest.switches;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A switch stops writes only if clients can follow, shows that it does, and can be undone.
@Tag("slow")
@Timeout(180)
class StoppedWritesTest {

    @TempDir private Path folder;

    private ShardsInTest database(String name, int shards) throws IOException {
        return ShardsInTest.serving(folder.resolve(name), shards, 1, Map.of());
    }

    private static void restart(ShardsInTest database, Map<String, String> settings)
            throws IOException {
        database.stop(0, 0);
        database.start(0, 0, settings);
        database.awaitServing();
    }

    private static String get(ShardsInTest database, String path) throws IOException {
        var url = URI.create("http://127.0.0.1:" + database.httpPort(0, 0) + path).toURL();
        try (var in = url.openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void succeeds(Said said) {
        assertThat(said.exitCode()).as(said.err()).isZero();
    }

    private static void fails(Said said, String... words) {
        assertThat(said.err()).contains(words);
        assertThat(said.exitCode()).isNotZero();
    }

    @Test
    void anInterruptedHoldIsReportedAndEndsWithoutItsNewDatabase() throws Exception {
        try (var from = database("old", 2);
                var to = database("new", 1)) {
            restart(from, Map.of("http.port", "" + from.httpPort(0, 0)));
            var source = from.port(0, 0);
            var target = to.port(0, 0);
            assertThat(switches(source, target, at("SEALED", 1))).isNotNull();
            assertThat(get(from, "/metrics")).contains("minidote_move_state{state=\"held\"} 1");
            assertThat(get(from, "/v1/status")).contains("\"move_state\":\"held\"");

            restart(to, Map.of("data.dir", folder + "/replaced"));
            fails(Moves.imports(source, target, "--switch"), "another move", "--abandon");
            succeeds(Moves.imports(source, target, "--abandon"));
            assertThat(from.call(0, 0, "DEL", "b").number()).isZero();
            assertThat(from.call(1, 0, "DEL", "a").number()).isZero();
            assertThat(get(from, "/metrics")).contains("minidote_move_state{state=\"held\"} 0");

            assertThat(switches(source, target, at("ARRIVED", 1))).isNotNull();
            succeeds(Said.by("import", "--abandon", "--at", "" + source));
            assertThat(from.call(1, 0, "INCR", "a").number()).isOne();

            assertThat(switches(source, target, at("SEALED", 1))).isNotNull();
            to.stopAll();
            fails(Moves.imports(source, target, "--abandon"), "can't be asked", "--force");
            succeeds(Moves.imports(source, target, "--abandon", "--force"));
            assertThat(from.call(1, 0, "INCR", "a").number()).isEqualTo(2);
        }
    }

    @Test
    void aWrongAddressDoesNotMakeBothDatabasesWritable() throws Exception {
        try (var from = database("old", 1);
                var to = database("new", 1);
                var other = database("other", 1)) {
            assertThat(switches(from.port(0, 0), to.port(0, 0), at("MOVED", 1))).isNotNull();
            fails(Moves.imports(from.port(0, 0), other.port(0, 0), "--abandon"), "serves already");
            assertThat(from.node(0, 0).view().move().takesWrites()).isFalse();
        }
    }

    @Test
    void aSwitchThatLocksClientsOutMustBeForced() throws Exception {
        var secrets = Secrets.make(folder, "s1-a");
        var others = Secrets.make(Files.createDirectory(folder.resolve("others")), "s1-a");
        try (var from =
                        ShardsInTest.serving(
                                folder.resolve("old"), 1, 1, secrets.settings("s1-a"));
                var to =
                        ShardsInTest.serving(
                                folder.resolve("new"), 1, 1, others.settings("s1-a"))) {
            var command =
                    "import --switch rediss://:%s@127.0.0.1:%d --source-tls-ca %s --max-pause 8s --at %d --password-file %s --tls-ca "
                            .formatted(
                                    Secrets.PASSWORD,
                                    from.port(0, 0),
                                    secrets.authority(),
                                    to.port(0, 0),
                                    others.file("s1-a", "password"));
            fails(
                    Said.by((command + others.authority()).split(" ")),
                    "locked out",
                    "certificate",
                    "nothing was switched");

            var settings = secrets.settings("s1-a");
            settings.put(
                    "redis.password-file",
                    Files.writeString(others.file("s1-a", "password"), "other").toString());
            restart(to, settings);
            command += secrets.authority();
            fails(
                    Said.by(command.split(" ")),
                    "locked out",
                    "refused the user or the password",
                    "--force");
            assertThat(from.node(0, 0).view().move().takesWrites()).isTrue();

            var forced = Said.by((command + " --force").split(" "));
            succeeds(forced);
            assertThat(forced.out() + forced.err())
                    .contains("rediss://:PASSWORD@")
                    .doesNotContain(Secrets.PASSWORD);
        }
    }

    @Test
    void overlappingMapsAndALostClusterModeAreNamed() throws Exception {
        try (var from = database("old", 2);
                var to =
                        ShardsInTest.serving(
                                folder.resolve("new"),
                                1,
                                1,
                                Map.of("shard.map", "s1@localhost:" + from.port(1, 0)))) {
            fails(
                    Moves.imports(from.port(0, 0), to.port(0, 0), "--follow"),
                    "overlap at 127.0.0.1:" + from.port(1, 0),
                    "init --from");
            try (var plain = NodeInTest.serving(folder.resolve("plain"), Map.of())) {
                fails(
                        Moves.imports(from.port(0, 0), plain.port(), "--switch"),
                        "locked out",
                        "cluster-enabled");
            }
        }
    }

    @Test
    void aFullDatabaseCanMove() throws Exception {
        try (var from = database("old", 1);
                var to = database("new", 1);
                var client = from.connect(0, 0)) {
            Moves.run(client, "SET a " + "x".repeat(100_000));
            Moves.run(client, "CONFIG SET maxmemory 1000");
            eventually(() ->
                    assertThat(client.call("APPEND", "b", "x".repeat(100)).failsWith("OOM"))
                            .isTrue());
            Moves.run(client, "MINIDOTE.WRITES OFF");
            Moves.switches(from.port(0, 0), to.port(0, 0));
            assertThat(to.call(0, 0, "APPEND", "a", "y").number()).isEqualTo(100_001);
        }
    }

    @Test
    void aReadOnlyNodeRefusesAllItsClientsAlsoAfterARestart() throws Exception {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of())) {
            nodes.call(0, 0, "MINIDOTE.ADMIN", "strong", "add", "lock:*", "--timeout", "60s")
                    .text();
            assertThat(nodes.call(0, 0, "MINIDOTE.WRITES", "OFF").text()).isEqualTo("OK");
            assertThat(nodes.call(0, 0, "INCR", "lock:n").failsWith("READONLY")).isTrue();
            restart(nodes, Map.of());
            assertThat(nodes.call(0, 0, "INCR", "n").failsWith("READONLY")).isTrue();
            var embedded = Minidote.over(nodes.node(0, 0));
            assertThatThrownBy(() -> embedded.counter("0", "visits").increment(1))
                    .isInstanceOf(NotDone.Refused.class)
                    .hasMessageContaining("MINIDOTE.WRITES ON");
            assertThatThrownBy(() -> embedded.counter("0", "lock:c").increment(1))
                    .hasMessageContaining("MINIDOTE.WRITES ON");

            assertThat(nodes.call(0, 1, "INCR", "n").number()).isOne();
            eventually(() ->
                    assertThat(
                                    nodes.call(
                                                    0,
                                                    0,
                                                    "EVAL_RO",
                                                    "return redis.call('EXISTS', 'n')",
                                                    "1",
                                                    "n")
                                            .number())
                            .isOne());
            nodes.call(0, 0, "MINIDOTE.WRITES", "ON").text();
            assertThat(nodes.call(0, 0, "INCR", "n").number()).isEqualTo(2);
        }
    }
}
