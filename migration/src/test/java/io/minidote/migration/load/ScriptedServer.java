package io.minidote.migration.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.minidote.budget.HeapFull;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A connection with fixed replies, and the notes of the command that uses it.
public final class ScriptedServer implements AutoCloseable {

    public static final String NO_HEAP = "-ERR " + HeapFull.WHY;
    public static final String BUSY = "-BUSY a snapshot keeps all free memory";

    public final RespConnection connection;
    public final StringWriter notes = new StringWriter();
    public final Progress progress = new Progress(new PrintWriter(notes), new PrintWriter(notes));
    private final Socket socket;
    private final CompletableFuture<String> requests;

    public ScriptedServer(String... replies) throws IOException {
        var loopback = InetAddress.getLoopbackAddress();
        try (var server = new ServerSocket(0, 1, loopback)) {
            connection =
                    RespConnection.open(
                            loopback.getHostAddress(),
                            server.getLocalPort(),
                            Duration.ofSeconds(10));
            socket = server.accept();
        }
        socket.getOutputStream().write((String.join("\r\n", replies) + "\r\n").getBytes(US_ASCII));
        requests = CompletableFuture.supplyAsync(this::read, Thread::startVirtualThread);
    }

    private String read() {
        try {
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Ends the connection, and returns the words of its requests that match a regular expression.
    public List<String> received(String pattern) {
        connection.close();
        return requests.join().lines().filter(line -> line.matches(pattern)).toList();
    }

    @Override
    public void close() throws IOException {
        connection.close();
        socket.close();
    }
}
