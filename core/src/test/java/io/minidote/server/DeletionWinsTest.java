package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Elements;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.DedupWindow;
import io.minidote.state.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A deletion that wins over concurrent updates of its key, for keys of any type.
@InEachLayout
class DeletionWinsTest {

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            key(StringValue.TYPE);
    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            key(AddWinsSet.TYPE);
    private static final Key<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = key(ResettableCounter.TYPE);
    private static final Key<Sequence, Sequence.Operation, Sequence.Effect> LIST =
            key(Sequence.TYPE);
    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            HASH = key(RecursiveResetMap.TYPE);
    private static final Change<?, ?, ?> DELETE =
            new Change<>(key(Deletions.TYPE), Deletions.Operation.DELETE);

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");

    private static <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(DataType<S, O, E> type) {
        return new Key<>(Bytes.of("0"), Bytes.of("sess:7"), type);
    }

    private static Change<?, ?, ?> set(String value) {
        return new Change<>(STRING, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    private static Change<?, ?, ?> push(String element) {
        return new Change<>(
                LIST, new Sequence.Operation.Insert(0, Elements.of(List.of(Bytes.of(element)))));
    }

    private void part() {
        cluster.deliverAll();
        cluster.isolate("a");
        cluster.isolate("b");
    }

    private void mend() {
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
        var stable = VectorClock.EMPTY;
        for (var machine : cluster.machines.values()) {
            stable = stable.join(machine.view.stable());
        }
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.clock()).isEqualTo(a.view.clock());
            assertThat(Digest.of(machine.view, stable)).isEqualTo(Digest.of(a.view, stable));
        }
    }

