package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.CopyRule;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteCopiesTest {
    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> KEY =
            new Key<>(Bytes.of("b"), Bytes.of("k"), AddWinsSet.TYPE);
    private static final Intent ADD =
            Change.all(
                    List.of(
                            new Change<>(
                                    KEY, new AddWinsSet.Operation.Add(List.of(Bytes.of("x"))))));
    private static final Intent UNCHANGING =
            writing -> new Intent.Outcome.Done(writing.read(KEY).exists());
    private static final Intent READ = UNCHANGING.reading();

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");

    private static void require(Machine at, String site, int copies, int sites) {
        at.step(new Input.RequireCopies(new CopyRule(site, copies, sites, Duration.ofSeconds(5))));
    }

    /// Runs an update at a, and delivers the messages. No time passes.
    private Response ask(String name, Intent intent) {
        a.step(
                new Input.Update(
                        new Asked(name), VectorClock.EMPTY, cluster.now.plusSeconds(5), intent));
        cluster.deliverAll();
        return a.answer(name);
    }

    private void holdDisks() {
        b.holdDisk = true;
        c.holdDisk = true;
    }

    private void sync(Machine at) {
        at.holdDisk = false;
        at.persist();
        cluster.deliverAll();
    }

    @Test
    void aReplyWaitsUntilEnoughDisksHaveTheUpdate() {
        require(a, "", 3, 1);
        holdDisks();
        assertThat(ask("add", ADD)).isSameAs(Cluster.NOT_YET);
        sync(b);
        assertThat(a.answer("add")).isSameAs(Cluster.NOT_YET);
        assertThat(ask("read", READ)).isInstanceOf(Response.Updated.class);
        sync(c);
        assertThat(a.answer("add")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aBatchHasOneFrameAndOneQuestionForEachPeer() {
        require(a, "", 2, 1);
        var questions = new ArrayList<String>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.AskForReport) {
                        questions.add(message.to());
                    }
                    return List.of(message);
                };
        var frames = a.log.size();
        a.step(
                new Input.Updates(
                        new Asked("all"),
                        VectorClock.EMPTY,
                        cluster.now,
                        Batch.of(List.of(ADD, ADD, READ))));
        assertThat(a.answer("all")).isSameAs(Cluster.NOT_YET);
        cluster.deliverAll();
        assertThat(a.answer("all")).isInstanceOf(Response.UpdatedEach.class);
        assertThat(a.log).hasSize(frames + 1);
        assertThat(questions).containsExactly("b", "c");
    }

    @Test
    void aCutOffReplicaRefusesUpdatesAndServesReads() {
        require(a, "", 2, 1);
        cluster.isolate("a");
        a.step(new Input.Disconnected("b"), new Input.Disconnected("c"));
        assertThat(ask("add", ADD))
                .isEqualTo(
                        new Response.NoReplicas(
                                "1 of 2 required nodes reachable and up to date (write.copies)"));
        assertThat(((Response.Updated) ask("read", READ)).result()).isEqualTo(false);
        assertThat(ask("exempt", ADD.withoutCopies())).isInstanceOf(Response.Updated.class);
    }

    @Test
    void afterALateReportUpdatesAreRefusedUntilAPeerHasCaughtUp() {
        require(a, "", 2, 1);
        holdDisks();
        ask("late", ADD);
        cluster.pass(5_000);
        assertThat(a.answer("late")).isInstanceOf(Response.Unknown.class);
        assertThat(a.view.read(KEY).exists()).isTrue();
        assertThat(ask("next", ADD)).isInstanceOf(Response.NoReplicas.class);
        sync(c);
        assertThat(ask("last", ADD)).isInstanceOf(Response.Updated.class);
        assertThat(a.replica.status().copies().unknown()).isOne();
        assertThat(a.replica.status().copies().refused()).isOne();
    }

    @Test
    void aRepeatedRequestWaitsForTheCopiesOfTheFirst() {
        require(a, "", 2, 1);
        holdDisks();
        var once = ADD.once(new RequestId(Bytes.of("id")), _ -> Bytes.of("done"));
        ask("first", once);
        cluster.pass(5_000);
        assertThat(ask("again", once)).isSameAs(Cluster.NOT_YET);
        sync(b);
        assertThat(((Response.Updated) a.answer("again")).result()).isEqualTo(Bytes.of("done"));
    }

    @Test
    void aBlockedUpdateWaitsForCopiesOnceItHasRun() {
        require(a, "", 2, 1);
        ask(
                "blocked",
                _ ->
                        new Intent.Outcome.Expects(
                                List.of(KEY), Duration.ofMinutes(1), "nothing", ADD));
        cluster.settle();
        holdDisks();
        ask("add", ADD);
        assertThat(a.answer("blocked")).isSameAs(Cluster.NOT_YET);
        sync(b);
        assertThat(a.answer("blocked")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void onlyAMemberAtAnotherNamedSiteAddsASite() {
        require(a, "east", 1, 2);
        require(b, "east", 1, 1);
        cluster.settle();
        assertThat(ask("unnamed", ADD)).isInstanceOf(Response.NoReplicas.class);
        require(c, "west", 1, 1);
        cluster.settle();
        c.holdDisk = true;
        assertThat(ask("add", ADD)).isSameAs(Cluster.NOT_YET);
        sync(c);
        assertThat(a.answer("add")).isInstanceOf(Response.Updated.class);
        require(c, "", 1, 1);
        cluster.settle();
        assertThat(ask("moved", ADD)).isInstanceOf(Response.NoReplicas.class);
    }

    @Test
    void afterAStartUpdatesWaitBrieflyForTheMembers() {
        cluster.isolate("a");
        a.restart();
        require(a, "", 2, 1);
        assertThat(ask("alone", ADD)).isSameAs(Cluster.NOT_YET);
        cluster.pass(3_000);
        assertThat(a.answer("alone")).isInstanceOf(Response.NoReplicas.class);

        a.restart();
        require(a, "", 2, 1);
        ask("early", ADD);
        cluster.heal("a");
        cluster.settle();
        assertThat(a.answer("early")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void anUpdateWithoutAChangeWaitsForTheCopiesOfEarlierOnes() {
        require(a, "", 2, 1);
        holdDisks();
        ask("first", ADD);
        assertThat(ask("repeated", UNCHANGING)).isSameAs(Cluster.NOT_YET);
        sync(b);
        assertThat(a.answer("repeated")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aBlockedRequestKeepsItsNeedOfCopies() {
        require(a, "", 2, 1);
        holdDisks();
        Intent blocking =
                _ ->
                        new Intent.Outcome.Expects(
                                List.of(KEY), Duration.ofSeconds(9), false, UNCHANGING);
        ask("read", blocking.reading());
        ask("pop", blocking);
        ask("push", ADD);
        assertThat(a.answer("read")).isInstanceOf(Response.Updated.class);
        assertThat(a.answer("pop")).isSameAs(Cluster.NOT_YET);
    }
}
