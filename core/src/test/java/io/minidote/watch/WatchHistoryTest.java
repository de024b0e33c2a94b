package io.minidote.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchHistoryTest {

    private static final int MANY = 500;

    /// What each transaction takes: three names, and a byte or more for each of nine numbers.
    private static final int LEAST_BYTES = "shop".length() + "key 0".length() + "key".length() + 9;

    private static final List<ReplicaId> REPLICAS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 2));

    /// The `number`-th transaction, of one replica and the other in turn, each of three events.
    private static WatchStep.Delivered step(int number) {
        var counter = 3 * (number / 2 + 1);
        var string = new Key<>(Bytes.of("shop"), Bytes.of("key " + number), StringValue.TYPE);
        var set = new Key<>(Bytes.of("shop"), Bytes.of("key"), AddWinsSet.TYPE);
        var objects = new ChangedObjects.Builder();
        objects.add(string, false);
        objects.add(set, number % 3 == 0);
        return new WatchStep.Delivered(
                new Dot(REPLICAS.get(number % 2), counter), counter - 3, objects.build());
    }

    @Test
    void itGivesBackWhatHasBeenShownSinceAnyClock() {
        var history = new WatchHistory(1 << 20);
        var shown = VectorClock.EMPTY;
        var clocks = new ArrayList<>(List.of(shown));
        for (var i = 0; i < MANY; i++) {
            history.add(step(i));
            shown = shown.with(step(i).last());
            clocks.add(shown);
        }
        for (var i = 0; i <= MANY; i++) {
            var stretch = history.since(clocks.get(i), shown).orElseThrow();
            var from = clocks.indexOf(stretch.before());
            assertThat(from).as("where it begins").isBetween(0, i);
            assertThat(stretch.steps()).hasSize(MANY - from);
            for (var j = from; j < MANY; j++) {
                assertThat(stretch.steps().get(j - from)).isEqualTo(step(j));
            }
        }
    }

    @Test
    void itTakesNoMoreThanItMayAndSaysWhatIsForgotten() {
        var history = new WatchHistory(2_000);
        var shown = VectorClock.EMPTY;
        var clocks = new ArrayList<>(List.of(shown));
        for (var i = 0; i < MANY; i++) {
            history.add(step(i));
            shown = shown.with(step(i).last());
            clocks.add(shown);
        }
        var last = shown;
        var remembered =
                clocks.stream().filter(clock -> history.since(clock, last).isPresent()).count() - 1;
        assertThat(remembered).isPositive();
        assertThat(remembered * LEAST_BYTES).isLessThan(2_000);
    }
}
