package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.cli.server.Server;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.ShardLogin;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Two shards with the settings of docs/installing.md and docs/scaling.md, and no further ones.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SecuredShardsTest {

    private Secrets secrets;
    private SSLContext tls;
    private ShardsInTest shards;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        secrets = Secrets.make(folder, "s1-a", "s2-a");
        tls = secrets.tls("s1-a");
        shards = new ShardsInTest(folder, 2, 1, Map.of());
        shards.start(0, 0, settings(0));
        shards.start(1, 0, settings(1));
        shards.awaitServing();
    }

    @AfterAll
    void stop() throws IOException {
        if (shards != null) {
            shards.close();
        }
    }

    private Map<String, String> settings(int shard) {
        var all = new TreeMap<>(shards.settings(shard, 0));
        all.putAll(secrets.settings(ShardsInTest.name(shard, 0)));
        all.put("http.port", "" + shards.httpPort(shard, 0));
        return all;
    }

    private Said says(String... words) {
        return Said.by(Secrets.environment(settings(0)), words);
    }

    private Reply call(int shard, String... words) throws IOException {
        try (var connection = Secrets.logIn(shards.port(shard, 0), tls)) {
            return connection.call(words);
        }
    }

    private String metrics() throws IOException {
        var url = URI.create("https://127.0.0.1:%d/metrics".formatted(shards.httpPort(0, 0)));
        var connection = (HttpsURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(tls.getSocketFactory());
        var login = ("default:" + Secrets.PASSWORD).getBytes(StandardCharsets.UTF_8);
        connection.setRequestProperty(
                "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        try (var in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theStatusNamesTheConsoleOfAnotherShard() {
        eventually(() ->
                assertThat(says("status", "--json").out())
                        .contains("\"console\":\"https://127.0.0.1:" + shards.httpPort(1, 0)));
    }

    @Test
    void aStoppedShardIsUnreachableAlsoBehindABalancer() throws IOException {
        eventually(() -> assertThat(metrics()).contains("minidote_shard_up{shard=\"s2\"} 1"));
        shards.stop(1, 0);
        try (var balancer =
                new ServerSocket(shards.port(1, 0), 50, InetAddress.getLoopbackAddress())) {
            balancer.setSoTimeout(60_000);
            // The second connection shows that the first one has been reported.
            for (var i = 0; i < 2; i++) {
                try (var client = balancer.accept()) {
                    client.shutdownOutput();
                    client.getInputStream().readAllBytes();
                }
            }
            assertThat(says("status").out()).contains("it is unreachable").doesNotContain("TLS");
            assertThat(metrics()).contains("minidote_shard_up{shard=\"s2\"} 0");
        } finally {
            shards.start(1, 0, settings(1));
            shards.awaitServing();
        }
    }

    @Test
    void theExampleUserFindsTheShards() throws IOException {
        for (var shard = 0; shard < 2; shard++) {
            assertThat(call(shard, Secrets.exampleUser()).text()).isEqualTo("OK");
        }
        try (var client = Secrets.logIn(shards.port(0, 0), tls)) {
            assertThat(client.call("AUTH", "shop", "s3cret").text()).isEqualTo("OK");
            for (var request :
                    List.of(
                            "CLUSTER SLOTS",
                            "CLUSTER SHARDS",
                            "CLUSTER NODES",
                            "CLUSTER INFO",
                            "CLUSTER MYID",
                            "COMMAND COUNT",
                            "READONLY",
                            "PUBLISH orders 1",
                            "MULTI",
                            "EXEC")) {
                assertThat(client.call(request.split(" ")))
                        .as(request)
                        .isNotInstanceOf(Reply.Failure.class);
            }
            assertThat(client.call("MINIDOTE.ADMIN", "status").toString()).contains("NOPERM");
            call(0, "ACL", "SETUSER", "shop", "-cluster", "+cluster|slots");
            assertThat(client.call("CLUSTER", "SLOTS").many()).hasSize(2);
            call(0, "ACL", "DELUSER", "shop");
            call(1, "ACL", "DELUSER", "shop");
        }
    }

    @Test
    void aBackupWarnsOnlyOfRealDifferences(@TempDir Path folder) throws IOException {
        var library = "#!lua name=same\nredis.register_function('one', function() return 1 end)";
        for (var shard = 0; shard < 2; shard++) {
            // The versions are reached in different ways.
            if (shard == 1) {
                call(shard, "FUNCTION", "LOAD", library + " ");
                call(shard, "ACL", "SETUSER", "same", "off");
            }
            call(shard, "FUNCTION", "LOAD", "REPLACE", library);
            call(shard, "SCRIPT", "LOAD", "return 1");
            call(shard, "ACL", "SETUSER", "same", "on", ">secret", "~a:*", "+get");
        }
        var file = folder.resolve("all.backup").toString();
        var same = says("backup", "--users", file);
        assertThat(same.exitCode()).as(same.err()).isZero();
        assertThat(same.err()).doesNotContain("differs");

        call(1, "ACL", "SETUSER", "same", "+set");
        assertThat(says("backup", "--users", file).err())
                .containsOnlyOnce("differs")
                .contains("same");
    }

    @Test
    void aFailedConnectionNamesTheAddressAndTheCause(@TempDir Path folder) throws Exception {
        var at = "127.0.0.1:" + shards.port(1, 0);
        var password = secrets.file("s1-a", "password").toString();
        var ca = secrets.authority().toString();
        var stranger = Secrets.make(folder, "x").authority().toString();
        var https = "127.0.0.1:" + shards.httpPort(1, 0);
        fails(says("status", "--at", at), at, "speaks TLS", "--tls-ca");
        fails(Said.by("members", "--at", at, "--password-file", password), at, "speaks TLS");
        fails(Said.by("backup", "--at", at, folder + "/backup"), at, "speaks TLS");
        fails(Said.by("status", "--at", "rediss://" + at), at, "unknown authority", "--tls-ca");
        fails(Said.by("status", "--at", at, "--tls-ca", stranger), at, "unknown authority");
        fails(Said.by("status", "--at", https), https, "HTTP port");
        fails(Said.by("status", "--at", https, "--tls-ca", ca), https, "HTTP port");
        try (var plain = NodeInTest.serving(folder.resolve("plain"), Map.of())) {
            var port = "" + plain.port();
            fails(Said.by("status", "--at", port, "--tls-ca", ca), port, "speaks no TLS");
        }
        var demanding = new TreeMap<>(secrets.settings("s1-a"));
        demanding.keySet().removeIf(key -> key.startsWith("peer."));
        demanding.putAll(Map.of("redis.tls.ca", ca, "redis.port", "0", "http.port", "off"));
        demanding.put("data.dir", folder + "/demanding");
        demanding.put("peer.port", "" + FreePorts.find(1).getFirst());
        try (var server =
                Server.open(Configuration.load(folder, Optional.empty(), Map.of(), demanding))) {
            var port = "" + server.redis().getPort();
            fails(Said.by("status", "--at", port, "--tls-ca", ca), port, "client certificate");
        }
    }

    @Test
    void otherSettingsForTlsKeepWorkingOrAreNamed(@TempDir Path folder) throws Exception {
        var port = shards.port(1, 0);
        var otherPeers = Secrets.make(folder, "x").authority().toString();
        // A certificate that all Redis ports share needs no authority.
        var shared = settings(1);
        shared.put("peer.tls.ca", otherPeers);
        login(folder, shared).connect("127.0.0.1", port).close();

        var foreign = settings(0);
        foreign.put("peer.tls.ca", otherPeers);
        assertThatThrownBy(() -> login(folder, foreign).connect("127.0.0.1", port))
                .isInstanceOf(SSLHandshakeException.class);
        foreign.put("shard.tls.ca", secrets.authority().toString());
        login(folder, foreign).connect("127.0.0.1", port).close();

        var plain = settings(0);
        plain.keySet().removeIf(key -> key.startsWith("redis.tls."));
        try (var connection = login(folder, plain).connect("127.0.0.1", port)) {
            assertThatThrownBy(() -> login(folder, plain).logIn(connection))
                    .hasMessageContaining("it speaks TLS");
        }
    }

    private static ShardLogin login(Path folder, Map<String, String> settings) throws IOException {
        return new ShardLogin(Configuration.load(folder, Optional.empty(), Map.of(), settings));
    }

    private static void fails(Said said, String... causes) {
        assertThat(said.err()).contains(causes).doesNotContain("peers", "PKIX");
        assertThat(said.exitCode()).isEqualTo(ExitCode.UNREACHABLE.number());
    }

    @Test
    void theConfiguredLoginCountsUnderAnyNameOfTheNode() {
        for (var host : List.of("localhost:", "rediss://localhost:", "")) {
            var said = says("status", "--at", host + shards.port(0, 0));
            assertThat(said.out()).as(said.err()).contains("serves");
        }
    }

    @Test
    void refusedWritesAreShown() throws IOException {
        call(0, "MINIDOTE.WRITES", "OFF");
        try {
            assertThat(says("status").out().lines().findFirst().orElseThrow())
                    .contains("refuses writes");
            assertThat(says("status").out()).contains("MINIDOTE.WRITES ON");
            assertThat(says("status", "--json").out()).contains("\"redis_writes_refused\":true");
            eventually(() -> assertThat(metrics()).contains("minidote_redis_writes_refused 1"));
        } finally {
            call(0, "MINIDOTE.WRITES", "ON");
        }
        assertThat(says("status").out()).doesNotContain("refuses writes", "MINIDOTE.WRITES");
        assertThat(metrics()).contains("minidote_redis_writes_refused 0");
    }
}
