package io.minidote.cli;

import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The image of `deploy/container/Containerfile`, built and run by buildah without a registry or a
/// daemon.
///
/// @param folder has all files of buildah
record ContainerImage(Path folder) {

    private static final Path BASE =
            Path.of(
                    System.getenv()
                            .getOrDefault(
                                    "XDG_CACHE_HOME",
                                    System.getenv()
                                                    .getOrDefault(
                                                            "HOME", System.getProperty("user.home"))
                                            + "/.cache"),
                    "minidote",
                    "debian-13.tar");

    /// Skips the running test if this machine can't run the base alone.
    void build() throws IOException {
        var volume = Files.createDirectories(folder.resolve("volume")).toString();
        for (var step :
                List.of(
                        Child.of("ls", BASE.toString()),
                        Child.of("chown", "10001", volume),
                        buildah("from --name base scratch"),
                        buildah("add base").and(BASE.toString(), "/"),
                        run().and("--user=10001", "--volume", volume + ":/mnt:ro", "base", "true"),
                        buildah("run base chown 10001 /srv"),
                        buildah("commit --rm base localhost/base"))) {
            var ended = step.run();
            if (ended.exitCode() != 0) {
                Program.skip(
                        "buildah as root, for ThreeContainersTest (%s)"
                                .formatted(ended.output().strip().replace('\n', ' ')),
                        "apt install buildah debootstrap && deploy/container/base " + BASE);
            }
        }
        var context = folder.resolve("context").toString();
        Child.of("../deploy/deb/build", context)
                .with(
                        Map.of(
                                "MINIDOTE_JAVA_HOME",
                                System.getProperty("java.home"),
                                "JAVA_TOOL_OPTIONS",
                                "-XX:TieredStopAtLevel=1"))
                .expect(0);
        buildah("build --pull-never --format docker --build-arg BASE=localhost/base --tag minidote")
                .and(
                        "--file",
                        Path.of("../deploy/container/Containerfile").toRealPath().toString(),
                        context)
                .expect(0);
        buildah("from --pull-never --name minidote localhost/minidote").expect(0);
        // Unlike a container engine, buildah would mount its own volume over that of a node.
        buildah("config --volume /var/lib/minidote- minidote").expect(0);
    }

    /// The entry point, followed by its default arguments.
    List<String> command() throws IOException {
        var words =
                buildah("inspect --format")
                        .and(
                                "{{range .OCIv1.Config.Entrypoint}}{{.}} {{end}}{{range .OCIv1.Config.Cmd}}{{.}} {{end}}",
                                "minidote")
                        .expect(0);
        return List.of(words.lines().toList().getLast().strip().split(" "));
    }

    /// A command that runs as the user of the image, without capabilities.
    Child run(List<String> options, List<String> command) {
        return run().and(options.toArray(String[]::new))
                .and("minidote", "--")
                .and(command.toArray(String[]::new));
    }

    private Child run() {
        return buildah("run --no-hosts --cap-drop ALL");
    }

    private Child buildah(String words) {
        return Child.of("env", "BUILDAH_ISOLATION=chroot", "buildah", "--storage-driver=vfs")
                .and("--root=" + folder.resolve("root"), "--runroot=" + folder.resolve("run"))
                .and(words.split(" "));
    }
}
