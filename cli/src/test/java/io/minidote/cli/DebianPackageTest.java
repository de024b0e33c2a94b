package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The settings, launcher and maintainer scripts of the Debian package, installed by dpkg without a
/// terminal in a folder that stands for the root of a machine without systemd. The package has no
/// program: `deploy/deb/build` takes minutes.
@Tag("slow")
class DebianPackageTest {

    private static final Path SCRIPTS = Path.of("..", "deploy", "deb");

    /// Commands that would change the users of the machine that runs this test.
    private static final List<String> ABOUT_USERS =
            List.of("groupadd", "useradd", "userdel", "getent", "chown", "deb-systemd-helper");

    /// Gives a package a known tuning.
    private static final String TUNING =
            "printf '%s\\n' '[G1]' -XX:MaxGCPauseMillis=77 -XX:SurvivorRatio=5 [] -XX:TrimNativeHeapInterval=5 -Dnew >conf/jvm.options";

    @TempDir private Path folder;

    private Path root;
    private Path config;
    private Path options;
    private Path data;

    @BeforeEach
    void makeRoot() throws IOException {
        Program.DPKG.require();
        root = folder.resolve("root");
        config = root.resolve("etc/minidote/minidote.toml");
        options = root.resolve("etc/minidote/jvm.options");
        data = root.resolve("var/lib/minidote/log");
        for (var name : List.of("info", "updates")) {
            Files.createDirectories(root.resolve("var/lib/dpkg").resolve(name));
        }
        Files.createFile(root.resolve("var/lib/dpkg/status"));
        var commands = Files.createDirectory(folder.resolve("commands"));
        for (var command : ABOUT_USERS) {
            executable(Files.writeString(commands.resolve(command), "#!/bin/sh\n"));
        }
    }

    private static void executable(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// A package of these sources, whose Java only prints its arguments.
    ///
    /// @param changes commands that change its files in `/usr/lib/minidote`
    private String build(String version, String changes) throws Exception {
        return pack(
                version,
                """
                "$DEPLOY/deb/lay-out" .; cd usr/lib/minidote; cp -r "$DEPLOY"/{bin,lib} .
                mkdir -p runtime/bin; echo JAVA_VERSION=25 >runtime/release
                printf '#!/bin/sh\\necho "$@"' >runtime/bin/java; chmod +x runtime/bin/java
                """
                        + changes);
    }

    /// @return the package's file
    private String pack(String version, String commands) throws Exception {
        var stage = Files.createDirectory(folder.resolve("stage-" + version));
        new Shell(stage).run("set -e; umask 022; " + commands);
        Files.writeString(
                stage.resolve("DEBIAN/control"),
                """
                Package: minidote
                Version: %s
                Architecture: all
                Maintainer: nobody <nobody@localhost>
                Description: scripts alone
                """
                        .formatted(version));
        var file = folder.resolve(version + ".deb").toString();
        run("dpkg-deb", "-Znone", "--build", stage.toString(), file);
        return file;
    }

    /// The options of the JVM of a node.
    private List<String> launch() throws Exception {
        var home = root.resolve("usr/lib/minidote");
        return List.of(
                Child.of(home.resolve("bin/minidote").toString(), "serve")
                        .with(
                                Map.of(
                                        "MINIDOTE_JAVA_HOME",
                                        home.resolve("runtime").toString(),
                                        "MINIDOTE_JAVA_OPTS",
                                        "-XX:ActiveProcessorCount=2 -XX:MaxRAM=4g"))
                        .expect(0)
                        .strip()
                        .split(" "));
    }

    /// Runs dpkg on the folder. It fails at a question.
    private String dpkg(String... words) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                "dpkg",
                                "--root=" + root,
                                "--force-not-root,script-chrootless",
                                "--log=" + folder.resolve("log")));
        command.addAll(List.of(words));
        return run(command.toArray(String[]::new));
    }

    private String run(String... command) throws Exception {
        return Child.of(command)
                .with(Map.of("PATH", folder.resolve("commands") + ":/usr/sbin:/usr/bin:/sbin:/bin"))
                .expect(0);
    }

    @Test
    void anUpgradeKeepsDataAndSettings() throws Exception {
        assertThat(dpkg("--install", build("1", "")))
                .contains("so Minidote was not started", "minidote serve");
        assertThat(config).hasSameTextualContentAs(SCRIPTS.resolve("../conf/minidote.toml"));
        Files.writeString(data, "data");
        Files.writeString(config, "edited");
        Files.setPosixFilePermissions(config, PosixFilePermissions.fromString("rw-rw----"));

        assertThat(dpkg("--install", build("2", "echo '# new' >>conf/minidote.toml")))
                .contains("start Minidote again");
        assertThat(data).hasContent("data");
        assertThat(config).hasContent("edited");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(config)))
                .isEqualTo("rw-rw----");

        dpkg("--remove", "minidote");
        assertThat(data).exists();
        assertThat(config).exists();
        dpkg("--purge", "minidote");
        assertThat(data.getParent()).doesNotExist();
        assertThat(config.getParent()).doesNotExist();
    }

    @Test
    void ownOptionsFollowThoseOfThePackage() throws Exception {
        dpkg("--install", build("1", TUNING));
        Files.writeString(options, "-XX:MaxGCPauseMillis=100\n");
        assertThat(launch())
                .containsSubsequence(
                        "-XX:MaxGCPauseMillis=77", "-Dnew", "-XX:MaxGCPauseMillis=100");
        Files.writeString(options, "-XX:+UseZGC\n");
        assertThat(launch())
                .contains("-Dnew", "-XX:+UseZGC")
                .doesNotContain("-XX:MaxGCPauseMillis=77");
    }

    /// A rollback needs the earlier image under a tag that the next build leaves alone.
    @Test
    void anImageIsAlsoTaggedWithTheVersionOfItsPackage() throws Exception {
        var command = "CONTAINER_ENGINE=echo \"$DEPLOY/container/build\" " + build("0.7.0~rc1", "");
        assertThat(new Shell(folder).run(command))
                .contains("--tag minidote ", "--tag minidote:0.7.0-rc1 ");
    }

    @Test
    void anUpgradeSucceedsWithoutTheSettingsFile() throws Exception {
        dpkg("--install", build("1", ""));
        Files.delete(config);
        dpkg("--install", build("2", ""));
        assertThat(config).doesNotExist();
    }

    /// Data on a disk of its own, behind a link.
    @Test
    void aPurgeDeletesDataThatLiesElsewhere() throws Exception {
        var disk = Files.createDirectory(folder.resolve("disk"));
        Files.createDirectories(data.getParent().getParent());
        Files.createSymbolicLink(data.getParent(), disk);
        dpkg("--install", build("1", ""));
        Files.writeString(data, "data");
        dpkg("--purge", "minidote");
        assertThat(disk).isEmptyDirectory();
    }
}
