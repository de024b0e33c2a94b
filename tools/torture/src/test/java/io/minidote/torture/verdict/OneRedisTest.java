package io.minidote.torture.verdict;

import static io.minidote.torture.verdict.OneRedis.Verb.GET;
import static io.minidote.torture.verdict.OneRedis.Verb.INCR;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.torture.environment.Disturbance;
import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.environment.Link;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.fault.BrokenLinks;
import io.minidote.torture.fault.Fault;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import io.minidote.torture.fault.JoinAndLeave;
import io.minidote.torture.fault.Kill;
import io.minidote.torture.fault.Restart;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OneRedisTest {

    private static final List<HubGroup> GROUPS = HubGroup.ofSites(NodeNames.of(5).atSites(2));

    private final OneRedis numbers = new OneRedis(GROUPS);

    @Test
    void eachSiteIsAGroupWithoutEdgesAndTheEmbeddedNode() {
        assertThat(HubGroup.ofSites(NodeNames.of(5).withEdges(1).atSites(2)))
                .isEqualTo(GROUPS)
                .containsExactly(
                        new HubGroup(List.of("n1", "n2", "n3"), Optional.of("n6")),
                        new HubGroup(List.of("n4", "n5"), Optional.empty()));
    }

    @Test
    void concurrentIncrementsMayEndInAnyOrderButNotWithOneNumber() {
        numbers.add("n1", INCR, at(1), at(5), 1);
        numbers.add("n2", INCR, at(2), at(3), 2);
        assertThat(numbers.judge(List.of()).held()).isTrue();

        numbers.add("n3", INCR, at(2), at(4), 1);
        assertThat(numbers.judge(List.of()).findings())
                .containsExactly("INCR at n1 gave 1 at 5.000 s, and INCR at n3 gave 1 at 4.000 s");
    }

    @Test
    void aCommandThatMissesAnAcknowledgedIncrementIsFound() {
        numbers.add("n1", INCR, at(1), at(3), 7);
        numbers.add("n2", GET, at(2), at(4), 6);
        numbers.add("n2", GET, at(4), at(5), 6);
        numbers.add("n3", INCR, at(5), at(6), 5);

        assertThat(numbers.judge(List.of()).findings())
                .containsExactly(
                        "INCR at n1 gave 7 at 3.000 s, but then GET at n2 gave 6 at 5.000 s",
                        "INCR at n1 gave 7 at 3.000 s, but then INCR at n3 gave 5 at 6.000 s");
    }

    @Test
    void eachGroupHasItsOwnNumbers() {
        assertThat(isFound("n1", "n4", 20)).isFalse();
        assertThat(isFound("n4", "n5", 20)).isTrue();
    }

    @Test
    void thePromiseHoldsThroughOneFailureOfAProcess() {
        assertThat(isFound(20, killed(19, "n1"))).isTrue();
        assertThat(isFound(20, struck(19, new Restart(List.of("n1", "n2"))))).isTrue();
        assertThat(isFound(20, struck(19, new JoinAndLeave("n6")))).isTrue();
        assertThat(isFound(20, killed(2, "n2"), killed(19, "n1"))).isTrue();
    }

    @Test
    void itHoldsThroughOneBrokenLinkAmongThreeHubs() {
        var refused = Disturbance.refused(List.of(new Link("n1", "n2"), new Link("n2", "n1")));

        assertThat(isFound(20, cut(19, "n1 n2"))).isTrue();
        assertThat(isFound(20, broken(19, refused))).isTrue();
        assertThat(isFound(20, cut(19, "n1 n2", "n1 n4", "n3 java", "n2 n6"))).isTrue();
    }

    @Test
    void faultsOutsideAGroupAreNoneOfItsFailures() {
        var apart = cut(19, "n1 n4", "n1 n5", "n2 n4", "n2 n5", "n3 n4", "n3 n5");

        assertThat(isFound(20, apart, killed(18, "n4", "n5"), killed(19, "n1"))).isTrue();
        assertThat(isFound("n4", "n5", 20, apart, killed(19, "n1", "n2"))).isTrue();
    }

    @Test
    void aPartitionEndsItForAWhile() {
        assertThat(isFound(20, cut(19, "n1 n2", "n3 n1"))).isFalse();
        assertThat(isFound(20, broken(19, Disturbance.narrow(List.of("n3"))))).isFalse();
        assertThat(isFound("n4", "n5", 20, cut(19, "n4 n5"))).isFalse();
        assertThat(isFound(33, cut(19, "n1 n2", "n3 n1"))).isTrue();
        assertThat(isFound(17, cut(19, "n1 n2", "n3 n1"))).isTrue();
    }

    @Test
    void overlappingFailuresEndItFromTheSecondOn() {
        assertThat(isFound(20, killed(19, "n1", "n2"))).isFalse();
        assertThat(isFound(20, struck(19, new Restart(List.of("n1", "n2", "n3"))))).isFalse();
        assertThat(isFound(20, killed(15, "n1"), cut(19, "n2 n3"))).isFalse();
        assertThat(isFound(17, killed(15, "n1"), cut(19, "n2 n3"))).isTrue();
        assertThat(isFound(40, killed(15, "n1"), cut(19, "n2 n3"))).isTrue();
    }

    @Test
    void aFailureLastsUntilItsHubAnswersAgain() {
        numbers.add("n2", INCR, at(39), at(40), 7);
        numbers.add("n3", INCR, at(40), at(41), 7);
        var struck = List.of(killed(2, "n1"), cut(38, "n2 n3"));
        assertThat(numbers.judge(struck).unseen()).isTrue();

        numbers.add("n1", GET, at(8), at(9), 0);
        assertThat(numbers.judge(struck).held()).isFalse();
        assertThat(numbers.judge(struck).meaning()).contains("through 2 of 2 failures");
    }

    @Test
    void aSpareNodeThatHasNotLeftRemainsAMember() {
        var stays = new FaultRecord(new JoinAndLeave("n6"), at(1), at(2), true, "not repaired");
        var leaves = struck(5, new JoinAndLeave("n6"));

        assertThat(isFound(40, stays, cut(39, "n1 n6"))).isFalse();
        assertThat(isFound(40, stays, leaves, cut(39, "n1 n6"))).isTrue();
    }

    private static boolean isFound(int second, FaultRecord... struck) {
        return isFound("n2", "n3", second, struck);
    }

    /// Whether it is a finding that two hubs give one number. Each hub answers right after the
    /// repair of its fault.
    private static boolean isFound(String one, String other, int second, FaultRecord... struck) {
        var repeated = new OneRedis(GROUPS);
        repeated.add(one, INCR, at(second - 1), at(second), 7);
        repeated.add(other, INCR, at(second), at(second + 1), 7);
        for (var each : struck) {
            each.fault().nodes().forEach(hub -> repeated.add(hub, GET, each.to(), each.to(), 7));
        }
        return !repeated.judge(List.of(struck)).held();
    }

    private static FaultRecord killed(int second, String... nodes) {
        return struck(second, new Kill(List.of(nodes)));
    }

    /// @param links each as the names of its ends
    private static FaultRecord cut(int second, String... links) {
        var ends = Stream.of(links).map(link -> link.split(" ", -1));
        return broken(second, Disturbance.cut(ends.map(it -> new Link(it[0], it[1])).toList()));
    }

    private static FaultRecord broken(int second, Disturbance disturbance) {
        return struck(second, new BrokenLinks(FaultKind.PARTITION, List.of(), "", disturbance));
    }

    private static FaultRecord struck(int second, Fault fault) {
        return new FaultRecord(fault, at(second), at(second + 2), true, "");
    }

    private static Duration at(int second) {
        return Duration.ofSeconds(second);
    }
}
