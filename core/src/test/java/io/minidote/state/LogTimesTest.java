package io.minidote.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.HybridTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each period of these tests has one frame. Times are seconds.
class LogTimesTest {

    private static final long HOUR = 3_600;
    private static final long DAY = 86_400;
    private static final long NOON = 20_000 * DAY;

    private final List<TimeMark> marks = new ArrayList<>();
    private final List<Long> stamps = new ArrayList<>();

    private void period(long begin, long stamp, long end) {
        var index = stamps.size();
        marks.add(new TimeMark(index, index, 1_000 * (NOON + begin), true));
        marks.add(TimeMark.reading(index + 1, 1_000 * (NOON + end)));
        stamps.add(NOON + stamp);
    }

    private List<Long> shown() {
        var times = LogTimes.of(marks);
        var shown = new ArrayList<Long>();
        for (var stamp : stamps) {
            var at = times.shownAt(shown.size(), HybridTime.at(Instant.ofEpochSecond(stamp)));
            shown.add(at.getEpochSecond() - NOON);
        }
        return shown;
    }

    @Test
    void timestampsCountAcrossLongStops() {
        period(0, 5, 10);
        period(DAY, DAY + 5, DAY + 10);
        period(9 * DAY, 9 * DAY + 5, 9 * DAY + 10);
        assertThat(shown()).containsExactly(5L, DAY + 5, 9 * DAY + 5);
    }

    @Test
    void periodThatWasAheadStaysWrongWhenItsTimeHasCome() {
        period(0, 5, 10);
        period(DAY + 10, DAY + 15, DAY + 20);
        period(20, DAY, 2 * DAY);
        period(2 * DAY + 60, 3 * DAY, 3 * DAY);
        assertThat(shown()).containsExactly(5L, 15L, DAY, 3 * DAY);
    }

    @Test
    void severalWrongPeriodsKeepTheirOrder() {
        period(0, 5, 10);
        period(-NOON, 5 - NOON, 10 - NOON);
        period(DAY, DAY + 5, DAY + 10);
        period(30, 35, 40);
        assertThat(shown()).containsExactly(5L, 15L, 25L, 35L);
    }

    @Test
    void crashLoopWithAWrongClockIsCorrected() {
        period(0, 5, 10);
        for (var start = 0; start < 100; start++) {
            period(start - DAY, start - DAY, start - DAY + 1);
        }
        period(200, 205, 210);
        assertThat(shown()).startsWith(5L).endsWith(205L).isSorted();
    }

    /// A till runs for twelve hours a day, and one early start had a later date.
    @ParameterizedTest
    @ValueSource(ints = {2, 5, 16, 30})
    void dailyStartsStayRightWhenTheDateOfAWrongOneComes(int daysAhead) {
        period(0, 5, 12 * HOUR);
        var wrong = daysAhead * DAY + 2 * HOUR;
        period(wrong, wrong, wrong + HOUR);
        for (var day = 1; day <= 35; day++) {
            period(day * DAY, day * DAY + 5, day * DAY + 12 * HOUR);
        }
        assertThat(shown().subList(2, 37)).isEqualTo(stampsFrom(2));
    }

    @Test
    void manyShortStartsStayRightWhenTheDateOfAWrongOneComes() {
        period(0, 5, 10);
        period(2 * DAY, 2 * DAY, 2 * DAY + 10);
        for (var start = 2 * HOUR; start <= 34 * HOUR; start += 2 * HOUR) {
            period(start, start + 5, start + 10);
        }
        period(2 * DAY + HOUR, 2 * DAY + HOUR, 2 * DAY + HOUR + 10);
        assertThat(shown().subList(2, stamps.size())).isEqualTo(stampsFrom(2));
    }

    private List<Long> stampsFrom(int frame) {
        return stamps.stream().skip(frame).map(stamp -> stamp - NOON).toList();
    }

    @Test
    void firstPeriodMayHaveBeenAhead() {
        period(DAY, DAY + 5, DAY + 10);
        period(10, 15, 20);
        assertThat(shown()).containsExactly(5L, 15L);
    }

    @Test
    void startThatWasAheadForLongerThanItsErrorIsCorrected() {
        period(0, 5, 10);
        period(HOUR + 60, HOUR + 100, 4 * HOUR);
        period(3 * HOUR, 3 * HOUR + 5, 3 * HOUR + 10);
        assertThat(shown()).containsExactly(5L, 100L, 3 * HOUR + 5);
    }

    @ParameterizedTest
    @ValueSource(longs = {30, -30})
    void jumpThatLastedLongerThanItsErrorIsCorrected(long error) {
        period(-100, 5, 10);
        period(10 + error, 20 + error, 100 + error);
        period(100, 105, 110);
        assertThat(shown()).containsExactly(5L, 20L, 105L);
    }

    @Test
    void stopAboutAsLongAsAnEarlierErrorMovesNoFrame() {
        period(0, 5, 10);
        period(HOUR + 10, HOUR + 15, HOUR + 20);
        period(20, 25, DAY);
        period(DAY + HOUR + 60, 2 * DAY, 2 * DAY);
        assertThat(shown()).containsExactly(5L, 15L, 25L, 2 * DAY);
    }

    @Test
    void stepBackAfterARestartMovesNoEarlierFrame() {
        period(0, 5, 10);
        period(20, 25, DAY);
        period(DAY - 6, DAY, DAY + 10);
        assertThat(shown()).containsExactly(5L, 25L, DAY);
    }

    @Test
    void smallStepBackMovesNoEarlierFrame() {
        period(0, 5, DAY);
        period(DAY - 3, DAY, DAY + 10);
        assertThat(shown()).containsExactly(5L, DAY);
    }

    @Test
    void stepBackBeyondShortPeriodsDoesNotMakeAWrongOneRight() {
        period(0, 0, 1);
        period(-DAY, -DAY, 1 - DAY);
        period(2, 2, 3);
        period(-5, 0, 10);
        assertThat(shown()).isSorted().allMatch(time -> time > -10);
    }

    @Test
    void frameFromTheFutureWhoseMarkWasLostHidesNoLaterOne() {
        period(0, DAY, 10);
        period(20, 25, 30);
        assertThat(shown()).containsExactly(0L, 25L);
    }
}
