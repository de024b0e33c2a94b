package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that are asked to leave at the same time take turns, and the last one stays.
class LeavingTogetherTest extends RemovalScenario {

    private static final Response LEFT = new Response.Left();

    private Cluster cluster = new Cluster();

    /// Each member has added an element, and has removed another one.
    private void start(String names) {
        cluster = Cluster.running(names.split(""));
        for (var machine : cluster.machines.values()) {
            machine.update(add("kept " + machine.id.name()), add("deleted"));
            machine.update(
                    new Change<>(
                            SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of("deleted")))));
        }
        cluster.settle();
    }

    private Machine at(String name) {
        return cluster.machine(name);
    }

    private void leave(String names) {
        names.chars().forEach(name -> leave(Character.toString(name), 9));
    }

    private void leave(String name, int seconds) {
        at(name).step(new Input.Leave(new Asked("leave"), cluster.now.plusSeconds(seconds)));
    }

    private void rebuild(String name) {
        at(name).step(new Input.Rebuild(new Asked("leave"), cluster.now.plusSeconds(9)));
    }

    private boolean hasAnnounced(String name) {
        return membership(at(name)).isForgotten(at(name).id);
    }

    private List<Machine> staying() {
        return cluster.machines.values().stream()
                .filter(machine -> !machine.answer("leave").equals(LEFT))
                .toList();
    }

    private void assertServesTheData(Machine machine) {
        assertThat(machine.startOver).isFalse();
        assertThat(machine.view.read(SET).value().stream().map(Bytes::text))
                .containsExactlyInAnyOrderElementsOf(
                        cluster.machines.keySet().stream().map(name -> "kept " + name).toList());
        assertThat(machine.update(increment(1))).isInstanceOf(Response.Updated.class);
    }

    private void assertIsTheOnlyMember(Machine machine) {
        assertThat(membership(machine).members()).containsExactly(machine.id);
        assertServesTheData(machine);
    }

    @ParameterizedTest
    @CsvSource({"abc, bc", "abc, ba", "abcde, ace", "abcde, edcb"})
    void allLeaveIfAnotherMemberStays(String members, String leavers) {
        start(members);
        leavers.chars().forEach(name -> at(Character.toString(name)).update(increment(1)));
        leave(leavers);
        cluster.settle();
        assertThat(staying()).hasSize(members.length() - leavers.length());
        for (var machine : staying()) {
            assertThat(membership(machine).members()).hasSameSizeAs(staying());
            assertThat(machine.value(COUNTER)).isEqualTo((long) leavers.length());
        }
        staying().forEach(this::assertServesTheData);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "abc", "abcde"})
    void theLastMemberStaysWithTheData(String members) {
        start(members);
        leave(members);
        cluster.settle();
        assertThat(staying()).hasSize(1);
        assertThat(refusal(staying().getFirst().answer("leave")))
                .matches("this replica stays: .* is the last member.*");
        assertIsTheOnlyMember(staying().getFirst());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLaterRequestStaysWhicheverMessagesHaveArrived(boolean isAnnounced) {
        start("ab");
        var before = at("a").view.clock();
        leave("b");
        runUntil(
                cluster,
                () -> isAnnounced ? hasAnnounced("b") : !at("a").view.clock().equals(before));
        leave("a");
        cluster.settle();
        assertThat(staying()).containsExactly(at("a"));
        assertIsTheOnlyMember(at("a"));
    }

    @Test
    void membersThatNeedTheStateOfEachOtherLeave() {
        start("abc");
        List.of("a", "b", "c").forEach(cluster::isolate);
        at("b").update(increment(1));
        at("c").update(increment(2));
        cluster.settle();
        cluster.pruneAll();
        leave("b", 19);
        leave("c", 19);
        cluster.cut.clear();
        cluster.settle();
        cluster.settle();
        assertThat(staying()).containsExactly(at("a"));
        assertThat(at("a").value(COUNTER)).isEqualTo(3L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebuildTakesItsTurnToo(boolean bothRebuild) {
        start("ab");
        rebuild("a");
        if (bothRebuild) {
            rebuild("b");
        } else {
            leave("b");
        }
        cluster.settle();
        assertThat(at("a").startOver).isTrue();
        assertThat(refusal(at("b").answer("leave"))).contains("is the last member");
        assertIsTheOnlyMember(at("b"));
    }

    @Test
    void theLastMemberAdmitsANodeThatHasAskedMeanwhile() {
        start("abc");
        cluster.wipe("c", 9);
        leave("a", 19);
        leave("b", 19);
        cluster.settle();
        cluster.settle();
        cluster.settle();
        assertThat(at("a").answer("leave")).isEqualTo(LEFT);
        assertThat(membership(at("c")).remaining()).containsExactly(at("b").id, at("c").id);
        assertServesTheData(at("c"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatIsRemovedMeanwhileDoesNotCountAsStaying(boolean isExpelled) {
        start("abc");
        cluster.cutOff("c");
        var id = new Asked("remove");
        at("b").step(
                        isExpelled
                                ? new Input.Expel(id, "c", false)
                                : new Input.Forget(id, "c", false));
        leave("ab");
        cluster.settle();
        assertThat(at("a").answer("leave")).isEqualTo(LEFT);
        assertThat(refusal(at("b").answer("leave"))).contains("is the last member");
        assertIsTheOnlyMember(at("b"));
    }

    @Test
    void aMemberThatHasCrashedBeforeItsTurnKeepsNoOtherWaiting() {
        start("ab");
        leave("ab");
        at("a").restart();
        cluster.settle();
        assertThat(at("b").answer("leave")).isEqualTo(LEFT);
        assertIsTheOnlyMember(at("a"));
    }

    @Test
    void theOtherMemberStaysIfTheFirstCrashesAfterItsAnnouncement() {
        start("ab");
        leave("ab");
        runUntil(cluster, () -> hasAnnounced("a"));
        cluster.isolate("a");
        at("a").restart();
        assertThat(at("a").startOver).isTrue();
        cluster.settle();
        assertThat(refusal(at("b").answer("leave"))).contains("this replica stays");
        assertServesTheData(at("b"));
    }

    @Test
    void aMemberWhoseTimeHasPassedKeepsNoOtherWaiting() {
        start("ab");
        cluster.isolate("a");
        leave("a", 1);
        cluster.settle();
        cluster.heal("a");
        cluster.settle();
        leave("b");
        cluster.settle();
        assertThat(staying()).containsExactly(at("a"));
    }

    @Test
    void theOnlyConfirmerOfALeavePassesItOnBeforeItsOwn() {
        start("abc");
        cluster.cut("a", "c");
        cluster.settle();
        leave("a", 29);
        leave("b", 29);
        cluster.fate =
                message ->
                        hasAnnounced("a")
                                        && message.content() instanceof PeerMessage.Updates updates
                                        && updates.origin().equals(at("a").id)
                                        && message.to().equals("c")
                                ? List.of()
                                : List.of(message);
        cluster.settle();
        assertThat(at("a").answer("leave")).isEqualTo(LEFT);
        assertThat(membership(at("c")).remains(at("a").id)).isTrue();
        assertThat(hasAnnounced("b")).isFalse();

        cluster.fate = List::of;
        cluster.settle();
        assertIsTheOnlyMember(at("c"));
    }

    @Test
    void theDataIsKeptIfNoMemberConfirmsTheAnnouncement() {
        start("ab");
        leave("a", 15);
        cluster.fate = message -> hasAnnounced("a") ? List.of() : List.of(message);
        cluster.settle();
        cluster.settle();
        assertThat(at("a").renew).isTrue();
        assertThat(refusal(at("a").answer("leave"))).contains("comes back as a new one");
        cluster.fate = List::of;
        at("a").restartAs(new ReplicaId("a", 8));
        cluster.settle();
        cluster.settle();
        assertThat(membership(at("b")).remaining()).containsExactly(at("a").id, at("b").id);
        cluster.machines.values().forEach(this::assertServesTheData);
    }
}
