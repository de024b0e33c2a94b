package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.membership.Folds;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.state.DedupWindow;
import io.minidote.state.Digest;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.View;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Much metadata becomes stable at once, as when a member returns.
@Tag("slow")
class StabilizerTest {
    private static final int ELEMENTS = 10_000;
    private static final Bytes NAME = Bytes.of("0");
    private static final StringValue.Operation ASSIGN =
            new StringValue.Operation.Assign(Bytes.of("v".repeat(400)));

    private final WorkingState state =
            new WorkingState(
                    new View(
                            VectorClock.EMPTY,
                            VectorClock.EMPTY,
                            HybridTime.ZERO,
                            Objects.NONE,
                            Membership.NONE,
                            RememberedReplies.NONE),
                    DedupWindow.USUAL,
                    Release.ASSUMED);

    private VectorClock clock = VectorClock.EMPTY;

    /// The replicas run an operation concurrently.
    private <S extends Crdt<S, O, E>, O, E> void update(
            int number, DataType<S, O, E> type, O operation, String... replicas) {
        var key = new Key<>(NAME, Bytes.of(number), type);
        var before = state.get(key);
        var seen = clock;
        for (var name : replicas) {
            var replica = new ReplicaId(name, 1);
            var dot = new Dot(replica, clock.get(replica) + 1);
            clock = clock.with(dot);
            var effect = ((Prepared.Effect<E>) before.prepare(operation, replica)).effect();
            state.put(
                    key,
                    state.get(key)
                            .apply(
                                    effect,
                                    new Stamp(dot, dot, seen, new HybridTime(clock.total()))));
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void contest(
            DataType<S, O, E> type, IntFunction<O> operation) {
        IntStream.range(0, ELEMENTS).forEach(i -> update(0, type, operation.apply(i), "a", "b"));
    }

    private static RecursiveResetMap.Operation field(int number, StringValue.Operation operation) {
        return new RecursiveResetMap.Operation.Update(
                new Field<>(Bytes.of(number), StringValue.TYPE).change(operation));
    }

    private void fill(String shape) {
        switch (shape) {
            case "keys" ->
                    IntStream.range(0, ELEMENTS)
                            .forEach(i -> update(i, StringValue.TYPE, ASSIGN, "a", "b"));
            case "hash" -> contest(RecursiveResetMap.TYPE, i -> field(i, ASSIGN));
            case "deleted hash" -> {
                contest(
                        RecursiveResetMap.TYPE,
                        i -> field(i, new StringValue.Operation.Increment(1)));
                update(0, RecursiveResetMap.TYPE, new RecursiveResetMap.Operation.Reset(), "a");
            }
            case "inner hash" ->
                    contest(
                            GrowOnlyMap.TYPE,
                            i ->
                                    new Field<>(NAME, RecursiveResetMap.TYPE)
                                            .change(field(i, ASSIGN)));
            case "sorted set" ->
                    contest(
                            ScoredSet.TYPE,
                            i ->
                                    new ScoredSet.Operation.Add(
                                            Map.of(Bytes.of(i), new ScoredSet.Score(i))));
            case "set" ->
                    contest(
                            RemoveWinsSet.TYPE,
                            i -> new RemoveWinsSet.Operation.Remove(List.of(Bytes.of(i))));
            default -> {
                update(
                        0,
                        JsonDocument.TYPE,
                        new JsonOperation.Assign(
                                JsonPlace.ROOT, JsonText.of("[" + "0,".repeat(ELEMENTS) + "0]")),
                        "a");
                contest(
                        JsonDocument.TYPE,
                        i -> new JsonOperation.Assign(JsonPlace.ROOT.element(i), JsonText.of("1")));
            }
        }
    }

    private Object digest(VectorClock stable) {
        return Digest.of(state.view(clock, VectorClock.EMPTY, HybridTime.ZERO), stable);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys",
                "hash",
                "deleted hash",
                "inner hash",
                "sorted set",
                "set",
                "document"
            })
    void filedMetadataIsDroppedInSeveralSteps(String shape) {
        fill(shape);
        for (var i = 0; i < 20; i++) {
            state.stabilize(VectorClock.EMPTY, clock, Instant.ofEpochSecond(i));
        }
        assertThat(state.awaitsSweep()).isFalse();
        assertDropsInSteps();
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "hash"})
    void listedMetadataIsDroppedInSeveralSteps(String shape) {
        fill(shape);
        assertDropsInSteps();
    }

    private void assertDropsInSteps() {
        var expected = digest(clock);
        var steps = 0;
        do {
            state.stabilize(clock, clock, Instant.ofEpochSecond(20));
            assertThat(digest(clock)).isEqualTo(expected);
        } while (++steps < 100 && state.awaitsSweep());

        assertThat(steps).isBetween(3, 12);
        assertThat(state.objects().entries(NAME)).noneMatch(it -> it.state().isUnstable());
        assertThat(digest(VectorClock.EMPTY)).isEqualTo(expected);
    }

    @Test
    void aDigestPassesContestedFieldsInShortSteps() {
        fill("hash");
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var allocated = new long[2];
        var hasher =
                new Digest.Hasher(
                        clock,
                        clock,
                        Folds.NONE,
                        () -> {
                            var now = threads.getCurrentThreadAllocatedBytes();
                            allocated[1] = Math.max(allocated[1], now - allocated[0]);
                            allocated[0] = now;
                        });
        allocated[0] = threads.getCurrentThreadAllocatedBytes();

        var _ = hasher.hash(NAME, NAME, state.slot(new Location(NAME, NAME)));

        assertThat(allocated[1]).as("the most bytes of a step").isLessThan(state.weight() / 2);
    }
}
