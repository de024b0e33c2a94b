package io.minidote.cli;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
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
            Thread.ofPlatform().daemon().start(() -> copy(client, server, refusal));
            Thread.ofPlatform().daemon().start(() -> copy(server, client, _ -> null));
        } catch (IOException down) {
            client.close();
            throw down;
        }
    }

    private static void copy(Socket from, Socket to, UnaryOperator<String> refusal) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[1 << 16];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                var error =
                        refusal.apply(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
                if (error == null) {
                    to.getOutputStream().write(buffer, 0, length);
                } else {
                    from.getOutputStream().write(Bytes.of("-" + error + "\r\n").toArray());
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
