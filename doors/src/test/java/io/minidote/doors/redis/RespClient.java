package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A client that says what it is told to, and shows the answers as text: `+OK`, `-ERR …`, `:1`,
/// `"bytes"`, `nil`, `nil array`, `[…]`, in RESP3 also `~[…]`, `>[…]`, `%[…]`, `#t`, `(…`, `=text`.
final class RespClient implements AutoCloseable {

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final OutputStream out;

    private final Charset letters;

    RespClient(InetSocketAddress address) throws IOException {
        this(address, StandardCharsets.UTF_8);
    }

    /// @param letters which letters the bytes are, here and there
    RespClient(InetSocketAddress address, Charset letters) throws IOException {
        this.letters = letters;
        socket.setTcpNoDelay(true);
        socket.connect(address);
        socket.setSoTimeout(20_000);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = socket.getOutputStream();
    }

    /// Sends one request and takes one answer.
    String ask(String... words) throws IOException {
        say(words);
        return answer();
    }

    /// Words that need not be text.
    String ask(Bytes... words) throws IOException {
        raw(request(Stream.of(words).map(Bytes::toArray)));
        return answer();
    }

    /// Sends one request, and takes an answer of bytes as they are. The text of [#ask] can't tell a
    /// line end from a backslash with a letter.
    String askBytes(String... words) throws IOException {
        say(words);
        var head = line();
        if (!head.matches("\\$\\d+")) {
            throw new IOException("the answer is not bytes, but " + head);
        }
        return exactBytes(Integer.parseInt(head.substring(1)));
    }

    /// Sends one request.
    void say(String... words) throws IOException {
        raw(request(letters, words));
    }

    /// Sends several requests at once.
    void say(List<List<String>> requests) throws IOException {
        var all = new ByteArrayOutputStream();
        for (var words : requests) {
            all.writeBytes(request(letters, words.toArray(String[]::new)));
        }
        raw(all.toByteArray());
    }

    void raw(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    void endInput() throws IOException {
        socket.shutdownOutput();
    }

    /// Has [#close] reset the connection.
    void resetOnClose() throws IOException {
        socket.setSoLinger(true, 0);
    }

    static byte[] request(String... words) {
        return request(StandardCharsets.UTF_8, words);
    }

    private static byte[] request(Charset letters, String... words) {
        return request(Stream.of(words).map(word -> word.getBytes(letters)));
    }

    private static byte[] request(Stream<byte[]> words) {
        var all = words.toList();
        var request = new ByteArrayOutputStream();
        request.writeBytes(("*" + all.size() + "\r\n").getBytes(StandardCharsets.UTF_8));
        for (var bytes : all) {
            request.writeBytes(("$" + bytes.length + "\r\n").getBytes(StandardCharsets.UTF_8));
            request.writeBytes(bytes);
            request.writeBytes("\r\n".getBytes(StandardCharsets.UTF_8));
        }
        return request.toByteArray();
    }

    /// Whether the next answer has begun to come.
    boolean hasAnswer() throws IOException {
        return in.available() > 0;
    }

    /// The next answer, or `closed`.
    String answer() throws IOException {
        int kind = in.read();
        if (kind < 0) {
            return "closed";
        }
        var line = line();
        return switch ((char) kind) {
            case '+', '-', ':', ',', '(', '#' -> (char) kind + line;
            case '_' -> "nil";
            case '$' -> line.equals("-1") ? "nil" : '"' + bytes(Integer.parseInt(line)) + '"';
            case '=' -> "=" + bytes(Integer.parseInt(line)).substring(4);
            case '*' -> line.equals("-1") ? "nil array" : several(Integer.parseInt(line));
            case '>' -> ">" + several(Integer.parseInt(line));
            case '~' -> "~" + several(Integer.parseInt(line));
            case '%' -> "%" + several(2 * Integer.parseInt(line));
            default -> throw new IOException("an answer begins with '" + (char) kind + "'");
        };
    }

    private String several(int count) throws IOException {
        List<String> answers = new ArrayList<>();
        for (var i = 0; i < count; i++) {
            answers.add(answer());
        }
        return answers.toString();
    }

    private String bytes(int length) throws IOException {
        return exactBytes(length).replace("\r", "\\r").replace("\n", "\\n");
    }

    private String exactBytes(int length) throws IOException {
        var bytes = in.readNBytes(length);
        if (bytes.length < length || in.read() != '\r' || in.read() != '\n') {
            throw new EOFException("an answer ends early");
        }
        return new String(bytes, letters);
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (var next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("an answer ends early");
            }
            line.write(next);
        }
        in.read();
        return line.toString(letters);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
