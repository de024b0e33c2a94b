package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Elements;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.membership.Release;
import io.minidote.programs.Cases;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.Response;
import io.minidote.replica.Watched;
import io.minidote.replica.Writing;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.state.Location;
import io.minidote.transaction.Announcement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@InEachLayout
@Tag("slow")
class SharedTransactionTest {

    private static final Bytes BUCKET = Bytes.of("b");
    private static final int KEYS = 20;

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> string(String name) {
        return new Key<>(BUCKET, Bytes.of(name), StringValue.TYPE);
    }

    private static Change<?, ?, ?> assign(String name, String value) {
        return new Change<>(string(name), new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> increment(String name) {
        return new Change<>(string(name), new StringValue.Operation.Increment(1));
    }

    private static Input update(Cluster cluster, String id, Change<?, ?, ?> change) {
        return new Input.Update(
                new Asked(id),
                VectorClock.EMPTY,
                cluster.now.plusSeconds(5),
                Change.all(List.of(change)));
    }

    private static Input[] updates(Cluster cluster, Change<?, ?, ?>... changes) {
        var inputs = new ArrayList<Input>();
        for (var change : changes) {
            inputs.add(update(cluster, "update " + inputs.size(), change));
        }
        return inputs.toArray(Input[]::new);
    }

    /// The transactions of a step, each by the number of its changes.
    private static List<Integer> transactions(Machine machine, Input... inputs) {
        var before = machine.log.size();
        machine.step(inputs);
        return machine.log.subList(before, machine.log.size()).stream()
                .map(frame -> frame.dots())
                .toList();
    }

    @Test
    void updatesOfDifferentKeysShareATransaction() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var updates = updates(cluster, assign("x", "1"), increment("y"), assign("z", "2"));
        assertThat(transactions(a, updates)).containsExactly(3);
        assertThat(a.answer("update 0")).isEqualTo(new Response.Updated(a.view.clock(), 1));
        assertThat(a.answer("update 2")).isEqualTo(a.answer("update 0"));
        cluster.settle();
        assertThat(cluster.machine("b").value(string("z"))).isEqualTo(Bytes.of("2"));
    }

    /// As where keys are evicted, or a client names the command behind a change.
    @Test
    void updatesInsideOfOtherIntentsDoSoToo() {
        var cluster = Cluster.running("a");
        var updates =
                Stream.of(updates(cluster, increment("x"), increment("y")))
                        .map(Input.Update.class::cast)
                        .map(update ->
                                new Input.Update(
                                        update.id(),
                                        update.atLeast(),
                                        update.deadline(),
                                        update.intent()
                                                .holding(9)
                                                .instead(writing -> update.intent().on(writing))))
                        .toArray(Input[]::new);
        assertThat(transactions(cluster.machine("a"), updates)).containsExactly(2);
    }

    /// Five replicas get brief frames.
    @ParameterizedTest
    @ValueSource(strings = {"a b", "a b c d e"})
    void twoUpdatesOfOneKeyDoNot(String names) {
        var cluster = Cluster.running(names.split(" ", -1));
        cluster.machine("b").update(increment("y"));
        cluster.settle();
        var updates =
                updates(cluster, increment("x"), increment("y"), increment("y"), increment("z"));
        assertThat(transactions(cluster.machine("a"), updates)).containsExactly(2, 2);
        cluster.settle();
        assertThat(cluster.machine("b").value(string("y"))).isEqualTo(Bytes.of(3));
    }

    /// It is answered with the clock of a view that shows the same.
    @Test
    void aReadOfOneKeySharesTheTransactionBeforeIt() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        var updates = updates(cluster, increment("x"), increment("y"), increment("x"));
        var look =
                new Intent() {
                    @Override
                    public Outcome on(Writing writing) {
                        return new Outcome.Done(writing.read(string("x")).value());
                    }

                    @Override
                    public Facts facts() {
                        return new Facts() {
                            @Override
                            public Optional<Location> firstKey() {
                                return Optional.of(Location.of(string("x")));
                            }

                            @Override
                            public boolean onlyLooks() {
                                return true;
                            }
                        };
                    }
                };
        var read =
                new Input.Update(
                        new Asked("read"), VectorClock.EMPTY, cluster.now.plusSeconds(5), look);
        assertThat(transactions(a, updates[0], read, updates[1], updates[2])).containsExactly(2, 1);
        var answer = (Response.Updated) a.answer("read");
        assertThat(answer.result()).isEqualTo(Bytes.of(1));
        assertThat(answer.clock().get(a.id)).isEqualTo(a.view.clock().get(a.id) - 1);
    }

