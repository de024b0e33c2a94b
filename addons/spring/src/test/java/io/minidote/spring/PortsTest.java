package io.minidote.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.near.NearRole;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;

class PortsTest {

    @Test
    void redisClientsReachTheNodeWithItsPassword(@TempDir Path folder) {
        Programs.plain()
                .withPropertyValues(
                        "minidote.data.dir=" + folder,
                        "minidote.redis.port=0",
                        "minidote.redis.password=secret",
                        "minidote.strong.keys=0/lock:*")
                .run(context -> {
                    var ports = context.getBean(MinidotePorts.class);
                    assertThat(ports.http()).isEmpty();
                    assertThat(
                                    send(
                                            ports.redis().orElseThrow(),
                                            "GET a\r\nAUTH secret\r\nSET a b\r\nSET lock:a c NX\r\nQUIT\r\n"))
                            .startsWith("-NOAUTH")
                            .endsWith("\r\n" + "+OK\r\n".repeat(4));
                    assertThat(context.getBean(Minidote.class).string("0", "a").value())
                            .isEqualTo(Bytes.of("b"));
                });
    }

    @Test
    @Tag("slow")
    void nearProgramsWithRedisPortsActAsOneRedis(@TempDir Path folder) {
        var member =
                Programs.plain()
                        .withPropertyValues(
                                "minidote.nodes=kiel@127.0.0.1:%d,oslo@127.0.0.1:%d"
                                        .formatted(Ports.free(), Ports.free()),
                                "minidote.data.dir=" + folder + "/${minidote.node.name}",
                                "minidote.log.segment.bytes=17MiB",
                                "minidote.peer.near=1s",
                                "minidote.redis.port=0");
        member.withPropertyValues("minidote.node.name=kiel")
                .run(kiel ->
                        member.withPropertyValues("minidote.node.name=oslo")
                                .run(oslo -> {
                                    await().atMost(Duration.ofMinutes(1))
                                            .until(() -> follows(kiel) || follows(oslo));
                                    var follower = follows(kiel) ? kiel : oslo;
                                    var primary = follows(kiel) ? oslo : kiel;
                                    var port =
                                            follower.getBean(MinidotePorts.class)
                                                    .redis()
                                                    .orElseThrow();
                                    assertThat(send(port, "SET a b\r\nQUIT\r\n"))
                                            .isEqualTo("+OK\r\n+OK\r\n");
                                    var direct =
                                            primary.getBean(MinidotePorts.class)
                                                    .redis()
                                                    .orElseThrow();
                                    assertThat(send(direct, "INFO commandstats\r\nQUIT\r\n"))
                                            .contains("cmdstat_set:calls=1,");
                                }));
    }

    private static boolean follows(ApplicationContext program) {
        return program.getBean(Minidote.class).node().near().status().role()
                == NearRole.Kind.FOLLOWER;
    }

    @Test
    void theHttpPortAloneHasThePasswordToo() {
        Programs.inMemory("minidote.http.port=0", "minidote.redis.password=secret")
                .run(context -> {
                    var ports = context.getBean(MinidotePorts.class);
                    assertThat(ports.redis()).isEmpty();
                    var request =
                            "GET /v1/status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n%s\r\n";
                    var login =
                            Base64.getEncoder().encodeToString("default:secret".getBytes(UTF_8));
                    assertThat(send(ports.http().orElseThrow(), request.formatted("")))
                            .startsWith("HTTP/1.1 401");
                    assertThat(
                                    send(
                                            ports.http().orElseThrow(),
                                            request.formatted(
                                                    "Authorization: Basic " + login + "\r\n")))
                            .startsWith("HTTP/1.1 200");
                });
    }

    @Test
    void bothPortsAreLocalAndApplyTheRightsOfUsers() {
        Programs.inMemory(
                        "minidote.redis.port=0",
                        "minidote.http.port=0",
                        "minidote.redis.password=secret")
                .run(context -> {
                    var redis = context.getBean(MinidotePorts.class).redis().orElseThrow();
                    var http = context.getBean(MinidotePorts.class).http().orElseThrow();
                    assertThat(redis.getAddress().isLoopbackAddress()).isTrue();
                    assertThat(http.getAddress().isLoopbackAddress()).isTrue();
                    var creation =
                            "AUTH secret\r\nACL SETUSER ada on >pw ~shop:* +@read\r\nQUIT\r\n";
                    assertThat(send(redis, creation)).isEqualTo("+OK\r\n".repeat(3));

                    var commands = "AUTH ada pw\r\nGET shop:a\r\nGET b\r\nSET shop:a 1\r\nQUIT\r\n";
                    assertThat(send(redis, commands).lines().map(line -> line.split(" ", 2)[0]))
                            .containsExactly("+OK", "$-1", "-NOPERM", "-NOPERM", "+OK");
                    assertThat(access(http, "ada:pw", "shop:a", "")).startsWith("HTTP/1.1 200");
                    assertThat(access(http, "ada:no", "shop:a", "")).startsWith("HTTP/1.1 401");
                    assertThat(access(http, "ada:pw", "b", "")).startsWith("HTTP/1.1 403");
                    assertThat(access(http, "ada:pw", "shop:a", "{\"assign\":\"1\"}"))
                            .startsWith("HTTP/1.1 403");
                });
    }

    /// Reads a string, or updates it if there is a body.
    private static String access(InetSocketAddress http, String login, String key, String body)
            throws IOException {
        return send(
                http,
                String.join(
                        "\r\n",
                        "%s /v1/objects/0/string/%s HTTP/1.1"
                                .formatted(body.isEmpty() ? "GET" : "POST", key),
                        "Host: localhost",
                        "Connection: close",
                        "Authorization: Basic "
                                + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)),
                        "Content-Length: " + body.length(),
                        "",
                        body));
    }

    @Test
    void aPortInUseStopsTheProgram() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Programs.inMemory("minidote.redis.port=0", "minidote.http.port=" + taken.getLocalPort())
                    .run(context ->
                            assertThat(context).getFailure().hasMessageContaining("http.port"));
        }
    }

    @Test
    void anUnprotectedPortIsRefused() {
        Programs.inMemory("minidote.redis.port=0", "minidote.redis.host=192.0.2.1")
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .hasMessageContaining("it has no password"));
    }

    private static String send(InetSocketAddress address, String request) throws IOException {
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
