package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration WEEK = Duration.ofDays(7);
    private static final Retention USUAL = new Retention(1000, WEEK, 0, Duration.ZERO);

    /// Three of 100 bytes and 10 frames each, rolled over three, two hours and one hour ago; behind
    /// them is the one that is being written.
    private static final List<Retention.Stretch> STRETCHES =
            List.of(stretch(10, 3), stretch(20, 2), stretch(30, 1));

    private static final long TOTAL = 400;

    @Test
    void theFramesBehindATransferredStateAreKeptUpToTheirBound() {
        var nothing = new Retention(0, Duration.ZERO, 0, Duration.ZERO);
        assertThat(judge(nothing.during(new Action.KeepLog(10, TOTAL)), 30, 0).stretches()).isOne();
        assertThat(judge(nothing.during(new Action.KeepLog(10, 250)), 30, 0).stretches())
                .isEqualTo(2);
        assertThat(judge(nothing.during(new Action.KeepLog(10, TOTAL)), 30, 30).stretches())
                .isEqualTo(3);
    }

    @Test
    void whatIsInTheSnapshotsAndStableMayGo() {
        assertThat(judge(USUAL, 30, 30)).isEqualTo(new Retention.Verdict(3, 0));
        assertThat(judge(USUAL, 29, 30)).isEqualTo(new Retention.Verdict(2, 0));
        assertThat(judge(USUAL, 0, 30)).isEqualTo(new Retention.Verdict(0, 0));
    }

    @Test
    void whatAMemberLacksIsHeldBackForIt() {
        assertThat(judge(USUAL, 30, 10)).isEqualTo(new Retention.Verdict(1, 200));
        assertThat(judge(USUAL, 30, 9)).isEqualTo(new Retention.Verdict(0, 300));
        assertThat(judge(USUAL, 20, 9)).isEqualTo(new Retention.Verdict(0, 200));
    }

    @Test
    void butNoMoreThanSoManyBytes() {
        var little = new Retention(250, WEEK, 0, Duration.ZERO);
        assertThat(judge(little, 30, 0)).isEqualTo(new Retention.Verdict(2, 100));
        var nothing = new Retention(0, WEEK, 0, Duration.ZERO);
        assertThat(judge(nothing, 30, 0)).isEqualTo(new Retention.Verdict(3, 0));
    }

    @Test
    void andNoLongerThanSoLong() {
        var shortly = new Retention(1000, Duration.ofMinutes(150), 0, Duration.ZERO);
        assertThat(judge(shortly, 30, 0)).isEqualTo(new Retention.Verdict(1, 200));
    }

    @Test
    void ownUpdatesThatNoMemberHasOutliveTheTimeButNotTheBytesOrTheDisk() {
        var unshared = new UnsharedUpdates("a", upTo(15));
        var never = new Retention(1000, Duration.ZERO, 0, Duration.ZERO).sparing(unshared);
        assertThat(judge(never, 30, 0)).isEqualTo(new Retention.Verdict(1, 200));
        assertThat(judge(never, 30, 20)).isEqualTo(new Retention.Verdict(2, 100));
        assertThat(never.judge(STRETCHES, TOTAL, 250, 30, upTo(0), NOW).stretches()).isEqualTo(2);
        var little = new Retention(250, Duration.ZERO, 0, Duration.ZERO).sparing(unshared);
        assertThat(judge(little, 30, 0).stretches()).isEqualTo(2);
        var ofOthers = never.sparing(new UnsharedUpdates("b", VectorClock.EMPTY));
        assertThat(judge(ofOthers, 30, 0).stretches()).isEqualTo(3);
    }

    @Test
    void thoseOfAnEdgeOutliveAllLimits() {
        var pinned = UnsharedUpdates.allOf("a", true).then(new UnsharedUpdates("a", upTo(15)));
        var nothing = new Retention(0, Duration.ZERO, 0, Duration.ZERO).sparing(pinned);
        assertThat(nothing.judge(STRETCHES, TOTAL, 0, 30, upTo(0), NOW))
                .isEqualTo(new Retention.Verdict(1, 200));
        assertThat(judge(nothing, 30, 30).stretches()).isEqualTo(3);
    }

    @Test
    void norMoreThanTheDiskHasRoomForUnderAnyLimits() {
        var most = new Retention(Long.MAX_VALUE, WEEK, Long.MAX_VALUE, WEEK);
        assertThat(most.judge(STRETCHES, TOTAL, 250, 30, upTo(0), NOW))
                .isEqualTo(new Retention.Verdict(2, 0));
        assertThat(most.judge(STRETCHES, TOTAL, 0, 10, upTo(0), NOW))
                .isEqualTo(new Retention.Verdict(1, 0));
    }

    @Test
    void whatASnapshotLacksIsKeptUnderAnyLimits() {
        var nothing = new Retention(0, Duration.ZERO, 0, Duration.ZERO);
        assertThat(judge(nothing, 15, 0)).isEqualTo(new Retention.Verdict(1, 0));
    }

    @Test
    void historyIsKeptAndNoMemberHoldsItBack() {
        var bytes = new Retention(0, Duration.ZERO, 250, Duration.ZERO);
        assertThat(judge(bytes, 30, 30)).isEqualTo(new Retention.Verdict(1, 0));
        var time = new Retention(0, Duration.ZERO, 0, Duration.ofMinutes(90));
        assertThat(judge(time, 30, 30)).isEqualTo(new Retention.Verdict(2, 0));
    }

    @Test
    void withoutHistoryAClockThatWasAheadKeepsNothing() {
        var early = NOW.minus(Duration.ofDays(1));
        assertThat(USUAL.judge(STRETCHES, TOTAL, Long.MAX_VALUE, 30, upTo(30), early))
                .isEqualTo(new Retention.Verdict(3, 0));
    }

    /// Snapshots of so many hours ago, with 10 frames and 100 bytes of log between one and the
    /// next.
    private static List<Retention.Milestone> milestones(int... hoursAgo) {
        var milestones = new ArrayList<Retention.Milestone>();
        for (var i = 0; i < hoursAgo.length; i++) {
            milestones.add(
                    new Retention.Milestone(
                            (i + 1) * 10L,
                            NOW.minus(Duration.ofHours(hoursAgo[i])),
                            (hoursAgo.length - i) * 100L));
        }
        return milestones;
    }

    @Test
    void withoutHistoryTheTwoNewestSnapshotsAreKept() {
        assertThat(USUAL.judge(milestones(5, 3, 2, 1), NOW))
                .isEqualTo(new Retention.Milestones(List.of(10L, 20L), 30));
        assertThat(USUAL.judge(milestones(1), NOW))
                .isEqualTo(new Retention.Milestones(List.of(), 10));
        assertThat(USUAL.judge(List.of(), NOW)).isEqualTo(new Retention.Milestones(List.of(), 0));
    }

    @Test
    void historyKeepsTheNewestSnapshotFromBeforeIt() {
        var day = new Retention(0, WEEK, 0, Duration.ofHours(24));
        assertThat(day.judge(milestones(40, 30, 20, 10, 1), NOW))
                .isEqualTo(new Retention.Milestones(List.of(10L), 20));
        var bytes = new Retention(0, WEEK, 450, Duration.ZERO);
        assertThat(bytes.judge(milestones(5, 4, 3, 2, 1), NOW))
                .isEqualTo(new Retention.Milestones(List.of(), 10));
        var both = new Retention(0, WEEK, 150, Duration.ofHours(24));
        assertThat(both.judge(milestones(40, 30, 20, 10, 1), NOW).logFrom()).isEqualTo(20);
    }

    @Test
    void untilThereIsOneFromBeforeItTheWholeLogIsNeeded() {
        var day = new Retention(0, WEEK, 0, Duration.ofHours(24));
        assertThat(day.judge(milestones(20, 10, 1), NOW))
                .isEqualTo(new Retention.Milestones(List.of(), 0));
    }

    @Test
    void ofThoseWithinItSomeAreKeptOnTheWay() {
        var retention = new Retention(0, WEEK, 0, Duration.ofHours(100));
        var kept = new ArrayList<Retention.Milestone>();
        for (var hour = 0; hour < 1_000; hour++) {
            var now = NOW.plus(Duration.ofHours(hour));
            kept.add(new Retention.Milestone(hour + 1, now, 0));
            var verdict = retention.judge(kept, now);
            kept.removeIf(each -> verdict.expendable().contains(each.logIndex()));
            assertThat(kept).hasSizeLessThan(9);
            for (var i = 1; i < kept.size(); i++) {
                assertThat(kept.get(i).logIndex() - kept.get(i - 1).logIndex())
                        .isLessThanOrEqualTo(25);
            }
            assertThat(verdict.logFrom())
                    .isBetween(Math.max(0L, hour - 125), Math.max(0L, hour - 99));
        }
    }

    private static Retention.Verdict judge(Retention retention, long inSnapshots, long stable) {
        return retention.judge(STRETCHES, TOTAL, Long.MAX_VALUE, inSnapshots, upTo(stable), NOW);
    }

    private static Retention.Stretch stretch(long end, int hoursAgo) {
        return new Retention.Stretch(end, upTo(end), NOW.minus(Duration.ofHours(hoursAgo)), 100);
    }

    private static VectorClock upTo(long counter) {
        return VectorClock.EMPTY.with(A, counter);
    }
}
