package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import io.minidote.local.FreePorts;
import io.minidote.programs.Loopback;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The health checks and the host names in the files for HAProxy.
@Tag("slow")
class BalancerTest {

    private static final Duration BUSY = Duration.ofMillis(1_200);

    @Test
    void bothFilesFollowANameToItsNewAddress(@TempDir Path folder) throws Exception {
        Program.OPENSSL.require();
        Loopback.require("127.0.1.2", "127.0.1.3");
        Said.by("init", "--shards", "2", "--nodes", "a@db.example", folder.toString());
        var ports = FreePorts.find(3);
        var place = "ipv4@localhost:%1$d port %1$d".formatted(ports.getFirst());
        var nodes = new ArrayList<HttpServer>();
        try (var dns = new NameServer()) {
            for (var host : List.of("127.0.0.1", "127.0.1.2", "127.0.1.3")) {
                nodes.add(namesItself(new InetSocketAddress(host, ports.getFirst())));
            }
            BiFunction<String, Integer, String> local =
                    (text, port) ->
                            text.substring(0, text.indexOf("listen s2"))
                                    .replace(":7001", ":" + port)
                                    .replaceAll("\\S+\\.example:6379 port 8080", place)
                                    .replace("check-ssl ca-file ca.pem", "check")
                                    .replace(
                                            "parse-resolv-conf",
                                            "nameserver test 127.0.0.1:" + dns.port());
            var written = Files.readString(folder.resolve("a/haproxy.cfg"));
            try (var _ = Balancer.start(folder.resolve("a"), local.apply(written, ports.get(1)));
                    var _ = Balancer.start(folder, local.apply(Balancer.shipped(), ports.get(2)))) {
                awaitHost(ports.get(1), "127.0.0.1"); // from /etc/hosts
                for (var host : List.of("127.0.1.2", "127.0.1.3")) {
                    dns.answerWith(host);
                    awaitHost(ports.get(1), host);
                    awaitHost(ports.get(2), host);
                }
            }
        } finally {
            nodes.forEach(node -> node.stop(0));
        }
    }

    private static HttpServer namesItself(InetSocketAddress address) throws IOException {
        var server =
                HttpServer.create(
                        address,
                        0,
                        "/",
                        HttpHandlers.of(
                                200, Headers.of("Connection", "close"), address.getHostString()));
        server.start();
        return server;
    }

    private static void awaitHost(int balancer, String host) {
        eventually(() ->
                assertThat(URI.create("http://127.0.0.1:" + balancer).toURL().openStream())
                        .hasContent(host));
    }

    @Test
    void aBusyNodeThatWantsAClientCertificatePassesItsCheck(@TempDir Path folder) throws Exception {
        var secrets = Secrets.make(folder, "a");
        var sockets = secrets.tls("a").getServerSocketFactory();
        try (var node =
                (SSLServerSocket)
                        sockets.createServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            node.setNeedClientAuth(true);
            node.setSoTimeout(60_000);
            var port = node.getLocalPort();
            var configuration =
                    Balancer.securedDefaults(secrets, "a")
                            + "\n    option log-health-checks\n"
                            + Balancer.section(
                                    FreePorts.find(1).getFirst(), 1, _ -> port + " port " + port);
            try (var balancer = Balancer.start(folder, configuration);
                    var check = (SSLSocket) node.accept()) {
                Thread.sleep(BUSY);
                check.startHandshake();
                Thread.sleep(BUSY);
                check.getOutputStream()
                        .write(
                                "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
                                        .getBytes(StandardCharsets.US_ASCII));
                eventually(() -> assertThat(balancer.log()).contains("Health check"));
                assertThat(balancer.log()).contains("succeeded").doesNotContain("DOWN");
            }
        }
    }
}
