package io.minidote.doors.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RandomSelectionTest {

    @Test
    void everyChoiceOfDifferentOnesIsAsLikelyAsAnyOther() {
        var times = new TreeMap<String, Integer>();
        var chance = new Random(1);
        for (var i = 0; i < 10_000; i++) {
            times.merge(Arrays.toString(RandomSelection.distinct(chance, 5, 2)), 1, Integer::sum);
        }
        assertThat(times).hasSize(10);
        assertThat(times.values()).allMatch(count -> count > 850 && count < 1150);
    }

    @Test
    void noMoreAreTakenThanThereAre() {
        assertThat(RandomSelection.distinct(new Random(1), 3, Long.MAX_VALUE))
                .containsExactly(0, 1, 2);
        assertThat(RandomSelection.of(new Random(1), 0, -5)).isEmpty();
    }

    @Test
    void repeatedElementsShareTheirCopy() {
        var taken = RandomSelection.taken(new int[] {9, 3, 3}, index -> Bytes.of(index));
        assertThat(taken).containsExactly(Bytes.of(9), Bytes.of(3), Bytes.of(3));
        assertThat(taken.get(2)).isSameAs(taken.get(1));
    }

    @Test
    void aNegativeCountMayTakeTheSameOneAgain() {
        assertThat(RandomSelection.of(new Random(1), 1, -3)).containsExactly(0, 0, 0);
    }
}
