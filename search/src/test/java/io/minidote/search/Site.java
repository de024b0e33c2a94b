package io.minidote.search;

import io.minidote.api.Minidote;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.search.redis.SearchCommands;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A node with a Redis door that has the FT commands.
final class Site implements AutoCloseable {

    private static final Pattern WORD = Pattern.compile("`([^`]*)`|<([-\\d.,]+)>|\\S+");

    final Minidote database;
    final RedisDoor door;
    private final Client usual;

    Site(Minidote database) throws IOException {
        this.database = database;
        var _ = Search.open(database);
        door =
                RedisDoor.open(
                        RedisDoorOptions.at(0),
                        database.node(),
                        Admin.none(),
                        NodeInfo.none(),
                        SearchCommands.of(database.node()));
        usual = connect();
    }

    Client connect() throws IOException {
        return new Client(new Socket(InetAddress.getLoopbackAddress(), door.address().getPort()));
    }

    String call(String line) throws IOException {
        return usual.call(line);
    }

    /// A word in backticks may have blanks, and `<1,2>` is a vector.
    static List<Bytes> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word ->
                        word.group(2) != null
                                ? vector(word.group(2).split(","))
                                : Bytes.of(word.group(word.group(1) == null ? 0 : 1)))
                .toList();
    }

    private static Bytes vector(String[] elements) {
        return ByteWriter.joined(
                Stream.of(elements)
                        .map(each -> SearchQuery.vector(Float.parseFloat(each)))
                        .toArray(Bytes[]::new));
    }

    @Override
    public void close() throws IOException {
        usual.close();
        door.close();
        database.close();
    }

    /// Shows a reply as one line: `[…]` is an array, `{…}` a map, and `-` begins an error.
    static final class Client implements AutoCloseable {

        private final Socket socket;
        private final InputStream in;

        Client(Socket socket) throws IOException {
            this.socket = socket;
            socket.setSoTimeout(60_000);
            in = new BufferedInputStream(socket.getInputStream());
        }

        String call(String line) throws IOException {
            send(line);
            return receive();
        }

        void send(String line) throws IOException {
            var out = new ByteWriter();
            var words = words(line);
            out.writeRaw(Bytes.of("*" + words.size() + "\r\n"));
            words.forEach(word ->
                    out.writeRaw(
                            ByteWriter.joined(
                                    Bytes.of("$" + word.length() + "\r\n"),
                                    word,
                                    Bytes.of("\r\n"))));
            socket.getOutputStream().write(out.toArray());
        }

        boolean hasInput() throws IOException {
            return in.available() > 0;
        }

        String receive() throws IOException {
            var type = in.read();
            var head = line();
            return switch (type) {
                case '*', '~' -> "[" + several(Integer.parseInt(head)) + "]";
                case '%' -> "{" + several(2 * Integer.parseInt(head)) + "}";
                case '$' ->
                        head.equals("-1")
                                ? "nil"
                                : Bytes.owning(in.readNBytes(Integer.parseInt(head))).text()
                                        + line();
                case '-' -> "-" + head;
                case '_' -> "nil";
                default -> head;
            };
        }

        private String several(int count) throws IOException {
            var all = new StringJoiner(" ");
            for (var i = 0; i < count; i++) {
                all.add(receive());
            }
            return all.toString();
        }

        private String line() throws IOException {
            var line = new ByteWriter();
            for (var next = in.read(); next != '\r'; next = in.read()) {
                if (next < 0) {
                    throw new EOFException();
                }
                line.writeByte(next);
            }
            in.skipNBytes(1);
            return line.toBytes().text();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
