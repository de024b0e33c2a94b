package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Runs bash in a folder. `$DEPLOY` is the folder `deploy`, and its scripts are on the path.
record Shell(Path folder) {

    /// The output of commands that must succeed.
    String run(String commands) throws IOException, InterruptedException {
        return run(0, commands);
    }

    String run(int exitCode, String commands) throws IOException, InterruptedException {
        var bash = new ProcessBuilder("bash", "-uc", "PATH=$DEPLOY/bin:$PATH; " + commands);
        bash.environment().put("DEPLOY", Path.of("..", "deploy").toRealPath().toString());
        var process = bash.directory(folder.toFile()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", commands, output).isEqualTo(exitCode);
        return output.strip();
    }
}
