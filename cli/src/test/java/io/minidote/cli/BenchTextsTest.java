package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.Shell;
import io.minidote.programs.OnlyLong;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BenchTextsTest {

    /// Two authors that write at once, and then one on the text of both.
    private static final String TOGETHER =
            """
            {"kind": "concurrent", "endContent": "so ab-cd!", "numAgents": 2, "txns": [
             {"parents": [], "agent": 0, "patches": [[0, 0, "a-d"]]},
             {"parents": [0], "agent": 0, "patches": [[1, 0, "b"]]},
             {"parents": [0], "agent": 1, "patches": [[2, 0, "xc"], [2, 1, ""]]},
             {"parents": [1, 2], "agent": 1, "patches": [[5, 0, "!"], [0, 0, "so "]]}]}
            """;

    @TempDir private Path folder;

    /// Yjs takes part where node and npm are installed, and is left out with the reason where not.
    @Test
    @OnlyLong
    void textsAreTypedAgainBesideYjs() throws Exception {
        pack("paper", beginningOfAPaper());
        pack("together", TOGETHER);
        var page =
                Files.writeString(folder.resolve("page.md"), "<!-- texts -->\n<!-- /texts -->\n");
        var said = type("--markdown", page.toString());
        assertThat(said.exitCode()).as(said.toString()).isEqualTo(0);
        assertThat(said.out())
                .contains("together, 11 characters come and go, written by 2")
                .containsPattern("(?m)^paper +snapshot +bytes ")
                .doesNotContainPattern("(?m)^together +snapshot ");
        var beside =
                Shell.has("node") && Shell.has("npm")
                        ? "(?m)^\\| (paper|together) \\| typed \\| ms \\| [^|]+ \\| yjs \\| "
                        : "(?m)^Left out: yjs: there is no n";
        assertThat(page).content().containsPattern(beside);
    }

    @Test
    void aWrongFinalTextFailsTheMeasurement() throws Exception {
        pack("together", TOGETHER.replace("ab-cd!", "ab-dc!"));
        var said = type();
        assertThat(said.exitCode()).isEqualTo(1);
        assertThat(said.out())
                .contains(
                        "r0 ends with another text than the trace: with 9 characters in place of 9");
    }

    @Test
    void whatIsNoTraceIsToldFromOne() throws Exception {
        Files.writeString(folder.resolve("plain.json.gz"), "{}");
        pack("other", "{\"txns\": [{\"patches\": [[0, \"a\", \"\"]]}]}");
        pack("later", "{\"txns\": [{\"parents\": [0], \"patches\": []}], \"endContent\": \"\"}");
        var said = type();
        assertThat(said.exitCode()).isEqualTo(1);
        assertThat(said.out())
                .contains(
                        "plain.json.gz is no trace as josephg/editing-traces has them (….json.gz):"
                                + " it is not packed by gzip",
                        "a number of deleted characters is a String, not a Long",
                        "edit 0 follows [0], not all of which stand before it");
    }

    @Test
    void traceThatIsNotThereIsRefused() {
        assertThat(type().err()).contains("--texts: there is no trace, ….json.gz, in " + folder);
        assertThat(Said.by("bench", "--texts", "nowhere").err())
                .contains("--texts: there is no nowhere");
    }

    private Said type(String... more) {
        var arguments = new ArrayList<>(List.of("bench", "--quick"));
        arguments.addAll(List.of("--texts", folder.toString()));
        arguments.addAll(List.of("--folder", folder.resolve("results").toString()));
        arguments.addAll(List.of(more));
        return Said.by(arguments.toArray(String[]::new));
    }

    private void pack(String name, String json) throws IOException {
        try (var out =
                new GZIPOutputStream(Files.newOutputStream(folder.resolve(name + ".json.gz")))) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        }
    }

    /// What `EditingTraceTest` types, as a trace.
    private static String beginningOfAPaper() throws IOException {
        var patches = new ArrayList<String>();
        var text = new StringBuilder();
        for (var line :
                Files.readAllLines(
                        Path.of("../crdt/src/test/traces/automerge-paper-beginning.txt"))) {
            if (!line.startsWith("#")) {
                var parts = line.split(" ", 3);
                var at = Integer.parseInt(parts[0]);
                var deleted = Integer.parseInt(parts[1]);
                var inserted = parts.length < 3 ? "" : parts[2].translateEscapes();
                text.replace(at, at + deleted, inserted);
                patches.add("[%d, %d, %s]".formatted(at, deleted, json(inserted)));
            }
        }
        return "{\"startContent\": \"\", \"endContent\": %s, \"txns\": [{\"patches\": %s}]}"
                .formatted(json(text.toString()), patches);
    }

    private static String json(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
