package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Conversations with two replicas, `a` and `b`: `src/test/conversations/replicas/*.txt`.
///
/// `a> words` is said to a, and `ab> words` to both, which answer the same on the line below.
/// `:1..59` there is any number from 1 to 59. Between `part` and `mend` the replicas do not hear
/// each other. `pass 5` lets five seconds pass. Each paragraph has a heading, and keys of its own.
@Tag("slow")
class ReplicasTalkTest {

    private static final Path PLACE = Path.of("src/test/conversations/replicas");

    /// Healing takes some time of the replicas' clocks, which the outside has to make up for:
    /// otherwise what a client does later would not be newer.
    private static final Duration HEALING = Duration.ofSeconds(20);

    @TestFactory
    Stream<DynamicTest> paragraphs() throws IOException {
        try (var files = Files.list(PLACE)) {
            return files.sorted().toList().stream().flatMap(ReplicasTalkTest::paragraphs);
        }
    }

    private static Stream<DynamicTest> paragraphs(Path file) {
        try {
            return Stream.of(Files.readString(file).strip().split("\n\n"))
                    .map(paragraph -> paragraph.split("\n"))
                    .map(lines ->
                            DynamicTest.dynamicTest(
                                    lines[0].substring(2), () -> converse(List.of(lines))));
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static void converse(List<String> lines) throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorOfA = open(replicas, "a");
                var doorOfB = open(replicas, "b");
                var a = new RespClient(doorOfA.address());
                var b = new RespClient(doorOfB.address())) {
            var clients = Map.of("a", List.of(a), "b", List.of(b), "ab", List.of(a, b));
            for (var i = 1; i < lines.size(); i++) {
                var words = new ArrayList<>(List.of(lines.get(i).split(" ")));
                switch (words.removeFirst()) {
                    case "part" -> replicas.cut();
                    case "mend" -> {
                        replicas.heal();
                        replicas.pass(HEALING);
                    }
                    case "pass" ->
                            replicas.pass(Duration.ofSeconds(Long.parseLong(words.getFirst())));
                    case String who -> {
                        var expected = lines.get(++i);
                        for (var client : clients.get(who.replace(">", ""))) {
                            var answer = client.ask(words.toArray(String[]::new));
                            assertThat(fits(answer, expected))
                                    .as("%s%n%s, not %s", lines.get(i - 1), answer, expected)
                                    .isTrue();
                        }
                    }
                }
            }
        }
    }

    private static RedisDoor open(Replicas replicas, String name) throws IOException {
        return RedisDoor.open(
                RedisDoorOptions.at(0), replicas.node(name), Admin.none(), NodeInfo.none());
    }

    private static boolean fits(String answer, String expected) {
        var bare = answer.replaceAll("[\\[\\]:]", "");
        var range = expected.replaceAll("[\\[\\]:]", "").split("\\.\\.");
        return answer.equals(expected)
                || range.length == 2
                        && bare.matches("-?\\d+")
                        && Long.parseLong(bare) >= Long.parseLong(range[0])
                        && Long.parseLong(bare) <= Long.parseLong(range[1]);
    }
}
