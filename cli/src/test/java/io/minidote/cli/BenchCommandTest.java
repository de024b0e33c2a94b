package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.benchmark.Bench;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BenchCommandTest {

    @TempDir private Path folder;

    @Test
    void helpExplainsEveryMeasurement() {
        var help = Said.by("bench", "--help").out();
        Stream.concat(Bench.names().stream(), Bench.curves().stream())
                .forEach(name -> assertThat(help).contains("\n  %-11s ".formatted(name)));
    }

    @Test
    void measurementThatIsNotThereIsRefusedWithThoseThatAre() {
        var said = Said.by("bench", "--only", "speed");
        assertThat(said.exitCode()).isEqualTo(2);
        assertThat(said.err())
                .contains(
                        "--only: there is no 'speed'; there are: sites, everyday, day, large, replicas, ");
    }

    @Test
    void negativeRoundTripIsRefused() {
        assertThat(Said.by("bench", "--round-trip", "-1").err())
                .contains("--round-trip is -1, but must be 0 to 2000 milliseconds");
    }

    @Test
    void unknownWorkloadIsRefused() {
        assertThat(Said.by("bench", "--workloads", "queue,ZADD,cash").err())
                .contains("there is no 'cash'; there are [set, get, set-ex, ");
    }

    @Test
    @OnlyLong
    void noStepOfAWorkloadOrOfTheSweepGetsAnError() {
        var said =
                Said.by(
                        "bench",
                        "--quick",
                        "--only",
                        "sites,everyday,features,memory,latency,sweep,sweep-three",
                        "--depths",
                        "2",
                        "--folder",
                        folder.toString());

        assertThat(said.exitCode()).as(said.toString()).isZero();
        assertThat(said.out())
                .contains(
                        "timeline, depth 2",
                        "without the features",
                        "stream, resident",
                        "steps/s, p99",
                        "`HLEN $k`, n = 8, expires")
                .doesNotContain("left out: sweep");
    }

    @Test
    @OnlyLong
    void anImportIsMeasuredBesideAReplica() {
        var said =
                Said.by(
                        "bench",
                        "--quick",
                        "--only",
                        "import",
                        "--beside",
                        Program.VALKEY.server(),
                        "--folder",
                        folder.toString());
        assertThat(said.exitCode()).as("%s", said).isZero();
        assertThat(said.out())
                .contains(
                        "5,000 mixed keys, the importer's peak memory",
                        "during a switch",
                        "import, Valkey");
    }

    @Test
    @OnlyLong
    void strongWritesAreMeasured() {
        var said = Said.by("bench", "--quick", "--only", "strong", "--folder", folder.toString());
        assertThat(said.exitCode()).as("%s", said).isZero();
        assertThat(said.out())
                .contains("100 ms apart, 50 clients")
                .containsAnyOf("strong, etcd", "left out: etcd");
    }

    @Test
    @OnlyLong
    void nearNodesAreMeasured() {
        var said = Said.by("bench", "--quick", "--only", "near", "--folder", folder.toString());
        assertThat(said.exitCode()).as("%s", said).isZero();
        assertThat(said.out())
                .contains("peer.near = off", "three instances at all nodes", "wait at a freeze");
    }

    @Test
    @OnlyLong
    void aDayIsMeasured() {
        var said = Said.by("bench", "--quick", "--only", "day", "--folder", folder.toString());
        assertThat(said.exitCode()).as("%s", said).isZero();
        assertThat(said.out()).contains("longest wait", "the same from an empty disk");
    }

    @Test
    @OnlyLong
    void aLargeServerIsMeasured() {
        var said = Said.by("bench", "--quick", "--only", "large", "--folder", folder.toString());
        assertThat(said.exitCode()).as("%s", said).isZero();
        assertThat(said.out()).contains("start from a snapshot", "join of a second server");
    }

    /// Redis takes part where it is installed, and is left out with the reason where it is not.
    @Test
    @OnlyLong
    void quickRunLeavesATableTheNumbersAndAPage() throws Exception {

        var page = folder.resolve("page.md");
        Files.writeString(page, "# Before\n<!-- bench -->\nold\n<!-- /bench -->\nafter\n");
        var results = folder.resolve("results");
        var said =
                Said.by(
                        "bench",
                        "--quick",
                        "--only",
                        "sites,replicas,cold,traffic,healing,metadata,sweep",
                        "--workloads",
                        "stream",
                        "--depths",
                        "2",
                        "--folder",
                        results.toString(),
                        "--markdown",
                        page.toString());
        assertThat(said.exitCode()).as(said.toString()).isEqualTo(0);
        assertThat(said.out())
                .contains(
                        "stream, depth 2",
                        "µs a step",
                        "`XLEN $k`, n = 8, expires",
                        "best period of",
                        "1 at each site: idle",
                        "5,000 missed increments",
                        "3 replicas, all write")
                .containsAnyOf("replicas, Redis ", "replicas, Valkey ", "apt install redis-server")
                .containsAnyOf("80 ms apart, depth 2: geometric mean", "apt install redis-server");
        assertThat(results.resolve("bench.csv")).content().contains(",Minidote,1,");
        assertThat(results.resolve("data")).doesNotExist();
        assertThat(page)
                .content()
                .startsWith("# Before\n<!-- bench -->\n- machine: ")
                .contains("| stream, depth 2 |")
                .doesNotContain("old")
                .endsWith("<!-- /bench -->\nafter\n");
    }
}
