package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.PersistentMap;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Hashes and sorted sets that consist mostly of removed increments which are not yet stable.
class TracesTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private RecursiveResetMap map = RecursiveResetMap.EMPTY;
    private ScoredSet set = ScoredSet.EMPTY;
    private VectorClock clock = VectorClock.EMPTY;

    private Stamp next(ReplicaId at) {
        var dot = new Dot(at, clock.get(at) + 1);
        var stamp = new Stamp(dot, dot, clock, new HybridTime(clock.total()));
        clock = clock.with(dot);
        return stamp;
    }

    /// The operation is prepared on `seen`.
    private static <S extends Crdt<S, O, E>, O, E> S updated(
            S state, S seen, O operation, Stamp stamp) {
        return seen.prepare(operation, stamp.dot().replica(), Capability.NEWEST_LEVEL)
                        instanceof Prepared.Effect<E>(var effect)
                ? state.apply(effect, stamp)
                : state;
    }

    private void write(ReplicaId at, int number, boolean increments) {
        var name = Bytes.of(number);
        var stamp = next(at);
        var change =
                new Field<>(name, StringValue.TYPE)
                        .change(
                                increments
                                        ? new StringValue.Operation.Increment(1)
                                        : new StringValue.Operation.Assign(name));
        map = updated(map, map, new RecursiveResetMap.Operation.Update(change), stamp);
        var add = new ScoredSet.Operation.Add(Map.of(name, new ScoredSet.Score(number)));
        set =
                updated(
                        set,
                        set,
                        increments ? new ScoredSet.Operation.Increase(name, 1) : add,
                        stamp);
    }

    private void reset(ReplicaId at) {
        var stamp = next(at);
        map = updated(map, map, new RecursiveResetMap.Operation.Reset(), stamp);
        set = updated(set, set, new ScoredSet.Operation.Reset(), stamp);
    }

    private void leaveTraces(int count) {
        for (var i = 0; i < count; i++) {
            write(A, i, true);
        }
        reset(A);
    }

    private List<Bytes> read() {
        var names = new ArrayList<Bytes>();
        map.forEach(StringValue.TYPE, (name, _) -> names.add(name));
        return names;
    }

    @Test
    void readsAndResetsDoNotVisitThem() {
        var traces = 10_000;
        leaveTraces(traces);
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var work = 0L;
        for (var round = 0; round < 2; round++) { // the first one loads classes
            for (var i = 0; i < 100; i++) {
                write(A, traces + i, i % 2 == 0);
            }
            var names = read();
            var objects = map.objects();
            var before = threads.getCurrentThreadAllocatedBytes();
            reset(A);
            var _ = read();
            var end = map.walk(StringValue.TYPE, PersistentMap.START, 2 * traces, (_, _) -> {});
            work = threads.getCurrentThreadAllocatedBytes() - before;
            assertThat(names).hasSize(100).hasSize(objects);
            assertThat(end).isEqualTo(PersistentMap.START);
        }
        assertThat(work).isLessThan(200L * traces);
    }

    @Test
    void aResetHasTheResultOfRemovingEachElementBesideConcurrentUpdates() {
        var random = new Random(1);
        var sparse = 0;
        for (var round = 0; round < 60; round++) {
            if (round % 10 == 0) {
                leaveTraces(600);
            }
            var stable = clock;
            for (var left = random.nextInt(200); left > 0; left--) {
                write(random.nextBoolean() ? A : B, random.nextInt(800), random.nextBoolean());
            }
            var seenMap = map;
            var seenSet = set;
            var known = clock;
            for (var left = random.nextInt(30); left > 0; left--) {
                if (random.nextInt(40) == 0) {
                    reset(B);
                }
                write(B, random.nextInt(800), random.nextBoolean());
            }
            var own = next(A);
            var stamp = new Stamp(own.dot(), own.dot(), known, own.time());
            sparse += map.fields().objects().isSparse() && set.members().isSparse() ? 1 : 0;

            var fields = new RecursiveResetMap.Operation.Remove(seenMap.names());
            var members = new ScoredSet.Operation.Remove(List.copyOf(seenSet.value().keySet()));
            var expectedMap = updated(map, seenMap, fields, stamp);
            var expectedSet = updated(set, seenSet, members, stamp);
            map = updated(map, seenMap, new RecursiveResetMap.Operation.Reset(), stamp);
            set = updated(set, seenSet, new ScoredSet.Operation.Reset(), stamp);
            assertThat(map).as("round %d", round).isEqualTo(expectedMap);
            assertThat(set).as("round %d", round).isEqualTo(expectedSet);
            if (random.nextInt(5) == 0) {
                map = map.stabilize(stable);
                set = set.stabilize(stable);
            }
            assertThat(read())
                    .isEqualTo(
                            map.names().stream()
                                    .filter(field -> map.get(field).exists())
                                    .map(Field::key)
                                    .toList());
            var walked = new ArrayList<Bytes>();
            var _ = set.walk(PersistentMap.START, 10_000, each -> walked.add(each.member()));
            assertThat(walked).containsExactlyInAnyOrderElementsOf(set.value().keySet());
        }
        assertThat(sparse).isBetween(10, 55);
    }

    @Test
    void contestedFieldsAreNoTracesAndGetNoSecondTree() {
        for (var i = 0; i < 500; i++) {
            var seen = clock;
            write(A, i, false);
            var both = clock;
            clock = seen;
            write(B, i, false);
            clock = clock.join(both);
        }
        for (var entries : List.of(map.fields().objects(), set.members())) {
            assertThat(entries.awaiting(clock)).hasSize(500);
            assertThat(entries.living() == entries.tree()).isTrue();
        }
    }
}
