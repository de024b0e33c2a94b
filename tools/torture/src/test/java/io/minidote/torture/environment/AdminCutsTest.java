package io.minidote.torture.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminCutsTest {

    @Test
    void anOpenConnectionBecomesSlowWithoutPrivileges() throws Exception {
        var here = InetAddress.getLoopbackAddress();
        try (var network = AdminCuts.make(NodeNames.of(1), true, Duration.ZERO);
                var node = new ServerSocket(network.ports("n1").peers(), 1, here);
                var peer = new Socket(here, network.advertisedPort("n1"));
                var accepted = node.accept()) {
            network.disturb(Disturbance.narrow(List.of("n1")));
            var began = System.nanoTime();
            peer.getOutputStream().write(new byte[16_000]);

            assertThat(accepted.getInputStream().readNBytes(16_000)).hasSize(16_000);
            assertThat((System.nanoTime() - began) / 1e9).isGreaterThan(0.55);
        }
    }
}
