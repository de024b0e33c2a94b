package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.node.report.Build;
import io.minidote.programs.Child;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MainTest {

    @Test
    void versionNamesTheBuildAndTheJava() {
        var said = Said.by("--version");
        assertThat(said.exitCode()).isEqualTo(0);
        assertThat(said.out())
                .startsWith("minidote " + Build.current())
                .contains("Java " + Runtime.version())
                .doesNotContain("${");
        assertThat(said.err()).isEmpty();
    }

    @Test
    void helpListsEveryExitCode() {
        var said = Said.by("--help");
        assertThat(said.exitCode()).isEqualTo(0);
        assertThat(said.out()).startsWith("Usage: minidote");
        ExitCode.list()
                .forEach((number, meaning) -> assertThat(said.out()).contains(number, meaning));
    }

    @Test
    void theTroubleshootingPageListsEveryExitCode() throws IOException {
        var inFolderOfTheWhole = Path.of("docs", "troubleshooting.md");
        var page =
                Files.readString(
                        Files.exists(inFolderOfTheWhole)
                                ? inFolderOfTheWhole
                                : Path.of("..").resolve(inFolderOfTheWhole));
        ExitCode.list()
                .forEach((number, meaning) ->
                        assertThat(page).contains("|" + number + " | " + meaning + " |\n"));
    }

    @Test
    void everyCommandHasHelpWithExamples() {
        for (var command :
                new String[] {
                    "demo",
                    "cluster",
                    "serve",
                    "status",
                    "members",
                    "lost",
                    "verify",
                    "rebuild",
                    "leave",
                    "forget",
                    "strong",
                    "admin",
                    "inspect",
                    "simulate",
                    "check",
                    "torture",
                    "bench"
                }) {
            var said = Said.by(command, "--help");
            assertThat(said.exitCode()).as(command).isEqualTo(0);
            assertThat(said.out()).contains("Usage: minidote " + command, "Examples:");
        }
    }

    @Test
    void exitCodesAreDistinct() {
        assertThat(Arrays.stream(ExitCode.values()).map(ExitCode::number)).doesNotHaveDuplicates();
    }

    @Test
    void noCommandIsAUsageError() {
        assertThat(Said.by())
                .isEqualTo(
                        new Said(
                                2,
                                "",
                                """
                                minidote: Missing command: say what to do
                                Try 'minidote --help'.
                                """));
    }

    @Test
    void unknownCommandIsAnsweredWithTheClosestOne() {
        assertThat(Said.by("hepl"))
                .isEqualTo(
                        new Said(
                                2,
                                "",
                                """
                                minidote: Unmatched argument at index 0: 'hepl'
                                Did you mean: minidote help or minidote check?
                                Try 'minidote --help'.
                                """));
    }

    @Test
    void unknownOptionIsAnsweredWithTheClosestOne() {
        var said = Said.by("--versoin");
        assertThat(said.exitCode()).isEqualTo(2);
        assertThat(said.err()).contains("Unknown option: '--versoin'", "--version");
    }

    @Test
    void stackTracesAreShownOnRequest() {
        assertThat(Said.by("hepl").err()).doesNotContain("\tat ");
        assertThat(Said.by(Map.of("MINIDOTE_DEBUG", "1"), "hepl").err()).contains("\tat ");
    }

    @Test
    void whatIsNoFileOrNoDurationIsSaid(@TempDir Path folder) {
        var check = Said.by("check", folder.toString());
        assertThat(check.exitCode()).isEqualTo(2);
        assertThat(check.err()).contains(folder + " is a folder; expected a history");
        var leave = Said.by("leave", "--timeout", "5");
        assertThat(leave.exitCode()).isEqualTo(2);
        assertThat(leave.err()).contains("'5' is no duration; expected such as 30s");
    }

    /// Something that closes connections without an answer, as a port for peers does.
    @Test
    void aPortThatIsNotForClientsIsSaidToBeNone() throws IOException {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var peers =
                    Thread.ofVirtual()
                            .start(() -> {
                                try (var connection = port.accept()) {
                                    connection.getInputStream().read();
                                } catch (IOException _) {
                                    // The command has gone first.
                                }
                            });
            var status = Said.by("status", "--at", Integer.toString(port.getLocalPort()));
            assertThat(peers).isNotNull();
            assertThat(status.exitCode()).isEqualTo(3);
            assertThat(status.err()).contains("--at takes the port for Redis clients");
        }
    }

    /// A process with the launcher's options that fills its heap, and catches what comes of it.
    @Test
    void outOfMemoryHasAnExitCodeOfItsOwn() throws IOException, InterruptedException {
        var launcher = Path.of("..", "deploy", "bin", "minidote");
        var option =
                Files.readAllLines(launcher).stream()
                        .map(String::strip)
                        .filter(line -> line.startsWith("\"-XX:OnOutOfMemoryError="))
                        .map(line -> line.substring(1, line.length() - 1))
                        .findFirst()
                        .orElseThrow();
        var said =
                Child.of(Path.of(System.getProperty("java.home"), "bin", "java").toString())
                        .and("-Xmx16m", option, "-cp", System.getProperty("java.class.path"))
                        .and(Hungry.class.getName())
                        .expect(ExitCode.OUT_OF_MEMORY.number());
        assertThat(said.lines())
                .contains(
                        "minidote: out of memory: the heap is full (-Xmx in MINIDOTE_JAVA_OPTS"
                                + " makes it larger)");
    }

    static final class Hungry {
        public static void main(String[] args) {
            var all = new ArrayList<byte[]>();
            while (true) {
                try {
                    all.add(new byte[100_000]);
                } catch (OutOfMemoryError _) {
                    all.clear();
                }
            }
        }
    }
}
