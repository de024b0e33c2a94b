package io.minidote.benchmark.system;

import io.minidote.benchmark.system.Programs.Program;
import java.io.IOException;
import java.nio.file.Path;

/// The library for texts that several edit which most programs take, in node. npm fetches it into
/// the folder of a run, in the version that our lock file names.
public record Yjs() implements Guaranteeing {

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
        return NodeProgram.start(name(), "typing.js", folder);
    }
}
