package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `export --switch` at two nodes with a password and a certificate each.
@Tag("slow")
class SecuredSwitchTest {

    @Test
    void allMembersGetTheLoginOfTheFollowedNode(@TempDir Path folder) throws Exception {
        var secrets = Secrets.make(folder, "s1-a", "s1-b");
        var tls = secrets.tls("s1-a");
        try (var nodes = new ShardsInTest(folder, 1, 2, Map.of("shard.name", "", "shard.map", ""));
                var server = new RedisServer(Program.REDIS_SERVER, folder);
                var redis =
                        RespConnection.open(
                                NodePlace.HOST,
                                server.address().getPort(),
                                ShardsInTest.PATIENCE)) {
            for (var site = 0; site < 2; site++) {
                nodes.start(0, site, secrets.settings(ShardsInTest.name(0, site)));
            }
            nodes.node(0, 0).served().join();
            nodes.node(0, 1).served().join();
            var set =
                    redis.call(
                            "CONFIG",
                            "SET",
                            "tls-cert-file",
                            secrets.file("s1-a", "node.pem").toString(),
                            "tls-key-file",
                            secrets.file("s1-a", "node.key").toString(),
                            "tls-ca-cert-file",
                            secrets.authority().toString(),
                            "tls-replication",
                            "yes",
                            "masterauth",
                            Secrets.PASSWORD,
                            "requirepass",
                            Secrets.PASSWORD);
            assertThat(set.text()).isEqualTo("OK");

            var settings = new TreeMap<>(nodes.settings(0, 0));
            settings.putAll(secrets.settings("s1-a"));
            var command =
                    "export --switch redis://127.0.0.1:%d --also %d"
                            .formatted(server.address().getPort(), nodes.port(0, 1));
            var options =
                    " --at rediss://default@127.0.0.1:%d --tls-ca %s --password-file %s"
                            .formatted(
                                    nodes.port(0, 0),
                                    secrets.authority(),
                                    secrets.file("s1-a", "password"));
            try (var other = Secrets.logIn(nodes.port(0, 1), tls);
                    var followed = Secrets.logIn(nodes.port(0, 0), tls)) {
                for (var isConfigured : List.of(true, false)) {
                    follow(redis, nodes.port(0, 0));
                    var count = other.call("INCR", "count").number();

                    var said =
                            isConfigured
                                    ? Said.by(Secrets.environment(settings), command.split(" "))
                                    : Said.by((command + options).split(" "));

                    assertThat(said.out()).as(said.err()).contains("is the primary now");
                    assertThat(redis.call("INCR", "count").number()).isEqualTo(count + 1);
                    assertThat(other.call("MINIDOTE.ADMIN", "status").text())
                            .contains("refuses writes");
                    other.call("MINIDOTE.WRITES", "ON");
                    followed.call("MINIDOTE.WRITES", "ON");
                }
            }
        }
    }

    private static void follow(RespConnection redis, int port) throws IOException {
        redis.call("REPLICAOF", NodePlace.HOST, "" + port);
        eventually(() ->
                assertThat(redis.call("INFO", "replication").text()).contains("link_status:up"));
    }
}
