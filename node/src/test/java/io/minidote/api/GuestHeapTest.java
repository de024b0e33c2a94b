package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Cases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a [HostProgram] in a JVM with a small heap.
@Tag("slow")
class GuestHeapTest {

    @TempDir private Path folder;

    record Case(String scenario, String nodes, String collector, int mebibytes) {}

    static List<Case> cases() {
        return Cases.first(
                4,
                new Case("sets", "disk", "G1", 64),
                new Case("errors", "disk", "Z", 48),
                new Case("overwrites", "memory", "Serial", 48),
                // In a smaller heap, the program and the node leave hardly an eighth free.
                new Case("garbage", "disk", "Parallel", 256),
                new Case("sets", "memory", "Z", 128),
                new Case("lists", "disk", "Parallel", 128),
                new Case("maps", "cluster", "Serial", 128),
                new Case("strings", "memory", "G1", 128),
                new Case("flood", "disk", "G1", 128),
                new Case("errors", "cluster", "G1", 48),
                new Case("overwrites", "cluster", "G1", 128),
                new Case("garbage", "memory", "G1", 128),
                new Case("garbage", "disk", "Z", 256));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theNodesBehave(Case run) throws Exception {
        var output = folder.resolve("output");
        var program =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx" + run.mebibytes() + "m",
                                "-XX:+Use" + run.collector() + "GC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                HostProgram.class.getName(),
                                run.scenario(),
                                run.nodes(),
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
