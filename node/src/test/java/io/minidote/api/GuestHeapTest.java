package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs a [HostProgram] in a JVM with a small heap.
@Tag("slow")
class GuestHeapTest {

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "sets, disk, G1",
        "garbage, disk, Parallel",
    })
    void theNodesBehave(String scenario, String nodes, String collector) throws Exception {
        var output = folder.resolve("output");
        var program =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx64m",
                                "-XX:+Use" + collector + "GC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                HostProgram.class.getName(),
                                scenario,
                                nodes,
                                folder.resolve("data").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            var hasEnded = program.waitFor(3, TimeUnit.MINUTES);
            assertThat(Files.readAllLines(output)).contains("done");
            assertThat(hasEnded).as("the end of the JVM").isTrue();
        } finally {
            program.destroyForcibly();
        }
    }
}
