package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Folds;
import io.minidote.membership.Member;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.store.Layout;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retired replicas leave next to nothing behind.
class RetiredReplicasTest extends RemovalScenario {

    private static final int RETIRED = 60;
    private static final int FIRST = 100;

    private static Cluster announcing(Release release) {
        var cluster = new Cluster("a", "b", "c");
        run(cluster, release, "a", "b", "c");
        return cluster;
    }

    private static void run(Cluster cluster, Release release, String... names) {
        for (var name : names) {
            cluster.releases.put(name, release);
            cluster.machine(name).restart();
        }
        cluster.settle();
    }

    /// The node c writes, loses its disk, and joins again.
    private static void replace(Cluster cluster, long incarnation) {
        var old = cluster.machine("c");
        old.update(increment(1));
        cluster.deliverAll();
        cluster.wipe("c", incarnation);
        for (var i = 0; !membership(cluster.machine("c")).retired().containsKey(old.id); i++) {
            assertThat(i).isLessThan(100);
            cluster.pass(1_000);
        }
    }

    private static long idleBytesPerSecond(Cluster cluster) {
        var bytes = new long[1];
        cluster.fate =
                message -> {
                    if (message.from().equals("a") && message.to().equals("b")) {
                        bytes[0] += message.bytes().length();
                    }
                    return List.of(message);
                };
        cluster.settle();
        return bytes[0] / 10;
    }

    private static Folds folds(Machine machine) {
        return Folds.of(machine.view.objects().get(Folds.KEY));
    }

    private static int reservedKeys(Machine machine) {
        return machine.view.objects().keys(Upgrade.BUCKET).size();
    }

    @Test
    void sixtyAddNothingToAnIdleLinkAndLittleToASnapshot() {
        var cluster = announcing(Release.ANNOUNCED);
        var a = cluster.machine("a");
        replace(cluster, FIRST);
        cluster.settle();
        var idle = idleBytesPerSecond(cluster);
        var reserved = reservedKeys(a);

        LongStream.range(1, RETIRED).forEach(i -> replace(cluster, FIRST + i));
        cluster.settle();
        cluster.machine("b").prune();
        cluster.machine("a").restart();
        cluster.settle();

        assertThat(idleBytesPerSecond(cluster)).isLessThanOrEqualTo(idle + 10);
        assertThat(a.ask(Input.Verify::new))
                .isInstanceOfSatisfying(
                        Response.Inspected.class,
                        answer -> {
                            var comparison = answer.status().comparison();
                            assertThat(comparison.latest().orElseThrow().differences()).isEmpty();
                            assertThat(comparison.sentBytes()).isLessThan(600);
                        });
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.read(COUNTER).totals().entries()).hasSize(1);
            var retired = membership(machine).retired().keySet();
            machine.step(new Input.Capture());
            assertThat(retired).hasSize(RETIRED);
            assertThat(machine.value(COUNTER)).isEqualTo((long) RETIRED);
            assertThat(reservedKeys(machine)).isEqualTo(reserved);
            assertThat(machine.saved.chains().keySet()).hasSize(3);
            assertThat(retired)
                    .allMatch(each ->
                            machine.saved.heads().get(each).after().equals(VectorClock.EMPTY));
            assertThat(status(machine).members().reversed())
                    .map(Member::replica)
                    .startsWith(
                            new ReplicaId("c", FIRST + RETIRED - 2),
                            new ReplicaId("c", FIRST + RETIRED - 3));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFoldedAndAnUnfoldedReplicaMergeTheirStates(boolean inPlace) {
        var cluster = new Cluster("a", "b", "c");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var hasRoom = new AtomicBoolean(true);
        cluster.layout = Layout.TINY.within(_ -> hasRoom.get());
        run(cluster, Release.ANNOUNCED, "a", "b", "c");
        cluster.machine("c").update(increment(100));
        cluster.settle();
        cluster.cutOff("c");
        // b gets the mark, but no report that a has it.
        cluster.fate =
                message ->
                        message.from().equals("a")
                                        && !folds(a).marks().isEmpty()
                                        && !(message.content() instanceof PeerMessage.Updates
                                                || message.content() instanceof PeerMessage.Brief)
                                ? List.of()
                                : List.of(message);
        forget(a, "c");
        runUntil(cluster, () -> a.view.read(COUNTER).totals().hasFolded());
        cluster.cut("a", "b");
        cluster.fate = List::of;
        a.update(increment(1));
        b.update(increment(10));
        a.prune();
        b.prune();
        cluster.deliverAll();
        b.wanted.clear();
        assertThat(b.view.read(COUNTER).totals().hasFolded()).isFalse();

        hasRoom.set(!inPlace);
        cluster.heal("a", "b");
        cluster.settle();
        cluster.settle();

        assertThat(b.wanted).anyMatch(Action.OpenState.class::isInstance);
        assertThat(a.replays.contains(false) || b.replays.contains(false)).isEqualTo(inPlace);
        for (var machine : List.of(a, b)) {
            assertThat(machine.value(COUNTER)).isEqualTo(111L);
            assertThat(machine.view.read(COUNTER).totals().hasFolded()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaWithEventsBeyondACutStartsOverWithoutMergingTheState(boolean inPlace) {
        var cluster = new Cluster("a", "b", "c");
        var a = cluster.machine("a");
        var hasRoom = new AtomicBoolean(true);
        cluster.layout = Layout.TINY.within(_ -> hasRoom.get());
        run(cluster, Release.ANNOUNCED, "a", "b", "c");
        cluster.machine("b").update(increment(100));
        cluster.settle();
        cluster.cutOff("a");
        cluster.machine("b").update(increment(10));
        forceOut(a, "b", "c");
        cluster.wipe("c", FIRST);
        cluster.settle();
        cluster.settle();
        a.prune();
        var c = cluster.machine("c");
        assertThat(a.view.read(COUNTER).totals().hasFolded()).isTrue();
        assertThat(c.value(COUNTER)).isEqualTo(110L);
        c.wanted.clear();

        // Only the state of a tells c that the cluster continues elsewhere.
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.YouAreForgotten
                                ? List.of()
                                : List.of(message);
        hasRoom.set(!inPlace);
        cluster.cut("b", "c");
        cluster.heal("a", "c");
        runUntil(cluster, () -> c.startOver);

        assertThat(c.wanted)
                .anyMatch(Action.OpenState.class::isInstance)
                .noneMatch(Action.Adopt.class::isInstance)
                .noneMatch(Action.MergeInPlace.class::isInstance);
        assertThat(c.value(COUNTER)).isEqualTo(110L);
    }

    @Test
    void digestsAreEqualBeforeAndAfterAStableMark() {
        var cluster = announcing(Release.ANNOUNCED);
        var a = cluster.machine("a");
        replace(cluster, FIRST);
        cluster.settle();

        var after = a.view;
        var before =
                a.published.stream()
                        .filter(view -> view.clock().equals(after.clock()))
                        .findFirst()
                        .orElseThrow();

        assertThat(before.objects().get(Upgrade.key(C)).exists()).isTrue();
        assertThat(after.objects().get(Upgrade.key(C)).exists()).isFalse();
        assertThat(Digest.of(before, after.stable())).isEqualTo(Digest.of(after, after.stable()));
    }
}
