package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Capability;
import io.minidote.node.report.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;

/// The build and the manual agree on version and format level.
class ReleaseTest {

    private static final Path ROOT = Path.of("..");
    private static final Path INSTALLATION = Path.of(System.getProperty("minidote.installation"));

    private final String version = element("pom.xml", "version");

    ReleaseTest() throws IOException {}

    private static String element(String pom, String name) throws IOException {
        return Pattern.compile("<" + name + ">([^<]+)")
                .matcher(Files.readString(ROOT.resolve(pom)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @Test
    void theChangelogAndTheExampleHaveThisVersion() throws IOException {
        var level = Stream.of(Capability.values()).mapToInt(Capability::level).max().orElseThrow();
        var lines = Files.readAllLines(ROOT.resolve("CHANGELOG.md"));
        var rows = lines.stream().filter(line -> line.startsWith("| [")).toList();
        var released = rows.getFirst().startsWith("| [unreleased]") ? rows.get(1) : rows.getFirst();
        assertThat(lines).contains("## " + version);
        assertThat(released).startsWith("| [" + version + "]");
        assertThat(rows.getFirst()).endsWith(" | " + level + " |");
        assertThat(element("examples/shop/pom.xml", "minidote.version")).isEqualTo(version);
    }

    /// An entry with the time of the build would make two builds differ.
    @Test
    void eachJarHasVersionCommitAndAFixedTime() throws IOException {
        var time = element("pom.xml", "project.build.outputTimestamp").replace("Z", "");
        try (var files = Files.newDirectoryStream(INSTALLATION.resolve("lib"), "minidote*.jar")) {
            for (var file : files) {
                try (var jar = new JarFile(file.toFile())) {
                    var manifest = jar.getManifest().getMainAttributes();
                    assertThat(manifest.getValue("Implementation-Version"))
                            .as("%s", file)
                            .isEqualTo(version);
                    assertThat(manifest.getValue("Minidote-Commit"))
                            .as("%s", file)
                            .matches("[0-9a-f]+(-dirty)?|unknown");
                    assertThat(jar.stream().map(ZipEntry::getTimeLocal))
                            .as("%s", file)
                            .containsOnly(LocalDateTime.parse(time));
                }
            }
        }
    }

    @Test
    void aNodeReadsVersionAndCommitFromItsJar() throws IOException {
        var file = INSTALLATION.resolve("lib/minidote-node-" + version + ".jar");
        try (var jar = new JarFile(file.toFile())) {
            var commit = jar.getManifest().getMainAttributes().getValue("Minidote-Commit");
            assertThat(Build.current()).isEqualTo(new Build(version, commit));
        }
    }
}
