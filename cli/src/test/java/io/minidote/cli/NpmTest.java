package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.programs.Program;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients and applications of others, from npm, at two replicas: `src/test/npm` has a file for
/// each, which says what is done and what must come of it.
@Tag("slow")
class NpmTest {

    private static final Path SOURCES = Path.of("src/test/npm");
    private static final int MINUTES = 3;

    @TempDir private static Path folder;

    private static LocalCluster cluster;
    private static volatile boolean over;

    @BeforeAll
    static void start() throws Exception {
        Program.NPM.require();
        var ports = FreePorts.find(4);
        cluster =
                LocalCluster.start(
                        LocalCluster.places(folder, ports.subList(0, 2), ports.subList(2, 4)),
                        List.of("--test-faults", NodeProcess.NOT_NEAR),
                        () -> {});
        install(); // while the nodes start
        cluster.awaitServing();
        keepRunning(1);
    }

    @AfterAll
    static void stop() {
        over = true;
        if (cluster != null) {
            cluster.close();
        }
    }

    /// Test classes in several JVMs share the folder of the libraries, and so take turns.
    static synchronized void install() throws Exception {
        try (var turn = new FileOutputStream("target/npm.lock");
                var _ = turn.getChannel().lock()) {
            fetchIfOutdated();
        }
    }

    /// What the lock file names is fetched once, and again when that changes.
    private static void fetchIfOutdated() throws Exception {
        var wanted = SOURCES.resolve("package-lock.json");
        var installed = SOURCES.resolve("node_modules/.package-lock.json");
        if (Files.notExists(installed)
                || Files.getLastModifiedTime(installed).compareTo(Files.getLastModifiedTime(wanted))
                        < 0) {
            new Shell(SOURCES)
                    .run(
                            "timeout %dm npm ci --prefer-offline --ignore-scripts --no-audit --no-fund"
                                    .formatted(MINUTES));
        }
    }

    /// A test that ends the node finds it started again.
    private static void keepRunning(int node) {
        cluster.node(node)
                .ended()
                .thenRun(() -> {
                    try {
                        if (!over) {
                            cluster.restart(node);
                            keepRunning(node);
                        }
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ioredis",
                "sessions",
                "caches",
                "rate-limits",
                "jobs",
                "scripts",
                "rooms",
                "streams",
                "documents",
                "search",
                "brokers"
            })
    void applicationsRunUnchanged(String name) throws Exception {
        run("node", "--test", name + ".test.js");
    }

    /// Demands that a command ends well; what it says otherwise is shown.
    private static void run(String... command) throws Exception {
        var said = folder.resolve("said");
        var builder =
                new ProcessBuilder(command)
                        .directory(SOURCES.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile());
        if (cluster != null) {
            builder.environment()
                    .put(
                            "MINIDOTE_REPLICAS",
                            "%d,%d"
                                    .formatted(
                                            cluster.node(0).place().redisPort(),
                                            cluster.node(1).place().redisPort()));
        }
        var process = builder.start();
        try {
            assertThat(process.waitFor(MINUTES, TimeUnit.MINUTES))
                    .as(() -> "ended within %d minutes: %s".formatted(MINUTES, read(said)))
                    .isTrue();
            assertThat(process.exitValue()).as(() -> read(said)).isEqualTo(0);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
