package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each line of a conversation is `command ⇒ reply`, where `…` stands for any text. A command
/// without a reply must not fail.
///
/// The first paragraph has an index and its documents. In that order the documents begin in the
/// overlay, and in the reverse order in the files.
class SearchConversationsTest {

    static List<String> lines(String name) throws IOException {
        return Files.readAllLines(Path.of("src/test/conversations", name + ".txt"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queries",
                "text",
                "ranking",
                "json",
                "vectors",
                "aggregations",
                "indexes",
                "rights"
            })
    void repliesAreTheSameFromOverlayAndFiles(String name) throws IOException {
        var lines = new ArrayList<>(lines(name));
        follow(lines);
        var setUp = lines.subList(0, lines.indexOf(""));
        setUp.remove(1); // it waits for the index
        Collections.reverse(setUp);
        follow(lines);
    }

    private static void follow(List<String> lines) throws IOException {
        var wrong = new ArrayList<String>();
        try (var site = new Site(Minidote.inMemory())) {
            for (var line : lines) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    var parts = line.split(" ⇒ ", 2);
                    var expected =
                            parts.length == 1
                                    ? "[^-].*"
                                    : Pattern.quote(parts[1]).replace("…", "\\E.*\\Q");
                    var reply = site.call(parts[0]);
                    if (!reply.matches("(?s)" + expected)) {
                        wrong.add("\n" + line + "\n  but: " + reply);
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }
}
