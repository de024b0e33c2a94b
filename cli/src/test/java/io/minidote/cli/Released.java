package io.minidote.cli;

import io.minidote.programs.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipInputStream;

/// The earlier releases, with their samples and their builds.
enum Released {
    FIRST("0f73bf2", "minidote.jar"),
    SECOND("4e3a289d", "lib/minidote.jar"),
    THIRD("ada4d1bf", "lib/minidote.jar"),
    FOURTH("56d83666", "lib/minidote.jar"),
    FIFTH("4b7549be", "lib/minidote.jar"),
    SIXTH("e9f2fe1a", "lib/minidote.jar"),
    SEVENTH("f60b0b63", "lib/minidote.jar");

    static final Released LAST = SEVENTH;

    private static final Path SAMPLES = Path.of("src/test/resources/io/minidote/cli/released");

    private final String commit;
    private final String jar;

    Released(String commit, String jar) {
        this.commit = commit;
        this.jar = jar;
    }

    /// The jar that `.ci/released` has built. Skips the test if there is none. Only tests of
    /// `-Plong` may use a release between the first and the last.
    Path requireJar() throws IOException {
        var build = Path.of("../target/released", commit);
        if (!Files.exists(build.resolve("built"))) {
            Program.skip(
                    "release " + commit,
                    this == FIRST || this == LAST ? ".ci/released" : ".ci/released --all");
        }
        return build.resolve("cli/target/minidote").resolve(jar).toRealPath();
    }

    /// Whether its `Shop.java` has only a `main` that exits, and so needs a process of its own.
    boolean shopExits() {
        return this == SEVENTH;
    }

    Path sample(String name) {
        return SAMPLES.resolve(commit).resolve(name);
    }

    /// The lines of a sample, with one character for each byte.
    List<String> lines(String name) throws IOException {
        var text = Files.readString(sample(name), StandardCharsets.ISO_8859_1);
        return List.of(text.substring(0, text.lastIndexOf('\n')).split("\n", -1));
    }

    /// Unpacks an archived data directory into `folder`, and returns its path.
    Path unpack(String name, Path folder) throws IOException {
        try (var zip = new ZipInputStream(Files.newInputStream(sample(name + ".zip")))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                var path = folder.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    copySparsely(zip, path);
                }
            }
        }
        return folder.resolve("data");
    }

    /// Segments of the log are mostly zeros, which need not be written and synced.
    private static void copySparsely(InputStream in, Path path) throws IOException {
        var block = new byte[1 << 16];
        var zeros = new byte[block.length];
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            var length = 0L;
            for (int n; (n = in.readNBytes(block, 0, block.length)) > 0; length += n) {
                if (!Arrays.equals(block, zeros)) {
                    file.seek(length);
                    file.write(block, 0, n);
                }
            }
            file.setLength(length);
        }
    }

    @Override
    public String toString() {
        return commit;
    }
}
