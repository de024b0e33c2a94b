package io.minidote.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StreamCorruptedException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// A connection to a node's Redis door, for one thread to write and one to read.
///
/// Requests may be sent ahead of their replies: [#send] any number, [#flush], [#receive] as many.
public final class RespConnection implements AutoCloseable {

    /// The patience of a caller that waits until the connection ends.
    public static final Duration FOR_EVER = Duration.ZERO;

    private static final int BUFFER = 64 << 10;
    private static final int LONGEST_LINE = 64 << 10;

    private final Socket socket;
    private final OutputStream out;
    private final InputStream in;
    private Charset texts = StandardCharsets.UTF_8;

    private RespConnection(Socket socket) throws IOException {
        this.socket = socket;
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
        in = new BufferedInputStream(socket.getInputStream(), BUFFER);
    }

    /// @param patience how long connecting, and then any single reply, may take
    public static RespConnection open(String host, int port, Duration patience) throws IOException {
        return open(host, port, patience, Optional.empty(), false);
    }

    /// The same, by TLS if there is a context.
    ///
    /// @param checksName whether the certificate must be of this host
    public static RespConnection open(
            String host, int port, Duration patience, Optional<SSLContext> tls, boolean checksName)
            throws IOException {
        var socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Math.toIntExact(patience.toMillis()));
            socket.connect(new InetSocketAddress(host, port), Math.toIntExact(patience.toMillis()));
            if (tls.isEmpty()) {
                return new RespConnection(socket);
            }
            var secured =
                    (SSLSocket) tls.get().getSocketFactory().createSocket(socket, host, port, true);
            if (checksName) {
                var parameters = secured.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secured.setSSLParameters(parameters);
            }
            secured.startHandshake();
            return new RespConnection(secured);
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Whether the server has asked for a certificate, and got one.
    public boolean hasShownCertificate() {
        return socket instanceof SSLSocket secured
                && secured.getSession().getLocalCertificates() != null;
    }

    /// The same connection, where from now on any single reply may take this long.
    public RespConnection waiting(Duration patience) throws IOException {
        socket.setSoTimeout(Math.toIntExact(patience.toMillis()));
        return this;
    }

    /// The same connection, where from now on each character of a text is one byte: for data that
    /// is no text.
    public RespConnection inBytes() {
        texts = StandardCharsets.ISO_8859_1;
        return this;
    }

    /// Sends a request and waits for its reply.
    public Reply call(String... words) throws IOException {
        return call(List.of(words));
    }

    /// Sends a request and waits for its reply.
    public Reply call(List<String> words) throws IOException {
        send(words);
        flush();
        return receive();
    }

    /// Hands over a request; it may stay here until [#flush].
    public void send(String... words) throws IOException {
        send(List.of(words));
    }

    /// Hands over a request; it may stay here until [#flush].
    public void send(List<String> words) throws IOException {
        header('*', words.size());
        write(words);
    }

    /// The same with data after the words, as one or more arguments of at most `longest` bytes.
    public void send(List<String> words, byte[] data, int longest) throws IOException {
        var count = Math.max(1, Math.ceilDiv(data.length, longest));
        header('*', words.size() + count);
        write(words);
        for (var i = 0; i < count; i++) {
            write(data, i * longest, Math.min(longest, data.length - i * longest));
        }
    }

    private void write(List<String> words) throws IOException {
        for (var word : words) {
            var bytes = word.getBytes(texts);
            write(bytes, 0, bytes.length);
        }
    }

    private void write(byte[] bytes, int from, int length) throws IOException {
        header('$', length);
        out.write(bytes, from, length);
        out.write('\r');
        out.write('\n');
    }

    public void flush() throws IOException {
        out.flush();
    }

    /// The unread bytes, for replies that are too long to hold in memory.
    public InputStream input() {
        return in;
    }

    /// The next reply in the order of the requests.
    public Reply receive() throws IOException {
        var line = line();
        var rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new Reply.Text(rest);
            case '-' -> new Reply.Failure(rest);
            case ':' -> new Reply.Number(Long.parseLong(rest));
            case '$' -> bulk(Integer.parseInt(rest));
            case '*' -> many(Integer.parseInt(rest));
            default -> throw new StreamCorruptedException("no reply begins like '" + line + "'");
        };
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // It is gone, which is all that was wanted.
        }
    }

    private void header(char kind, int number) throws IOException {
        out.write((kind + Integer.toString(number) + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private Reply bulk(int length) throws IOException {
        if (length < 0) {
            return new Reply.Nil();
        }
        var bytes = in.readNBytes(length);
        if (bytes.length < length || in.read() != '\r' || in.read() != '\n') {
            throw new EOFException("the connection ended within a reply");
        }
        return new Reply.Text(new String(bytes, texts));
    }

    private Reply many(int length) throws IOException {
        if (length < 0) {
            return new Reply.Nil();
        }
        var replies = new ArrayList<Reply>();
        for (var i = 0; i < length; i++) {
            replies.add(receive());
        }
        return new Reply.Many(replies);
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        while (true) {
            var next = in.read();
            if (next < 0) {
                throw new EOFException("the node closed the connection");
            }
            if (next == '\n' && line.length() > 1 && line.charAt(line.length() - 1) == '\r') {
                line.setLength(line.length() - 1);
                return new String(
                        line.toString().getBytes(StandardCharsets.ISO_8859_1),
                        StandardCharsets.UTF_8);
            }
            if (line.length() == LONGEST_LINE) {
                throw new StreamCorruptedException(
                        "a line of a reply is longer than %d bytes".formatted(LONGEST_LINE));
            }
            line.append((char) next);
        }
    }
}
