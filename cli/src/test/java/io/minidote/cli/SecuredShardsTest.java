package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Two shards with the settings of docs/installing.md and docs/scaling.md, and no further ones.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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
