package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.state.Location;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Removals that must name their elements take the same work for each element at any size. The work
/// is the allocated bytes of both replicas, until the removal is stable.
@Tag("slow")
class RemovalGrowthTest {

    private static final int FEW = 400;
    private static final int MANY = 20 * FEW;
    private static final Location AT = new Location(Bytes.of("0"), Bytes.of("key"));
    private static final Key<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SCORES =
            new Key<>(AT.bucket(), AT.key(), ScoredSet.TYPE);

    private static Bytes name(int number) {
        return Bytes.of(1_000_000 + number);
    }

    private static Change<?, ?, ?> of(Field.Change<?, ?, ?> change) {
        return new Change<>(AT.map(), new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> of(ScoredSet.Operation operation) {
        return new Change<>(SCORES, operation);
    }

    private static long workOfEach(
            int size,
            Function<Bytes, List<Change<?, ?, ?>>> element,
            IntFunction<Change<?, ?, ?>> removal) {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        for (var i = 0; i < size; i += 200) {
            a.update(
                    IntStream.range(i, i + 200)
                            .mapToObj(RemovalGrowthTest::name)
                            .flatMap(name -> element.apply(name).stream())
                            .toArray(Change<?, ?, ?>[]::new));
            cluster.deliverAll();
        }
        cluster.settle();
        var change = removal.apply(size);
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();
        a.update(change);
        cluster.settle();
        var work = threads.getCurrentThreadAllocatedBytes() - before;
        var view = cluster.machine("b").view;
        assertThat(view.read(AT.map()).size() + view.read(SCORES).size()).isIn(0, size / 2);
        assertThat(view.read(AT.map()).awaitsStability().isEmpty()).isTrue();
        assertThat(view.read(SCORES).awaitsStability().isEmpty()).isTrue();
        return work / size;
    }

    private static void assertLinear(
            Function<Bytes, List<Change<?, ?, ?>>> element, IntFunction<Change<?, ?, ?>> removal) {
        workOfEach(FEW, element, removal); // loads the classes
        var few = workOfEach(FEW, element, removal);
        assertThat(workOfEach(MANY, element, removal)).isLessThan(few);
    }

    private static Change<?, ?, ?> halfOfTheMembers(int size) {
        return of(
                new ScoredSet.Operation.Remove(
                        IntStream.range(0, size / 2).mapToObj(i -> name(2 * i)).toList()));
    }

    private static List<Change<?, ?, ?>> increase(Bytes name) {
        return List.of(of(new ScoredSet.Operation.Increase(name, 1)));
    }

    private static Change<?, ?, ?> allFields(int size) {
        return new Change<>(AT.map(), new RecursiveResetMap.Operation.Reset());
    }

    @Test
    void halfOfASortedSet() {
        assertLinear(
                name ->
                        List.of(
                                of(
                                        new ScoredSet.Operation.Add(
                                                Map.of(name, new ScoredSet.Score(1))))),
                RemovalGrowthTest::halfOfTheMembers);
    }

    @Test
    void halfOfASortedSetWithIncrements() {
        assertLinear(RemovalGrowthTest::increase, RemovalGrowthTest::halfOfTheMembers);
    }

    @Test
    void aSortedSetWithIncrements() {
        assertLinear(RemovalGrowthTest::increase, _ -> of(new ScoredSet.Operation.Reset()));
    }

    @Test
    void aHashWithIncrements() {
        var increment = new StringValue.Operation.Increment(1);
        assertLinear(
                name -> List.of(of(new Field<>(name, StringValue.TYPE).change(increment))),
                RemovalGrowthTest::allFields);
    }

    @Test
    void aHashWithExpiringFields() {
        var life = new Expiry.Operation.ExpireAt(Expiry.LATEST);
        assertLinear(
                name ->
                        List.of(
                                of(
                                        new Field<>(name, StringValue.TYPE)
                                                .change(new StringValue.Operation.Assign(name))),
                                of(new Field<>(name, Expiry.TYPE).change(life))),
                RemovalGrowthTest::allFields);
    }
}
