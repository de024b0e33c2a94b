package io.minidote.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.replica.StepLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StrongCallsTest extends StrongScenario {
    @Test
    void waitingCommandsShareAnEntryAndNeedNoTimer() {
        var first = send(a, "s:n");
        var pipeline = send(b, "s:n", "s:n");
        var behind = send(b, "s:n");
        var other = send(c, "s:m");
        assertTrue(commit(proposed.remove()));
        assertTrue(commit(proposed.remove()));
        assertEquals(
                List.of("1", "2 3", "4", "1"),
                List.of(first.get(), pipeline.get(), behind.get(), other.get()));
        assertEquals(Bytes.of(4), c.value(string("s:n")));
        assertEquals(List.of(), b.announced);
    }

    @Test
    void intentsTakeTurns() {
        var all =
                List.of(
                        update(a, count("s:n")),
                        update(b, count("s:n")),
                        update(c, count("s:n")),
                        send(b, "s:n"));
        commitAll();
        assertEquals(
                List.of("1", "2", "3", "4"), all.stream().map(Supplier::get).sorted().toList());
    }

    @Test
    void leaderWithoutDoorLetsTheAskerRunCommands() {
        a.restart();
        pass(1_500);
        elect(a, a, b, c);
        var asked = send(b, "s:n");
        commitAll();
        assertEquals("1", asked.get());
    }

    @Test
    void commandRunsOnceThoughTwoLeadersProposeIt() {
        var asked = send(c, "s:n");
        elect(b, a, b, c);
        assertTrue(commit(proposed.remove()));
        assertFalse(commit(proposed.remove()));
        pass(2_000);
        assertEquals("1", asked.get());
        assertEquals(Bytes.of(1), a.value(string("s:n")));
    }

    @Test
    void lateMessageOfAnEarlierProcessIsNotRun() {
        var old = new ArrayList<Cluster.Message>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.Strong
                            && message.from().equals("b")) {
                        old.add(message);
                    }
                    return List.of(message);
                };
        var _ = send(b, "s:n");
        commitAll();
        cluster.fate = List::of;
        b.restart();
        pass(1_500);
        elect(a, a, b, c);
        var _ = send(b, "s:n");
        commitAll();
        cluster.fate = message -> List.of(message, old.getFirst());
        pass(1_500);
        assertEquals(Bytes.of(2), a.value(string("s:n")));
    }

    @Test
    void requestIdCountsOnceAtAllReplicas() {
        var intent = count("s:n").once(RequestId.of("id"), Bytes.class::cast);
        var all = List.of(send(a, "s:m"), update(a, intent), update(a, intent), update(b, intent));
        commitAll();
        all.forEach(each -> assertEquals("1", each.get()));
    }

    @Test
    void entryWaitsUntilAMajorityHasItsDependencies() {
        b.holdDisk = true;
        c.holdDisk = true;
        assertEquals("1", update(a, count("causal")).get());
        var asked = send(a, "causal");
        assertTrue(proposed.isEmpty());
        b.holdDisk = false;
        b.persist();
        cluster.deliverAll();
        commitAll();
        assertEquals("2", asked.get());
    }

    @Test
    void forwardedCommandWaitsUntilTheLeaderHasTheWritesOfItsNode() {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Strong
                                ? List.of(message)
                                : List.of();
        assertEquals("1", update(b, count("causal")).get());

        var asked = send(b, "causal");
        commitAll();
        cluster.fate = List::of;
        pass(3_000);

        assertEquals("2", asked.get());
    }

    @Test
    void memberWithoutVoteIsAnsweredAtOnce() {
        elect(a, a);
        var asked = send(c, "s:n");
        commitAll();
        assertEquals("1", asked.get());
    }

    @Test
    void minoritySaysWhetherAnythingMayHaveHappened() {
        cluster.isolate("c");
        var sent = send(c, "s:n");
        pass(5_500);
        assertEquals("Unknown", sent.get());
        assertEquals("NoQuorum", send(c, "s:n").get());
        assertEquals("NoQuorum", update(c, count("s:n")).get());
        assertEquals("1", update(c, count("causal")).get());
        var push =
                new Change<>(
                        new Key<>(BUCKET, Bytes.of("s:list"), Sequence.TYPE),
                        Sequence.Operation.Insert.text(-1, "x"));
        assertEquals("1", update(c, Change.all(List.of(push))).get());
    }

    @Test
    void commitFailsOnlyIfItsStrongKeyHasChanged() {
        var one = (Response.Opened) b.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now));
        var two = (Response.Opened) b.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now));
        var _ = send(c, "s:n");
        var same = ask(b, id -> new Input.Commit(id, one.transaction(), count("s:n")));
        var other = ask(b, id -> new Input.Commit(id, two.transaction(), count("s:m")));
        commitAll();
        assertEquals(List.of("Changed", "1"), List.of(same.get(), other.get()));
    }

    @Test
    void requestThatIsTooLongLeavesTheOthersAlone() {
        var large = new StringValue.Operation.Assign(Bytes.owning(new byte[5 << 20]));
        var all =
                List.of(
                        send(b, "s:n"),
                        update(b, Change.all(List.of(new Change<>(string("s:n"), large)))),
                        send(b, "x".repeat(5 << 20), "s:n"));
        commitAll();
        assertEquals(
                List.of("1", "Refused", "Refused 2"), all.stream().map(Supplier::get).toList());
    }

    @Test
    void anEntryEndsWithTheTimeOfItsStep() {
        cluster.limit =
                () ->
                        new StepLimit() {
                            private int left = 2;

                            @Override
                            public boolean admitsStrongCall() {
                                return left-- > 0;
                            }
                        };
        var pipeline = send(b, "s:n", "s:n", "s:n", "s:n", "s:n");
        assertTrue(commit(proposed.remove()));
        assertEquals(Bytes.of(2), a.value(string("s:n")));
        commitAll();
        assertEquals("1 2 3 4 5", pipeline.get());
    }
}
