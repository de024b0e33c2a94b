package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.history.HistoryReader;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import io.minidote.torture.Torture;
import io.minidote.torture.TortureOptions;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.verdict.Judge;
import io.minidote.torture.verdict.PublishedRules;
import io.minidote.torture.verdict.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("alone")
class TortureTest {

    private static final Set<FaultKind> SYNC_FAILS = Set.of(FaultKind.SYNC_FAILS);

    @TempDir private Path folder;

    private final StringWriter said = new StringWriter();
    private boolean areNear;

    /// The seed plans each of the faults once in this short time, and cuts every node off.
    @Test
    void shortRunWithTlsKeepsEveryPromise() throws Exception {
        holdsWithoutPrivileges(24_912, Duration.ofSeconds(8));
    }

    @Test
    @OnlyLong
    void longRunWithTlsKeepsEveryPromise() throws Exception {
        holdsWithoutPrivileges(5, Duration.ofSeconds(18));
    }

    @Test
    @OnlyLong
    void nearHubsActAsOneRedisThroughFailures() throws Exception {
        areNear = true;
        var kinds = Set.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.RESTART, FaultKind.WIPE);

        var held = run(5, Duration.ofSeconds(20), 3, kinds, new PublishedRules());

        assertThat(held).as("%s", said).isTrue();
        assertThat(said.toString()).contains("✓ P17 one Redis", "✓ P8 available");
    }

    @Test
    @OnlyLong
    void repeatedFailuresOfSyncsLoseNothing() throws Exception {
        var held = run(5, Duration.ofSeconds(15), 3, SYNC_FAILS, new PublishedRules());
        assertThat(held).as("%s", said).isTrue();
        syncHasFailed();
    }

    /// Both facts share one cluster. A node that ends with a wrong exit code is a finding of P12.
    @Test
    void failedSyncLosesNothingAndForgedReadFailsTheRun() throws Exception {
        Judge both =
                history -> {
                    var verdicts = new ArrayList<>(new PublishedRules().judge(history));
                    assertThat(verdicts).allMatch(Verdict::held);
                    judgeForged(history).stream()
                            .filter(verdict -> verdict.name().equals("ThinAirRead"))
                            .forEach(verdicts::add);
                    return verdicts;
                };
        assertThat(run(5, Duration.ofMillis(4_500), 2, SYNC_FAILS, both)).isFalse();
        assertThat(said.toString())
                .contains("✗ ThinAirRead", "nobody ever wrote", "✓ P8 available")
                .containsPattern("(?m)^1 of \\d+ are broken");
        var kept = folder.resolve("run");
        assertThat(kept.resolve("timeline.svg")).content().startsWith("<svg");
        assertThat(kept.resolve("report.txt")).content().contains("✗ ThinAirRead");
        assertThat(kept.resolve("n1.log")).isNotEmptyFile();
        assertThat(kept.resolve("java.log")).isNotEmptyFile();
        try (var reader = HistoryReader.open(kept.resolve("history.jsonl"))) {
            assertThat(reader.about()).containsEntry("seed", "5");
            assertThat(reader.next()).isPresent();
        }
        syncHasFailed();
    }

    /// Skips the test on a machine that cannot make a sync fail.
    private void syncHasFailed() {
        Program.STRACE.require();
        assumeThat(said.toString()).doesNotContain("left out: sync-fails");
        assertThat(said.toString()).containsPattern("sync-fails +[1-9][0-9]* times");
    }

    private void holdsWithoutPrivileges(long seed, Duration time) throws Exception {
        var kinds =
                Set.of(
                        FaultKind.PARTITION,
                        FaultKind.ONE_WAY,
                        FaultKind.KILL,
                        FaultKind.LONE_KILL,
                        FaultKind.WIPE,
                        FaultKind.JOIN);
        var held = run(seed, time, 3, kinds, new PublishedRules());
        assertThat(held).as("%s", said).isTrue();
        assertThat(said.toString())
                .contains("left out: one-way", "✓ P4 converge", "✓ CyclicCO", "held")
                .contains(
                        "✓ OwnWrites",
                        "✓ Linearizable",
                        "✓ strong writes",
                        "✓ P15 failover",
                        "✓ P16 copies",
                        "P11 bounded      untested")
                .containsPattern("java +threads +[-1-9]")
                .containsPattern("✓ P8 available .*\\([1-9].* times while cut off")
                .containsPattern("kill +[1-9][0-9]* times")
                .containsPattern("partition +[1-9][0-9]* times");
        assertThat(folder.resolve("run/history.jsonl")).doesNotExist();
    }

    /// Judges the history as if a value had been read that was never written.
    private static List<Verdict> judgeForged(Path history) throws IOException {
        Files.writeString(
                history,
                Files.readString(history)
                        + """
                        {"session":"forger","replica":"n1","number":1,"invoked":1,"completed":2,\
                        "outcome":"ok","operations":[{"op":"read","key":"register_lww:0-0",\
                        "values":["nobody ever wrote this"]}]}
                        """);
        return new PublishedRules().judge(history);
    }

    private boolean run(long seed, Duration time, int nodes, Set<FaultKind> kinds, Judge judge)
            throws Exception {
        var privileged = kinds.equals(SYNC_FAILS);
        var options =
                new TortureOptions(
                        seed,
                        time,
                        nodes,
                        0,
                        0,
                        Duration.ZERO,
                        4,
                        areNear,
                        kinds,
                        areNear,
                        !privileged,
                        false,
                        !privileged,
                        privileged,
                        Optional.of(folder.resolve("run")),
                        false);
        var held = new Torture(options, judge, new PrintWriter(said, true)).run();
        System.out.print(said);
        return held;
    }
}
