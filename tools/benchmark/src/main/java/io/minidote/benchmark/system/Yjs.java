package io.minidote.benchmark.system;

import io.minidote.benchmark.system.Programs.Program;
import io.minidote.local.Shell;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The library for texts that several edit which most programs take, in node. npm fetches it into
/// the folder of a run, in the version that our lock file names.
public record Yjs() implements Guaranteeing {

    private static final String PROGRAM = "typing.js";
    private static final List<String> FILES = List.of("package.json", "package-lock.json", PROGRAM);

    @Override
    public String name() {
        return "yjs";
    }

    @Override
    public String guarantee() {
        return "a library: what is typed is in the memory of one process, and in updates that the"
                + " program around it keeps and sends";
    }

    /// Starts what types a trace whenever it is told its file.
    ///
    /// @throws IOException where node, npm or the library cannot be had; it says what to do
    public Program start(Path folder) throws IOException, InterruptedException {
        for (var program : List.of("node", "npm")) {
            if (!Shell.has(program)) {
                throw new IOException(
                        "there is no %s on the PATH (Debian and Ubuntu: apt install nodejs npm)"
                                .formatted(program));
            }
        }
        for (var file : FILES) {
            try (var in = Yjs.class.getResourceAsStream("/yjs/" + file)) {
                if (in == null) {
                    throw new FileNotFoundException("this build lacks yjs/" + file);
                }
                Files.copy(in, folder.resolve(file));
            }
        }
        Shell.run(
                "npm",
                "ci",
                "--prefix",
                folder.toString(),
                "--prefer-offline",
                "--no-audit",
                "--no-fund");
        return Programs.start(
                name(),
                List.of("node", "--expose-gc", folder.resolve(PROGRAM).toString()),
                folder.resolve("yjs.log"));
    }
}
