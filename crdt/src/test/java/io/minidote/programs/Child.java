package io.minidote.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A process that a test starts. Its output includes its errors.
public final class Child {

    private static final int MINUTES = 5;

    private final ProcessBuilder builder;

    /// @param output decoded as UTF-8
    public record Ended(int exitCode, String output) {}

    private Child(List<String> command) {
        builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
    }

    public static Child of(String... command) {
        return of(List.of(command));
    }

    public static Child of(List<String> command) {
        return new Child(command);
    }

    /// A JVM like this one, which optimises nothing.
    public static Child java(String... arguments) {
        return of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .and(arguments);
    }

    /// The launcher of the installation that the build has made.
    public static Child minidote(String... arguments) {
        return of(System.getProperty("minidote.installation") + "/bin/minidote")
                .and(arguments)
                .with(
                        Map.of(
                                "MINIDOTE_JAVA_HOME", System.getProperty("java.home"),
                                "MINIDOTE_JAVA_OPTS",
                                        System.getProperty("minidote.installation.options", "")));
    }

    public Child and(String... arguments) {
        builder.command().addAll(List.of(arguments));
        return this;
    }

    public Child in(Path folder) {
        builder.directory(folder.toFile());
        return this;
    }

    public Child with(Map<String, String> environment) {
        builder.environment().putAll(environment);
        return this;
    }

    /// The caller ends the process.
    public Process start(Path output) throws IOException {
        return builder.redirectOutput(output.toFile()).start();
    }

    /// Runs it to its end, without input. After five minutes it is killed with its descendants.
    public Ended run() throws IOException {
        var file = Files.createTempFile("minidote-child-", ".txt");
        try {
            var process = start(file);
            process.getOutputStream().close();
            var ended =
                    process.onExit()
                            .thenApply(_ -> true)
                            .completeOnTimeout(false, MINUTES, TimeUnit.MINUTES)
                            .join();
            if (!ended) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            var output = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            assertThat(ended).as("%s ends in time:%n%s", builder.command(), output).isTrue();
            return new Ended(process.exitValue(), output);
        } finally {
            Files.delete(file);
        }
    }

    /// Runs it, demands the exit code, and returns the output.
    public String expect(int exitCode) throws IOException {
        var ended = run();
        assertThat(ended.exitCode())
                .as("%s%n%s", builder.command(), ended.output())
                .isEqualTo(exitCode);
        return ended.output();
    }
}
