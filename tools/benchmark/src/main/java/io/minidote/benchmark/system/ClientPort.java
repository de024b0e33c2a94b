package io.minidote.benchmark.system;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;

/// A port of a node, and a client that asks there as often as it can.
///
/// @param tls nothing for plain text
/// @param login the first request of a connection; empty if there is none
public record ClientPort(
        String name, int port, Protocol protocol, Optional<SSLContext> tls, String login)
        implements Named {

    private static final String OBJECT =
            "/v1/objects/0/string/number HTTP/1.1\r\nHost: localhost\r\n";
    private static final String INCREMENT = "{\"increment\": 1}";

    /// The protocol of a port.
    public enum Protocol {
        REDIS("GET number\r\n", "INCR number\r\n") {
            @Override
            void readReply(InputStream in) throws IOException {
                var line = line(in);
                if (line.startsWith("-")) {
                    throw new IOException(line);
                }
                if (line.startsWith("$") && !line.equals("$-1")) {
                    in.skipNBytes(Integer.parseInt(line.substring(1)) + 2L);
                }
            }
        },
        HTTP(
                "GET " + OBJECT + "\r\n",
                "POST %sContent-Length: %d\r\n\r\n%s"
                        .formatted(OBJECT, INCREMENT.length(), INCREMENT)) {
            @Override
            void readReply(InputStream in) throws IOException {
                var status = line(in);
                if (!status.contains(" 200 ")) {
                    throw new IOException(status);
                }
                var length = 0;
                for (var header = line(in); !header.isEmpty(); header = line(in)) {
                    if (header.regionMatches(true, 0, "content-length: ", 0, 16)) {
                        length = Integer.parseInt(header.substring(16));
                    }
                }
                in.skipNBytes(length);
            }
        };

        private final byte[] read;
        private final byte[] update;

        Protocol(String read, String update) {
            this.read = read.getBytes(StandardCharsets.US_ASCII);
            this.update = update.getBytes(StandardCharsets.US_ASCII);
        }

        abstract void readReply(InputStream in) throws IOException;

        private static String line(InputStream in) throws IOException {
            var line = new StringBuilder();
            for (var each = in.read(); each != '\n'; each = in.read()) {
                if (each < 0) {
                    throw new EOFException("the connection was closed");
                }
                if (each != '\r') {
                    line.append((char) each);
                }
            }
            return line.toString();
        }
    }

    public ClientPort(String name, int port, Protocol protocol) {
        this(name, port, protocol, Optional.empty(), "");
    }

    /// The same port, where the client logs in first.
    public ClientPort as(String name, String login) {
        return new ClientPort(name, port, protocol, tls, login);
    }

    /// The same port by TLS.
    public ClientPort by(SSLContext context) {
        return new ClientPort(name, port, protocol, Optional.of(context), login);
    }

    private Socket open() throws IOException {
        var loopback = InetAddress.getLoopbackAddress();
        return tls.isPresent()
                ? tls.get().getSocketFactory().createSocket(loopback, port)
                : new Socket(loopback, port);
    }

    /// Asks on several connections, on each one request after the other.
    public double thousandsPerSecond(boolean updates, int connections, Duration time)
            throws IOException, InterruptedException {
        var end = System.nanoTime() + time.toNanos();
        var counts = new ArrayList<Future<Integer>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var i = 0; i < connections; i++) {
                counts.add(threads.submit(() -> ask(updates, end)));
            }
            var sum = 0L;
            for (var count : counts) {
                sum += count.get();
            }
            return sum / (time.toNanos() / 1e6);
        } catch (ExecutionException failed) {
            throw new IOException(name + ": " + failed.getCause(), failed);
        }
    }

    private int ask(boolean updates, long end) throws IOException {
        try (var socket = open()) {
            socket.setTcpNoDelay(true);
            var in = new BufferedInputStream(socket.getInputStream());
            var out = socket.getOutputStream();
            if (!login.isEmpty()) {
                out.write((login + "\r\n").getBytes(StandardCharsets.US_ASCII));
                protocol.readReply(in);
            }
            var count = 0;
            while (System.nanoTime() < end) {
                out.write(updates ? protocol.update : protocol.read);
                protocol.readReply(in);
                count++;
            }
            return count;
        }
    }
}
