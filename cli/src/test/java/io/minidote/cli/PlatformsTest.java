package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// The scripts on machines and with runtimes that differ from those of the build.
@Tag("slow")
class PlatformsTest {

    private static final String FIND = ". \"$DEPLOY/lib/find-java.sh\"; ";

    @TempDir private Path folder;

    private void java(String home, String release) throws IOException {
        var program = Files.createDirectories(folder.resolve(home).resolve("bin")).resolve("java");
        Files.writeString(program, "#!/bin/sh\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve(home).resolve("release"), release);
    }

    @ParameterizedTest
    @ValueSource(strings = {"libexec/openjdk.jdk/Contents/Home", "libexec", "Contents/Home"})
    void folderOfHomebrewOrABundleServesAsAHome(String inside) throws Exception {
        java("opt/openjdk/" + inside, "JAVA_VERSION=\"25.0.1\"\n");
        for (var variable : new String[] {"JAVA_HOME", "MINIDOTE_JAVA_HOME"}) {
            var find = variable + "=opt/openjdk; find_java java; echo $java_home";
            assertThat(new Shell(folder).run(FIND + "unset MINIDOTE_JAVA_HOME; " + find))
                    .isEqualTo("opt/openjdk/" + inside);
        }
    }

    @Test
    void openJ9IsPassedOverWithTheReason() throws Exception {
        java("semeru", "JAVA_VERSION=\"25\"\nJVM_VARIANT=\"Openj9\"\n");
        java("temurin", "JAVA_VERSION=\"25\"\nJVM_VARIANT=\"Hotspot\"\n");
        var find =
                "MINIDOTE_JAVA_HOME=semeru JAVA_HOME=temurin; find_java java 2>&1; echo $java_home";
        assertThat(new Shell(folder).run(FIND + find))
                .contains("MINIDOTE_JAVA_HOME is ignored", "needs HotSpot's garbage collectors")
                .endsWith("\ntemurin");
        assertThat(new Shell(folder).run(FIND + "tool=java kind=Java; looked_at found semeru 2>&1"))
                .contains("OpenJ9 25", "needs HotSpot's garbage collectors");
    }

    @Test
    void temporaryFilesGoWhereTmpdirSays() throws Exception {
        var temporary = Files.createDirectory(folder.resolve("with space"));
        var settings = "-XshowSettings:properties";
        assertThat(
                        Child.minidote("--version")
                                .with(
                                        Map.of(
                                                "TMPDIR",
                                                temporary.toString(),
                                                "MINIDOTE_JAVA_OPTS",
                                                settings))
                                .expect(0))
                .contains("java.io.tmpdir = " + temporary);
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo", "cluster", "init --nodes a@127.0.0.1 secured"})
    void unusableTemporaryFolderIsNamedWithTheRemedy(String command) throws Exception {
        var file = Files.createFile(folder.resolve("file"));
        assertThat(
                        Child.minidote(command.split(" ", -1))
                                .with(Map.of("MINIDOTE_JAVA_OPTS", "-Djava.io.tmpdir=" + file))
                                .in(folder)
                                .expect(1))
                .contains("cannot make a temporary folder in " + file, "set TMPDIR");
    }

    @Test
    void certificatesNameAnUnusableTemporaryFolder() throws Exception {
        Program.OPENSSL.require();
        var file = Files.createFile(folder.resolve("file"));
        var made = folder.resolve("tls").toString();
        assertThat(
                        Child.of("../deploy/bin/minidote-certificates", "--nodes", "a", made)
                                .with(Map.of("TMPDIR", file.toString()))
                                .expect(1))
                .contains("cannot make a temporary folder in " + file, "set TMPDIR");
    }

    @Test
    void componentsOfThePackageIncludeItsJava() throws Exception {
        java("jdk", "IMPLEMENTOR=\"Eclipse Adoptium\"\nJAVA_RUNTIME_VERSION=\"25.0.3+9-LTS\"\n");
        Files.writeString(
                folder.resolve("bom.json"),
                """
                {
                  "metadata" : {
                    "tools" : {
                      "components" : [ { "name" : "plugin" } ]
                    }
                  },
                  "components" : [
                    { "name" : "picocli" }
                  ]
                }
                """);
        var made = new Shell(folder).run("\"$DEPLOY/deb/components\" jdk <bom.json");
        var components = JsonMapper.shared().readTree(made).get("components");
        assertThat(components.findValuesAsString("name")).containsExactly("OpenJDK", "picocli");
        assertThat(components.get(0).get("version").asString()).isEqualTo("25.0.3+9-LTS");
    }
}
