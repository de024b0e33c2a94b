package io.minidote.cli;

import io.minidote.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// A load balancer that passes connections to one port of the loopback at a time.
final class Forwarder implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new ArrayList<>();
    private int target;

    /// The error that answers a short, single request in place of the server, or null.
    volatile UnaryOperator<String> refusal = _ -> null;

    /// Unless it is zero, `TIME` is answered in place of the server, by a clock with this error.
    volatile Duration clockError = Duration.ZERO;

    /// Unless it is null, it gets the bytes from the server.
    volatile ByteArrayOutputStream replies;

    Forwarder(int target) throws IOException {
        this.target = target;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /// Closes all connections, and sends the next ones to another port.
    synchronized void switchTo(int port) throws IOException {
        target = port;
        for (var socket : sockets) {
            socket.close();
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException _) {
                // The target is down, or the listener is closed.
            }
        }
    }

    private synchronized void connect(Socket client) throws IOException {
        try {
            var server = new Socket(InetAddress.getLoopbackAddress(), target);
            sockets.addAll(List.of(client, server));
            var refuses = refusal;
            Thread.ofPlatform()
                    .daemon()
                    .start(() -> copy(client, server, request -> ownReply(request, refuses)));
            Thread.ofPlatform().daemon().start(() -> copy(server, client, this::record));
        } catch (IOException down) {
            client.close();
            throw down;
        }
    }

    private String record(String reply) {
        if (replies != null) {
            replies.writeBytes(reply.getBytes(StandardCharsets.ISO_8859_1));
        }
        return null;
    }

    /// Null for a request that the server answers.
    private String ownReply(String request, UnaryOperator<String> refuses) {
        if (!clockError.isZero() && request.endsWith("\r\nTIME\r\n")) {
            var seconds = "" + Instant.now().plus(clockError).getEpochSecond();
            return "*2\r\n$%d\r\n%s\r\n$1\r\n0\r\n".formatted(seconds.length(), seconds);
        }
        var error = refuses.apply(request);
        return error == null ? null : "-" + error + "\r\n";
    }

    private static void copy(Socket from, Socket to, UnaryOperator<String> ownReply) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[1 << 16];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                var reply =
                        ownReply.apply(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
                if (reply == null) {
                    to.getOutputStream().write(buffer, 0, length);
                } else {
                    from.getOutputStream().write(Bytes.of(reply).toArray());
                }
            }
        } catch (IOException _) {
            // One side has ended.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        switchTo(0);
    }
}
