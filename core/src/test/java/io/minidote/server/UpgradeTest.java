package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// New effects wait until every member accepts them.
class UpgradeTest {

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> CART =
            new Key<>(Bytes.of("0"), Bytes.of("cart"), AddWinsSet.TYPE);

    /// A founded cluster of the earlier release.
    private static Cluster earlier(String... names) {
        var cluster = new Cluster(names);
        for (var name : names) {
            run(cluster, name, Release.LEVEL_SEVEN);
        }
        cluster.settle();
        return cluster;
    }

    private static void run(Cluster cluster, String name, Release release) {
        cluster.releases.put(name, release);
        cluster.machine(name).restart();
    }

    private static void upgrade(Cluster cluster, String... names) {
        for (var name : names) {
            run(cluster, name, Release.ANNOUNCED);
            cluster.settle();
        }
    }

    private static boolean isUpgraded(Cluster cluster, String name) {
        var seen = new boolean[1];
        cluster.machine(name)
                .update(
                        VectorClock.EMPTY,
                        writing -> {
                            seen[0] = writing.level() == Upgrade.LEVEL;
                            return new Intent.Outcome.Done("looked");
                        });
        return seen[0];
    }

    @Test
    void aClusterIsUpgradedWithItsLastMember() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a", "b");
        assertThat(isUpgraded(cluster, "a")).isFalse();
        assertThat(cluster.machine("b").view.level()).isEqualTo(7);

