package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Invariant.InvariantBroken;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// Frames are appended, synced, replayed and found again.
class OperationLogTest extends LogScenario {

    @Test
    void whatWasAppendedIsReplayedInOrder() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 2, "first"), frame(B, 1, 1, "second")));
            log.append(List.of(frame(A, 3, 1, "third")));
        }
        assertThat(replay(0))
                .containsExactly(
                        frame(A, 1, 2, "first"), frame(B, 1, 1, "second"), frame(A, 3, 1, "third"));
    }

    @Test
    void replayBeginsWhereTheSnapshotEnds() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "0"), frame(A, 2, 1, "1"), frame(A, 3, 1, "2")));
        }
        assertThat(replay(2)).containsExactly(frame(A, 3, 1, "2"));
        assertThat(replay(3)).isEmpty();
    }

    @Test
    void aSnapshotTheLogDoesNotReachRefusesToOpen() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "0")));
        }
        assertThatThrownBy(() -> replay(3))
                .isInstanceOf(CorruptFile.class)
                .hasMessageContaining("the log ends after 1 frames, but a snapshot was made of 3");
    }

    @Test
    void aMissingLogUnderASnapshotRefusesToOpen() {
        assertThatThrownBy(() -> replay(2))
                .hasMessageContaining("no log, but there is a snapshot of its first 2 frames");
    }

    @Test
    void whereOverwritingTakesRoomAFullDiskRefusesBeforeAnythingIsWritten() throws IOException {
        var copying = new ArrayDisk();
        copying.copyingWith = Optional.of(1L << 30);
        disk = copying;
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "x")));
            copying.copyingWith = Optional.of(1L << 20);
            assertThat(log.room()).isZero();
            assertThatThrownBy(() -> log.append(List.of(frame(A, 2, 1, "y"))))
                    .isInstanceOf(DiskFull.class);
            copying.copyingWith = Optional.of(1L << 30);
            log.append(List.of(frame(A, 2, 1, "y")));
        }
        assertThat(replay(0)).containsExactly(frame(A, 1, 1, "x"), frame(A, 2, 1, "y"));
    }

    @Test
    void whereAQuotaStopsAWriteTheNextSegmentGivesWayOnce() throws IOException {
        var copying = new ArrayDisk();
        copying.copyingWith = Optional.of(1L << 30);
        disk = copying;
        try (var log = open(SyncMode.ALWAYS)) {
            assertThat(log.prepareSpare()).isTrue();
            copying.quotaReached = true;
            log.append(List.of(frame(A, 1, 1, "x")));
            copying.quotaReached = true;
            assertThatThrownBy(() -> log.append(List.of(frame(A, 2, 1, "y"))))
                    .isInstanceOf(IOException.class);
        }
        copying.quotaReached = false;
        assertThat(replay(0)).containsExactly(frame(A, 1, 1, "x"));
    }

    @Test
    void aWriteWaitsForTheRoomThatAFailedSnapshotGivesBack() throws IOException {
        var copying = new ArrayDisk();
        copying.copyingWith = Optional.of(1L << 30);
        disk = copying;
        try (var log = open(SyncMode.ALWAYS)) {
            copying.refusedWrites = 3;
            log.append(List.of(frame(A, 1, 1, "x")));
        }
        assertThat(replay(0)).containsExactly(frame(A, 1, 1, "x"));
    }

    @Test
    void onlySyncedFramesArePersistedAndReadInModeAlways() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "x")));
            assertThat(log.appended()).isEqualTo(1);
            assertThat(log.persisted()).isZero();
            assertThat(log.read(A, 1, 100)).isEmpty();
            log.sync();
            assertThat(log.persisted()).isEqualTo(1);
            assertThat(log.read(A, 1, 100)).containsExactly(frame(A, 1, 1, "x"));
        }
    }

    @Test
    void writtenFramesArePersistedInTheWeakerModes() throws IOException {
        try (var log = open(SyncMode.EVERYSEC)) {
            log.append(List.of(frame(A, 1, 1, "x")));
            assertThat(log.persisted()).isEqualTo(1);
            assertThat(log.read(A, 1, 100)).containsExactly(frame(A, 1, 1, "x"));
        }
    }

    @Test
    void readingGivesAtLeastOneFrameAndNoMoreThanFit() throws IOException {
        try (var log = open(SyncMode.OS)) {
            log.append(
                    List.of(frame(A, 1, 3, "aaaa"), frame(A, 4, 1, "bbbb"), frame(A, 5, 1, "c")));
            assertThat(log.read(A, 1, 1)).containsExactly(frame(A, 1, 3, "aaaa"));
            assertThat(log.read(A, 1, 8)).hasSize(2);
            assertThat(log.read(A, 4, 100)).hasSize(2);
        }
    }

    @Test
    void noFrameBeginsInTheMiddleOfAnotherOrBehindTheLast() throws IOException {
        try (var log = open(SyncMode.OS)) {
            log.append(List.of(frame(A, 1, 3, "x")));
            assertThat(log.read(A, 2, 100)).isEmpty();
            assertThat(log.read(A, 4, 100)).isEmpty();
            assertThat(log.read(B, 1, 100)).isEmpty();
        }
    }

    @Test
    void largeFramesAreReadAndReplayedAmongSmallOnes() throws IOException {
        var options = new LogOptions(4 << 20, SyncMode.ALWAYS, 1, NOON);
        var frames = new ArrayList<Frame>();
        for (var i = 1; i <= 8; i++) {
            frames.add(frame(A, i, 1, "x".repeat((1 << 20) + i)));
            frames.add(frame(B, i, 1, "small " + i));
        }
        try (var log = open(options)) {
            log.append(frames);
            log.sync();
            assertThat(log.read(A, 1, Integer.MAX_VALUE)).hasSize(8);
        }
        var replayed = new ArrayList<Frame>();
        try (var log =
                OperationLog.open(
                        disk, options, 0, VectorClock.EMPTY, replayed::add, Progress.SILENT)) {
            assertThat(replayed).isEqualTo(frames);
            assertThat(log.read(A, 8, 1)).containsExactly(frames.get(14));
        }
    }

    @Test
    void aSparseIndexFindsEveryFrameAmongManyOfOthers() throws IOException {
        var options = new LogOptions(4 << 20, SyncMode.OS, 1, NOON);
        try (var log = open(options)) {
            fill(log, 40_000, 300);
            checkEveryReading(log);
        }
        try (var log = open(options)) {
            checkEveryReading(log);
        }
    }

    /// One frame of `b` after every `rare` of `a`.
    private static void fill(OperationLog log, int count, int rare) throws IOException {
        var batch = new ArrayList<Frame>();
        for (var i = 1; i <= count; i++) {
            batch.add(frame(A, i, 1, "a".repeat(100) + i));
            if (i % rare == 0) {
                batch.add(frame(B, i / rare, 1, "b" + i / rare));
            }
            if (batch.size() > 500) {
                log.append(batch);
                batch.clear();
            }
        }
        log.append(batch);
    }

    private static void checkEveryReading(OperationLog log) throws IOException {
        for (var i = 1; i <= 133; i++) {
            assertThat(log.read(B, i, 1)).containsExactly(frame(B, i, 1, "b" + i));
        }
        assertThat(log.read(B, 1, Integer.MAX_VALUE)).hasSize(133);
        for (var i = 1; i <= 40_000; i += 777) {
            assertThat(log.read(A, i, 1)).containsExactly(frame(A, i, 1, "a".repeat(100) + i));
        }
    }

    @Test
    void segmentsRollOverAndSayWhatTheLogHadBefore() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            for (var i = 1; i <= 100; i++) {
                log.append(List.of(frame(A, i, 1, "x".repeat(200))));
            }
            assertThat(log.clock()).isEqualTo(VectorClock.upTo(new Dot(A, 100)));
        }
        assertThat(disk.list()).hasSizeGreaterThan(5);
        try (var file = disk.open(SegmentHeader.fileName(2))) {
            var header = SegmentHeader.read(file, "2");
            assertThat(header.origins())
                    .containsExactly(new SegmentHeader.Origin(A, header.firstIndex(), 1));
        }
        assertThat(replay(0)).hasSize(100);
    }

    @Test
    void framesOfAllOriginsAreVisitedInTheirOrder() throws IOException {
        var appended = new ArrayList<Frame>();
        try (var log = open(SyncMode.ALWAYS)) {
            for (var i = 1; i <= 40; i++) {
                var batch = List.of(frame(A, i, 1, "x".repeat(300)), frame(B, 2 * i - 1, 2, "b"));
                log.append(batch);
                appended.addAll(batch);
            }
            log.sync();
            assertThat(disk.list()).hasSizeGreaterThan(3);
            for (var from : List.of(0, 1, 41, 79, 80)) {
                assertThat(visited(log, from, 100)).isEqualTo(appended.subList(from, 80));
            }
            assertThat(visited(log, 30, 7)).isEqualTo(appended.subList(30, 37));
        }
    }

    @Test
    void noReadCoversPrunedFramesOrCrossesAMergedState() throws IOException {
        var everything = new Retention(0, Duration.ZERO, 0, Duration.ZERO);
        try (var log = open(SyncMode.ALWAYS)) {
            for (var i = 1; i <= 40; i++) {
                log.append(List.of(frame(A, i, 1, "x".repeat(300))));
            }
            log.sync();
            log.prune(everything, 30, log.clock());
            var from = log.replayableFrom();
            assertThat(from).isEqualTo(OperationLog.replayableFrom(disk)).isBetween(1L, 30L);
            assertThat(log.visit(from, _ -> true)).isTrue();
            assertThat(log.visit(from - 1, _ -> true)).isFalse();
            assertThat(log.bytesFrom(0)).isEqualTo(log.bytesFrom(from)).isEqualTo(log.bytes());
            assertThat(log.bytesFrom(40)).isEqualTo(4096);

            log.adopt(41, log.clock().with(B, 7));
            log.append(List.of(frame(A, 41, 1, "behind it")));
            log.sync();
            assertThat(log.visit(from, _ -> true)).isFalse();
            assertThat(log.replayableFrom()).isEqualTo(41);
            assertThat(visited(log, 41, 9)).isEqualTo(List.of(frame(A, 41, 1, "behind it")));
        }
    }

    private static List<Frame> visited(OperationLog log, long from, int most) throws IOException {
        var visited = new ArrayList<Frame>();
        assertThat(
                        log.visit(
                                from,
                                frame -> {
                                    visited.add(frame);
                                    return visited.size() < most;
                                }))
                .isTrue();
        return visited;
    }

    @Test
    void framesOfOneOriginAreSalvagedFromALogThatACrashHasTorn() throws IOException {
        var log = open(SyncMode.ALWAYS);
        log.append(List.of(frame(A, 1, 1, "x".repeat(2000)), frame(B, 1, 1, "b")));
        log.append(List.of(frame(A, 2, 2, "x".repeat(2000)), frame(A, 4, 1, "last")));
        log.sync();
        log.append(List.of(frame(A, 5, 1, "torn")));
        var last = Files.readAllBytes(folder.resolve(SegmentHeader.fileName(2)));
        var tear = new String(last, StandardCharsets.ISO_8859_1).indexOf("torn");
        Arrays.fill(last, tear, last.length, (byte) 0);
        Files.write(folder.resolve(SegmentHeader.fileName(2)), last);
        assertThat(salvage(A, 1)).hasSize(3);
        assertThat(salvage(A, 2))
                .containsExactly(frame(A, 2, 2, "x".repeat(2000)), frame(A, 4, 1, "last"));
        assertThat(salvage(A, 5)).isEmpty();
        assertThat(salvage(B, 1)).containsExactly(frame(B, 1, 1, "b"));
        assertThat(Files.readAllBytes(folder.resolve(SegmentHeader.fileName(2)))).isEqualTo(last);
    }

    @Test
    void aBatchLargerThanAGroupAndASegmentIsSpread() throws IOException {
        var batch = new ArrayList<Frame>();
        for (var i = 1; i <= 300; i++) {
            batch.add(frame(A, i, 1, "x".repeat(100)));
        }
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(batch);
            log.sync();
            assertThat(log.read(A, 1, Integer.MAX_VALUE)).isEqualTo(batch);
        }
        assertThat(replay(0)).isEqualTo(batch);
    }

    @Test
    void theLongestFrameFitsAndALongerOneIsRefusedWithItsLimit() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            log.append(List.of(frame(A, 1, 1, "x".repeat(2048))));
            assertThatThrownBy(() -> log.append(List.of(frame(A, 2, 1, "x".repeat(2049)))))
                    .hasMessage("a#1:2 has 2049 bytes, log.segment.bytes = 4096 allows 2048");
            log.append(List.of(frame(A, 2, 1, "x".repeat(2048))));
        }
        assertThat(replay(0)).hasSize(2);
    }

    @Test
    void aFrameThatWouldLeaveAGapIsNoFrame() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            assertThatThrownBy(() -> log.append(List.of(frame(A, 2, 1, "x"))))
                    .isInstanceOf(InvariantBroken.class)
                    .hasMessage("a#1:2 would leave a gap in the log, which has 0 of it");
        }
    }

    @Test
    void onlyAClosedLogStoppedCleanly() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            assertThat(log.stoppedCleanly()).isTrue();
        }
        open(SyncMode.ALWAYS); // and left
        try (var log = open(SyncMode.ALWAYS)) {
            assertThat(log.stoppedCleanly()).isFalse();
        }
        try (var log = open(SyncMode.ALWAYS)) {
            assertThat(log.stoppedCleanly()).isTrue();
        }
    }

    @Test
    void openingAndClosingTakesNoRoom() throws IOException {
        open(SyncMode.ALWAYS).close();
        for (var i = 0; i < 200; i++) {
            open(SyncMode.ALWAYS).close();
        }
        assertThat(disk.list()).containsExactly(SegmentHeader.fileName(1));
    }

    @Test
    void aSpareIsPreparedOnceAndUsedNext() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            var before = log.room();
            assertThat(log.prepareSpare()).isTrue();
            assertThat(log.prepareSpare()).isTrue();
            assertThat(disk.list()).containsExactly(SegmentHeader.fileName(1), Segments.SPARE);
            log.append(List.of(frame(A, 1, 1, "x".repeat(2000))));
            assertThat(log.room()).isGreaterThan(before - 2000);
            log.append(List.of(frame(A, 2, 1, "x".repeat(2000))));
            assertThat(disk.list())
                    .containsExactly(SegmentHeader.fileName(1), SegmentHeader.fileName(2));
        }
    }

    @Test
    void aClosedLogTakesNothing() throws IOException {
        var log = open(SyncMode.ALWAYS);
        log.close();
        assertThatThrownBy(() -> log.append(List.of(frame(A, 1, 1, "x"))))
                .hasMessageContaining("the log is closed");
    }

    @Test
    void progressEndsAtTheTotal() throws IOException {
        open(SyncMode.ALWAYS).close();
        var told = new ArrayList<String>();
        var options = new LogOptions(4096, SyncMode.ALWAYS, 1, NOON);
        OperationLog.open(
                        disk,
                        options,
                        0,
                        VectorClock.EMPTY,
                        _ -> {},
                        (done, of) -> told.add(done + "/" + of))
                .close();
        assertThat(told).last().isEqualTo("4096/4096");
    }

    @Test
    void aMissingSegmentIsDamageAndNamed() throws IOException {
        try (var log = open(SyncMode.ALWAYS)) {
            for (var i = 1; i <= 50; i++) {
                log.append(List.of(frame(A, i, 1, "x".repeat(200))));
            }
        }
        Files.delete(folder.resolve(SegmentHeader.fileName(2)));
        assertThatThrownBy(() -> replay(0))
                .isInstanceOf(CorruptFile.class)
                .hasMessageContaining("this is segment 3, segment 2 should be here");
    }

    @Test
    void othersReadWhileOneAppends() throws Exception {
        try (var log = open(new LogOptions(64 << 10, SyncMode.ALWAYS, 1, NOON))) {
            var read = new FutureTask<>(() -> readUntil(log, 3000));
            var spares = new FutureTask<>(() -> prepareSparesUntil(log, 3000));
            Thread.ofVirtual().start(read);
            Thread.ofVirtual().start(spares);
            for (var i = 1; i <= 3000; i++) {
                log.append(List.of(frame(A, i, 1, "a" + i)));
                log.append(List.of(frame(B, i, 1, "b".repeat(i % 100))));
                if (i % 10 == 0) {
                    log.sync();
                }
            }
            assertThat(read.get()).isEqualTo(3000);
            spares.get();
        }
    }

    /// Reads frames of `A` as they come, and counts those that are as they should be.
    private static int readUntil(OperationLog log, int count) throws IOException {
        var next = 1;
        while (next <= count) {
            for (var frame : log.read(A, next, 1000)) {
                assertThat(frame).isEqualTo(frame(A, next, 1, "a" + next));
                next++;
            }
        }
        return next - 1;
    }

    private static boolean prepareSparesUntil(OperationLog log, int count) throws IOException {
        while (log.persisted() < 2L * count) {
            log.prepareSpare();
            Thread.yield();
        }
        return true;
    }
}
