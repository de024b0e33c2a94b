package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.RunLeaf;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Memory and work of lists that are large, or whose updates do not become stable. Work is counted
/// in allocated bytes.
@Tag("slow")
class SequenceGrowthTest {

    private static final int STEPS = 6_000;

    private record Sent(Effect effect, Stamp stamp) {}

    private static final class Replica {
        private final ReplicaId id;
        private final Random random;
        private final ArrayDeque<Sent> sent = new ArrayDeque<>();
        private Sequence list = Sequence.EMPTY;
        private VectorClock clock = VectorClock.EMPTY;

        Replica(String name) {
            id = new ReplicaId(name, 1);
            random = new Random(name.hashCode());
        }

        /// Up to 100 other keys are written before each operation.
        void does(Operation operation) {
            if (list.prepare(operation, id, Capability.NEWEST_LEVEL)
                    instanceof Prepared.Effect<Effect>(var effect)) {
                clock = clock.with(id, clock.get(id) + random.nextInt(100));
                var dot = new Dot(id, clock.get(id) + 1);
                sent.add(new Sent(effect, new Stamp(dot, dot, clock, HybridTime.ZERO)));
                apply(sent.getLast());
            }
        }

        void apply(Sent one) {
            list = list.apply(one.effect, one.stamp);
            clock = clock.with(one.stamp.dot());
        }

        void hears(Replica other) {
            while (!other.sent.isEmpty()) {
                apply(other.sent.remove());
            }
        }

        void pushes(long index, int count) {
            repeat(count, () -> does(Operation.Insert.elements(index, List.of(Bytes.of("a job")))));
        }

        /// Pushes at one end, and trims the other one to `length`.
        void passes(int end, int length) {
            pushes(end, 1);
            does(new Operation.Delete(end == 0 ? length : 0, list.size() - length));
        }
    }

    private final Replica a = new Replica("a");
    private final Replica b = new Replica("b");

    private static void repeat(int count, Runnable step) {
        for (var i = 0; i < count; i++) {
            step.run();
        }
    }

    private static long allocated(Runnable work) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /// Packs the list now and then, as a replica does while a member is away.
    private void repeatAndPack(int count, Runnable step) {
        for (var done = 0; done < count; done += 500) {
            repeat(500, step);
            a.list = a.list.packed();
        }
    }

    private void assertFlat(Runnable step) {
        var early = allocated(() -> repeatAndPack(STEPS / 4, step));
        var weight = a.list.weight();
        var late = allocated(() -> repeatAndPack(STEPS, step));
        assertThat(a.list.weight() - weight).isLessThanOrEqualTo(4L * STEPS);
        assertThat(late / 4).isLessThan(2 * early);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "-1, 0", "0, 20", "-1, 20", "0, 1000", "-1, 1000"})
    void aQueueGrowsByAtMostFourBytesAStep(int end, int length) {
        assertFlat(() -> a.passes(end, length));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void removedRunsAreCompressedOnlyWhenTheListIsPacked(int end) {
        repeat(300, () -> a.passes(end, 20));
        assertThat(a.list.runs().tree().children()).allMatch(node -> node instanceof RunLeaf);
        var packed = a.list.packed();
        assertThat(packed).isEqualTo(a.list);
        assertThat(packed.runs().tree().children())
                .noneMatch(node -> node instanceof RunLeaf && node.shown == 0);
        assertThat(packed.packed()).isSameAs(packed);
    }

    @Test
    void aListThatNothingPacksCompressesManyRemovedRunsByItself() {
        repeat(70_000, () -> a.passes(0, 20));
        assertThat(a.list.weight()).isLessThan(6 * 70_000);
    }

    /// Some of the steps are concurrent, and remove the same element.
    @ParameterizedTest
    @CsvSource({"0, 0, 1", "0, 20, 1", "0, 0, 4", "0, 20, 4", "-1, 300, 4", "0, 300, 200"})
    void soDoesAQueueWithTwoWriters(int end, int length, int lag) {
        var random = new Random(1);
        assertFlat(() -> {
            (random.nextBoolean() ? a : b).passes(end, length);
            if (random.nextInt(lag) == 0) {
                a.hears(b);
                b.hears(a);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 500})
    void soDoesAListThatIsEmptiedAgainAndAgain(int length) {
        assertFlat(() -> {
            a.pushes(0, 1);
            if (a.list.size() == length) {
                a.does(new Operation.Reset());
            }
        });
    }

    /// A key makes this comparison after each pop that empties its queue.
    @Test
    void anEmptiedQueueDiffersFromNoListAtOnce() {
        repeat(1_003, () -> a.passes(0, 0));
        var results = new ArrayList<Boolean>(200);

        var work = allocated(() -> repeat(200, () -> results.add(a.list.equals(Sequence.EMPTY))));

        assertThat(results).containsOnly(false);
        assertThat(work / 200).isLessThan(500);
    }

    /// Round robin by `RPOPLPUSH` leaves a moved run for each element.
    @Test
    void aPopFromARotatedListReadsFewRuns() {
        var size = 3_000;
        a.pushes(0, size);
        repeat(size, () -> a.does(new Operation.Move(-1, 1, 0)));
        a.list = a.list.stabilize(a.clock);

        var work = allocated(() -> repeat(200, () -> a.passes(0, size)));

        assertThat(work / 200).isLessThan(28_000);
    }

    @Test
    void aReturningMemberInsertsBesideRemovedElements() {
        a.pushes(0, 1_000);
        b.hears(a);
        repeat(2_000, () -> a.passes(0, 0));
        for (var index : List.of(900, 500, 100)) {
            b.does(Operation.Insert.elements(index, List.of(Bytes.of(index))));
        }

        a.hears(b);
        b.hears(a);

        assertThat(a.list.value()).containsExactly(Bytes.of(100), Bytes.of(500), Bytes.of(900));
        assertThat(a.list).isEqualTo(b.list);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 20", "-1, 20"})
    void theWorkAfterAPartitionIsLinear(int end, int length) {
        repeat(STEPS / 2, () -> a.passes(end, length));
        repeat(STEPS / 2, () -> b.passes(end, length));
        var merged = new ArrayList<Sequence>();

        var merging = allocated(() -> merged.add(a.list.merge(a.clock, b.list, b.clock)));
        var hearing = allocated(() -> a.hears(b));

        assertThat(merging / STEPS).isLessThan(10_000);
        assertThat(hearing / STEPS).isLessThan(30_000);
        assertThat(merged).containsExactly(a.list);
    }

    @Test
    void removalsFromALargeListReadFewLeaves() {
        var size = Boolean.getBoolean("minidote.long") ? 1_000_000 : 50_000;
        a.pushes(0, size);
        var full = a.list.stabilize(a.clock);
        for (var kept : List.of(0L, 10L)) {
            var removal = kept == 0 ? new Operation.Reset() : new Operation.Delete(5, size - kept);
            a.list = full;
            a.sent.clear();
            b.list = full;
            b.clock = a.clock;

            var work =
                    allocated(() -> {
                        a.does(removal);
                        b.does(removal);
                        a.hears(b);
                        a.list = a.list.stabilize(a.clock);
                    });

            var effect = new CausalWriter();
            Sequence.TYPE.writeEffect(a.sent.getLast().effect, effect);
            assertThat(effect.length()).isLessThan(40);
            assertThat(work).isLessThan(10_000_000);
            assertThat(a.list.size()).isEqualTo(kept);
            assertThat(a.list.weight()).isLessThan(3_000);
            assertThat(b.list.runs().elements().weight()).isLessThan(1_500);
        }
    }
}
