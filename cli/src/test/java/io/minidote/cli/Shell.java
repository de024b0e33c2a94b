package io.minidote.cli;

import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// Runs bash in a folder. `$DEPLOY` is the folder `deploy`, and its scripts are on the path.
record Shell(Path folder) {

    /// The output of commands that must succeed.
    String run(String commands) throws IOException, InterruptedException {
        return run(0, commands);
    }

    String run(int exitCode, String commands) throws IOException, InterruptedException {
        return Child.of("bash", "-uc", "PATH=$DEPLOY/bin:$PATH; " + commands)
                .with(Map.of("DEPLOY", Path.of("..", "deploy").toRealPath().toString()))
                .in(folder)
                .expect(exitCode)
                .strip();
    }
}
