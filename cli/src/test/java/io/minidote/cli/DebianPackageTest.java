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

/// The maintainer scripts of the Debian package, run by dpkg in a folder that stands for the root
/// of a machine without systemd. The package has no program: `deploy/deb/build` takes minutes.
@Tag("slow")
class DebianPackageTest {

    private static final Path SCRIPTS = Path.of("..", "deploy", "deb");
    private static final List<String> MAINTAINER_SCRIPTS = List.of("postinst", "prerm", "postrm");

    /// Commands that would change the users of the machine that runs this test.
    private static final List<String> ABOUT_USERS =
            List.of("adduser", "deluser", "getent", "chown", "deb-systemd-helper");

    @TempDir private Path folder;

    private Path root;
    private Path config;
    private Path data;

    @BeforeEach
    void makeRoot() throws IOException {
        Program.DPKG.require();
        root = folder.resolve("root");
        config = root.resolve("etc/minidote/minidote.toml");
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

    /// @return the package's file
    private String build(String version, String settings) throws Exception {
        var stage = folder.resolve("stage-" + version);
        var control = Files.createDirectories(stage.resolve("DEBIAN"));
        for (var script : MAINTAINER_SCRIPTS) {
            executable(Files.copy(SCRIPTS.resolve(script), control.resolve(script)));
        }
        Files.writeString(control.resolve("conffiles"), "/etc/minidote/minidote.toml\n");
        Files.writeString(
                control.resolve("control"),
                """
                Package: minidote
                Version: %s
                Architecture: all
                Maintainer: nobody <nobody@localhost>
                Description: scripts alone
                """
                        .formatted(version));
        Files.createDirectories(stage.resolve("etc/minidote"));
        Files.writeString(stage.resolve("etc/minidote/minidote.toml"), settings);
        var file = folder.resolve(version + ".deb").toString();
        run("dpkg-deb", "-Znone", "--build", stage.toString(), file);
        return file;
    }

    /// Runs dpkg on the folder, as an upgrade without questions does.
    private String dpkg(String... words) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                "dpkg",
                                "--root=" + root,
                                "--force-not-root,script-chrootless,confdef,confold",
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
        assertThat(dpkg("--install", build("1", "# first")))
                .contains("so Minidote was not started", "minidote serve");
        Files.writeString(data, "data");
        Files.writeString(config, "edited");
        Files.setPosixFilePermissions(config, PosixFilePermissions.fromString("rw-rw----"));

        assertThat(dpkg("--install", build("2", "# second"))).contains("start Minidote again");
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
    void anUpgradeSucceedsWithoutTheSettingsFile() throws Exception {
        dpkg("--install", build("1", "# first"));
        Files.delete(config);
        dpkg("--install", build("2", "# first"));
        assertThat(config).doesNotExist();
    }

    /// Data on a disk of its own, behind a link.
    @Test
    void aPurgeDeletesDataThatLiesElsewhere() throws Exception {
        var disk = Files.createDirectory(folder.resolve("disk"));
        Files.createDirectories(data.getParent().getParent());
        Files.createSymbolicLink(data.getParent(), disk);
        dpkg("--install", build("1", "# first"));
        Files.writeString(data, "data");
        dpkg("--purge", "minidote");
        assertThat(disk).isEmptyDirectory();
    }
}
