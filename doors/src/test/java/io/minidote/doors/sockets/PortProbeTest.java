package io.minidote.doors.sockets;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PortProbeTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "0.0.0.0"})
    void portOfAnotherProgramIsInUseOnAMac(String host) throws IOException {
        int port;
        try (var other = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            port = other.getLocalPort();
            assertThatThrownBy(() -> PortProbe.requireFree("Mac OS X", host, port))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("in use");
        }
        assertThatCode(() -> PortProbe.requireFree("Mac OS X", host, port))
                .doesNotThrowAnyException();
    }
}
