package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedPairsTest {

    @ParameterizedTest
    @ValueSource(ints = {5, 300, 100_000})
    void growsAndShrinksLikeASortedMap(int range) {
        var random = new Random(range);
        var pairs = new SortedPairs();
        var counts = new TreeMap<Long, Integer>();
        for (var pair : random.longs(9_000, 0, 4L * range).toArray()) {
            pairs.addSoon(pair / 4, pair % 4);
            counts.merge(pair, 1, Integer::sum);
        }
        pairs.settle();
        for (var i = 0; i < 90_000; i++) {
            var pair = random.nextLong(4L * range);
            if (random.nextInt(10) < (i / 30_000 == 1 ? 1 : 8)) {
                if (i % 3 == 0) {
                    pairs.add(pair / 4, pair % 4);
                } else {
                    pairs.addSoon(pair / 4, pair % 4);
                }
                counts.merge(pair, 1, Integer::sum);
            } else {
                pair =
                        i % 9 == 0 || counts.ceilingKey(pair) == null
                                ? pair
                                : counts.ceilingKey(pair);
                if (i % 99 > 0 && counts.containsKey(pair)) {
                    pairs.removeSoon(pair / 4, pair % 4);
                } else {
                    assertThat(pairs.remove(pair / 4, pair % 4))
                            .isEqualTo(counts.containsKey(pair));
                }
                counts.computeIfPresent(pair, (_, count) -> count > 1 ? count - 1 : null);
            }
            if (i % 70 == 0) {
                var next = counts.ceilingKey(pair / 4 * 4);
                assertThat(pairs.ceiling(pair / 4))
                        .isEqualTo(next == null ? Long.MAX_VALUE : next / 4);
            }
        }
        var walked = new ArrayList<Long>();
        pairs.walk(2, (first, second) -> walked.add(4 * first + second));
        assertThat(walked).isEqualTo(List.copyOf(counts.tailMap(8L).keySet()));
        var drained = new TreeMap<Long, Integer>();
        pairs.drain(
                range, (first, second) -> drained.merge(4 * first + second, 1, Integer::sum) > 0);
        assertThat(drained).isEqualTo(counts);
        assertThat(pairs.isEmpty()).isTrue();
    }

    @Test
    void morePairsThanMayWaitAreAllAddedInOrder() {
        var pairs = new SortedPairs();
        var firsts =
                new Random(1)
                        .longs(SortedPairs.MOST_COMING + 1_000)
                        .map(each -> each >> (each & 15))
                        .toArray();
        Arrays.stream(firsts).forEach(first -> pairs.addSoon(first, 0));
        var walked = LongStream.builder();
        pairs.walk(
                Long.MIN_VALUE,
                (first, _) -> {
                    walked.add(first);
                    return true;
                });
        Arrays.sort(firsts);
        assertThat(walked.build().toArray()).isEqualTo(firsts);
    }
}
