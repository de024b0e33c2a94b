package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A section of the manual with code. The programs in `src/test/recipes` use that code.
record Recipe(String text) {

    static final Path PROGRAMS = Path.of("src/test/recipes").toAbsolutePath();

    private static final Pattern CODE = Pattern.compile("(?s)```\\w+\n(.*?)```");

    static Recipe of(String page, String heading) throws IOException {
        var sections =
                Files.readString(Path.of("../docs", page)).split("\n## " + heading + "\n", -1);
        assertThat(sections).as("%s has the section %s", page, heading).hasSize(2);
        return new Recipe(sections[1].split("\n## ", -1)[0]);
    }

    List<String> code() {
        return CODE.matcher(text).results().map(block -> block.group(1)).toList();
    }

    /// Lets scripts in a folder import the libraries of `src/test/npm`.
    static void linkLibraries(Path folder) throws Exception {
        NpmTest.install();
        for (var name : List.of("node_modules", "package.json")) {
            Files.createSymbolicLink(
                    folder.resolve(name), Path.of("src/test/npm", name).toAbsolutePath());
        }
    }

    /// Runs a source file, which can use the others in its folder.
    static Child java(String classPath, String file) {
        return Child.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                file);
    }
}
