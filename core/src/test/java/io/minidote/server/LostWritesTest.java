package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import io.minidote.codec.LostWritesCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.LostWrites;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Writes that lost against concurrent ones are listed once, where they were made.
class LostWritesTest {

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            key(StringValue.TYPE);

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    private static <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(DataType<S, O, E> type) {
        return new Key<>(Bytes.of("0"), Bytes.of("k"), type);
    }

    private static Change<?, ?, ?> set(String value) {
        return new Change<>(STRING, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> hset(String field, String value) {
        var string = new Field<>(Bytes.of(field), StringValue.TYPE);
        var assign = new StringValue.Operation.Assign(Bytes.of(value));
        return new Change<>(
                key(RecursiveResetMap.TYPE),
                new RecursiveResetMap.Operation.Update(string.change(assign)));
    }

    private static Change<?, ?, ?> delete() {
        return new Change<>(key(Deletions.TYPE), Deletions.Operation.DELETE);
    }

    private static Change<?, ?, ?> hdel(String field) {
        return new Change<>(
                key(RecursiveResetMap.TYPE),
                new RecursiveResetMap.Operation.Delete(List.of(Bytes.of(field))));
    }

    @Test
    void aFieldWhoseDeletionWonIsListedWithTheTimeOfTheDeletion() {
        a.update(hset("f", "old"), hset("g", "old"));
        part();
        a.update(hset("f", "lost"), hset("g", "kept"));
        cluster.tickAll(10);
        b.update(hdel("f"));
        mend();
        assertThat(told(a)).containsExactly("map_rr f lost b");
        assertThat(told(b)).isEmpty();
        var write = lost(a).latest().getFirst();
        assertThat(write.written().orElseThrow()).isLessThan(write.since());
    }

    /// The transaction was begun before the deletion arrived.
    @Test
    void aWriteThatCameTooLateIsListedWithTheTimeOfTheDeletion() {
        var begun = a.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        b.update(delete());
        cluster.settle();
        var since = b.view.time();
        cluster.tickAll(10);
        var number = ((Response.Opened) begun).transaction();
        a.ask(id -> new Input.Commit(id, number, Change.all(List.of(set("late")))));
        var write = lost(a).latest().getFirst();
        assertThat(write.by().name()).isEqualTo("b");
        assertThat(write.since()).isLessThanOrEqualTo(since);
        assertThat(write.written().orElseThrow()).isGreaterThan(since);
    }

    /// The stored list may be ahead of the snapshot from which the log is replayed.
    @Test
    void aRestartListsEachWriteOnce() {
        part();
        a.update(hset("f", "first"));
        cluster.tickAll(10);
        b.update(delete());
        mend();
        var out = new CausalWriter();
        LostWritesCodec.write(out, a.replica.lostWrites());
        a.lostWrites = LostWritesCodec.read(new CausalReader(out.toBytes()));
        assertThat(a.lostWrites).isEqualTo(a.replica.lostWrites());
        part();
        a.update(set("second"));
        cluster.tickAll(10);
        b.update(set("winner"));
        mend();
        var before = lost(a);
        assertThat(before.latest()).hasSize(2);
        a.restart();
        assertThat(lost(a)).isEqualTo(before);
    }

    @Test
    void aFieldThatItsOwnTransactionDeletesIsNotLostInAReplay() {
        a.update(hset("f", "temporary"), hdel("f"));
        cluster.settle();
        assertThat(told(a)).isEmpty();
        a.restart();
        assertThat(told(a)).isEmpty();
    }

    private void part() {
        cluster.deliverAll();
        cluster.cut("a", "b");
    }

    private void mend() {
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
    }

    private static Status.Lost lost(Machine machine) {
        return ((Response.Inspected) machine.ask(Input.Inspect::new)).status().lost();
    }

    /// What is listed, in words.
    private static List<String> told(Machine machine) {
        var lost = lost(machine);
        assertThat(lost.count()).isEqualTo(lost.latest().size());
        return lost.latest().stream()
                .map(write ->
                        "%s %s %s %s"
                                .formatted(
                                        write.key().type().name(),
                                        write.field().text(),
                                        write.value(),
                                        write.by().name()))
                .toList();
    }

    @Test
    void theOlderOfTwoConcurrentAssignmentsIsListedWhereItWasMade() {
        part();
        a.update(set("first"));
        cluster.tickAll(10);
        b.update(set("second"));
        mend();
        assertThat(told(a)).containsExactly("string  first b");
        assertThat(told(b)).isEmpty();
        var write = lost(a).latest().getFirst();
        assertThat(write.written().orElseThrow()).isLessThan(write.since());
        a.update(set("third"));
        mend();
        assertThat(told(a)).hasSize(1);
    }

    /// A lost write stays in the object until every member has the one that won.
    @Test
    void aWriteThatIsNoLongerListedIsNotCountedAgain() {
        var three = Cluster.running("a", "b", "c");
        three.isolate("c");
        three.cut("a", "b");
        for (var number = 0; number <= LostWrites.MOST; number++) {
            three.machine("a").update(hset("f" + number, "first"));
        }
        three.tickAll(10);
        for (var number = 0; number <= LostWrites.MOST; number++) {
            three.machine("b").update(hset("f" + number, "second"));
        }
        three.heal("a", "b");
        three.settle();
        assertThat(lost(three.machine("a")).count()).isEqualTo(LostWrites.MOST + 1);

        var append = new Edit.Append(Bytes.of(" more"));
        var field = new Field<>(Bytes.of("f0"), StringValue.TYPE);
        three.machine("b")
                .update(
                        new Change<>(
                                key(RecursiveResetMap.TYPE),
                                new RecursiveResetMap.Operation.Update(field.change(append))));
        three.settle();
        assertThat(lost(three.machine("a")).count()).isEqualTo(LostWrites.MOST + 1);
    }

    @Test
    void whatWasSeenOrIsTheSameIsNotLost() {
        a.update(set("old"));
        mend();
        b.update(set("new"));
        part();
        a.update(set("same"));
        b.update(set("same"));
        mend();
        assertThat(told(a)).isEmpty();
        assertThat(told(b)).isEmpty();
    }

    @Test
    void aFieldOfAHashIsListedByItsName() {
        part();
        a.update(hset("city", "Rome"), hset("name", "ann"));
        cluster.tickAll(10);
        b.update(hset("city", "Oslo"));
        mend();
        assertThat(told(a)).containsExactly("map_rr city Rome b");
    }

    @Test
    void aScoreIsListedThatAnotherHides() {
        part();
        a.update(add(new ScoredSet.Score(7)));
        cluster.tickAll(10);
        b.update(add(new ScoredSet.Score(2.5)));
        mend();
        assertThat(told(a)).containsExactly("sorted_set ann 7 b");
        assertThat(told(b)).isEmpty();
    }

    private static Change<?, ?, ?> add(ScoredSet.Score score) {
        return new Change<>(
                key(ScoredSet.TYPE), new ScoredSet.Operation.Add(Map.of(Bytes.of("ann"), score)));
    }

    @Test
    void whatADeletionWinsOverIsListed() {
        var register = key(LastWriterWinsRegister.TYPE);
        var assign = new LastWriterWinsRegister.Operation.Assign(Bytes.of("r"));
        var add = new AddWinsSet.Operation.Add(List.of(Bytes.of("x")));
        var increment = new ResettableCounter.Operation.Increment(5);
        a.update(new Change<>(key(ResettableCounter.TYPE), increment));
        mend();
        part();
        b.update(delete());
        a.update(set("saved"), new Change<>(register, assign));
        a.update(new Change<>(key(AddWinsSet.TYPE), add));
        a.update(new Change<>(key(ResettableCounter.TYPE), increment));
        mend();
        assertThat(told(a))
                .containsExactlyInAnyOrder(
                        "string  saved b",
                        "register_lww  r b",
                        "set_aw  [x] b",
                        "counter_pn  10 b");
        assertThat(told(b)).isEmpty();
    }

    @Test
    void whatADeletionHasSeenIsNotLost() {
        a.update(set("logged in"));
        mend();
        b.update(delete());
        a.update(delete());
        mend();
        assertThat(told(a)).isEmpty();
        assertThat(told(b)).isEmpty();
    }

    @Test
    void aMergeOfAStateTellsTheSame() {
        part();
        a.update(set("first"), hset("f", "1"));
        cluster.tickAll(10);
        b.update(set("second"), hset("f", "2"));
        a.prune();
        b.prune();
        mend();
        assertThat(told(a)).containsExactlyInAnyOrder("string  first b", "map_rr f 1 b");
        assertThat(told(b)).isEmpty();
    }

    @Test
    void anInteractiveTransactionWinsOverWhatItsReplicaDidMeanwhile() {
        var opened = a.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        a.update(set("meanwhile"));
        var number = ((Response.Opened) opened).transaction();
        a.ask(id -> new Input.Commit(id, number, Change.all(List.of(set("committed")))));
        assertThat(told(a)).containsExactly("string  meanwhile a");
    }

    @Test
    void anInteractiveTransactionThatADeletionWinsOverIsListed() {
        a.update(set("logged in"));
        var opened = a.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        a.update(delete());
        var number = ((Response.Opened) opened).transaction();
        a.ask(id -> new Input.Commit(id, number, Change.all(List.of(set("saved")))));
        assertThat(told(a)).containsExactly("string  saved a");
    }

    @Test
    void theLatestAreKept() {
        part();
        for (var i = 0; i <= LostWrites.MOST; i++) {
            a.update(hset("f" + i, "1"));
        }
        cluster.tickAll(10);
        for (var i = 0; i <= LostWrites.MOST; i++) {
            b.update(hset("f" + i, "2"));
        }
        mend();
        assertThat(lost(a).count()).isEqualTo(LostWrites.MOST + 1L);
        assertThat(lost(a).latest()).hasSize(LostWrites.MOST);
        assertThat(lost(a).latest().getFirst().field()).isEqualTo(Bytes.of("f1"));
    }

    @Test
    void fewerAreKeptIfTheirFieldsAreLong() {
        part();
        for (var i = 0; i < 50; i++) {
            a.update(hset(i + "f".repeat(100_000), "1"));
            cluster.tickAll(1);
            b.update(hset(i + "f".repeat(100_000), "2"));
        }
        mend();
        assertThat(lost(a).count()).isEqualTo(50);
        assertThat(lost(a).latest()).hasSize(41);
    }

    @Test
    void aLargeObjectIsListedByItsSize() {
        var set = key(AddWinsSet.TYPE);
        a.update(new Change<>(set, new AddWinsSet.Operation.Add(List.of(Bytes.of("seen")))));
        part();
        for (var i = 0; i < 800; i++) {
            a.update(
                    new Change<>(
                            set,
                            new AddWinsSet.Operation.Add(
                                    List.of(Bytes.of(i + "v".repeat(11_000))))));
        }

        b.update(delete());
        mend();

        assertThat(told(a)).containsExactly("set_aw  (8 MiB) b");
    }

    @Test
    void aLargeHashWithoutOwnWritesIsNotListed() {
        for (var i = 0; i < 900; i++) {
            b.update(hset("f" + i, "v".repeat(10_000)));
        }
        part();
        a.update(
                new Change<>(
                        new Key<>(Bytes.of("0"), Bytes.of("other"), StringValue.TYPE),
                        new StringValue.Operation.Assign(Bytes.of("v"))));
        b.update(delete());
        mend();

        assertThat(told(a)).isEmpty();
    }

    @Test
    void aFieldThatItsOwnInteractiveTransactionDeletesIsNotLost() {
        for (var write : List.of(hset("f", "temporary"), hincr("f"))) {
            a.update(hset("f", "1"));
            commitAround(hset("g", "meanwhile"), write, hdel("f"));
            commitAround(hset("g", "meanwhile"), write, set("between"), hdel("f"));
            commitAround(hset("g", "meanwhile"), write, delete());
        }
        cluster.settle();
        assertThat(told(a)).noneMatch(it -> it.startsWith("map_rr f"));
        a.restart();
        assertThat(told(a)).noneMatch(it -> it.startsWith("map_rr f"));
    }

    @Test
    void aFieldThatAnInteractiveTransactionDeletesUnseenIsListedOnce() {
        commitAround(hset("f", "meanwhile"), hset("f", "temporary"), hdel("f"));
        commitAround(hset("g", "meanwhile"), hdel("g"));
        assertThat(told(a)).containsExactly("map_rr f meanwhile a", "map_rr g meanwhile a");
    }

    /// Commits an interactive transaction that began before another update of its replica.
    private void commitAround(Change<?, ?, ?> meanwhile, Change<?, ?, ?>... changes) {
        var opened = a.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        a.update(meanwhile);
        var number = ((Response.Opened) opened).transaction();
        a.ask(id -> new Input.Commit(id, number, Change.all(List.of(changes))));
    }

    private static Change<?, ?, ?> hincr(String field) {
        var string = new Field<>(Bytes.of(field), StringValue.TYPE);
        var increment = new StringValue.Operation.Increment(1);
        return new Change<>(
                key(RecursiveResetMap.TYPE),
                new RecursiveResetMap.Operation.Update(string.change(increment)));
    }
}
