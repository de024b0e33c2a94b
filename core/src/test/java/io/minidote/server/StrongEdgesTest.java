package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.state.ReservedBuckets;
import io.minidote.state.StrongRule;
import io.minidote.strong.GroupEntry;
import io.minidote.strong.Offers;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Strong keys at the edge x. The leader is a.
class StrongEdgesTest extends StrongScenario {

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> USER =
            new Key<>(ReservedBuckets.USERS, Bytes.of("probe"), StringValue.TYPE);

    private final EdgeLinks links;
    private final Cluster.Machine x;

    StrongEdgesTest() {
        links = new EdgeLinks(cluster);
        x = links.add("x", "", "b");
        pass(1_000);
    }

    private void assertWrites(String first, String second) {
        var command = send(x, "s:n");
        var intent = update(x, count("s:n"));
        pass(500);
        assertThat(command.get() + " " + intent.get()).isEqualTo(first + " " + second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void callsGoThroughAnyUplinkAlsoAfterAQuietTime(String hub) {
        links.connect("x", hub);
        pass(20_000);
        assertWrites("1", "2");

        elect(c, a, b, c);
        assertWrites("3", "4");
    }

    @Test
    void callsPassAnUplinkThatReachesTheLeaderThroughARelay() {
        cluster.cut("a", "b");
        pass(5_000);
        var command = send(x, "s:n");
        var intent = update(x, count("s:n"));
        pass(4_900);
        assertThat(command.get() + " " + intent.get()).isEqualTo("1 2");
    }

    @Test
    void offlineEdgeRefusesAtOnceAndDelaysNoHub() {
        links.disconnect("x");
        assertThat(send(x, "s:n").get()).isEqualTo("NoQuorum");

        var answer = send(c, "s:n");
        commitAll();
        assertThat(answer.get()).isEqualTo("1");
    }

    private static Intent countAndAddUser(String name) {
        return writing -> {
            var _ = writing.update(USER, new StringValue.Operation.Assign(Bytes.of("on")));
            return count(name).on(writing);
        };
    }

    @Test
    void callsOfAnEdgeAdministerNothing() {
        a.step(new Input.Evaluate(command -> countAndAddUser(command.text())));
        var command = send(x, "s:n");
        var intent = update(x, countAndAddUser("s:n"));
        pass(500);

        assertThat(command.get() + " " + intent.get()).isEqualTo("Refused Refused");
        var ofHub = send(c, "s:n");
        pass(500);
        assertThat(ofHub.get()).isEqualTo("1");
    }

    @Test
    void leaderRefusesAnEntryOfAnEdgeWithAdministration() {
        var group = a.view.strong().group().orElseThrow();
        links.connect("x", "a");
        pass(3_000);
        a.step(new Input.Capture());
        var head = a.saved.heads().get(group);
        var clock = a.view.clock();
        var assign = new StringValue.Effect.Assign(Bytes.of("on"), List.of());
        Transaction changes = new Transaction.Changes(List.of(new Effect<>(0, USER, assign)));
        var first = new Dot(group, head.counter() + 1);
        var frame =
                FrameCodec.write(
                        new Tagged<>(first, 1, clock, clock, head.time().next(), changes), head);
        var offer = Offers.of(group, new GroupEntry(List.of(frame), clock.cutTo(group, 0)));

        a.step(new Input.Received(new Envelope(x.id, a.view.membership().cluster(), offer)));
        pass(500);

        assertThat(a.view.read(USER).exists()).isFalse();
        assertThat(a.notes).anyMatch(note -> note.contains("changes 'probe' in 'minidote:users'"));
    }

    @Test
    void edgeIsInNoPlanAndRunsNoGroup() {
        for (var hub : new Cluster.Machine[] {a, b}) {
            assertThat(
                            EdgeScenario.actions(hub, Action.Configure.class)
                                    .getLast()
                                    .plan()
                                    .orElseThrow()
                                    .members())
                    .containsExactly(a.id, b.id, c.id);
        }
        assertThat(EdgeScenario.actions(x, Action.Configure.class)).isEmpty();
    }

    @Test
    void edgeFoundsNoGroupAndLeavesWithoutAVote() {
        var rule = new StrongRule(BUCKET, Bytes.of("t:*"));
        assertThat(x.ask(id -> new Input.ChangeRule(id, rule, true)))
                .asString()
                .contains("at a hub");
        assertThat(x.ask(id -> new Input.RemoveRule(id, RULE))).asString().contains("at a hub");
        assertThat(x.ask(Input.RestartGroup::new)).asString().contains("at a hub");

        x.step(new Input.Leave(new Cluster.Asked("leave"), cluster.now.plusSeconds(3)));
        pass(3_000);
        assertThat(x.answer("leave")).isInstanceOf(Response.Left.class);
    }
}
