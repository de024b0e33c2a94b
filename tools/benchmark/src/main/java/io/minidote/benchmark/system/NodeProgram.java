package io.minidote.benchmark.system;

import io.minidote.benchmark.system.Programs.Program;
import io.minidote.local.Shell;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A program for node among the resources. npm fetches its libraries into the folder of a run, in
/// the versions of its lock file.
public final class NodeProgram {

    private NodeProgram() {}

    /// @param name the folder of resources
    /// @throws IOException if node, npm or a library is not available
    public static Program start(String name, String script, Path folder)
            throws IOException, InterruptedException {
        for (var program : List.of("node", "npm")) {
            if (!Shell.has(program)) {
                throw new IOException(
                        "there is no %s on the PATH (install Node.js 26, from nodejs.org)"
                                .formatted(program));
            }
        }
        for (var file : List.of("package.json", "package-lock.json", script)) {
            try (var in = NodeProgram.class.getResourceAsStream("/" + name + "/" + file)) {
                if (in == null) {
                    throw new FileNotFoundException("this build lacks " + name + "/" + file);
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
                "--ignore-scripts",
                "--no-audit",
                "--no-fund");
        return Programs.start(
                name,
                List.of("node", "--expose-gc", folder.resolve(script).toString()),
                folder.resolve(name + ".log"));
    }
}
