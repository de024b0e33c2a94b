package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What is written to keys that have expired, also by open transactions.
class ExpiringWritesTest extends ExpiringScenario {

    private static final Change<?, ?, ?> FORGET =
            new Change<>(EXPIRY, new Expiry.Operation.Reset());

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    @Test
    void whatIsWrittenToAKeyThatHasExpiredIsNew() {
        a.update(add("old"), increment(3), expireIn(1_000));
        pass(1_000);
        b.update(add("new"), increment(1));
        pass(200);
        everybodySees(SET, "[new]");
        everybodySees(COUNTER, "1");
        everybodySees(EXPIRY, "-1");
        cluster.settle();
        everybodySees(SET, "[new]");
        assertThat(objects(a)).hasSize(2);
    }

    @Test
    void anAssignmentAfterTheExpiryStaysBesideAnObjectThatNeverExpires() {
        var string = new Key<>(BUCKET, KEY, StringValue.TYPE);
        var lasting = new Key<>(BUCKET, KEY, GrowOnlySet.TYPE);
        a.update(
                new Change<>(lasting, new GrowOnlySet.Operation.Add(List.of(Bytes.of("g")))),
                add("old"),
                expireIn(1_000));
        pass(1_000);
        b.update(new Change<>(string, new StringValue.Operation.Assign(Bytes.of("new"))));
        pass(200);
        everybodySees(string, "new");
        everybodySees(EXPIRY, "-1");
        everybodySees(SET, "[]");
    }

    @Test
    void whatSeveralWriteToAKeyThatHasExpiredStays() {
        a.update(add("old"), expireIn(1_000));
        pass(1_000);
        cluster.cut("a", "b");
        a.update(add("of a"), expireIn(60_000));
        b.update(add("of b"));
        join();
        everybodySees(SET, "[of a, of b]");
        cluster.settle();
        everybodySees(SET, "[of a, of b]");
    }

    @Test
    void whatChangesNothingTakesNothingAway() {
        a.update(add("old"), expireIn(1_000));
        pass(1_000);
        var clock = a.view.clock();
        assertThat(a.update(remove("old"))).isInstanceOf(Response.Updated.class);
        a.update(new Change<>(SET, new AddWinsSet.Operation.Reset()));
        assertThat(a.view.clock()).isEqualTo(clock);
    }

    @Test
    void itCanExpireBeforeThereIsAnythingWithinOneTransaction() {
        a.update(expireIn(1_000), add("x"));
        pass(200);
        everybodySees(SET, "[x]");
        pass(800);
        everybodySees(SET, "[]");
    }

    @Test
    void whatIsNotThereDoesNotExpire() {
        var clock = a.view.clock();
        a.update(expireIn(1_000));
        assertThat(a.view.clock()).isEqualTo(clock);
        a.update(add("x"));
        pass(2_000);
        everybodySees(SET, "[x]");
    }

    @Test
    void aKeyThatIsLeftEmptyExpiresNoMore() {
        a.update(add("x"), expireIn(1_000));
        a.update(remove("x"));
        assertThat(a.view.types(BUCKET, KEY)).isEmpty();
        a.update(add("y"));
        pass(2_000);
        everybodySees(SET, "[y]");
    }

    /// b removes the content, a sets an expiry: only the time is left, and must not affect content
    /// that is added later.
    @Test
    void anExpiryThatNothingIsLeftOfIsForgotten() {
        a.update(add("x"));
        pass(200);
        cluster.cut("a", "b");
        a.update(expireIn(1_000_000));
        b.update(remove("x"));
        join();
        assertThat(types(c)).containsExactly("expiry");
        c.update(add("y"));
        pass(200);
        everybodySees(EXPIRY, "-1");
        everybodySees(SET, "[y]");
        a.update(expireIn(1_000_000));
        pass(200);
        cluster.cut("a", "b");
        a.update(expireIn(2_000_000));
        b.update(remove("y"));
        join();
        cluster.settle();
        cluster.settle();
        nothingIsLeft();
    }

