package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.protocol.RequestDecoder;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import io.minidote.store.Layout;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Conversations with a door, said and answered: `src/test/conversations/redis/*.txt`.
///
/// A line `name> words` is a request of the client of that name, which is optional; the line below
/// it is the answer. With `-Dminidote.rewrite` the files get the answers of today, to be read as a
/// difference.
class ConversationTest {

    private static final Path PLACE = Path.of("src/test/conversations/redis");

    static List<Path> conversations() throws IOException {
        try (Stream<Path> files = Files.list(PLACE)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("quickConversations")
    void goesAsWritten(Path file) throws IOException {
        check(file, Layout.TABLES);
    }

    @Test
    @Tag("slow")
    void theConversationOnUsersGoesAsWritten() throws IOException {
        check(PLACE.resolve("users.txt"), Layout.TABLES);
    }

    /// Without the conversation on users, which hashes passwords for seconds.
    static Stream<Path> quickConversations() throws IOException {
        return conversations().stream().filter(file -> !file.endsWith("users.txt"));
    }

    @ParameterizedTest
    @MethodSource("quickConversations")
    void goesAsWrittenOnTheHeap(Path file) throws IOException {
        check(file, Layout.VALUES);
    }

    private static void check(Path file, Layout layout) throws IOException {
        var written = Files.readAllLines(file);
        List<String> happened;
        var replicas = Replicas.running(layout, "a");
        try (var door =
                RedisDoor.open(
                        RedisDoorOptions.at(0),
                        replicas.node("a"),
                        Admin.none(),
                        NodeInfo.none())) {
            happened = converse(door.address(), written);
        }
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.write(file, happened);
        } else {
            assertThat(happened).isEqualTo(written);
        }
    }

    /// What is said in these files Redis answers in the same way, but in paragraphs whose heading
    /// says that Minidote is unlike it.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "watch.txt",
                "client.txt",
                "server.txt",
                "commands.txt",
                "scripts.txt",
                "users.txt",
                "functions.txt",
                "places.txt",
                "sorting.txt",
                "stream-references.txt",
                "streams.txt"
            })
    @Tag("slow")
    void redisAnswersTheSame(String name, @TempDir Path folder) throws IOException {
        var written = Files.readAllLines(PLACE.resolve(name));
        var expected = alike(written);
        var happened = answers(Program.REDIS_8, folder, written);
        if (List.of("users.txt", "places.txt").contains(name)) {
            // The servers differ on these subjects, and each answer must be that of one of them.
            var other = answers(Program.VALKEY, folder, written);
            for (var i = 0; i < expected.size(); i++) {
                if (other.get(i).equals(expected.get(i))) {
                    happened.set(i, other.get(i));
                }
            }
        }
        assertThat(happened).isEqualTo(expected);
    }

    private static List<String> answers(Program program, Path folder, List<String> written)
            throws IOException {
        try (var server = new RedisServer(program, folder.resolve(program.name()))) {
            return alike(converse(server.address(), written));
        }
    }

    /// The lines on which both are to agree.
    private static List<String> alike(List<String> lines) {
        var alike = new ArrayList<String>();
        var unlike = false;
        for (var line : lines) {
            unlike =
                    line.startsWith("#")
                            ? line.toLowerCase(Locale.ROOT).contains("unlike redis")
                            : unlike;
            if (!unlike) {
                alike.add(UsersSameAsRedisTest.withoutDefaultFlag(line));
            }
        }
        return alike;
    }

    private static List<String> converse(InetSocketAddress address, List<String> written)
            throws IOException {
        var clients = new LinkedHashMap<String, RespClient>();
        var happened = new ArrayList<String>();
        for (var line : written) {
            var said = line.indexOf("> ");
            if (line.isEmpty() || line.startsWith("#")) {
                happened.add(line);
            } else if (line.matches("[a-z]*> .*")) {
                happened.add(line);
                var name = line.substring(0, said);
                if (!clients.containsKey(name)) {
                    clients.put(name, new RespClient(address));
                }
                happened.add(clients.get(name).ask(words(line.substring(said + 2))));
            }
        }
        for (var client : clients.values()) {
            client.close();
        }
        return happened;
    }

    private static Bytes[] words(String line) {
        var decoder = new RequestDecoder(Limits.DEFAULT);
        decoder.next(Unpooled.wrappedBuffer((line + "\r\n").getBytes(StandardCharsets.UTF_8)));
        return decoder.words();
    }
}
