package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The voters a and b commit an entry that needs events which only they have. Then c and d have the
/// votes, and c leads. Only c has the entry.
class StrongLossTest extends StrongScenario {
    private static final String CAUSE =
            "the newest strong writes need data that no reachable member has: ";
    private static final String RESTART = "run minidote strong restart --force at one node";

    private final Cluster.Machine d = cluster.machine("d");

    StrongLossTest() {
        super("a", "b", "c", "d");
    }

    @Test
    void entryThatDependsOnUpdatesBeyondTheCutNeedsARestart() {
        split();
        commitAfterAnUpdate();
        forgetFormerVoters();
        assertRefused(CAUSE + RESTART);
        assertThat(d.notes).filteredOn(note -> note.contains(CAUSE)).hasSize(1);

        var _ = d.ask(Input.RestartGroup::new);
        elect(c, c, d);
        pass(1_000);
        assertCounts("1");
    }

    /// The log drops an entry when a majority has its transactions.
    @Test
    void entryWhosePredecessorIsLostNeedsARestart() {
        split();
        elect(a, a, b);
        count(a, "1");
        elect(a, a, b, c);
        count(a, "2");
        elect(c, c, d);
        forgetFormerVoters();
        assertRefused(CAUSE + RESTART);
    }

    @Test
    void groupContinuesWhenTheFormerVotersReturn() {
        split();
        commitAfterAnUpdate();
        pass(10_000);
        assertRefused(
                CAUSE + "bring back %s, %s, or stop them and ".formatted(a.id, b.id) + RESTART);

        List.of("a", "b").forEach(cluster::heal);
        pass(5_000);
        assertCounts("2");
    }

    @Test
    void updatesOnASlowLinkAreNoLoss() {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Updates
                                        && List.of("c", "d").contains(message.to())
                                ? List.of()
                                : List.of(message);
        commitAfterAnUpdate();
        pass(10_000);
        assertThat(c.view.clock().get(a.id)).isLessThan(a.view.clock().get(a.id));
        assertThat(status(c).strong().advice()).isEmpty();
    }

    private void split() {
        for (var former : List.of("a", "b")) {
            cluster.cut(former, "c");
            cluster.cut(former, "d");
        }
    }

    private void commitAfterAnUpdate() {
        var _ = update(a, count("causal"));
        count(a, "1");
        elect(c, c, d);
    }

    private void forgetFormerVoters() {
        pass(12_000);
        var _ = c.forgetByForce("a");
        var _ = c.forgetByForce("b");
        pass(6_000);
    }

    private void count(Cluster.Machine at, String expected) {
        var answer = send(at, "s:count");
        pass(500);
        assertThat(answer.get()).isEqualTo(expected);
    }

    private void assertRefused(String advice) {
        for (var member : List.of(c, d)) {
            assertThat(status(member).strong().advice()).contains(advice);
            assertThat(status(member).strong().hasQuorum()).isFalse();
            assertThat(member.update(member.view.clock(), count("s:count")))
                    .isEqualTo(new Response.NoQuorum(advice));
        }
    }

    private void assertCounts(String expected) {
        assertThat(status(d).strong().hasQuorum()).isTrue();
        count(d, expected);
    }
}
