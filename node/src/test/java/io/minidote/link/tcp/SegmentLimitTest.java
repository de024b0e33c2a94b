package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.util.DefaultSocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SegmentLimitTest {

    private final List<String> failures = new ArrayList<>();

    @Test
    void sizeThatTheKernelRefusesIsReported() throws IOException {
        try (var socket =
                new SegmentLimit(new DefaultSocketFactory(), 1, failures::add).createSocket("")) {
            assertThat(socket.isClosed()).isFalse();
            assertThat(failures).singleElement().asString().contains("refuses TCP_MAXSEG 1");
        }
    }

    /// A listener has the port at another address, and a socket of UDP has it, too.
    @Test
    void otherSocketsWithThePortAreNotTakenForTheNewOne() throws IOException {
        try (var listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"));
                var _ = new DatagramSocket(at("127.0.0.2", listener.getLocalPort()));
                var _ =
                        new SegmentLimit(
                                        boundTo(at("127.0.0.3", listener.getLocalPort())),
                                        1_200,
                                        failures::add)
                                .createSocket("")) {
            assertThat(failures).isEmpty();
        }
    }

    private static SocketAddress at(String host, int port) {
        return new InetSocketAddress(host, port);
    }

    private static DefaultSocketFactory boundTo(SocketAddress address) {
        return new DefaultSocketFactory() {
            @Override
            public Socket createSocket(String service) {
                return new Socket() {
                    @Override
                    public void bind(@Nullable SocketAddress any) throws IOException {
                        super.bind(address);
                    }
                };
            }
        };
    }
}
