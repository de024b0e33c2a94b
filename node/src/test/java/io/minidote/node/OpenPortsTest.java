package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.link.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenPortsTest {

    private static final Configuration USUAL = Configuration.defaults();

    @Test
    void loopbackNeedsNoProtection() {
        assertThat(PortWarnings.of(USUAL)).isEmpty();
        assertThat(PortWarnings.of(USUAL.with(Setting.REDIS_HOST, "127.0.0.1 -::1"))).isEmpty();
    }

    @Test
    void aRedisPortForOthersNeedsAPassword() {
        var open = USUAL.with(Setting.REDIS_HOST, "127.0.0.1 10.0.0.1");
        assertThat(PortWarnings.of(open))
                .singleElement()
                .asString()
                .contains("redis.password-file");
        assertThat(PortWarnings.of(open.with(Setting.REDIS_PASSWORD, "secret"))).isEmpty();
        assertThat(
                        PortWarnings.of(
                                open.with(Setting.REDIS_PASSWORD_FILE, Optional.of(Path.of("pw")))))
                .isEmpty();
    }

    @Test
    void aPeerPortForOthersNeedsTlsOrAPassword() {
        var open = USUAL.with(Setting.PEER_HOST, "0.0.0.0");
        assertThat(PortWarnings.of(open))
                .singleElement()
                .asString()
                .contains("peer.tls.certificate", "peer.password-file");
        assertThat(PortWarnings.of(open.with(Setting.PEER_PASSWORD, "secret"))).isEmpty();
        assertThat(PortWarnings.of(open.with(Setting.REDIS_PASSWORD, "secret"))).isEmpty();
    }

    /// No machine has this address, so a node that tries to listen fails in another way.
    @Test
    void aProgramOpensNoUnprotectedPeerPortByDefault(@TempDir Path folder) {
        var open = USUAL.with(Setting.DATA_DIR, folder).with(Setting.PEER_HOST, "192.0.2.1");
        assertThatThrownBy(() -> Node.open(open))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll("peer.host is 192.0.2.1", "unprotected-ports");
    }

    /// The node itself opens no Redis port.
    @Test
    void statusNamesOpenPortsUnlessTheyAreOpenOnPurpose(@TempDir Path folder) throws IOException {
        var open = USUAL.with(Setting.DATA_DIR, folder).with(Setting.REDIS_HOST, "0.0.0.0");
        try (var node = Node.open(open, new MemoryNetwork())) {
            assertThat(Nodes.told(node, "status")).contains("UNPROTECTED: redis.host is 0.0.0.0");
        }
        var allowed = open.with(Setting.UNPROTECTED_PORTS, OpenPorts.Policy.ALLOW);
        try (var node = Node.open(allowed, new MemoryNetwork())) {
            assertThat(Nodes.told(node, "status")).doesNotContain("UNPROTECTED");
        }
    }

    @Test
    void aPasswordIsShownNowhere() {
        var secret = USUAL.with(Setting.REDIS_PASSWORD, "hunter2");
        assertThat(secret.get(Setting.REDIS_PASSWORD)).isEqualTo("hunter2");
        assertThat(secret.text(Setting.REDIS_PASSWORD)).isEqualTo("(not shown)");
        assertThat(secret.print())
                .doesNotContain("hunter2")
                .contains("# redis.password = \"(not shown)\"");
    }
}
