package io.minidote.doors.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class TransportTest {

    private static final String PROPERTY = "minidote.transport";

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var _ = context.writeAndFlush(message);
        }
    }

    @AfterEach
    void reset() {
        System.clearProperty(PROPERTY);
    }

    @ParameterizedTest
    @EnumSource
    void servesConnectionsAndProbesIdleOnes(Transport transport) throws IOException {
        assumeTrue(transport.isAvailable());
        var options = new CompletableFuture<List<Object>>();
        var server =
                transport
                        .server(1, "test")
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        channel.pipeline().addLast(new Echo());
                                        options.complete(keepAlive(transport, channel.config()));
                                    }
                                });
        try {
            var here = InetAddress.getLoopbackAddress();
            var listening = server.bind(here, 0).syncUninterruptibly().channel();
            var port = ((InetSocketAddress) listening.localAddress()).getPort();
            for (var i = 0; i < 3; i++) {
                try (var client = new Socket(here, port)) {
                    var text = "hello".repeat(10_000).getBytes(StandardCharsets.US_ASCII);
                    client.getOutputStream().write(text);
                    assertThat(client.getInputStream().readNBytes(text.length)).isEqualTo(text);
                }
            }
            assertThat(options.join()).containsExactly(true, 300, 100, 3);
        } finally {
            server.config()
                    .group()
                    .shutdownGracefully(0, 5, TimeUnit.SECONDS)
                    .syncUninterruptibly();
        }
    }

    private static List<Object> keepAlive(Transport transport, ChannelConfig socket) {
        var options = transport.keepAlive();
        return List.of(
                socket.getOption(ChannelOption.SO_KEEPALIVE),
                socket.getOption(options.idle()),
                socket.getOption(options.interval()),
                socket.getOption(options.probes()));
    }

    @Test
    void thePropertyChooses() {
        assertThat(Transport.best().isAvailable()).isTrue();
        System.setProperty(PROPERTY, "IO-Uring");
        assertThat(Transport.best()).isEqualTo(Transport.IO_URING);
        System.setProperty(PROPERTY, " nio ");
        assertThat(Transport.best()).isEqualTo(Transport.NIO);
        System.setProperty(PROPERTY, "fast");
        assertThatThrownBy(Transport::best)
                .hasMessage("minidote.transport is one of io_uring, epoll and nio, not 'fast'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "epoll_x86_64",
                "epoll_aarch_64",
                "io_uring42_x86_64",
                "io_uring42_aarch_64"
            })
    void nativeCodeIsThereForBothKindsOfProcessors(String library) {
        var file = "META-INF/native/libnetty_transport_native_%s.so".formatted(library);
        assertThat(ClassLoader.getSystemResource(file)).isNotNull();
    }
}
