package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The programs of the releases compile and run as modules, with only the exported packages.
@Timeout(300)
@Tag("slow")
class ModulePathTest {

    private static final Path LIBRARIES =
            Path.of(System.getProperty("minidote.installation"), "lib");

    /// The jars without those of the doors and the command.
    private static final String EMBEDDED =
            "(minidote-(crdt|core|storage|node|search)-|(?!minidote|netty|prometheus|logback)).*\\.jar";

    @TempDir private Path folder;

    private final StringWriter output = new StringWriter();

    @Test
    void releasedProgramRuns() throws Exception {
        assertThat(compile(Files.readString(Released.LAST.sample("Shop.java"))))
                .as("%s", output)
                .isZero();
        var path = new ArrayList<>(libraries());
        path.add(folder.resolve("classes"));
        var expected = Released.LAST.lines("Shop.expected");
        // The output of a process includes its log.
        assertThat(Child.java("-p", joined(path), "-m", "shop/shop.Shop").expect(0).lines())
                .containsSubsequence(expected);
    }

    @Test
    void internalPackagesAreHidden() throws IOException {
        assertThat(compile("public class Shop { io.minidote.server.Replica replica; }"))
                .isNotZero();
        assertThat(output.toString()).contains("package io.minidote.server is not visible");
    }

    private static String joined(List<Path> path) {
        return path.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static List<Path> libraries() throws IOException {
        try (var files = Files.list(LIBRARIES)) {
            return files.filter(file -> file.getFileName().toString().matches(EMBEDDED)).toList();
        }
    }

    /// @return the exit code of the compiler
    private int compile(String source) throws IOException {
        var module =
                Files.writeString(
                        folder.resolve("module-info.java"),
                        "module shop { requires io.minidote.%s; exports shop; }"
                                .formatted(
                                        source.contains("io.minidote.search") ? "search" : "node"));
        var shop = Files.writeString(folder.resolve("Shop.java"), "package shop;\n" + source);
        var out = new PrintWriter(output);
        return ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        out,
                        out,
                        "-proc:none",
                        "-p",
                        joined(libraries()),
                        "-d",
                        folder.resolve("classes").toString(),
                        module.toString(),
                        shop.toString());
    }
}
