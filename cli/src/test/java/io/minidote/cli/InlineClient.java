package io.minidote.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.NodePlace;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;

/// A client that sends commands as lines, as a person types them. It shows replies of RESP2 and
/// RESP3 in the notation of `doors/src/test/conversations`.
final class InlineClient implements AutoCloseable {

    private final Socket socket = new Socket();
    private final InputStream in;

    InlineClient(int port) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setReceiveBufferSize(64 << 10); // so that a few megabytes fill all buffers
        socket.setSendBufferSize(64 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        in = new BufferedInputStream(socket.getInputStream());
    }

    /// The address as the server sees it.
    String address() {
        return NodePlace.HOST + ":" + socket.getLocalPort();
    }

    void raw(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(UTF_8));
    }

    void endInput() throws IOException {
        socket.shutdownOutput();
    }

    /// Sends a pipeline. `; ` separates its commands.
    void send(String commands) throws IOException {
        raw(commands.replace("; ", "\r\n") + "\r\n");
    }

    /// Sends one command, and returns its reply without quotes.
    String ask(String command) throws IOException {
        raw(command + "\r\n");
        return next();
    }

    /// Sends a pipeline, and demands its replies.
    void check(String commands, String replies) throws IOException {
        send(commands);
        expect(replies);
    }

    /// Demands the next replies, without quotes and with `; ` between them.
    void expect(String replies) throws IOException {
        for (var reply : replies.split("; ", -1)) {
            assertThat(next()).as(replies).isEqualTo(reply);
        }
    }

    /// The next reply without quotes.
    String next() throws IOException {
        return reply().replace("\"", "");
    }

    /// The next reply, or `closed`.
    String reply() throws IOException {
        var kind = in.read();
        if (kind < 0) {
            return "closed";
        }
        var line = line();
        return switch (kind) {
            case '_' -> "nil";
            case '$' -> line.equals("-1") ? "nil" : '"' + text(Integer.parseInt(line)) + '"';
            case '=' -> "=" + text(Integer.parseInt(line)).substring(4);
            case '*' -> line.equals("-1") ? "nil array" : several(Integer.parseInt(line));
            case '>', '~' -> (char) kind + several(Integer.parseInt(line));
            case '%' -> "%" + several(2 * Integer.parseInt(line));
            default -> (char) kind + line;
        };
    }

    private String several(int count) throws IOException {
        var replies = new ArrayList<String>();
        while (replies.size() < count) {
            replies.add(reply());
        }
        return replies.toString();
    }

    private String text(int length) throws IOException {
        var text = new String(in.readNBytes(length), UTF_8);
        assertThat(line()).isEmpty();
        return text.replace("\r", "\\r").replace("\n", "\\n");
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (var next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection has ended within a reply");
            }
            line.write(next);
        }
        in.skipNBytes(1);
        return line.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
