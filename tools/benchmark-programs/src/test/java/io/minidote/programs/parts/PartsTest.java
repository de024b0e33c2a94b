package io.minidote.programs.parts;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class PartsTest {

    @Test
    @Tag("slow")
    @EnabledIfSystemProperty(named = "minidote.long", matches = "true")
    void everyPartRuns() throws Exception {
        var lines = new ByteArrayOutputStream();
        Parts.run(1, 5, 0, "", new PrintStream(lines, true, StandardCharsets.UTF_8));
        assertThat(
                        lines.toString(StandardCharsets.UTF_8)
                                .lines()
                                .map(line -> line.split(" ", -1)[0]))
                .containsExactly(
                        "Appending.hundredTogether",
                        "Appending.one",
                        "Applying.add:members=10",
                        "Applying.add:members=100000",
                        "Codec.read",
                        "Codec.write",
                        "Hashes.assign:expires=false",
                        "Hashes.assign:expires=true",
                        "Hashes.read:expires=false",
                        "Hashes.read:expires=true",
                        "KotlinxMaps.change:entries=10",
                        "KotlinxMaps.change:entries=100000",
                        "KotlinxMaps.changeHundred:entries=10",
                        "KotlinxMaps.changeHundred:entries=100000",
                        "KotlinxMaps.find:entries=10",
                        "KotlinxMaps.find:entries=100000",
                        "Maps.change:entries=10",
                        "Maps.change:entries=100000",
                        "Maps.changeHundred:entries=10",
                        "Maps.changeHundred:entries=100000",
                        "Maps.find:entries=10",
                        "Maps.find:entries=100000",
                        "ViewReads.onOneThread",
                        "ViewReads.onTwoThreads");
    }

    @Test
    @Tag("slow")
    void whatAnotherJvmWarnsOfIsNoFigure() throws Exception {
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Parts.class.getName(),
                                "1",
                                "5",
                                "1",
                                "Codec.write")
                        .redirectError(Redirect.DISCARD)
                        .start();
        try (var lines = process.inputReader()) {
            assertThat(lines.lines())
                    .singleElement(as(STRING))
                    .matches("Codec\\.write [0-9]+\\.[0-9]+");
        }
    }
}
