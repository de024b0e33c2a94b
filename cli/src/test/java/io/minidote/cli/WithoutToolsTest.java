package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The server needs no module of `tools/`. [LayersTest] checks its classes.
@Tag("slow")
class WithoutToolsTest {

    private static final Path ROOT = Path.of("..");

    @Test
    void onlyTheProfileOfTheInstallationDependsOnATool() throws IOException {
        var modules =
                Pattern.compile("<module>(.*)</module>")
                        .matcher(Files.readString(ROOT.resolve("pom.xml")))
                        .results()
                        .map(module -> module.group(1))
                        .toList();
        var tools =
                modules.stream()
                        .filter(module -> module.startsWith("tools/"))
                        .map(module -> module.replace("tools/", ">minidote-") + "<")
                        .toList();
        assertThat(tools).contains(">minidote-sim<");
        for (var module : modules) {
            if (!module.startsWith("tools/")) {
                var pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
                assertThat(pom.replaceFirst("(?s)<id>tools</id>.*?</profile>", ""))
                        .as(module)
                        .doesNotContain(tools);
            }
        }
    }

    /// @param missing all jars of the tools, or some
    @ParameterizedTest
    @ValueSource(
            strings = {"commands|sim|history|torture|benchmark", "sim|history|torture|benchmark"})
    void aCommandOfTheToolsNamesTheMissingJars(String missing) throws Exception {
        var isMissing = Pattern.compile("(/tools/|/minidote-)(" + missing + ")/").asPredicate();
        var kept = new ArrayList<URL>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && !isMissing.test(entry)) {
                kept.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var server =
                new URLClassLoader(
                        kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            var help = run(server, "--help");
            assertThat(help.exitCode()).isZero();
            assertThat(help.out()).contains("serve", "backup");
            for (var line :
                    List.of("simulate --seed 1", "check x", "torture", "bench", "help bench")) {
                var said = run(server, line.split(" "));
                assertThat(said.exitCode()).as(line).isEqualTo(2);
                assertThat(said.err()).contains("needs the jars of the test tools");
            }
        }
    }

    private static Said run(ClassLoader server, String... args) throws Exception {
        var out = new StringWriter();
        var err = new StringWriter();
        var exitCode =
                server.loadClass(Main.class.getName())
                        .getMethod(
                                "run",
                                Map.class,
                                PrintWriter.class,
                                PrintWriter.class,
                                String[].class)
                        .invoke(null, Map.of(), new PrintWriter(out), new PrintWriter(err), args);
        return new Said((int) exitCode, out.toString(), err.toString());
    }
}
