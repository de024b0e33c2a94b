package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Entries that depend on the updates of a copy of b's disk. The original has used the same dots.
class StrongForkTest extends StrongScenario {

    /// The original's updates reach the members that b is not cut off from. The copy is cut off.
    private void reuseDots() {
        var log = List.copyOf(b.log);
        for (var i = 0; i < 9; i++) {
            var _ = update(b, count("original"));
        }
        passWithoutCommits(200);
        cluster.isolate("b");
        b.log.clear();
        b.log.addAll(log);
        b.synced = b.logFrom + log.size();
        b.reports = new TreeMap<>();
        b.restartAsNode();
        passWithoutCommits(4_000);
        assertThat(update(b, count("copy")).get()).isEqualTo("1");
        assertThat(a.view.clock().get(b.id)).isGreaterThan(b.view.clock().get(b.id));
    }

    private void healWithoutComparisons() {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.RunsKnown
                                        || message.content() instanceof PeerMessage.LastRuns
                                ? List.of()
                                : List.of(message);
        cluster.heal("b");
        cluster.introduce("a", "b", "c");
        passWithoutCommits(1_000);
    }

    private void passWithoutCommits(int millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            cluster.pass(100);
        }
    }

    private long decided(Machine at) {
        return at.view.clock().get(at.view.strong().group().orElseThrow());
    }

    @Test
    void aCopyThatLeadsCountsNoVoterBeforeItHasCompared() {
        reuseDots();
        healWithoutComparisons();
        elect(b, a, b, c);
        proposed.clear();

        var _ = update(b, count("s:count"));
        passWithoutCommits(1_000);

        assertThat(proposed).isEmpty();
    }

    @Test
    void aCopyOffersNoEntryBeforeItHasCompared() {
        reuseDots();
        healWithoutComparisons();
        elect(a, a, b, c);

        var _ = update(b, count("s:count"));
        pass(2_000);

        assertThat(a.view.read(string("s:count")).exists()).isFalse();
        var answer = send(c, "s:count");
        pass(3_000);
        assertThat(answer.get()).isEqualTo("1");
    }

    @Test
    void aVoterWithTheOtherHistoryAppliesNoEntryAndAdvisesARestart() {
        cluster.isolate("c");
        reuseDots();
        cluster.heal("b", "c");
        cluster.introduce("b", "c");
        passWithoutCommits(1_000);
        elect(b, a, b, c);
        proposed.clear();
        var before = decided(a);

        var answer = update(b, count("s:count"));
        pass(1_000);

        assertThat(answer.get()).isEqualTo("1");
        assertThat(decided(c)).isGreaterThan(before);
        assertThat(decided(a)).isEqualTo(before);

        elect(a, a);
        passWithoutCommits(10_000);
        assertThat(status(a).strong().advice().orElseThrow())
                .startsWith("the newest strong writes need data that no reachable member has");
        assertThat(status(a).faults().held()).isEmpty();
    }
}
