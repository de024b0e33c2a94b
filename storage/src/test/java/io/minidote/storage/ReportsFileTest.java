package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.storage.side.ReportsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportsFileTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock FIVE = VectorClock.EMPTY.with(A, 5);
    private static final NavigableMap<ReplicaId, Stability.Report> REPORTS =
            new TreeMap<>(
                    Map.of(A, new Stability.Report(FIVE, FIVE.cutTo(A, 3), new HybridTime(7))));

    @TempDir Path folder;

    @Test
    void goldenBytes() throws IOException {
        var disk = FileDisk.in(folder);
        assertThat(ReportsFile.read(disk)).contains(new TreeMap<>());
        Files.writeString(folder.resolve("reports.new"), "left by a crash");
        ReportsFile.write(disk, REPORTS);
        assertThat(ReportsFile.read(disk)).contains(REPORTS);
        assertThat(disk.list()).containsExactly("reports");
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(folder.resolve("reports"))))
                .isEqualTo("61298ebd010100016100000000000000010101050001000207");
    }

    @Test
    void eachChangedBitAndEachOtherLengthIsNoticed() throws IOException {
        var disk = FileDisk.in(folder);
        ReportsFile.write(disk, REPORTS);
        var file = folder.resolve("reports");
        var whole = Files.readAllBytes(file);
        for (var bit = 0; bit < 8 * whole.length; bit++) {
            var changed = whole.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, changed);
            assertThat(ReportsFile.read(disk)).as("bit %d", bit).isEmpty();
        }
        for (var length = 0; length < 2 * whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(ReportsFile.read(disk).isPresent()).isEqualTo(length == whole.length);
        }
    }
}
