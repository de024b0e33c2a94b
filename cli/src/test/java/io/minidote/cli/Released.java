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

/// The earlier releases, with their stored data. Only the last has a build, and samples of its
/// interfaces.
enum Released {
    FIRST("0f73bf2"),
    SECOND("4e3a289d"),
    THIRD("ada4d1bf"),
    FOURTH("56d83666"),
    FIFTH("4b7549be"),
    SIXTH("e9f2fe1a"),
    SEVENTH("f60b0b63"),
    EIGHTH("10c72cf5");

    static final Released LAST = EIGHTH;

    private static final Path SAMPLES = Path.of("src/test/resources/io/minidote/cli/released");

    private final String commit;

    Released(String commit) {
        this.commit = commit;
    }

    /// The jar of the last release, which `.ci/released` has built. Skips the test if there is
    /// none.
    static Path requireJar() throws IOException {
        var build = Path.of("../target/released", LAST.commit);
        if (!Files.exists(build.resolve("built"))) {
            Program.skip("release " + LAST, ".ci/released");
        }
        return build.resolve("cli/target/minidote/lib/minidote.jar").toRealPath();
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
        // The node must not call the recorded ports.
        Files.deleteIfExists(folder.resolve("data/peers"));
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
