package io.minidote.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GroupTest {
    private static final int SEEDS = System.getProperty("minidote.long") == null ? 6 : 300;

    private final Groups groups = new Groups(1);

    @Test
    void votersFollowJoinsUpToFiveAndAllMembersKnowTheLeader() throws IOException {
        var counts = new ArrayList<Integer>();
        for (var name : List.of("a", "b", "c", "d", "e", "f", "g")) {
            counts.add(groups.join(name).settledVoters().length());
        }
        assertThat(counts).containsExactly(1, 2, 3, 3, 5, 5, 5);
        assertThat(groups.node("g").status.leader()).contains(groups.leader().id);
        assertThat(groups.node("g").disk.list()).isEmpty();
    }

    /// Of two voters each is needed, and the leader keeps its term.
    @Test
    void aVoterOnAnEarlierCopyOfItsLogGetsTheEntriesAgain() throws IOException {
        groups.join("ab").settledVoters();
        var voter = groups.node("b");
        var copy = new TreeMap<String, byte[]>();
        voter.disk.list().forEach(file -> copy.put(file, voter.disk.content(file)));
        assertThat(groups.run(500)).isPositive();

        copy.forEach(voter.disk::put);
        voter.restart();
        groups.run(1_000);

        assertThat(groups.run(3_000)).isPositive();
    }

    /// Each entry takes five seconds, and is proposed ten times a second.
    @Test
    void largeEntriesCrossASlowLinkOnceAndCauseNoElection() throws IOException {
        groups.join("abc").settledVoters();
        var term = groups.leader().status.term();
        groups.padding = 50_000;
        groups.bytesPerMilli = 10;
        var entries = groups.run(30_000);
        assertThat(entries).isGreaterThanOrEqualTo(5);
        assertThat(groups.slowBytes).isLessThan(2L * (entries + 1) * 51_000);
        assertThat(groups.nodes.values()).allMatch(node -> node.status.term() == term);
    }

    @Test
    void aSnapshotCrossesASlowLinkOnce() throws IOException {
        groups.join("abc").settledVoters();
        var absent = groups.node("c");
        absent.isCut = true;
        groups.padding = 20_000;
        groups.run(10_000);
        absent.isCut = false;
        groups.proposes = false;
        groups.bytesPerMilli = 10;
        groups.run(30_000);
        assertThat(absent.last).isEqualTo(groups.leader().last);
        assertThat(groups.slowBytes)
                .as("three or four entries are kept")
                .isBetween(60_000L, 110_000L);
    }

    @Test
    void lostLargeEntriesAreSentAgain() throws IOException {
        groups.join("abc").settledVoters();
        groups.padding = 2_000;
        groups.bytesPerMilli = 1_000;
        groups.lossPercent = 20;
        assertThat(groups.run(30_000)).isGreaterThan(20);
        groups.lossPercent = 0;
        groups.proposes = false;
        groups.run(5_000);
        assertThat(groups.nodes.values()).allMatch(node -> node.last == groups.counted.lastKey());
    }

    @Test
    void leaderThatLeavesHandsOverFirstSoThatWritesContinue() throws IOException {
        groups.join("abc").settledVoters();
        for (var left = 2; left > 0; left--) {
            var leaver = groups.leader();
            leaver.isMember = false;
            groups.plan();
            groups.run(40);
            assertThat(leaver.status.isReady()).as("it hands over").isFalse();
            assertThat(groups.run(1500)).isPositive();
            assertThat(groups.settledVoters()).hasSize(left);
            assertThat(leaver.status.voters()).doesNotContain(leaver.id);
        }
    }

    @Test
    void memberKnowsOfItsSeatBeforeItsVoteCanCount() throws IOException {
        groups.join("abc").settledVoters();
        groups.join("de");
        var learners = List.of(groups.node("d"), groups.node("e"));
        for (var i = 0; i < 400 && learners.stream().noneMatch(it -> it.status.isLearner()); i++) {
            groups.run(20);
        }
        var learner = learners.stream().filter(it -> it.status.isLearner()).findAny().orElseThrow();
        assertThat(groups.leader().status.voters()).hasSize(3);

        learner.isMember = false;
        assertThat(groups.settledVoters()).hasSize(3).doesNotContain(learner.id.name());
        assertThat(learner.status.isLearner()).isFalse();
    }

    @Test
    void leaderReportsAChangeOfTheVotersThatItCannotCommit() throws IOException {
        groups.join("abc").settledVoters();
        var leader = groups.leader();
        groups.node("b").isCut = true;
        groups.node("c").isMember = false;
        groups.plan();
        groups.run(10_000);

        assertThat(leader.status.pendingVoters())
                .extracting(ReplicaId::name)
                .containsExactly("a", "b");
        assertThat(leader.status.voters()).hasSize(3);
        assertThat(groups.run(5_000)).as("entries without b").isZero();
        groups.node("b").isCut = false;
        groups.run(10_000);
        assertThat(groups.settledVoters()).isEqualTo("ab");
    }

    @Test
    void fourMembersSurviveAFailureAtAnyMomentOfALeave() throws IOException {
        for (var roles : List.of("cb", "ca", "ab")) {
            for (var millis = 0; millis <= 1200; millis += SEEDS > 6 ? 20 : 100) {
                var cluster = new Groups(millis);
                cluster.join("abc").settledVoters();
                cluster.join("d").run(1000);
                var leaver = cluster.node(roles.substring(0, 1));
                leaver.isMember = false;
                cluster.plan();
                cluster.run(millis);
                cluster.node(roles.substring(1)).isCut = true;
                cluster.run(12_000);
                leaver.isCut = true;

                assertThat(cluster.run(1000)).as("%s after %d ms", roles, millis).isPositive();
                assertThat(cluster.leader().status.voters()).hasSize(3).doesNotContain(leaver.id);
                assertThat(cluster.leader().status.pendingVoters()).isEmpty();
            }
        }
    }

    @Test
    void pendingVoterDoesNotTieWithTheFirstOneInEachElection() throws IOException {
        groups.join("a").settledVoters();
        groups.proposes = false;
        var pending = groups.join("b").node("b");
        for (var i = 0; i < 400 && pending.status.pendingVoters().isEmpty(); i++) {
            groups.run(20);
        }
        groups.delay = 300;
        groups.proposes = true;
        groups.node("a").restart();
        pending.restart();
        assertThat(pending.status.pendingVoters()).hasSize(2);

        assertThat(groups.run(15_000)).isPositive();
    }

    @Test
    void distantVotersElectALeader() throws IOException {
        for (var roundTrip : List.of(600, 900, 1300)) {
            var distant = new Groups(roundTrip);
            distant.join("abc").settledVoters();
            distant.delay = roundTrip / 2;
            distant.leader().isCut = true;
            distant.run(15_000);
            assertThat(distant.run(5_000)).as("entries at %d ms", roundTrip).isPositive();
        }
    }

    @Test
    void leaderThatShouldNotLeadHandsOverAndKeepsItsVote() throws IOException {
        groups.join("abc").settledVoters();
        groups.node("a").group.mayLead(false);
        groups.node("b").group.mayLead(false);
        assertThat(groups.settledVoters()).isEqualTo("abc");
        assertThat(groups.leader().id.name()).isEqualTo("c");
    }

    @Test
    void voterThatDoesNotHearTheLeaderCausesNoElection() throws IOException {
        groups.join("abc").settledVoters();
        var before = groups.node("a").status;
        assertThat(before.isReady()).isTrue();
        groups.cuts.addAll(List.of("ab", "ba"));
        assertThat(groups.run(20_000)).isPositive();
        assertThat(groups.node("a").status).isEqualTo(before);
        groups.cuts.clear();
        groups.run(5000);
        assertThat(groups.node("a").status).isEqualTo(before);
        assertThat(groups.node("b").status.leader()).isEqualTo(before.leader());
    }

    @Test
    void memberWithoutAVoteLearnsOfALeaderThatItReachesOnlyThroughOthers() throws IOException {
        groups.join("abc").settledVoters();
        var distant = groups.join("d").node("d");
        distant.isCut = true;
        distant.isRelayed = true;
        groups.settledVoters();
        assertThat(distant.status.leader()).isEmpty();

        distant.isCut = false;
        groups.run(2000);
        assertThat(distant.status.leader()).contains(groups.leader().id);
    }

    @Test
    void onlyNamedNodesVote() throws IOException {
        groups.options = new GroupOptions(List.of("b"), 16, 2048);
        assertThat(groups.join("abc").settledVoters()).isEqualTo("b");
        groups.node("b").isCut = true;
        assertThat(groups.run(5000)).isEqualTo(50);
    }

    @Test
    void nodeWithoutItsDiskOrItsFileGetsANewSeat() throws IOException {
        groups.join("abc").settledVoters();
        groups.node("a").disk.delete(RecordFile.NAME);
        groups.node("a").restart();
        assertThat(groups.settledVoters()).isEqualTo("abc");
        assertThat(groups.join("b").settledVoters()).isEqualTo("abc");
        groups.node("c").isCut = true;
        groups.run(4000);
        assertThat(groups.run(1000)).isPositive();
    }

    @Test
    void voterWithAFullDiskAcknowledgesNothingAndReturns() throws IOException {
        groups.join("ab").settledVoters();
        groups.node("b").disk.refusedWrites = 2;
        groups.run(200);
        assertThat(groups.run(5000)).isZero();
        assertThat(groups.run(5000)).isPositive();
    }

    @Test
    void newVoterFindsTheEndOfALongLogInAFewRoundTrips() throws IOException {
        groups.options = new GroupOptions(List.of(), 4096, 16 << 10);
        groups.join("a").run(50_000);
        assertThat(groups.join("b").settledVoters()).isEqualTo("ab");
    }

    /// A leader that still had the missed entries would send all of them.
    @Test
    void memoryKeepsFewLargeEntriesBehindASnapshot() throws IOException {
        groups.options = new GroupOptions(List.of(), 4096, 50_000);
        groups.join("abc").settledVoters();
        groups.node("c").isCut = true;
        groups.padding = 20_000;
        assertThat(groups.run(10_000)).isGreaterThan(40);
        groups.node("c").isCut = false;
        groups.proposes = false;
        groups.bytesPerMilli = 1000;
        groups.run(10_000);
        assertThat(groups.node("c").last).isEqualTo(groups.leader().last);
        assertThat(groups.slowBytes).isLessThan(10L * groups.padding);
    }

    @Test
    void voterCatchesUpWithALeaderThatRestartedBetweenEarlySnapshots() throws IOException {
        groups.options = new GroupOptions(List.of(), 4096, 50_000);
        groups.join("abc").settledVoters();
        groups.node("c").isCut = true;
        groups.padding = 20_000;
        groups.run(3000);
        groups.node("a").restart();
        groups.node("b").restart();
        assertThat(groups.run(8000)).isGreaterThan(10);
        groups.node("c").isCut = false;
        groups.proposes = false;
        groups.run(10_000);
        assertThat(groups.node("c").last).isEqualTo(groups.leader().last);
    }

    @Test
    void logIsPruned() throws IOException {
        assertThat(groups.join("a").run(100_000)).isEqualTo(1000);
        assertThat(groups.node("a").disk.content(RecordFile.NAME)).hasSizeLessThan(4096);
    }

    @Test
    void majorityContinuesWithinFiveSeconds() throws IOException {
        for (var seed = 0; seed < SEEDS; seed++) {
            var cluster = new Groups(seed).join(seed % 2 == 0 ? "abc" : "abcde");
            cluster.settledVoters();
            var lost = cluster.leader();
            lost.isCut = true;
            cluster.run(500);
            assertThat(cluster.run(4500)).as("seed %d", seed).isPositive();
            assertThat(lost.status.leader()).isEmpty();
        }
    }

    @Test
    void nodesAgreeAndRecoverUnderFaultsAndChangesOfVoters() throws IOException {
        for (var seed = 0; seed < SEEDS; seed++) {
            disturb(seed);
        }
        assertThat(disturb(0)).as("the messages of one seed").isEqualTo(disturb(0));
    }

    private static long disturb(int seed) throws IOException {
        var cluster = new Groups(seed).join("abcde");
        cluster.lossPercent = seed % 15;
        cluster.jitter = 200;
        for (var round = 0; round < 40; round++) {
            var node = List.copyOf(cluster.nodes.values()).get(cluster.random.nextInt(5));
            switch (cluster.random.nextInt(4)) {
                case 0 -> node.isCut = true;
                case 1 -> cluster.nodes.values().forEach(each -> each.isCut = false);
                case 2 -> node.isMember = !node.isMember;
                default -> node.restart();
            }
            cluster.plan();
            cluster.run(cluster.random.nextInt(3000));
        }
        cluster.lossPercent = 0;
        cluster.jitter = 1;
        for (var node : cluster.nodes.values()) {
            node.isCut = false;
            node.isMember = true;
        }
        cluster.plan();
        assertThat(cluster.run(10_000)).as("seed %d", seed).isPositive();
        assertThat(cluster.settledVoters()).as("seed %d", seed).isEqualTo("abcde");
        return cluster.trace;
    }
}
