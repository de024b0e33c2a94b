package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.OperationWalk;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.DedupWindow;
import io.minidote.state.MemoryLimit;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SealedAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What clients ask for again under the name they have given it.
class RequestsTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private static final Key<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, Bytes.of("counter"), ResettableCounter.TYPE);

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    private static final RequestId REQUEST = RequestId.of("order 17");

    private static final Instant LATER = Instant.parse("2027-01-01T00:00:00Z");

    private static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    private static Intent once(RequestId request, String answer, Change<?, ?, ?>... changes) {
        return Change.all(List.of(changes)).once(request, _ -> Bytes.of(answer));
    }

    private static Response ask(Machine machine, String answer) {
        return machine.update(VectorClock.EMPTY, once(REQUEST, answer, increment(1)));
    }

    private static Object told(Response response) {
        assertThat(response).isInstanceOf(Response.Updated.class);
        return ((Response.Updated) response).result();
    }

    private static void assertDoneOnce(Machine machine) {
        assertThat(told(ask(machine, "again"))).isEqualTo(Bytes.of("first"));
        assertThat(machine.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void whatIsAskedForAgainIsAnsweredAsItWasAndNotDoneAgain() {
        var a = Cluster.running("a").machine("a");
        assertThat(told(ask(a, "first"))).isEqualTo(Bytes.of("first"));
        var appended = a.log.size();
        assertDoneOnce(a);
        assertThat(a.log).hasSize(appended);
    }

    private static Response ask(Machine machine, String user, String content, String answer) {
        var named =
                NamedRequest.of(
                        REQUEST,
                        Bytes.of(user),
                        new Fingerprint().add(content),
                        user.equals("admin"));
        return machine.update(
                VectorClock.EMPTY,
                Change.all(List.of(increment(1))).once(named, _ -> Bytes.of(answer)));
    }

    @Test
    void usersThatChooseOneIdConcurrentlyKeepTheirOwnAnswers() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        ask(a, "ann", "x", "for ann");
        ask(b, "bob", "x", "for bob");
        var ofA = a.view.answers();
        var ofB = b.view.answers();
        assertThat(ofB.size()).isEqualTo(1);
        cluster.settle();
        for (var machine : List.of(a, b)) {
            assertThat(told(ask(machine, "ann", "x", "again"))).isEqualTo(Bytes.of("for ann"));
            assertThat(told(ask(machine, "bob", "x", "again"))).isEqualTo(Bytes.of("for bob"));
            assertThat(ask(machine, "ann", "y", "other")).isEqualTo(NamedRequest.USED);
            assertThat(ask(machine, "bob", "y", "other")).isEqualTo(NamedRequest.USED);
            assertThat(machine.value(COUNTER)).isEqualTo(2L);
            var both = machine.view.answers();
            assertThat(
                            List.of(
                                    ofA.merge(ofB),
                                    ofB.merge(ofA),
                                    ofA.merge(both),
                                    ofB.merge(both),
                                    both.merge(ofB),
                                    RememberedReplies.NONE.merge(both)))
                    .containsOnly(both);
        }
    }

    @Test
    void answerOfAnEarlierReleaseIsOnlyForUsersThatMayReadAll() {
        var a = Cluster.running("a").machine("a");
        ask(a, "secret");
        assertThat(told(ask(a, "admin", "x", "again"))).isEqualTo(Bytes.of("secret"));
        assertThat(ask(a, "bob", "x", "again")).isEqualTo(NamedRequest.USED_BY_UNKNOWN);
        assertThat(a.value(COUNTER)).isEqualTo(1L);
    }

    /// Later releases must compute the same seal, and earlier ones read two replies.
    @Test
    void storedAnswerKeepsItsBytes() {
        var content = OperationWalk.addTo(new Fingerprint(), List.of(increment(1)));
        var replies = Bytes.of("\4:1\r\n\4:1\r\n");
        var stored = NamedRequest.of(REQUEST, Bytes.of("ann"), content, false).record(replies);
        assertThat(stored.request()).isEqualTo(REQUEST.bytes());
        assertThat(stored.answer().text())
                .isEqualTo("\4:1\r\n\52|1\r\n+seal\r\n+jcxSJ1kTUHxqcjjma7TFbXnD\r\n:1\r\n");
        assertThat(SealedAnswer.of(stored.answer()).orElseThrow().answer()).isEqualTo(replies);
    }

    @Test
    void soItIsAtEveryReplicaThatHasTheFirst() {
        var cluster = Cluster.running("a", "b", "c");
        ask(cluster.machine("a"), "first");
        cluster.settle();
        assertDoneOnce(cluster.machine("b"));
        assertDoneOnce(cluster.machine("c"));
    }

    @Test
    void otherRequestsAreOtherRequests() {
        var a = Cluster.running("a").machine("a");
        ask(a, "first");
        var other = once(RequestId.of("order 18"), "another", increment(1));
        assertThat(told(a.update(VectorClock.EMPTY, other))).isEqualTo(Bytes.of("another"));
        assertThat(a.value(COUNTER)).isEqualTo(2L);
    }

    @Test
    void whatIsAskedForWhileTheFirstIsOnItsWayToTheDiskWaitsForIt() {
        var a = Cluster.running("a").machine("a");
        a.holdDisk = true;
        var intent = once(REQUEST, "first", increment(1));
        a.step(new Input.Update(new Asked("one"), VectorClock.EMPTY, LATER, intent));
        var second = once(REQUEST, "second", increment(1));
        a.step(new Input.Update(new Asked("two"), VectorClock.EMPTY, LATER, second));
        assertThat(a.answer("two")).isSameAs(Cluster.NOT_YET);
        a.holdDisk = false;
        a.persist();
        assertThat(told(a.answer("one"))).isEqualTo(Bytes.of("first"));
        assertThat(told(a.answer("two"))).isEqualTo(Bytes.of("first"));
        assertThat(a.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void ofTwoThatWaitForTheirClockOneIsDone() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        cluster.cut("a", "b");
        b.update(increment(10));
        for (var name : List.of("one", "two")) {
            a.step(
                    new Input.Update(
                            new Asked(name),
                            b.view.clock(),
                            LATER,
                            once(REQUEST, name, increment(1))));
        }
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
        assertThat(told(a.answer("one"))).isEqualTo(told(a.answer("two")));
        assertThat(a.value(COUNTER)).isEqualTo(11L);
    }

    @Test
    void whatWasNotOnDiskWasNotDoneAndIsDoneWhenItIsAskedForAgain() {
        var a = Cluster.running("a").machine("a");
        a.holdDisk = true;
        ask(a, "lost");
        a.restart();
        a.holdDisk = false;
        assertThat(told(ask(a, "first"))).isEqualTo(Bytes.of("first"));
        assertDoneOnce(a);
    }

    @Test
    void aRefusedRequestMayBeTriedAgain() {
        var a = Cluster.running("a").machine("a");
        Intent refused = _ -> new Intent.Outcome.Refused("not today");
        assertThat(a.update(VectorClock.EMPTY, refused.once(REQUEST, _ -> Bytes.EMPTY)))
                .isEqualTo(new Response.Refused("not today"));
        assertThat(told(ask(a, "first"))).isEqualTo(Bytes.of("first"));
    }

    @Test
    void whatFoundNothingToDoIsNotDoneLater() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var remove = new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of("milk"))));
        a.update(VectorClock.EMPTY, once(REQUEST, "nothing there", remove));
        a.update(new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of("milk")))));
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            assertThat(told(machine.update(VectorClock.EMPTY, once(REQUEST, "removed", remove))))
                    .isEqualTo(Bytes.of("nothing there"));
            assertThat(machine.value(SET)).hasToString("[milk]");
        }
    }

    @Test
    void aRestartFromTheLogRemembers() {
        var a = Cluster.running("a").machine("a");
        ask(a, "first");
        a.restart();
        assertDoneOnce(a);
    }

    @Test
    void aRestartFromASnapshotRemembers() {
        var a = Cluster.running("a").machine("a");
        ask(a, "first");
        a.prune();
        assertThat(a.log).isEmpty();
        assertDoneOnce(a);
    }

    @Test
    void aStateTakenOverBringsWhatItsDonorRemembers() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        cluster.cut("a", "b");
        ask(cluster.machine("a"), "first");
        b.update(VectorClock.EMPTY, once(RequestId.of("order 18"), "of b", increment(10)));
        cluster.machine("a").prune();
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
        assertThat(b.wanted).anyMatch(Action.Adopt.class::isInstance);
        b.restart();
        assertThat(told(ask(b, "again"))).isEqualTo(Bytes.of("first"));
        var own = once(RequestId.of("order 18"), "again", increment(10));
        assertThat(told(b.update(VectorClock.EMPTY, own))).isEqualTo(Bytes.of("of b"));
        assertThat(b.value(COUNTER)).isEqualTo(11L);
    }

    /// Neither had the other's, so it has happened twice. From then on both tell the same.
    @Test
    void replicasThatDidOneRequestApartAgreeOnItsAnswer() {
        var cluster = Cluster.running("a", "b");
        cluster.cut("a", "b");
        assertThat(told(ask(cluster.machine("a"), "of a"))).isEqualTo(Bytes.of("of a"));
        cluster.tickAll(100);
        assertThat(told(ask(cluster.machine("b"), "of b"))).isEqualTo(Bytes.of("of b"));
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            assertThat(told(ask(machine, "again"))).isEqualTo(Bytes.of("of a"));
            assertThat(machine.value(COUNTER)).isEqualTo(2L);
        }
    }

    @Test
    void anInteractiveTransactionIsCommittedOnce() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.step(new Input.Open(new Asked("open"), VectorClock.EMPTY, LATER));
        var number = ((Response.Opened) a.answer("open")).transaction();
        a.step(new Input.Commit(new Asked("one"), number, once(REQUEST, "first", increment(1))));
        a.step(new Input.Commit(new Asked("two"), number, once(REQUEST, "again", increment(1))));
        assertThat(told(a.answer("two"))).isEqualTo(Bytes.of("first"));
        cluster.settle();
        assertDoneOnce(cluster.machine("b"));
    }

    /// It has the answer, and not all that its clients may have seen.
    @Test
    void anIncompleteReplicaAnswersNoRepeatedCommit() {
        var cluster = Cluster.running("a", "b");
        ask(cluster.machine("a"), "first");
        cluster.settle();
        cluster.isolate("b");
        var b = cluster.machine("b");
        b.restartAs(new ReplicaId("b", 60));
        var intent = once(REQUEST, "again", increment(1));
        b.step(new Input.Commit(new Asked("commits"), 1, intent));
        assertThat(b.answer("commits")).isInstanceOf(Response.Loading.class);
    }

    @Test
    void aFullWindowRefusesNewIdsUntilOldOnesEnd() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        cluster.dedup = new DedupWindow(Duration.ofHours(1), 2);
        a.restart();
        ask(a, "first");
        told(a.update(VectorClock.EMPTY, once(RequestId.of("order 18"), "", increment(0))));
        var third = once(RequestId.of("order 19"), "third", increment(0));
        assertThat(a.update(VectorClock.EMPTY, third).toString())
                .contains("Busy", "dedup.window.count");
        assertDoneOnce(a);
        assertThat(a.update(increment(0))).isInstanceOf(Response.Updated.class);

        cluster.pass(Duration.ofMinutes(61).toMillis());
        assertThat(told(a.update(VectorClock.EMPTY, third))).isEqualTo(Bytes.of("third"));
    }

    @Test
    void idsOfBothSidesOfACutAreKept() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        cluster.dedup = new DedupWindow(Duration.ofHours(1), 2);
        a.restart();
        cluster.settle();
        cluster.isolate("b");
        ask(a, "first");
        cluster.pass(100);
        for (var id : List.of("order 18", "order 19")) {
            cluster.machine("b")
                    .update(VectorClock.EMPTY, once(RequestId.of(id), "", increment(0)));
        }
        cluster.heal("b");
        cluster.settle();
        assertDoneOnce(a);
    }

    @Test
    void idsLeaveMostOfTheMemoryToTheData() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        cluster.memory.put("a", new MemoryLimit(8 << 20, 0));
        a.restart();
        cluster.settle();
        ask(a, "first");
        var answer = "x".repeat(100_000);
        Response last = null;
        for (var i = 0; i < 30; i++) {
            last = a.update(VectorClock.EMPTY, once(RequestId.of("a" + i), answer, increment(0)));
        }
        assertThat(String.valueOf(last)).contains("Busy", "memory.max");
        assertThat(a.view.answers().weight()).isBetween(2L << 20, (2L << 20) + 110_000);
        assertDoneOnce(a);

        // A peer with more memory accepts more ids.
        for (var i = 0; i < 100; i++) {
            told(b.update(VectorClock.EMPTY, once(RequestId.of("b" + i), answer, increment(0))));
            cluster.settle();
        }
        assertThat(a.view.clock()).isEqualTo(b.view.clock());
        assertThat(a.view.answers().weight()).isLessThanOrEqualTo(4 << 20);
        assertThat(ask(a, "again")).isInstanceOf(Response.Busy.class);
        assertDoneOnce(b);
    }

    @Test
    void requestsAtAClockThatIsAheadLeaveRoomForOthers() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        cluster.dedup = new DedupWindow(Duration.ofHours(1), 4);
        a.restart();
        cluster.dedup = DedupWindow.USUAL;
        cluster.isolate("c");
        c.ahead = Duration.ofDays(1);
        c.restart();
        cluster.pass(20_000);
        for (var i = 0; i < 12; i++) {
            told(c.update(VectorClock.EMPTY, once(RequestId.of("ahead " + i), "", increment(0))));
        }
        ask(a, "first");
        cluster.cut.clear();
        cluster.settle();
        assertThat(a.view.answers().size()).isEqualTo(8);
        assertDoneOnce(a);

        for (var answer : List.of("next", "again")) {
            var next = once(RequestId.of("order 18"), answer, increment(1));
            assertThat(told(a.update(VectorClock.EMPTY, next))).isEqualTo(Bytes.of("next"));
        }
    }

    @Test
    void whatIsOlderThanTheWindowIsForgottenOnceSomethingNewerHappens() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        ask(a, "first");
        cluster.pass(Duration.ofMinutes(59).toMillis());
        a.update(increment(0));
        assertDoneOnce(a);
        cluster.pass(Duration.ofMinutes(2).toMillis());
        a.update(new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of("milk")))));
        assertThat(a.view.answers()).isEqualTo(RememberedReplies.NONE);
        assertThat(told(ask(a, "another"))).isEqualTo(Bytes.of("another"));
    }

    @Test
    void whatIsRememberedCountsAsMemory() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        cluster.memory.put("a", new MemoryLimit(20_000, 0));
        a.restart();
        var long20k = "x".repeat(20_000);
        assertThat(a.update(VectorClock.EMPTY, once(REQUEST, long20k, increment(1))))
                .isInstanceOf(Response.OutOfMemory.class);
        assertThat(told(ask(a, "first"))).isEqualTo(Bytes.of("first"));
    }

    @Test
    void aReplicaThatLeavesStillTellsWhatItHasDone() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        ask(a, "first");
        cluster.cut("a", "b");
        a.step(new Input.Leave(new Asked("leave"), LATER));
        assertThat(a.update(increment(1))).isInstanceOf(Response.Refused.class);
        assertThat(told(ask(a, "again"))).isEqualTo(Bytes.of("first"));
    }

    @Test
    void whatIsRememberedDoesNotDependOnTheOrderItCameIn() {
        var a = new ReplicaId("a", 1);
        var early =
                new RememberedReplies.Answer(Bytes.of("early"), new HybridTime(7), new Dot(a, 1));
        var late = new RememberedReplies.Answer(Bytes.of("late"), new HybridTime(8), new Dot(a, 2));
        var one = RememberedReplies.NONE.with(REQUEST.bytes(), early).with(REQUEST.bytes(), late);
        var other = RememberedReplies.NONE.with(REQUEST.bytes(), late).with(REQUEST.bytes(), early);
        assertThat(one).isEqualTo(other);
        assertThat(one.find(REQUEST.bytes())).contains(early);
        assertThat(one.size()).isEqualTo(1);
        assertThat(RememberedReplies.NONE.with(REQUEST.bytes(), late).merge(one)).isEqualTo(one);
        assertThat(one.merge(RememberedReplies.NONE.with(REQUEST.bytes(), late))).isEqualTo(one);
        assertThat(one.atMost(0)).isEqualTo(RememberedReplies.NONE);
    }
}
