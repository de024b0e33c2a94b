package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Quota;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import io.minidote.image.Images;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/// The cost of changing a part of a string or a HyperLogLog does not follow the size of the whole.
class EditCostTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private final Random random = new Random(1);
    private VectorClock clock = VectorClock.EMPTY;
    private StringValue string = StringValue.EMPTY;
    private HyperLogLog counted = HyperLogLog.EMPTY;

    /// The bytes that a step allocates on average.
    static long allocated(int steps, IntConsumer step) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        for (var i = 0; i < steps; i++) {
            step.accept(i);
        }
        return (threads.getCurrentThreadAllocatedBytes() - before) / steps;
    }

    /// Updates of other keys take the dots in between.
    private Stamp next(ReplicaId origin) {
        var dot = new Dot(origin, clock.get(origin) + 1 + random.nextInt(10));
        var stamp = new Stamp(dot, dot, clock, new HybridTime(1));
        clock = clock.with(dot);
        return stamp;
    }

    private void setBit(ReplicaId origin, long rank, int bits) {
        var edit = new Edit.SetBit(random.nextInt(bits), random.nextBoolean());
        string = string.apply(new StringValue.Effect.Edited(edit, rank, List.of()), next(origin));
    }

    @Test
    void unstableBitsOfTwoWritersTakeAtMostFourBytes() {
        for (var i = 1; i <= 30_000; i++) {
            setBit(i % 2 == 0 ? A : B, i, 1_000);
        }
        assertThat(string.weight()).isLessThan(4 * 30_000);

        assertThat(Images.length(StringValue.TYPE, Images.reloaded(StringValue.TYPE, string)))
                .as("their image")
                .isLessThan(4 * 30_000);
    }

    /// Runs a transaction at the newest format level, and reads its result.
    private void run(ReplicaId origin, long millis, StringValue.Operation... operations) {
        var first = next(origin).dot();
        var seen = clock.cutTo(origin, first.counter() - 1);
        var time = HybridTime.ofMillis(1_800_000_000_000L + millis);
        var draft =
                new Draft<>(
                        string,
                        string,
                        origin,
                        offset -> new Stamp(first.plus(offset), first, seen, time),
                        VectorClock.EMPTY,
                        Capability.NEWEST_LEVEL);
        for (var i = 0; i < operations.length; i++) {
            assertThat(draft.update(operations[i], i)).isInstanceOf(Prepared.Effect.class);
            var _ = draft.view().bytes();
        }
        clock = clock.with(first.plus(operations.length));
        string = draft.state();
    }

    @Test
    void bitsWithTheirTimesTakeAtMostFiveBytes() {
        for (var i = 1; i <= 10_000; i++) {
            run(i % 2 == 0 ? A : B, i, new Edit.SetBit(random.nextInt(1_000), true));
        }
        assertThat(string.weight()).isLessThan(5 * 10_000);
        assertThat(Images.reloaded(StringValue.TYPE, string)).isEqualTo(string);
    }

    /// The overwrite raises the append before it to its own time.
    @Test
    void aTransactionThatAppendsAndOverwritesAppliesNoEarlierEditAgain() {
        var each =
                allocated(
                        3_000,
                        i -> run(A, i, new Edit.Append(Bytes.of("x")), new Edit.SetBit(0, true)));
        assertThat(each).isLessThan(20_000);
    }

    @Test
    void editsOfTheNewestLevelAreNoLongerThanCountedOnes() {
        var edit = new Edit.SetBit(7, true);
        run(A, 0, edit);
        var stamp = next(B);
        stamp =
                new Stamp(
                        stamp.dot(), stamp.first(), clock, HybridTime.ofMillis(1_900_000_000_000L));
        var counted = new StringValue.Effect.Edited(edit, 2, List.of());
        var out = new CausalWriter();
        StringValue.TYPE.writeEffect(
                string.underRules(counted, stamp, Capability.NEWEST_LEVEL), out);
        assertThat(out.toBytes().toArray()).containsExactly(7, 0, 3, 1, 7, 0);
    }

    @Test
    void aReadAppliesOnlyTheEditsSinceTheLastConcurrentOne() {
        string =
                string.apply(
                        new StringValue.Effect.Assign(Bytes.owning(new byte[1 << 20]), List.of()),
                        next(A));
        var each =
                allocated(
                        20_000,
                        i -> {
                            setBit(A, i + 1, 8 << 20);
                            for (var late = i - 49; i % 50 == 49 && late <= i; late++) {
                                setBit(B, late + 1, 8 << 20);
                            }
                            var _ = string.bytes().at(i);
                        });
        assertThat(each).isLessThan(15_000);
    }

    @Test
    void anEditCopiesNoBlockOfEarlierOnes() {
        assertThat(allocated(20_000, i -> setBit(i % 2 == 0 ? A : B, i + 1, 1 << 20)))
                .isLessThan(1_500);
    }

    /// The last 2,000 edits are unstable all the time, as with a distant member.
    @Test
    void aFoldKeepsTheBytesOfManyUnstableEdits() {
        var clocks = new ArrayDeque<VectorClock>();
        IntConsumer step =
                i -> {
                    setBit(A, clock.total() + 1, 100_000);
                    if (i % 50 == 0) {
                        clocks.add(clock);
                        string = clocks.size() > 40 ? string.stabilize(clocks.remove()) : string;
                    }
                    var _ = string.bytes().at(0);
                };
        var _ = allocated(3_000, step);

        assertThat(allocated(10_000, step)).isLessThan(5_000);
        assertThat(string.value()).isEqualTo(Images.reloaded(StringValue.TYPE, string).value());
    }

    @Test
    void anAddCopiesOnePageOfRegisters() {
        IntConsumer add =
                _ -> {
                    var added = Registers.of(List.of(Bytes.of(random.nextLong())));
                    var stamp = next(A);
                    counted =
                            counted.applyStable(
                                    new HyperLogLog.Effect.Add(added, !counted.exists()),
                                    stamp,
                                    clock);
                    var _ = counted.value();
                };
        var _ = allocated(5_000, add);
        assertThat(allocated(5_000, add)).isLessThan(2_500);
        assertThat(counted.value()).isBetween(9_700L, 10_300L);
    }

    @Test
    void manyStableEditsAreFoldedInStepsBetweenCheapReads() {
        for (var i = 1; i <= 80_000; i++) {
            setBit(i % 2 == 0 ? A : B, i, 100_000);
        }
        var atOnce = string.stabilize(clock);
        var value = string.value();
        var steps = 0;
        for (; string.isUnstable() && steps < 100; steps++) {
            string = string.stabilize(clock, new Quota(1_000));
            if (steps < 10) { // later, few edits remain
                assertThat(allocated(1, _ -> string.bytes().at(0))).isLessThan(1 << 20);
            }
            assertThat(string.value()).isEqualTo(value);
        }
        assertThat(steps).isEqualTo(20);
        assertThat(string).isEqualTo(atOnce);
    }
}
