package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.StrongRule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Strong keys at the edge x. The leader is a.
class StrongEdgesTest extends StrongScenario {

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
        assertThat(x.ask(Input.RestartGroup::new)).asString().contains("at a hub");

        x.step(new Input.Leave(new Cluster.Asked("leave"), cluster.now.plusSeconds(3)));
        pass(3_000);
        assertThat(x.answer("leave")).isInstanceOf(Response.Left.class);
    }
}
