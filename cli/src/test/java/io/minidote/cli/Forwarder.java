package io.minidote.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// A load balancer that passes connections to one port of the loopback at a time.
final class Forwarder implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new ArrayList<>();
    private int target;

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
            Thread.ofPlatform().daemon().start(() -> copy(client, server));
            Thread.ofPlatform().daemon().start(() -> copy(server, client));
        } catch (IOException down) {
            client.close();
            throw down;
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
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
