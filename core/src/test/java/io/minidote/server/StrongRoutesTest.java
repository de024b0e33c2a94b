package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Strong keys while links or voters are missing.
class StrongRoutesTest extends StrongScenario {
    private final Cluster.Machine d = cluster.machine("d");

    StrongRoutesTest() {
        super("a", "b", "c", "d");
    }

    private void writesAt(Cluster.Machine at) {
        var command = send(at, "s:n");
        var intent = update(at, count("s:n"));
        pass(4_900);
        assertThat(List.of(command.get(), intent.get())).containsExactly("1", "2");
    }

    @Test
    void callsGoAroundACutLinkAndReturnToIt() {
        cluster.cut("a", "b");
        pass(4_000);
        var _ = update(b, count("causal"));
        writesAt(b);
        assertThat(status(b).strong().reachable()).isEqualTo(3);

        cluster.heal("a", "b");
        pass(5_000);
        for (var machine : cluster.machines.values()) {
            assertThat(status(machine).strong().relays()).isEmpty();
        }
    }

    @Test
    void callAtTheMomentOfASilentCutSucceeds() {
        cluster.cut("a", "b");
        var answer = send(b, "s:n");
        pass(4_900);
        assertThat(answer.get()).isEqualTo("1");
    }

    @Test
    void memberWithoutAVoteWritesAlongAChain() {
        cluster.cut("a", "c");
        cluster.cut("a", "d");
        cluster.cut("b", "d");
        pass(5_000);
        assertThat(status(d).strong().relays()).isEqualTo(Map.of(a.id, c.id, b.id, c.id));
        writesAt(d);
    }

    @Test
    void linkThatWorksInOneDirectionIsAvoided() {
        cluster.cut.add("da");
        pass(4_000);
        writesAt(d);
    }

    @Test
    void anotherRelayTakesOver() {
        cluster.cut("a", "b");
        pass(4_000);
        cluster.isolate(status(b).strong().relays().get(a.id).name());
        pass(4_000);
        writesAt(b);
    }

    @Test
    void messagesOfTheLibraryAreRelayed() {
        cluster.cut("a", "b");
        pass(4_000);
        var message = Bytes.of("append");
        a.step(new Input.Relay(a.view.strong().group().orElseThrow(), b.id, message));
        cluster.deliverAll();
        assertThat(b.wanted).containsOnlyOnce(new Action.Relayed(a.id, message));
    }

    @Test
    void nodesThatDropTheProbesGiveNoRoute() {
        cluster.cut("a", "b");
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Strong
                                ? List.of()
                                : List.of(message);
        pass(4_000);
        assertThat(status(b).strong().relays()).isEmpty();
        assertThat(status(b).strong().reachable()).isEqualTo(2);
    }

    @Test
    void restartIsAdvisedOnlyWhenNoMajorityCanReturn() {
        cluster.isolate("b");
        cluster.isolate("c");
        pass(20_000);
        assertThat(status(a).strong().reachable()).isEqualTo(1);
        assertThat(status(a).strong().advice()).isEmpty();
        var _ = a.forgetByForce("b");
        pass(5_000);
        assertThat(status(a).strong().advice()).isEmpty();

        var _ = a.forgetByForce("c");
        pass(5_000);
        var advice =
                "no majority is left without the forgotten voters %s, %s: run minidote strong restart --force at one node"
                        .formatted(b.id, c.id);
        assertThat(status(a).strong().advice()).contains(advice);
        assertThat(a.notes).containsOnlyOnce("strong writes are refused: " + advice);
        assertThat(a.update(a.view.clock(), count("s:n")))
                .isEqualTo(new Response.NoQuorum("1 of 3 voters reachable; " + advice));

        assertThat(d.update(d.view.clock(), count("s:n")))
                .as("at a member that still reaches the leader")
                .isEqualTo(new Response.NoQuorum(advice));

        cluster.isolate("d");
        pass(5_000);
        assertThat(status(a).strong().advice().orElseThrow())
                .contains("bring back " + d.id + ", or stop them and run minidote strong restart");
    }

    /// After a start the library reports the voters from before its last change.
    @Test
    void outdatedVotersGiveNoAdviceAtFirst() {
        List.of("b", "c", "d").forEach(cluster::isolate);
        elect(a, a);
        pass(12_000);
        for (var name : List.of("b", "c", "d")) {
            var _ = a.forgetByForce(name);
        }
        pass(1_000);
        assertThat(a.view.membership().remaining()).containsExactly(a.id);
        var group = a.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(List.of(a.id, b.id));
        a.step(new Input.GroupChanged(new GroupStatus(group, 9, Optional.empty(), voters, false)));
        pass(3_000);
        assertThat(status(a).strong().advice()).isEmpty();
        pass(3_000);
        assertThat(status(a).strong().advice()).isPresent();
    }

    @Test
    void aLeaderThatIsNoCommittedVoterPushesNoEntryToItself() {
        elect(a, a, b, c);
        var group = a.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(List.of(b.id, c.id));
        a.step(new Input.GroupChanged(new GroupStatus(group, 9, Optional.of(a.id), voters, true)));
        var answer = send(a, "s:count");
        pass(500);

        assertThat(answer.get()).isEqualTo("1");
        assertThat(a.sent).doesNotContainKey("a");
    }

    /// Forgotten voters may still run, and would commit their own replacement.
    @Test
    void aForgottenMajorityKeepsItsSeatsUntilARestart() {
        elect(a, a, b, c);
        cluster.isolate("a");
        pass(12_000);
        var _ = a.forgetByForce("b");
        pass(500);
        assertThat(latestPlan(a).members()).doesNotContain(b.id);

        var _ = a.forgetByForce("c");
        pass(6_000);
        assertThat(latestPlan(a).members()).contains(b.id, c.id);
        assertThat(status(a).strong().advice().orElseThrow()).contains("strong restart");
    }

    private static GroupPlan latestPlan(Cluster.Machine at) {
        return at.wanted.reversed().stream()
                .filter(Action.Configure.class::isInstance)
                .findFirst()
                .flatMap(action -> ((Action.Configure) action).plan())
                .orElseThrow();
    }

    @Test
    void pendingVotersDecideTheQuorumAndTheAdvice() {
        cluster.isolate("b");
        pass(12_000);
        var group = a.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(List.of(a.id, b.id, c.id));
        var pending = new TreeSet<>(List.of(a.id, b.id));
        a.step(
                new Input.GroupChanged(
                        new GroupStatus(
                                group, 9, Optional.of(a.id), voters, true, false, pending)));
        assertThat(status(a).strong().hasQuorum()).isFalse();
        assertThat(send(a, "s:count").get()).isEqualTo("NoQuorum");

        var _ = a.forgetByForce("b");
        pass(6_000);
        assertThat(status(a).strong().advice().orElseThrow()).contains("forgotten voters b");
    }

    @Test
    void restartIsAdvisedWhenReachableVotersElectNoLeader() {
        var group = a.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(List.of(a.id));
        a.step(new Input.GroupChanged(new GroupStatus(group, 9, Optional.empty(), voters, false)));
        pass(10_000);
        assertThat(status(a).strong().advice()).isEmpty();
        pass(6_000);
        assertThat(status(a).strong().advice().orElseThrow())
                .contains("log/strong.raft", "strong restart");
        elect(a, a);
        assertThat(status(a).strong().advice()).isEmpty();
    }
}
