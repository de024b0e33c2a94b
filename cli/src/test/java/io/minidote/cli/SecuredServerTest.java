package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.ConfiguredNode;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.options.DoorTls;
import io.minidote.link.tls.Tls;
import io.minidote.local.ClusterCertificate;
import io.minidote.node.Setting;
import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A server with a password and TLS at its Redis port, as clients and the commands of `minidote`
/// meet it.
@Timeout(120)
@Tag("slow")
class SecuredServerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Made once, since that takes a while.
    @TempDir private static Path tls;

    @TempDir private Path folder;

    @BeforeAll
    static void makeCertificate() throws IOException, InterruptedException {
        ClusterCertificate.make(tls);
    }

    private Server serve(Map<String, String> more) throws IOException {
        var settings = new TreeMap<>(more);
        settings.put("data.dir", folder.resolve("data").toString());
        settings.put("redis.port", "0");
        return Server.open(NodeInTest.configuration(folder, settings));
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private RespConnection open(Server server, Optional<Path> own, Optional<Path> key)
            throws IOException {
        var context = Tls.toNodes("--tls-", Optional.of(tls.resolve("ca.pem")), own, key);
        return RespConnection.open(
                "127.0.0.1", server.redis().getPort(), PATIENCE, Optional.of(context), false);
    }

    @Test
    void commandsLogInWithTheirPasswordFromAFileOrTheEnvironment() throws IOException {
        var password = file("password", "s3cret\n");
        try (var server = serve(Map.of("redis.password-file", password))) {
            var at = "127.0.0.1:" + server.redis().getPort();
            var without = Said.by("members", "--at", at);
            assertThat(without.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(without.err()).contains("wants a password", "--password-file");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(
                                            Said.by(
                                                            "members",
                                                            "--at",
                                                            at,
                                                            "--password-file",
                                                            password)
                                                    .out())
                                    .contains("member"));
            assertThat(Said.by(Map.of("MINIDOTE_REDIS_PASSWORD", "s3cret"), "status", "--at", at))
                    .satisfies(said -> assertThat(said.out()).contains("serves"));
            assertThat(Said.by(Map.of("MINIDOTE_REDIS_PASSWORD", "no"), "status", "--at", at).err())
                    .contains("WRONGPASS");
            assertThat(Said.by("status", "--at", "redis://me:s3cret@" + at).err())
                    .contains("others on this machine can read there");

            file("password", "another\n");
            await().ignoreExceptions()
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(
                                            Said.by(
                                                            "members",
                                                            "--at",
                                                            at,
                                                            "--password-file",
                                                            password)
                                                    .exitCode())
                                    .isZero());
        }
    }

    /// What is unread when a connection closes would take the reason with it.
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aClientThatStillSendsReadsWhyItsConnectionEnds(String protocol) throws Exception {
        try (var server =
                        serve(
                                Map.of(
                                        "redis.tls.certificate", tls.resolve("node.pem").toString(),
                                        "redis.tls.key", tls.resolve("node.key").toString()));
                var line = new HeldSocket(server.redis().getPort());
                var client = secure(line, protocol)) {
            client.startHandshake();
            line.hold(); // a busy machine encrypts for longer than the node waits after the error
            var out = client.getOutputStream();
            out.write("*1\r\n+no bulk string\r\n".getBytes(StandardCharsets.US_ASCII));
            var more = new byte[1 << 20];
            for (var i = 0; i < 4; i++) {
                out.write(more);
            }
            line.release();
            var answer = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(answer).startsWith("-ERR Protocol error: expected '$'").endsWith("\r\n");
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa:2048, true", "ec -pkeyopt ec_paramgen_curve:P-521, true", "ed25519, false"})
    void eachKindOfKeyWorksAndUsualOnesAreNative(String kind, boolean isNative) throws Exception {
        Program.OPENSSL.require();
        new Shell(folder)
                .run("openssl req -x509 -nodes -subj /CN=n -keyout key -out pem -newkey " + kind);
        var pem = folder.resolve("pem");
        var key = folder.resolve("key");
        try (var server =
                serve(
                        Map.of(
                                "redis.tls.certificate",
                                pem.toString(),
                                "redis.tls.key",
                                key.toString()))) {
            var trust = Tls.toNodes("--tls-", Optional.of(pem), Optional.empty(), Optional.empty());
            for (var protocol : new String[] {"TLSv1.2", "TLSv1.3"}) {
                try (var client =
                        (SSLSocket)
                                trust.getSocketFactory()
                                        .createSocket("127.0.0.1", server.redis().getPort())) {
                    client.setEnabledProtocols(new String[] {protocol});
                    client.setSoTimeout((int) PATIENCE.toMillis());
                    client.getOutputStream().write("QUIT\r\n".getBytes(StandardCharsets.US_ASCII));
                    assertThat(client.getInputStream().readAllBytes())
                            .asString()
                            .isEqualTo("+OK\r\n");
                }
            }
        }
        var files = Tls.ofClients("n", "redis.tls.", pem, key, Optional.empty());
        files.read();
        assertThat(new DoorTls(files::context, files::identity, false).isNative())
                .isEqualTo(isNative && OS.LINUX.isCurrentOs());
    }

    private static SSLSocket socket(Server server, String protocol) throws Exception {
        return secure(
                new Socket(InetAddress.getLoopbackAddress(), server.redis().getPort()), protocol);
    }

    private static SSLSocket secure(Socket line, String protocol) throws Exception {
        var context =
                Tls.toNodes(
                        "--tls-",
                        Optional.of(tls.resolve("ca.pem")),
                        Optional.empty(),
                        Optional.empty());
        var socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(line, "127.0.0.1", line.getPort(), true);
        socket.setEnabledProtocols(new String[] {protocol});
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    @Test
    void thePortSpeaksTlsOnlyAndFollowsItsCertificate() throws Exception {
        try (var server =
                serve(
                        Map.of(
                                "redis.tls.certificate", tls.resolve("node.pem").toString(),
                                "redis.tls.key", tls.resolve("node.key").toString()))) {
            var port = server.redis().getPort();
            try (var plain = RespConnection.open("127.0.0.1", port, PATIENCE)) {
                assertThat(plain.call("PING"))
                        .isInstanceOfSatisfying(
                                Reply.Failure.class,
                                failure -> assertThat(failure.error()).contains("speaks TLS"));
            }
            try (var client = open(server, Optional.empty(), Optional.empty())) {
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() ->
                                assertThat(client.call("SET", "k", "v".repeat(100_000)).text())
                                        .isEqualTo("OK"));
                assertThat(client.call("GET", "k").text()).hasSize(100_000);
                ClusterCertificate.make(folder.resolve("new"));
                for (var name : new String[] {"ca.pem", "node.key", "node.pem"}) {
                    Files.copy(
                            folder.resolve("new").resolve(name),
                            tls.resolve(name),
                            StandardCopyOption.REPLACE_EXISTING);
                }
                await().ignoreExceptions()
                        .atMost(PATIENCE)
                        .untilAsserted(() -> {
                            try (var next = open(server, Optional.empty(), Optional.empty())) {
                                assertThat(next.call("PING").text()).isEqualTo("PONG");
                            }
                        });
                assertThat(client.call("PING").text()).isEqualTo("PONG");
            }
            var status =
                    Said.by(
                            "status",
                            "--at",
                            "rediss://127.0.0.1:" + port,
                            "--tls-ca",
                            tls + "/ca.pem");
            assertThat(status.out()).contains("serves");
        }
    }

    /// The environment stands for the files, since a test can't change its folder.
    @Test
    void commandsReachTheNodeThatIsConfiguredHere() throws IOException {
        var settings =
                new TreeMap<>(
                        Map.of(
                                "redis.password-file", file("password", "s3cret\n"),
                                "redis.tls.certificate", tls.resolve("node.pem").toString(),
                                "redis.tls.key", tls.resolve("node.key").toString(),
                                "redis.tls.ca", tls.resolve("ca.pem").toString()));
        try (var server = serve(settings)) {
            settings.put("redis.port", Integer.toString(server.redis().getPort()));
            settings.put("redis.host", "0.0.0.0");
            var environment = new TreeMap<String, String>();
            settings.forEach((key, value) ->
                    environment.put(Setting.named(key).orElseThrow().variable(), value));
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(Said.by(environment, "status").out()).contains("serves"));
            assertThat(Said.by(environment, "members", "--at", settings.get("redis.port")).out())
                    .contains("member");
            environment.put(Setting.REDIS_HOST.variable(), "127.0.0.2 127.0.0.3");
            environment.put(Setting.REDIS_PORT.variable(), "1");
            assertThat(Said.by(environment, "status", "--at", "1").err())
                    .contains("no answer from 127.0.0.1:1");
            assertThat(ConfiguredNode.find(environment))
                    .map(ConfiguredNode::host)
                    .hasValue("127.0.0.2");
        }
    }

    @Test
    void clientsNeedACertificateWhereAnAuthorityIsNamed() throws Exception {
        var certificate = tls.resolve("node.pem");
        var key = tls.resolve("node.key");
        try (var server =
                serve(
                        Map.of(
                                "redis.tls.certificate", certificate.toString(),
                                "redis.tls.key", key.toString(),
                                "redis.tls.ca", tls.resolve("ca.pem").toString()))) {
            assertThatThrownBy(
                            () -> {
                                try (var client =
                                        open(server, Optional.empty(), Optional.empty())) {
                                    client.call("PING");
                                }
                            })
                    .isInstanceOf(IOException.class);
            try (var client = open(server, Optional.of(certificate), Optional.of(key))) {
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(
                                () -> assertThat(client.call("PING").text()).isEqualTo("PONG"));
            }
        }
    }

    @Test
    void commandsReachTheirNodeIfClientsHaveAnotherAuthority() throws Exception {
        var clients = ClusterCertificate.make(folder.resolve("clients")).folder();
        var settings =
                new TreeMap<>(
                        Map.of(
                                "redis.tls.certificate", tls.resolve("node.pem").toString(),
                                "redis.tls.key", tls.resolve("node.key").toString(),
                                "redis.tls.ca", clients.resolve("ca.pem").toString()));
        try (var server = serve(settings)) {
            settings.put("redis.port", Integer.toString(server.redis().getPort()));
            var environment = new TreeMap<String, String>();
            settings.forEach((key, value) ->
                    environment.put(Setting.named(key).orElseThrow().variable(), value));
            String[] status = {
                "status",
                "--tls-certificate=" + clients.resolve("node.pem"),
                "--tls-key=" + clients.resolve("node.key")
            };
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(Said.by(environment, status).out()).contains("serves"));
            assertThat(Said.by(environment, "members", "--at", settings.get("redis.port")).err())
                    .contains("client certificate", "redis.tls.ca needs that authority");
        }
    }

    @Test
    void lockedOutOperatorsCanResetTheUsers() throws IOException {
        try (var server = serve(Map.of());
                var client = RespConnection.open("127.0.0.1", server.redis().getPort(), PATIENCE)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("PING") instanceof Reply.Text);
            assertThat(client.call("ACL", "SETUSER", "default", "off").text()).isEqualTo("OK");
        }
        try (var server = serve(Map.of("reset-users", "true"));
                var client = RespConnection.open("127.0.0.1", server.redis().getPort(), PATIENCE)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("PING") instanceof Reply.Text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "http", "peer"})
    void aNodeRefusesToOpenUnprotectedPorts(String port) {
        var said =
                Said.by(
                        "serve",
                        "--redis-port",
                        "0",
                        "--http-port",
                        "0",
                        "--%s-host".formatted(port),
                        "192.0.2.1",
                        "--data-dir",
                        folder.resolve("data").toString());
        assertThat(said.exitCode()).isEqualTo(ExitCode.USAGE.number());
        assertThat(said.err())
                .contains(port + ".host is 192.0.2.1", ".password-file", "unprotected-ports");
    }

    @Test
    void theHttpPortHasTheSameCertificateAndUsers() throws Exception {
        Program.CURL.require();
        try (var server =
                serve(
                        Map.of(
                                "http.port",
                                "0",
                                "redis.password",
                                "s3cret",
                                "redis.tls.certificate",
                                tls.resolve("node.pem").toString(),
                                "redis.tls.key",
                                tls.resolve("node.key").toString()))) {
            var place = server.http().replaceFirst("HTTP at https://", "");
            assertThat(curl("http://" + place + "/readyz")).contains("speaks TLS");
            assertThat(curl("https://" + place + "/v1/types")).contains("counter_pn");
            assertThat(curl("https://" + place + "/v1/buckets")).contains("401");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(
                                            curl(
                                                    "https://" + place + "/v1/buckets",
                                                    "-u",
                                                    "default:s3cret"))
                                    .contains("buckets"));
        }
    }

    private static String curl(String address, String... more) throws IOException {
        return Child.of("curl", "-s", "-k", "-m", "20", address).and(more).run().output();
    }
}
