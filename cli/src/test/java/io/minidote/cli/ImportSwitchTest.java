package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Before and after the switch of an import, only one side takes writes.
@Tag("slow")
class ImportSwitchTest extends ImportFixture {

    @Test
    void theTargetRefusesWritesUntilTheSwitch() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SET kept 1; RPUSH list a");
        var _ = follow(source);
        var writes =
                List.of(
                        List.of("SET", "own", "1"),
                        List.of("INCR", "kept"),
                        List.of("BLPOP", "list", "0"),
                        List.of("FLUSHALL"),
                        List.of("EVAL", "return redis.call('DEL', 'kept')", "0"),
                        List.of("MINIDOTE.UPDATE", "0", "counter_pn", "n", "increment", "1"));
        for (var write : writes) {
            assertThat(node.connection().call(write).toString())
                    .as("%s", write)
                    .contains("READONLY", "minidote import --switch");
        }
        node.run("ACL SETUSER app; ACL DELUSER app; MULTI; GET kept; EXEC");

        var switched = switchOver(source, node);

        succeeds(switched);
        assertThat(node.run("INCR kept").number()).isEqualTo(2);
        assertThat(switched.err()).contains("can't ensure", "restart");
    }

    @Test
    void theTargetTakesWritesAfterAnAbandonedImport() throws IOException {
        var source = source(Program.VALKEY);
        interrupt(source, follow(source));
        var client = closing(Peer.at(node.port()));
        assertThat(client.connection().call("SET", "own", "1").toString()).contains("--abandon");
        succeeds(node.imports("--abandon"));
        client.run("SET own 1");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_6", "REDIS_8", "VALKEY"})
    void aRestartKeepsTheRoleThatASwitchHasGiven(Program program) throws IOException {
        var settings =
                Files.writeString(folder.resolve("redis.conf"), "repl-diskless-sync-delay 0\n");
        try (var server = new RedisServer(program, folder, settings);
                var source = Peer.at(server.address().getPort())) {
            var follower = follow(source);
            var switched = switchOver(source, node);
            succeeds(switched);
            assertThat(switched.err()).doesNotContain("can't ensure");
            follower.join();
        }
        try (var server = new RedisServer(program, folder, settings);
                var redis = Peer.at(server.address().getPort())) {
            assertThat(redis.connection().call("SET", "k", "v"))
                    .matches(it -> it.failsWith("READONLY"));
            redis.run("REPLICAOF 127.0.0.1 " + node.port());
            Peer.until(() -> redis.run("INFO replication").text().contains("link_status:up"));
            succeeds(Said.by("export", "--at", "" + node.port(), "--switch", redis.url()));
            node.run("MINIDOTE.WRITES ON");
        }
        try (var server = new RedisServer(program, folder, settings);
                var redis = Peer.at(server.address().getPort())) {
            redis.run("SET k v");
        }
    }

    @Test
    void noDataMovesToOrFromANodeWhoseClockIsAhead() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SET session 1 EX 3600");
        var network = closing(new Forwarder(node.port()));
        network.clockError = Duration.ofHours(2);
        var at = "--at=" + network.port();
        Path backup = folder.resolve("backup");
        succeeds(Said.by("backup", "--at=" + node.port(), backup.toString()));

        fails(Said.by("import", at, source.url()), ExitCode.FAILED, "clock", "ahead");
        for (var command : List.of("restore", "backup", "export")) {
            fails(Said.by(command, at, backup.toString()), ExitCode.FAILED, "clock", "ahead");
        }
        assertThat(node.run("DBSIZE").number()).isZero();

        var _ = follow(source);
        fails(Said.by("import", at, "--switch", source.url()), ExitCode.FAILED, "clock", "ahead");
    }

    @Test
    void functionsThatTheSourceHidesCountAsSkipped() throws IOException {
        var source = source(Program.VALKEY);
        fill(source, Program.VALKEY);
        source.run("ACL SETUSER default -function");
        fails(node.imports("--scan", source.url()), ExitCode.FAILED, "skipped", "FUNCTION DUMP");
    }

    @Test
    void anUnfinishedCopyRefusesWritesThatItWouldOverwrite() throws IOException {
        var source = source(Program.VALKEY);
        source.run("SET key old");
        var network = closing(new Forwarder(source.port()));
        network.refusal = request -> request.contains("FUNCTION") ? "BUSY a script runs" : null;
        var url = "redis://127.0.0.1:" + network.port();
        assertThat(node.imports("--scan", url).exitCode()).isNotZero();

        assertThat(node.connection().call("SET", "key", "new"))
                .matches(it -> it.failsWith("READONLY"));

        network.refusal = _ -> null;
        succeeds(node.imports("--scan", url));
        assertThat(node.run("SET key new GET").text()).isEqualTo("old");
    }
}
