package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.FreePorts;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The health checks of `deploy/haproxy`.
@Tag("slow")
class BalancerTest {

    private static final Duration BUSY = Duration.ofMillis(1_200);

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
