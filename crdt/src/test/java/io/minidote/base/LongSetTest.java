package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LongSetTest {

    @Test
    void doesWhatAnySetDoes() {
        for (var seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            var numbers = 1 + random.nextInt(200);
            var set = new LongSet();
            Set<Long> expected = new HashSet<>();
            for (var step = 0; step < 2_000; step++) {
                // Few places for many numbers, so that they stand in each other's way.
                var number = (long) random.nextInt(numbers) << (seed % 3 == 0 ? 8 : 0);
                if (random.nextInt(5) < 3) {
                    set.add(number);
                    expected.add(number);
                } else {
                    assertThat(set.remove(number)).isEqualTo(expected.remove(number));
                }
                assertThat(set.contains(number)).isEqualTo(expected.contains(number));
                assertThat(set.size()).isEqualTo(expected.size());
            }
            var all = new HashSet<Long>();
            set.forEach(all::add);
            assertThat(all).isEqualTo(expected);
            set.clear();
            assertThat(set.isEmpty()).isTrue();
        }
    }

    /// In the order of the places, this density makes the copy quadratic.
    @Test
    @Timeout(15)
    void aCopyOfADenseSetTakesLinearTime() {
        var set = new LongSet();
        new Random(1).longs(2_400_000).forEach(set::add);
        var copy = new LongSet();

        copy.addAll(set);

        assertThat(copy.size()).isEqualTo(2_400_000);
    }
}
