package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.replica.Writing;
import io.minidote.state.DedupWindow;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A request leaves the same objects at its origin as its effects at other replicas, also if it
/// changes its transaction on the way.
class TransactionBuilderTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);
    private static final Bytes BUCKET = Bytes.of("shop");

    private WorkingState state = new WorkingState(View.EMPTY, DedupWindow.USUAL, Release.ASSUMED);

    /// A second state, to which each transaction is applied like one of another replica.
    private WorkingState twin = new WorkingState(View.EMPTY, DedupWindow.USUAL, Release.ASSUMED);

    private VectorClock clock = VectorClock.EMPTY;
    private long millis = 1_000;

    /// An action of an intent, and the result that the intent sees.
    private static Function<Writing, Object> step(Random random, long millis) {
        var name = Bytes.of("k" + random.nextInt(4));
        var n = random.nextInt(5);
        var element = Bytes.of(n);
        var string = new Key<>(BUCKET, name, StringValue.TYPE);
        var set = new Key<>(BUCKET, name, AddWinsSet.TYPE);
        var map = new Key<>(BUCKET, name, RecursiveResetMap.TYPE);
        var field = new Field<>(element, StringValue.TYPE);
        return switch (random.nextInt(22)) {
            case 0, 1, 2 -> writing -> writing.types(BUCKET, name);
            case 3 -> writing -> writing.read(string);
            case 4 -> writing -> writing.read(set);
            case 5 -> Writing::next;
            case 6, 7 ->
                    writing -> writing.update(string, new StringValue.Operation.Assign(element));
            case 8 -> writing -> writing.update(string, new StringValue.Operation.Increment(n));
            case 9 -> writing -> writing.update(string, new StringValue.Operation.Reset());
            case 10 ->
                    writing -> writing.update(set, new AddWinsSet.Operation.Add(List.of(element)));
            case 11 ->
                    writing ->
                            writing.update(set, new AddWinsSet.Operation.Remove(List.of(element)));
            case 12 ->
                    writing ->
                            writing.update(
                                    new Key<>(BUCKET, name, ResettableCounter.TYPE),
                                    new ResettableCounter.Operation.Increment(n));
            case 13 ->
                    writing ->
                            writing.update(
                                    map,
                                    new RecursiveResetMap.Operation.Update(
                                            new Field.Change<>(
                                                    field,
                                                    new StringValue.Operation.Assign(name))));
            case 14 ->
                    writing ->
                            writing.update(
                                    new Key<>(BUCKET, name, BoundedCounter.TYPE),
                                    new BoundedCounter.Operation.Decrement(n + 1));
            case 15, 16 ->
                    writing ->
                            writing.update(
                                    new Key<>(BUCKET, name, Expiry.TYPE),
                                    new Expiry.Operation.Reset());
            case 17, 18, 19, 20 ->
                    writing -> add(writing, string, n == 4 ? Long.MAX_VALUE / 3 : n - 2);
            default -> {
                var life = n == 0 ? new Expiry.Operation.ExpireAt(millis + 50) : Expiry.KEEP;
                yield writing -> writing.update(new Key<>(BUCKET, name, Expiry.TYPE), life);
            }
        };
    }

    /// As INCRBY does.
    private static Object add(
            Writing writing,
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            long n) {
        var prepared = writing.update(key, new StringValue.Operation.Increment(n));
        return prepared instanceof Prepared.Refused<?> ? prepared : writing.read(key).integer();
    }

    private TransactionBuilder drafting(HybridTime time) {
        return new TransactionBuilder(
                state,
                new Surroundings(_ -> false),
                null,
                new Stamp(next(), next(), clock, time),
                time,
                time);
    }

    private Dot next() {
        return new Dot(SELF, clock.get(SELF) + 1);
    }

    private static List<Object> run(Writing writing, List<Function<Writing, Object>> steps) {
        return steps.stream().map(step -> step.apply(writing)).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void originAndPeerHaveTheSameResult(int seed) {
        compare(seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void originAndPeerHaveTheSameResultWithObjectsAsBytes(int seed) {
        var objects = Objects.in(Layout.TINY).build();
        var view =
                new View(
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        HybridTime.ZERO,
                        objects,
                        Membership.NONE,
                        RememberedReplies.NONE);
        state = new WorkingState(view, DedupWindow.USUAL, Release.ASSUMED);
        twin = new WorkingState(view, DedupWindow.USUAL, Release.ASSUMED);
        compare(seed);
    }

    private static List<Object> content(WorkingState state) {
        var objects = state.objects();
        var content = new ArrayList<Object>();
        objects.entries(BUCKET).forEach(content::add);
        content.addAll(List.of(objects.weight(), objects.size(BUCKET), objects.count(BUCKET)));
        return content;
    }

    private void compare(int seed) {
        var random = new Random(seed);
        for (var i = 0; i < 3_000; i++) {
            millis += random.nextInt(20);
            var time = HybridTime.at(Instant.ofEpochMilli(millis));
            var steps = new ArrayList<Function<Writing, Object>>();
            for (var count = 1 + random.nextInt(4); count > 0; count--) {
                steps.add(step(new Random(random.nextLong()), millis));
            }
            var general = drafting(time);
            var stamp = new Stamp(next(), next(), clock, time);
            var early =
                    new Stamp(
                            next(),
                            new Dot(SELF, 1),
                            VectorClock.EMPTY,
                            new HybridTime(time.packed() - 1));
            var change =
                    new TransactionBuilder(
                            state, new Surroundings(_ -> false), null, early, time, time);
            change.share(
                    new TransactionBuilder.Sharing() {
                        @Override
                        public boolean isClosed(Bytes key) {
                            return key.equals(Bytes.of("k0"));
                        }

                        @Override
                        public Stamp next() {
                            return stamp;
                        }
                    },
                    (int) (next().counter() - 1));
            var _ = run(change, steps);
            var _ = run(general, steps);
            change.separate();
            var effects = general.end();
            assertThat(change.end()).isEqualTo(effects);
            assertThat(change.growth()).isEqualTo(general.growth());
            assertThat(change.removes()).isEqualTo(general.removes());
            assertThat(change.lacking()).isEqualTo(general.lacking());
            if (!effects.isEmpty()) {
                var dots = effects.getLast().offset() + 1;
                var changes = (Transaction) new Transaction.Changes(effects);
                var tagged = new Tagged<>(next(), dots, clock, clock, time, changes);
                (random.nextBoolean() ? change : general).install(state);
                clock = clock.with(tagged.last());
                twin.apply(tagged);
                assertThat(content(state)).as("after %s", effects).isEqualTo(content(twin));
            }
        }
    }

    /// The life had no time because of the newer string, but that string has expired, and goes.
    @Test
    void aLifeHasItsTimeIfTheStringOfAWrongClockIsGone() {
        var key = new Location(BUCKET, Bytes.of("k"));
        var ahead = drafting(HybridTime.at(Instant.ofEpochMilli(9_000)));
        var _ = ahead.update(key.string(), new StringValue.Operation.Assign(Bytes.of("v")));
        var _ = ahead.update(key.expiry(), new Expiry.Operation.ExpireAt(1_000));
        clock = clock.with(SELF, ahead.end().getLast().offset() + 1);
        ahead.install(state);

        var corrected = drafting(HybridTime.at(Instant.ofEpochMilli(2_000)));
        var _ = corrected.update(key.expiry(), new Expiry.Operation.ExpireAt(5_000));
        var _ =
                corrected.update(
                        key.object(AddWinsSet.TYPE), new AddWinsSet.Operation.Add(List.of(BUCKET)));

        assertThat(corrected.end())
                .filteredOn(effect -> effect.key().equals(key.expiry()))
                .<Object>map(Effect::effect)
                .containsExactly(new Expiry.Operation.Give(5_000, Optional.empty()));
    }
}
