package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.state.StablePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StablePointsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final int RECORD = 8 + point(3).toBytes().length();

    @TempDir private Path folder;

    private static StablePoint point(long appends) {
        return new StablePoint(
                appends,
                clock(appends),
                clock(appends - 2),
                new TreeSet<>(Set.of(A)),
                clock(appends - 1));
    }

    private static VectorClock clock(long counter) {
        return VectorClock.EMPTY.with(A, counter);
    }

    /// Three points fit into a file.
    private void add(long appended, long... appends) throws IOException {
        var points = StablePoints.open(FileDisk.in(folder), appended, 3 * RECORD);
        for (var each : appends) {
            points.add(point(each));
        }
        points.sync();
    }

    private Set<Long> found() throws IOException {
        var points = StablePoints.read(FileDisk.in(folder));
        points.forEach((appends, point) -> assertThat(point).isEqualTo(point(appends)));
        return points.keySet();
    }

    @Test
    void goldenBytes() throws IOException {
        add(0, 5);
        assertThat(
                        HexFormat.of()
                                .formatHex(Files.readAllBytes(folder.resolve("stable")), 0, RECORD))
                .isEqualTo("000000167b04afeb05010001610000000000000001050100020101010104");
    }

    @Test
    void twoFilesKeepTheLatestPointsAcrossStarts() throws IOException {
        add(0, 3, 4, 5, 6);
        add(6, 7, 8, 9);
        assertThat(found()).containsExactlyInAnyOrder(6L, 7L, 8L, 9L);
    }

    @Test
    void pointsBehindTheLogNeverReturn() throws IOException {
        add(0, 3, 5, 6, 7, 8, 9);
        add(3, 4);
        assertThat(found()).containsExactlyInAnyOrder(3L, 4L);
    }

    @Test
    void damageAtAnyByteLeavesTheEarlierPoints() throws IOException {
        add(0, 3, 4, 5);
        var file = folder.resolve("stable");
        var whole = Files.readAllBytes(file);
        for (var at = 0; at < whole.length; at++) {
            var damaged = whole.clone();
            damaged[at] = (byte) ~whole[at];
            Files.write(file, damaged);
            assertThat(found()).hasSize(at / RECORD);
        }
    }
}
