package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.CopyRule;
import io.minidote.replica.Input;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Strong keys with the voters a, b and c. The member d shares the site of b; e and f have a site
/// without a voter.
class StrongSitesTest extends StrongScenario {
    StrongSitesTest() {
        super("a", "b", "c", "d", "e", "f");
        var sites = List.of("w", "x", "y", "x", "z", "z").iterator();
        cluster.machines
                .values()
                .forEach(it ->
                        it.step(
                                new Input.RequireCopies(
                                        new CopyRule(sites.next(), 1, 1, Duration.ofSeconds(5)))));
        pass(3_000);
    }

    @Test
    void theLeaderSendsItsTransactionsOnlyToSitesWithoutAVoter() {
        var hops = new ArrayList<String>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.Updates) {
                        hops.add(message.from() + message.to());
                    }
                    return List.of(message);
                };
        var answer = send(cluster.machine("d"), "s:n");
        commitAll();
        assertThat(answer.get()).isEqualTo("1");
        assertThat(hops.stream().sorted().toList())
                .isIn(List.of("ae", "bd", "ef"), List.of("af", "bd", "fe"));
    }

    /// b and f are not partners. Without these reports, a strong write at f would ask for its
    /// copies after the commit, and wait for another round trip.
    @Test
    void withCopiesAllMembersReportStrongWritesUnasked() {
        var f = cluster.machine("f");
        b.step(new Input.RequireCopies(new CopyRule("x", 2, 2, Duration.ofSeconds(5))));
        for (var i = 0; i < 3; i++) {
            var _ = send(a, "s:n");
            commitAll();
            pass(100);
            assertThat(f.replica.status().peers())
                    .filteredOn(it -> it.replica().equals(b.id))
                    .singleElement()
                    .matches(it -> it.clock().equals(b.view.clock()));
        }
    }

    @Test
    void aPatternTakesEffectWhileOneLinkIsDown() {
        cluster.cut("a", "c");
        a.ask(id -> new Input.ChangeRule(id, new StrongRule(BUCKET, Bytes.of("t:*")), true));
        pass(5_000);
        var answer = send(a, "t:n");
        pass(100);
        assertThat(answer.get()).isEqualTo("1");
        assertThat(status(c).strong().rules()).hasSize(2).allMatch(it -> it.missing().isEmpty());
    }
}