    @Test
    void aRefusedUpdateLeavesTheOthersTheirs() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        a.update(assign("text", "none"));
        var updates = updates(cluster, increment("x"), increment("text"), increment("y"));
        assertThat(transactions(a, updates)).containsExactly(2);
        assertThat(a.answer("update 1")).isInstanceOf(Response.Refused.class);
        assertThat(a.value(string("text"))).isEqualTo(Bytes.of("none"));
    }

    @Test
    void aWatchDoesNotEndTheSharing() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        a.ask(id ->
                new Input.Watch(
                        id, VectorClock.EMPTY, cluster.now, List.of(new Watched.OfBucket(BUCKET))));
        var updates = updates(cluster, increment("x"), increment("y"));
        assertThat(transactions(a, updates)).containsExactly(2);
    }

    @Test
    void aLongTransactionIsDivided() {
        var cluster = Cluster.running("a");
        var value = "v".repeat(20_000);
        var updates =
                updates(
                        cluster,
                        assign("x", value),
                        assign("y", value),
                        assign("z", value),
                        assign("long", value.repeat(10)),
                        assign("last", value));
        assertThat(transactions(cluster.machine("a"), updates)).containsExactly(2, 1, 1, 1);
    }

    @Test
    void stringsThatARequestOverwritesInALoopAreLoggedAFewTimes() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        var hash = new Key<>(BUCKET, Bytes.of("hash"), RecursiveResetMap.TYPE);
        var x = new Field<>(Bytes.of("x"), StringValue.TYPE);
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var i = 0; i < 2_000; i++) {
            changes.add(
                    new Change<>(
                            hash,
                            new RecursiveResetMap.Operation.Assign(
                                    List.of(
                                            Map.entry(x.key(), Bytes.of(i)),
                                            Map.entry(Bytes.of("y"), Bytes.of(i))))));
            changes.add(
                    new Change<>(
                            hash,
                            new RecursiveResetMap.Operation.Update(
                                    x.change(new StringValue.Operation.Increment(1)))));
        }

        a.step(
                new Input.Update(
                        new Asked("loop"), VectorClock.EMPTY, Instant.MAX, Change.all(changes)));

        assertThat(a.view.read(hash).get(x).value()).isEqualTo(Bytes.of(2_000));
        assertThat(a.log.getLast().bytes().length()).isLessThan(500);
    }

    private static Change<?, ?, ?> any(Random random) {
        var name = Bytes.of("k" + random.nextInt(KEYS));
        var string = new Key<>(BUCKET, name, StringValue.TYPE);
        var set = new Key<>(BUCKET, name, AddWinsSet.TYPE);
        var elements = List.of(Bytes.of(random.nextInt(3)));
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> new Change<>(string, new StringValue.Operation.Assign(Bytes.of("x")));
            case 3 -> new Change<>(string, new StringValue.Operation.Assign(Bytes.of(5)));
            case 4, 5, 6 -> new Change<>(string, new StringValue.Operation.Increment(2));
            case 7 -> new Change<>(string, new StringValue.Operation.Reset());
            case 8 -> new Change<>(set, new AddWinsSet.Operation.Add(elements));
            case 9 -> new Change<>(set, new AddWinsSet.Operation.Remove(elements));
            case 10 ->
                    new Change<>(
                            new Key<>(BUCKET, name, BoundedCounter.TYPE),
                            new BoundedCounter.Operation.Increment(1));
            default ->
                    new Change<>(
                            new Key<>(BUCKET, name, Expiry.TYPE),
                            random.nextBoolean() ? Expiry.KEEP : new Expiry.Operation.Persist());
        };
    }

    /// Whether updates come in one step or each in its own, they have the same results, and peers
    /// end up with the same state.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void resultsAreThoseOfTransactionsOfTheirOwn(int seed) {
        var together = Cluster.running("a", "b");
        var alone = Cluster.running("a", "b");
        var random = new Random(seed);
        for (var round = 0; round < 20; round++) {
            var inputs = new ArrayList<Input>();
            for (var i = 0; i < 12; i++) {
                var id = "update " + round + " " + i;
                var change = any(random);
                inputs.add(update(together, id, change));
                alone.machine("a").step(update(alone, id, change));
            }
            var concurrent = increment("k" + random.nextInt(KEYS));
            together.machine("b").update(concurrent);
            alone.machine("b").update(concurrent);
            together.machine("a").step(inputs.toArray(Input[]::new));
            if (random.nextInt(5) == 0) {
                together.settle();
                alone.settle();
            }
        }
        together.settle();
        alone.settle();
        together.pass(5_000);
        together.settle();
        var a = together.machine("a");
        assertThat(a.log.size()).isLessThan(alone.machine("a").log.size());
        a.replies.forEach((id, reply) -> {
            var other = alone.machine("a").replies.get(id);
            assertThat(reply instanceof Response.Updated updated ? updated.result() : reply)
                    .isEqualTo(other instanceof Response.Updated up ? up.result() : other);
        });
        for (var i = 0; i < KEYS; i++) {
            assertThat(a.value(string("k" + i)))
                    .isEqualTo(alone.machine("a").value(string("k" + i)));
        }
        var b = together.machine("b").view;
        assertThat(Digest.of(a.view, b.clock())).isEqualTo(Digest.of(b, b.clock()));
        a.restart();
        assertThat(Digest.of(a.view, b.clock())).isEqualTo(Digest.of(b, b.clock()));
    }

    @ParameterizedTest
    @CsvSource({
        "a, ANNOUNCED, 2",
        "a b, ANNOUNCED, 2",
        "a b c d e, ANNOUNCED, 2",
        "a b, LEVEL_SEVEN, 2"
    })
    void aBatchSharesATransactionAtOneList(String names, Release release, int expected) {
        var cluster = Cluster.running(names.split(" ", -1));
        for (var name : names.split(" ", -1)) {
            cluster.releases.put(name, name.equals("a") ? Release.ANNOUNCED : release);
            cluster.machine(name).restart();
        }
        cluster.settle();
        var a = cluster.machine("a");
        var list = new Key<>(BUCKET, Bytes.of("list"), Sequence.TYPE);
        var batch =
                Batch.of(
                        Stream.<Sequence.Operation>of(
                                        new Sequence.Operation.Insert(
                                                0, Elements.of(List.of(Bytes.of("x")))),
                                        new Sequence.Operation.Insert(
                                                0, Elements.of(List.of(Bytes.of("y")))),
                                        new Sequence.Operation.Delete(-1, 1))
                                .map(operation ->
                                        Change.all(List.of(new Change<>(list, operation))))
                                .toList());
        var batches =
                Stream.of("one", "two")
                        .map(id ->
                                new Input.Updates(
                                        new Asked(id), VectorClock.EMPTY, Instant.MAX, batch));

        assertThat(transactions(a, batches.toArray(Input[]::new))).hasSize(expected);
        assertThat(((Response.UpdatedEach) a.answer("one")).clock().get(a.id))
                .isEqualTo(a.view.clock().get(a.id) - 3);
        assertThat(a.value(list)).isEqualTo(List.of(Bytes.of("y"), Bytes.of("x")));
        cluster.settle();
        for (var name : names.split(" ", -1)) {
            assertThat(cluster.machine(name).value(list)).isEqualTo(a.value(list));
        }
        var before = a.view;
        a.restart();
        assertThat(Digest.of(a.view, before.clock())).isEqualTo(Digest.of(before, before.clock()));
    }

    private static Change<?, ?, ?> atFewKeys(Random random) {
        var name = Bytes.of(random.nextInt(2));
        var part = Bytes.of(random.nextInt(3));
        var ofString =
                List.<StringValue.Operation>of(
                                new StringValue.Operation.Increment(2),
                                new StringValue.Operation.Increment(-1),
                                new StringValue.Operation.Assign(part),
                                new Edit.Append(part),
                                new StringValue.Operation.Reset())
                        .get(random.nextInt(5));
        return switch (random.nextInt(7)) {
            case 0 -> oneOf(random, name, StringValue.TYPE, List.of(ofString));
            case 1 ->
                    oneOf(
                            random,
                            name,
                            RecursiveResetMap.TYPE,
                            List.of(
                                    new RecursiveResetMap.Operation.Update(
                                            new Field<>(part, StringValue.TYPE).change(ofString))));
            case 2 ->
                    oneOf(
                            random,
                            name,
                            AddWinsSet.TYPE,
                            List.of(
                                    new AddWinsSet.Operation.Add(List.of(part)),
                                    new AddWinsSet.Operation.Remove(List.of(part)),
                                    new AddWinsSet.Operation.Reset()));
            case 3 ->
                    oneOf(
                            random,
                            name,
                            ScoredSet.TYPE,
                            List.of(
                                    new ScoredSet.Operation.Increase(part, 1),
                                    new ScoredSet.Operation.Add(
                                            Map.of(part, new ScoredSet.Score(7))),
                                    new ScoredSet.Operation.Remove(List.of(part))));
            case 4 ->
                    oneOf(
                            random,
                            name,
                            EntryStream.TYPE,
                            List.of(
                                    new StreamOperation.Append(1, List.of(part, part)),
                                    new StreamOperation.Trim(StreamId.GREATEST),
                                    new StreamOperation.CreateGroup(name, StreamId.ZERO),
                                    new StreamOperation.Deliver(name, part, 1, true),
                                    new StreamOperation.Reset()));
            case 5 ->
                    oneOf(
                            random,
                            name,
                            HyperLogLog.TYPE,
                            List.of(
                                    new HyperLogLog.Operation.Add(List.of(part)),
                                    new HyperLogLog.Operation.Reset()));
            default ->
                    oneOf(
                            random,
                            name,
                            Expiry.TYPE,
                            List.of(
                                    new Expiry.Operation.ExpireAt(
                                            Expiry.LATEST - random.nextInt(9)),
                                    new Expiry.Operation.ExpireAt(
                                            random.nextInt(4) == 0 ? 1 : Expiry.LATEST),
                                    new Expiry.Operation.Persist()));
        };
    }

    private static <S extends Crdt<S, O, E>, O, E> Change<S, O, E> oneOf(
            Random random, Bytes name, DataType<S, O, E> type, List<O> operations) {
        return new Change<>(
                new Key<>(BUCKET, name, type), operations.get(random.nextInt(operations.size())));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void updatesThatFollowAtOneKeyHaveTheirOwnResultsAlsoAfterAReplay(int seed) {
        var together = Cluster.running("a").machine("a");
        var other = Cluster.running("a");
        var alone = other.machine("a");
        var random = new Random(seed);
        for (var round = 0; round < 100; round++) {
            var changes =
                    Stream.<Change<?, ?, ?>>generate(() -> atFewKeys(random)).limit(16).toList();
            var batch = Batch.of(changes.stream().map(each -> Change.all(List.of(each))).toList());
            together.step(
                    new Input.Updates(
                            new Asked("all " + round), VectorClock.EMPTY, Instant.MAX, batch));
            for (var i = 0; i < changes.size(); i++) {
                alone.step(update(other, round + " " + i, changes.get(i)));
            }
            for (var change : changes) {
                assertThat(together.value(change.key()))
                        .as("round %d", round)
                        .isEqualTo(alone.value(change.key()));
            }
            if (round % 10 == 9) {
                var before = together.view;
                together.restart();
                assertThat(Digest.of(together.view, before.clock()).get(BUCKET))
                        .isEqualTo(Digest.of(before, before.clock()).get(BUCKET));
            }
        }
        assertThat(together.log.size()).isLessThan(alone.log.size() / 2);
    }

    private static Input batch(String id, List<? extends Change<?, ?, ?>> changes) {
        return new Input.Updates(
                new Asked(id),
                VectorClock.EMPTY,
                Instant.MAX,
                Batch.of(changes.stream().map(each -> Change.all(List.of(each))).toList()));
    }

    /// Three sites write the same few keys concurrently. In one cluster each batch is one
    /// transaction, in the other each update.
    @ParameterizedTest
    @MethodSource
    void sectionsMergeWithConcurrentUpdatesLikeTransactions(int seed) {
        var names = List.of("a", "b", "c");
        var together = Cluster.running("a", "b", "c");
        var alone = Cluster.running("a", "b", "c");
        var random = new Random(seed);
        for (var round = 0; round < 40; round++) {
            var all = new ArrayList<Change<?, ?, ?>>();
            for (var name : names) {
                var changes =
                        Stream.<Change<?, ?, ?>>generate(() -> atFewKeys(random))
                                .limit(12)
                                .toList();
                all.addAll(changes);
                // Times of different sites then have the same order in both clusters.
                together.now = together.now.plusMillis(1);
                alone.now = alone.now.plusMillis(1);
                together.machine(name).step(batch("all " + round, changes));
                for (var i = 0; i < changes.size(); i++) {
                    alone.machine(name).step(update(alone, round + " " + i, changes.get(i)));
                }
            }
            together.settle();
            alone.settle();
            var a = together.machine("a").view;
            for (var name : names) {
                assertThat(Digest.of(together.machine(name).view, a.clock()))
                        .isEqualTo(Digest.of(a, a.clock()));
            }
            for (var change : all) {
                assertThat(together.machine("b").value(change.key()))
                        .as("round %d, %s", round, change.key())
                        .isEqualTo(alone.machine("b").value(change.key()));
            }
        }
        assertThat(together.machine("b").log.size()).isLessThan(alone.machine("b").log.size() / 4);
    }

    static List<Integer> sectionsMergeWithConcurrentUpdatesLikeTransactions() {
        return Cases.first(1, 1, 2, 3);
    }

    @Test
    void aPeerReportsEachRequestOfABatch() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        b.step(new Input.Notify(true));
        var delete = new Change<>(string("x"), new StringValue.Operation.Reset());

        assertThat(
                        transactions(
                                cluster.machine("a"),
                                batch(
                                        "all",
                                        List.of(
                                                assign("x", "1"),
                                                increment("x"),
                                                delete,
                                                assign("x", "2")))))
                .containsExactly(4);
        cluster.settle();

        assertThat(b.notices)
                .map(KeyChange.Changed.class::cast)
                .map(change -> change.before() + " " + change.after())
                .containsExactly("false true", "true true", "true false", "false true");
    }

    @Test
    void messagesShareATransaction() {
        var cluster = Cluster.running("a", "b");
        var inputs = new ArrayList<Input>();
        for (var i = 0; i < 3; i++) {
            var message = new Announcement(Bytes.of("news"), Bytes.of(i));
            inputs.add(
                    new Input.Update(
                            new Asked("message " + i),
                            VectorClock.EMPTY,
                            Instant.MAX,
                            writing -> {
                                writing.announce(message);
                                return new Intent.Outcome.Done(0);
                            }));
            inputs.add(update(cluster, "update " + i, increment("k" + i)));
        }

        assertThat(transactions(cluster.machine("a"), inputs.toArray(Input[]::new)))
                .containsExactly(4);
        cluster.settle();

        assertThat(cluster.machine("b").announced)
                .map(Announcement::text)
                .containsExactly(Bytes.of(0), Bytes.of(1), Bytes.of(2));
    }

    /// Updates that come as one request have the results of single ones.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void updatesThatComeTogetherHaveTheSameResults(int seed) {
        var together = Cluster.running("a", "b");
        var alone = Cluster.running("a", "b");
        var random = new Random(seed);
        for (var round = 0; round < 30; round++) {
            var intents = new ArrayList<Intent>();
            var expected = new ArrayList<Object>();
            for (var i = 0; i < 12; i++) {
                var change = any(random);
                intents.add(Change.all(List.of(change)));
                var response = alone.machine("a").update(change);
                expected.add(
                        response instanceof Response.Updated(_, var result) ? result : response);
            }
            var id = new Asked("round " + round);
            together.machine("a")
                    .step(
                            new Input.Updates(
                                    id,
                                    VectorClock.EMPTY,
                                    together.now.plusSeconds(5),
                                    Batch.of(intents)));
            assertThat(together.machine("a").replies.get(id))
                    .isEqualTo(
                            new Response.UpdatedEach(together.machine("a").view.clock(), expected));
        }
        together.settle();
        alone.settle();
        for (var i = 0; i < KEYS; i++) {
            var key = string("k" + i);
            assertThat(together.machine("b").value(key)).isEqualTo(alone.machine("b").value(key));
        }
    }
}
