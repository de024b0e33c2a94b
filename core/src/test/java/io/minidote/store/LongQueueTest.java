package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongQueueTest {

    private final LongQueue queue = new LongQueue();

    /// The queue has the numbers from `first` up to `end`.
    private long first;

    private long end;

    @ParameterizedTest
    @ValueSource(ints = {5, 300, LongQueue.PAGE / 4, 2 * LongQueue.PAGE})
    void keepsItsItemsInOrder(int most) {
        var random = new SplittableRandom(most);
        for (var step = 0; step < 200; step++) {
            switch (random.nextInt(4)) {
                case 0, 1 -> add(random.nextInt(most));
                case 2 -> drop(random.nextInt(queue.size() + 1));
                default -> drop(Math.min(queue.size(), random.nextInt(most)));
            }
            assertItems();
        }
    }

    @Test
    void growsByOnePageAtMost() {
        for (var i = 0; i < 50; i++) {
            add(LongQueue.PAGE / 5);
            assertThat(queue.capacity()).isLessThan(queue.size() + LongQueue.PAGE);
        }
    }

    @Test
    void returnsItsMemory() {
        add(5 * LongQueue.PAGE);
        drop(3 * LongQueue.PAGE);
        assertThat(queue.capacity()).isEqualTo(2 * LongQueue.PAGE);
        drop(queue.size() - 10);
        assertThat(queue.capacity()).isLessThan(100);
        assertItems();
    }

    private void add(int count) {
        for (var i = 0; i < count; i++) {
            queue.add(end++);
        }
    }

    private void drop(int count) {
        queue.drop(count);
        first += count;
    }

    private void assertItems() {
        assertThat(queue.size()).isEqualTo(end - first);
        var same = 0;
        while (same < queue.size() && queue.get(same) == first + same) {
            same++;
        }
        assertThat(same).as("items in order").isEqualTo(queue.size());
    }
}