    private void assertNothingIsLeft() {
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.types(STRING.bucket(), STRING.key())).isEmpty();
            assertThat(machine.view.objects().size(STRING.bucket())).isZero();
        }
    }

    @Test
    void aLogoutWinsOverAConcurrentSave() {
        a.update(set("logged in"), expireAt(Expiry.LATEST));
        cluster.settle();
        part();
        a.update(DELETE);
        b.update(set("saved"), expireAt(Expiry.LATEST - 1));
        mend();
        assertNothingIsLeft();
    }

    private static Change<?, ?, ?> expireAt(long millis) {
        return new Change<>(key(Expiry.TYPE), new Expiry.Operation.ExpireAt(millis));
    }

    @Test
    void itWinsAlsoWhereTheUpdateIsOfAnotherTypeOrTheKeyWasNotThere() {
        part();
        a.update(DELETE);
        b.update(add("x"), increment(5), push("y"));
        mend();
        assertNothingIsLeft();
    }

    @Test
    void whatIsWrittenAfterItStays() {
        a.update(set("old"), increment(7), push("old"));
        cluster.settle();
        part();
        a.update(DELETE, increment(1), push("first"), push("second"));
        a.update(increment(2));
        b.update(increment(40), push("lost"));
        mend();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.value(STRING)).isEqualTo(Bytes.EMPTY);
            assertThat(machine.value(COUNTER)).isEqualTo(3L);
            assertThat(machine.value(LIST))
                    .isEqualTo(List.of(Bytes.of("second"), Bytes.of("first")));
        }
    }

    @Test
    void ofTwoDeletionsEachWinsOverWhatItsReplicaHasNotSeen() {
        part();
        a.update(DELETE);
        a.update(add("of a"));
        b.update(DELETE);
        b.update(add("of b"));
        mend();
        assertNothingIsLeft();
        c.update(add("new"));
        mend();
        assertThat(a.view.read(SET).value()).containsExactly(Bytes.of("new"));
    }

    @Test
    void whatCannotBeResetStays() {
        var grows = key(GrowOnlySet.TYPE);
        var add = new GrowOnlySet.Operation.Add(List.of(Bytes.of("x")));
        part();
        a.update(new Change<>(grows, add), DELETE);
        mend();
        assertThat(b.view.read(grows).value()).containsExactly(Bytes.of("x"));
    }

    @Test
    void itWinsThroughAStateThatIsTakenOver() {
        a.update(add("old"));
        cluster.settle();
        part();
        a.update(DELETE);
        a.update(increment(1));
        a.prune();
        b.update(add("lost"), set("lost"), increment(10));
        b.prune();
        mend();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.types(SET.bucket(), SET.key()))
                    .containsExactly(ResettableCounter.TYPE);
            assertThat(machine.value(COUNTER)).isEqualTo(1L);
        }
    }

    /// A replica may join with a copy from before a deletion that every member has forgotten.
    @Test
    void itHoldsForAnOlderCopyOnceItIsForgotten() {
        var removed = List.of(Bytes.of("removed for ever"));
        var key = key(TwoPhaseSet.TYPE);
        a.update(new Change<>(key, new TwoPhaseSet.Operation.Add(removed)));
        a.update(new Change<>(key, new TwoPhaseSet.Operation.Remove(removed)));
        cluster.settle();
        var copy = a.view;
        a.update(DELETE);
        cluster.settle();
        assertThat(a.view.read(key(Deletions.TYPE)).value()).isFalse();

        var joining = new WorkingState(copy, DedupWindow.USUAL, Release.ANNOUNCED);
        TransferScenario.merge(joining, copy.clock(), a.view);

        assertThat(copy.read(key).removed().size()).isOne();
        assertThat(joining.get(key)).isEqualTo(a.view.read(key)).isEqualTo(TwoPhaseSet.EMPTY);
    }

    /// While a copy has updates that no member has, no member forgets a deletion that these have
    /// not seen.
    @Test
    void itIsRememberedForAnOlderCopyWithUpdatesOfItsOwn() {
        var key = key(TwoPhaseSet.TYPE);
        var removed = List.of(Bytes.of("removed for ever"));
        var own = List.of(Bytes.of("known to c alone"));
        a.update(new Change<>(key, new TwoPhaseSet.Operation.Add(removed)));
        a.update(new Change<>(key, new TwoPhaseSet.Operation.Remove(removed)));
        cluster.settle();
        part();
        c.update(new Change<>(key, new TwoPhaseSet.Operation.Add(own)));
        a.update(DELETE);
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(b.view.read(key(Deletions.TYPE)).value()).isTrue();

        a.prune();
        c.restartAs(new ReplicaId("c", 30));
        c.prune();
        mend();

        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.membership().remains(c.id)).isTrue();
            assertThat(machine.view.read(key)).isEqualTo(TwoPhaseSet.EMPTY);
            assertThat(machine.view.read(key(Deletions.TYPE)).value()).isFalse();
        }
    }

    private static Change<?, ?, ?> hset(String field, String value) {
        var assign = new StringValue.Operation.Assign(Bytes.of(value));
        var string = new Field<>(Bytes.of(field), StringValue.TYPE);
        return new Change<>(HASH, new RecursiveResetMap.Operation.Update(string.change(assign)));
    }

    private static Change<?, ?, ?> hdel(String... fields) {
        var names = Arrays.stream(fields).map(Bytes::of).toList();
        return new Change<>(HASH, new RecursiveResetMap.Operation.Delete(names));
    }

    private static void assertHash(Machine machine, String... pairs) {
        var shown = new ArrayList<String>();
        machine.view
                .read(HASH)
                .value()
                .forEach((field, value) -> shown.add(field.key() + "=" + value));
        assertThat(shown).containsExactly(pairs);
    }

    @Test
    void theDeletionOfOneFieldWinsAndLeavesTheOthersAlone() {
        a.update(hset("old", "1"), hset("cart", "milk"));
        cluster.settle();
        part();
        a.update(hdel("cart", "not there yet"));
        b.update(hset("cart", "eggs"), hset("not there yet", "x"), hset("old", "2"));
        b.update(hset("new", "3"));
        c.update(hset("cart", "bread"));
        mend();
        for (var machine : cluster.machines.values()) {
            assertHash(machine, "new=3", "old=2");
        }
        b.update(hset("cart", "after"));
        mend();
        assertHash(a, "cart=after", "new=3", "old=2");
        assertThat(a.view.read(HASH).onlyStrings()).isTrue(); // deletions are forgotten
    }

    @Test
    void theDeletionOfAFieldWinsThroughAStateThatIsTakenOver() {
        a.update(hset("f", "old"), hset("g", "old"));
        cluster.settle();
        part();
        a.update(hdel("f"));
        a.update(hset("f", "anew"));
        a.prune();
        b.update(hset("f", "lost"), hset("g", "kept"));
        b.prune();
        mend();
        for (var machine : cluster.machines.values()) {
            assertHash(machine, "f=anew", "g=kept");
        }
    }

    @Test
    void theDeletionOfTheKeyWinsOverThoseOfItsFields() {
        part();
        a.update(DELETE);
        b.update(hdel("f"));
        b.update(hset("f", "lost"));
        mend();
        assertNothingIsLeft();
        c.update(hset("f", "new"));
        mend();
        assertHash(b, "f=new");
    }

    @Test
    void anInteractiveTransactionFromBeforeItLosesAtTheSameReplica() {
        a.update(set("logged in"));
        var begun = a.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        a.update(DELETE);
        var number = ((Response.Opened) begun).transaction();
        a.ask(id -> new Input.Commit(id, number, Change.all(List.of(set("saved")))));
        assertThat(a.view.types(STRING.bucket(), STRING.key())).isEmpty();
        mend();
        assertNothingIsLeft();
    }

    @Test
    void itIsRememberedAcrossARestart() {
        part();
        a.update(DELETE);
        a.prune();
        b.update(set("saved"));
        mend();
        assertNothingIsLeft();
    }
}