        upgrade(cluster, "c");
        for (var name : List.of("a", "b", "c")) {
            assertThat(isUpgraded(cluster, name)).as(name).isTrue();
            assertThat(cluster.machine(name).view.level()).as(name).isEqualTo(Upgrade.LEVEL);
        }
    }

    @Test
    void anAbsentMemberIsWaitedFor() {
        var cluster = earlier("a", "b", "c");
        cluster.isolate("c");
        upgrade(cluster, "a", "b", "c");
        assertThat(isUpgraded(cluster, "a")).isFalse();
        assertThat(isUpgraded(cluster, "c")).isFalse();

        cluster.heal("c");
        cluster.settle();
        assertThat(isUpgraded(cluster, "a")).isTrue();
        assertThat(isUpgraded(cluster, "c")).isTrue();
    }

    @Test
    void aMemberThatIsDowngradedInTimeIsWaitedFor() {
        var cluster = earlier("a", "b");
        upgrade(cluster, "a");
        run(cluster, "a", Release.LEVEL_SEVEN);
        cluster.settle();
        upgrade(cluster, "b");
        assertThat(isUpgraded(cluster, "b")).isFalse();

        upgrade(cluster, "a");
        assertThat(isUpgraded(cluster, "b")).isTrue();
    }

    @Test
    void aForgottenMemberIsWaitedForUntilItIsRetired() {
        var cluster = earlier("a", "b", "c");
        cluster.isolate("c");
        upgrade(cluster, "a", "b");
        cluster.cut("a", "b");
        cluster.machine("a").forgetByForce("c");
        assertThat(isUpgraded(cluster, "a")).isFalse();

        cluster.heal("a", "b");
        cluster.settle();
        assertThat(cluster.machine("a").view.membership().retired()).isNotEmpty();
        assertThat(isUpgraded(cluster, "a")).isTrue();
        assertThat(isUpgraded(cluster, "b")).isTrue();
    }

    /// At the same time a sees that all members accept, and b lets in one that does not.
    @Test
    void aJoinAtTheSameTimeIsNotMissed() {
        var cluster = earlier("a", "b", "c");
        cluster.isolate("c");
        cluster.machine("a").forgetByForce("c");
        cluster.settle();
        upgrade(cluster, "a");
        cluster.cut("a", "b");
        run(cluster, "b", Release.ANNOUNCED);
        cluster.wipe("c", 9);
        run(cluster, "c", Release.LEVEL_SEVEN);
        cluster.heal("b", "c");
        cluster.settle();
        assertThat(cluster.machine("b").view.membership().members())
                .contains(new ReplicaId("c", 9));

        cluster.heal("a", "b");
        cluster.heal("a", "c");
        cluster.settle();
        assertThat(isUpgraded(cluster, "a")).isFalse();
        assertThat(isUpgraded(cluster, "b")).isFalse();
    }

    @Test
    void aReplicaOfTheEarlierReleaseIsRefusedAfterwards() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a", "b", "c");
        cluster.wipe("c", 9);
        run(cluster, "c", Release.LEVEL_SEVEN);
        cluster.settle();
        assertThat(cluster.machine("c").notes).anyMatch(note -> note.contains("upgrade this node"));
        assertThat(cluster.machine("a").view.membership().members())
                .doesNotContain(new ReplicaId("c", 9));

        upgrade(cluster, "c");
        assertThat(cluster.machine("a").view.membership().members())
                .contains(new ReplicaId("c", 9));
        assertThat(isUpgraded(cluster, "a")).isTrue();
        assertThat(isUpgraded(cluster, "c")).isTrue();
    }

    @Test
    void aCompleteUpgradeStaysCompleteWhenAReplicaJoins() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a", "b", "c");
        cluster.machine("a").published.clear();
        cluster.machine("b").published.clear();
        cluster.wipe("c", 9);
        run(cluster, "c", Release.ANNOUNCED);
        cluster.settle();
        assertThat(cluster.machine("a").published)
                .isNotEmpty()
                .allMatch(view -> view.level() == Upgrade.LEVEL);
        assertThat(cluster.machine("b").published)
                .isNotEmpty()
                .allMatch(view -> view.level() == Upgrade.LEVEL);
        assertThat(isUpgraded(cluster, "c")).isTrue();
    }

    @Test
    void aStateTransferBringsTheAnnouncements() {
        var cluster = earlier("a", "b", "c");
        cluster.isolate("c");
        upgrade(cluster, "a", "b");
        cluster.pruneAll();
        run(cluster, "c", Release.ANNOUNCED);
        cluster.heal("c");
        cluster.settle();
        assertThat(isUpgraded(cluster, "c")).isTrue();
    }

    @Test
    void aNewClusterIsUpgradedBeforeItsFirstUpdate() {
        var cluster = new Cluster("a");
        run(cluster, "a", Release.ANNOUNCED);
        cluster.settle();
        assertThat(cluster.machine("a").published)
                .filteredOn(view -> !view.membership().members().isEmpty())
                .isNotEmpty()
                .allMatch(view -> view.level() == Upgrade.LEVEL);
    }

    @Test
    void clientsCannotAnnounceAnything() {
        var cluster = earlier("a", "b");
        upgrade(cluster, "a");
        var key = Upgrade.key(cluster.machine("b").id);
        var add = new GrowOnlySet.Operation.Add(List.of(Bytes.of("requires 1")));
        assertThat(cluster.machine("a").update(new Change<>(key, add)))
                .isInstanceOf(Response.Refused.class);
    }

    @Test
    void announcementsWeighNothing() {
        var cluster = earlier("a");
        upgrade(cluster, "a");
        var inspected = cluster.machine("a").ask(Input.Inspect::new);
        assertThat(((Response.Inspected) inspected).status().memory().used()).isZero();
        assertThat(
                        cluster.machine("a")
                                .update(
                                        new Change<>(
                                                CART,
                                                new AddWinsSet.Operation.Add(
                                                        List.of(Bytes.of("milk"))))))
                .isInstanceOf(Response.Updated.class);
    }

    private static List<Integer> levels(Cluster cluster) {
        return Stream.of("a", "b", "c").map(name -> cluster.machine(name).view.level()).toList();
    }

    @Test
    void aMemberThatGoesBackHoldsTheLevel() {
        var cluster = earlier("a", "b", "c");
        cluster.machine("b").published.clear();
        upgrade(cluster, "a");
        run(cluster, "a", Release.LEVEL_SEVEN);
        upgrade(cluster, "b", "c");
        assertThat(cluster.machine("b").published).extracting(View::level).containsOnly(7);
        upgrade(cluster, "a");
        assertThat(levels(cluster)).containsOnly(Upgrade.LEVEL);
    }

    @Test
    void aMemberThatHasGoneBackUnderAHoldGetsNoNewMessage() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a");
        cluster.machine("a").ask(id -> new Input.ChangeLevelHold(id, true));
        upgrade(cluster, "b", "c");
        run(cluster, "b", Release.LEVEL_SEVEN);
        var sent = new ArrayList<PeerMessage>();
        cluster.fate =
                message -> {
                    if (message.to().equals("b")) {
                        sent.add(message.content());
                    }
                    return List.of(message);
                };
        cluster.introduce("a", "b");
        cluster.machine("a").update(RemovalScenario.increment(1));
        cluster.settle();

        assertThat(levels(cluster)).containsOnly(7);
        assertThat(sent).noneMatch(PeerMessage.LastRuns.class::isInstance);
        assertThat(sent)
                .filteredOn(PeerMessage.Updates.class::isInstance)
                .isNotEmpty()
                .allMatch(it -> ((PeerMessage.Updates) it).run() == PeerMessage.NO_RUN);
    }

    @Test
    void theEarlierReleaseJoinsUntilTheNewLevelIsRequired() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a");
        cluster.wipe("c", 9);
        run(cluster, "c", Release.LEVEL_SEVEN);
        cluster.settle();
        assertThat(cluster.machine("a").view.membership().members())
                .contains(new ReplicaId("c", 9));
        assertThat(levels(cluster)).containsOnly(7);
        upgrade(cluster, "b", "c");
        cluster.wipe("c", 10);
        run(cluster, "c", Release.LEVEL_SEVEN);
        cluster.settle();
        assertThat(cluster.machine("c").notes).anyMatch(note -> note.contains("upgrade this node"));
        upgrade(cluster, "c");
        assertThat(levels(cluster)).containsOnly(Upgrade.LEVEL);
    }

    private static void upgradeWithHold(Cluster cluster, String name) {
        cluster.machine(name).atStart = List.of(new Input.WantLevelHold(true));
        upgrade(cluster, name);
        cluster.machine(name).atStart = List.of();
    }

    private static void hold(Cluster cluster, String name, boolean holds) {
        assertThat(cluster.machine(name).ask(id -> new Input.ChangeLevelHold(id, holds)))
                .isInstanceOf(Response.Inspected.class);
        cluster.settle();
    }

    @Test
    void aHoldOutlastsRestartsAndTheMemberThatMadeIt() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a", "b");
        upgradeWithHold(cluster, "c");
        upgrade(cluster, "a", "b", "c");
        cluster.wipe("c", 9);
        cluster.settle();
        assertThat(cluster.machine("a").view.membership().members())
                .contains(new ReplicaId("c", 9));
        assertThat(levels(cluster)).containsOnly(7);

        cluster.wipe("c", 10);
        run(cluster, "c", Release.LEVEL_SEVEN);
        cluster.settle();
        assertThat(cluster.machine("a").view.membership().members())
                .contains(new ReplicaId("c", 10));

        upgrade(cluster, "c");
        hold(cluster, "b", false);
        assertThat(levels(cluster)).containsOnly(Upgrade.LEVEL);
    }

    @Test
    void aReleaseWaitsForAMemberThatWentBack() {
        var cluster = earlier("a", "b", "c");
        upgrade(cluster, "a");
        hold(cluster, "a", true);
        upgrade(cluster, "b", "c");
        run(cluster, "c", Release.LEVEL_SEVEN);
        hold(cluster, "a", false);
        assertThat(levels(cluster)).containsOnly(7);
        upgrade(cluster, "c");
        assertThat(levels(cluster)).containsOnly(Upgrade.LEVEL);
    }

    @Test
    void aHoldWinsOverAConcurrentRelease() {
        var cluster = earlier("a", "b", "c");
        upgradeWithHold(cluster, "a");
        upgrade(cluster, "b");
        cluster.isolate("a");
        hold(cluster, "a", false);
        hold(cluster, "b", true);
        cluster.heal("a");
        upgrade(cluster, "c");
        assertThat(levels(cluster)).containsOnly(7);
    }

    @Test
    void aRefusalNamesTheHold() {
        var cluster = earlier("a", "b");
        upgrade(cluster, "a");
        upgradeWithHold(cluster, "b");
        assertThat(
                        cluster.machine("a")
                                .update(
                                        VectorClock.EMPTY,
                                        writing ->
                                                new Intent.Outcome.Refused(
                                                        writing.levelRefusal("too early")))
                                .toString())
                .contains("level 7 is held", "release-level");
    }

    @Test
    void aNewClusterIsHeldAtTheLevelOfItsRelease() {
        var cluster = new Cluster("a");
        upgradeWithHold(cluster, "a");
        var view = cluster.machine("a").view;
        assertThat(view.level()).isEqualTo(Upgrade.LEVEL);
        assertThat(Upgrade.of(view.membership(), view::read).hold().level())
                .hasValue(Upgrade.LEVEL);
    }
}
