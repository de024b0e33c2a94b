package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.torture.client.Asked;
import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.environment.Link;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.fault.BrokenLinks;
import io.minidote.torture.fault.Fault;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import io.minidote.torture.fault.Kill;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class AvailabilityTest {

    private static final NodeNames CAST = NodeNames.of(2);

    @Test
    void anUnansweredRequestToACutOffNodeIsFound() {
        var verdict = judge(List.of(alone("n1", 10, 15)), asked(12, 19, "no answer: timed out"));
        assertThat(verdict.findings()).containsExactly("n1, asked at 12.0 s: no answer: timed out");
        assertThat(verdict.looks()).isEqualTo(1);
    }

    @Test
    void requestsToCutOffNodesAreCounted() {
        var verdict = judge(List.of(alone("n1", 10, 15)), asked(12, 13, ""), asked(20, 21, ""));
        assertThat(verdict.held()).isTrue();
        assertThat(verdict.looks()).isEqualTo(2);
        assertThat(verdict.meaning()).contains("1 times while cut off");
    }

    @Test
    void whatHappensToOthersIsNoExcuse() {
        var verdict = judge(List.of(killed("n2", 10, 15)), asked(12, 13, "refused with BUSY"));
        assertThat(verdict.findings()).containsExactly("n1, asked at 12.0 s: refused with BUSY");
    }

    @Test
    void whoseProcessIsStruckOrHasJustBeenOwesNothing() {
        var verdict =
                judge(
                        List.of(killed("n1", 10, 15)),
                        asked(9, 11, "no answer: reset"),
                        asked(16, 17, ""),
                        asked(18, 19, "refused with LOADING"));
        assertThat(verdict.held()).isTrue();
        assertThat(verdict.looks()).isZero();
    }

    @Test
    void aNodeThatHasAnsweredAgainMustKeepAnswering() {
        var before = judge(List.of(killed("n1", 10, 15)), asked(30, 31, "refused with LOADING"));
        assertThat(before.unseen()).isTrue();
        var after =
                judge(
                        List.of(killed("n1", 10, 15)),
                        asked(25, 26, ""),
                        asked(30, 31, "refused with LOADING"));
        assertThat(after.looks()).isEqualTo(1);
        assertThat(after.held()).isFalse();
    }

    /// A frozen node completes the requests that it had read, and catches up only then.
    @Test
    void theReplyToARequestFromBeforeTheRepairDoesNotEndTheFault() {
        var verdict =
                judge(
                        List.of(killed("n1", 10, 15)),
                        asked(10, 16, ""),
                        asked(21, 28, "no answer"),
                        asked(29, 30, ""),
                        asked(31, 38, "no answer"));
        assertThat(verdict.findings()).containsExactly("n1, asked at 31.0 s: no answer");
    }

    @Test
    void onlyAFullNodeMayPauseForAMergeAndNotForLong() {
        var merging = "refused with LOADING merging the state of n2 in place";
        var loading = "refused with LOADING catching up";
        var asked =
                List.of(
                        asked(1, 2, merging),
                        asked(3, 4, loading),
                        asked(5, 6, "no answer"),
                        asked(7, 8, ""),
                        asked(9, 10, loading),
                        asked(11, 12, merging),
                        asked(80, 81, merging));
        assertThat(Availability.judge(CAST, List.of(), asked, true, List.of()).findings())
                .containsExactly(
                        "n1, asked at 5.0 s: no answer",
                        "n1, asked at 9.0 s: " + loading,
                        "n1, asked at 80.0 s: " + merging);
        assertThat(Availability.judge(CAST, List.of(), asked, false, List.of()).findings())
                .hasSize(6);
    }

    @Test
    void aNearHubMayCloseAConnectionAfterAFaultOfAnother() {
        var asked =
                List.of(
                        asked(10, 11, "no answer: closed"),
                        asked(11, 18, "no answer: Read timed out"),
                        asked(12, 19, "refused with BUSY"),
                        asked(30, 31, "no answer: closed"));
        var struck = List.of(killed("n2", 10, 15));

        assertThat(
                        Availability.judge(
                                        CAST, struck, asked, false, List.of(HubGroup.ofAll(CAST)))
                                .findings())
                .containsExactly(
                        "n1, asked at 11.0 s: no answer: Read timed out",
                        "n1, asked at 12.0 s: refused with BUSY",
                        "n1, asked at 30.0 s: no answer: closed");
        assertThat(Availability.judge(CAST, struck, asked, false, List.of()).findings()).hasSize(4);
    }

    @Test
    void aFaultOutsideItsGroupExcusesNoClosedConnection() {
        var cast = NodeNames.of(4).atSites(2);
        var groups = HubGroup.ofSites(cast);
        var asked = List.of(asked(10, 11, "no answer: closed"));
        var between = Disturbance.cut(List.of(new Link("n1", "n4")));
        var cut = new BrokenLinks(FaultKind.ONE_LINK, List.of("n1", "n4"), "", between);
        var outside = List.of(killed("n4", 10, 15), struck(cut, 10, 15));
        var inside = List.of(killed("n2", 10, 15));

        assertThat(Availability.judge(cast, outside, asked, false, groups).held()).isFalse();
        assertThat(Availability.judge(cast, inside, asked, false, groups).held()).isTrue();
    }

    private static Verdict judge(List<FaultRecord> struck, Asked... asked) {
        return Availability.judge(CAST, struck, List.of(asked), false, List.of());
    }

    private static Asked asked(int from, int to, String trouble) {
        return new Asked("n1", Duration.ofSeconds(from), Duration.ofSeconds(to), trouble);
    }

    private static FaultRecord killed(String node, int from, int to) {
        return struck(new Kill(List.of(node)), from, to);
    }

    private static FaultRecord alone(String node, int from, int to) {
        var links = new TreeSet<Link>();
        for (var other : CAST.everybody()) {
            if (!other.equals(node)) {
                links.add(new Link(node, other));
                links.add(new Link(other, node));
            }
        }
        var cut = Disturbance.cut(links);
        return struck(new BrokenLinks(FaultKind.PARTITION, List.of(node), "", cut), from, to);
    }

    private static FaultRecord struck(Fault fault, int from, int to) {
        return new FaultRecord(fault, Duration.ofSeconds(from), Duration.ofSeconds(to), true, "");
    }
}
