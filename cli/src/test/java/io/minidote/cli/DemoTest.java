package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.local.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DemoTest {

    private static final String KEPT = "data and logs are in ";

    @Test
    void allFindingsHold() throws Exception {
        var said = Said.by("demo", "--updates", "1000", "--keep");
        assertThat(said.exitCode()).as(said.toString()).isEqualTo(0);
        assertThat(said.out().lines().filter(line -> line.startsWith("✓"))).hasSize(13);
        assertThat(said.out()).contains("✓ 1. near nodes grant a lock once", "all 13 held");

        var kept = said.out().lines().filter(line -> line.startsWith(KEPT)).findFirst();
        var folder = Path.of(kept.orElseThrow().substring(KEPT.length()));
        assertThat(Files.readString(folder.resolve("n1.log"))).contains("founding the cluster");
        Folders.delete(folder);
    }

    @Test
    void noUpdatesAreAUsageError() {
        assertThat(Said.by("demo", "--updates", "0").exitCode()).isEqualTo(ExitCode.USAGE.number());
    }
}