    /// Neither removal has emptied the set, so the time to live is left over where both have come.
    @Test
    void aLifeIsNotCollectedWhileAMemberStillSeesContent() {
        a.update(add("f1"), add("f2"), expireIn(1_000_000));
        pass(200);
        cluster.cut("b", "c");
        cluster.cut("a", "c");
        b.update(remove("f1"));
        pass(200);
        cluster.cut("a", "b");
        cluster.heal("a", "c");
        c.update(remove("f2"));
        pass(8_000);
        assertThat(a.view.types(BUCKET, KEY)).isEmpty();
        assertThat(b.view.types(BUCKET, KEY)).isNotEmpty();
        b.update(add("f3"));
        join();
        pass(5_000);
        everybodySees(SET, "[f3]");
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.read(EXPIRY).exists()).isTrue();
        }
    }

    @Test
    void aTransactionKnowsWhenItHappens() {
        pass(700);
        var happened =
                a.update(
                        VectorClock.EMPTY,
                        writing -> new Intent.Outcome.Done(writing.time().millis()));
        assertThat(happened).isInstanceOf(Response.Updated.class);
        assertThat(((Response.Updated) happened).result()).isEqualTo(cluster.now.toEpochMilli());
    }

    @Test
    void toForgetHowLongItLivesChangesNothingWhereThatWasNotSaid() {
        a.update(add("x"));
        var log = a.log.size();
        a.update(FORGET);
        assertThat(a.log).hasSize(log);
        a.update(expireIn(1_000), FORGET);
        assertThat(a.log).hasSize(log);
        a.update(expireIn(1_000));
        a.update(FORGET, add("y"));
        pass(2_000);
        everybodySees(SET, "[x, y]");
        assertThat(types(a)).containsExactly("set_aw");
    }

    private long open(Machine machine) {
        var name = new Asked("open " + asked++);
        machine.step(new Input.Open(name, VectorClock.EMPTY, cluster.now.plusSeconds(60)));
        return ((Response.Opened) machine.replies.get(name)).transaction();
    }

    private Response commit(
            Machine machine,
            long transaction,
            List<Key<?, ?, ?>> unchanged,
            Change<?, ?, ?> change) {
        var name = new Asked("commit " + asked++);
        var intent = Change.all(List.of(change));
        machine.step(new Input.Commit(name, transaction, unchanged, intent));
        return machine.replies.getOrDefault(name, Cluster.NOT_YET);
    }

    @Test
    void whatExpiresWhileATransactionIsOpenIsNewWhenItIsCommitted() {
        a.update(add("old"), expireIn(1_000));
        var transaction = open(a);
        pass(2_000);
        assertThat(commit(a, transaction, List.of(), add("new")))
                .isInstanceOf(Response.Updated.class);
        pass(200);
        everybodySees(SET, "[new]");
        cluster.settle();
        everybodySees(SET, "[new]");
    }

    @Test
    void whatWasTakenAwayWhileATransactionIsOpenIsNotThereWhenItIsCommitted() {
        a.update(add("old"), expireIn(1_000));
        pass(500);
        var transaction = open(a);
        pass(20_000);
        assertThat(objects(a)).isEmpty();
        var found = new ArrayList<Object>();
        Intent intent =
                writing -> {
                    found.add(writing.read(SET).value());
                    return new Intent.Outcome.Done(0);
                };
        a.step(new Input.Commit(new Asked("commit"), transaction, List.of(), intent));
        assertThat(found).hasToString("[[]]");
    }

    @Test
    void whatIsMadeToLiveLongerWhileATransactionIsOpenIsNotNew() {
        a.update(add("old"), expireIn(1_000));
        var transaction = open(a);
        a.update(expireIn(100_000));
        pass(2_000);
        assertThat(commit(a, transaction, List.of(), add("new")))
                .isInstanceOf(Response.Updated.class);
        pass(200);
        everybodySees(SET, "[new, old]");
        assertThat(c.view.read(EXPIRY).exists()).isTrue();
    }

    @Test
    void whatHasExpiredHasChanged() {
        a.update(add("x"), expireIn(1_000));
        var transaction = open(a);
        pass(2_000);
        assertThat(commit(a, transaction, List.of(SET), increment(1)))
                .isEqualTo(new Response.Changed(List.of(SET)));
    }
}
