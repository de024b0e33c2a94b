package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.StepLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BriefFramesTest {

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(Bytes.of("b"), Bytes.of("set"), AddWinsSet.TYPE);

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f");

    private static void add(Cluster cluster, String name, String element) {
        cluster.machine(name)
                .update(
                        new Change<>(
                                SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element)))));
    }

    /// Six replicas that have all written and heard of it.
    private static Cluster busy() {
        var cluster = Cluster.running(NAMES.toArray(String[]::new));
        for (var name : NAMES) {
            add(cluster, name, "first of " + name);
            cluster.deliverAll();
        }
        cluster.settle();
        return cluster;
    }

    /// All that is sent from now on.
    private static List<PeerMessage> sent(Cluster cluster) {
        var sent = new ArrayList<PeerMessage>();
        cluster.fate =
                message -> {
                    sent.add(message.content());
                    return List.of(message);
                };
        return sent;
    }

    private static List<Cluster.Message> holdFromBToF(Cluster cluster) {
        var late = new ArrayList<Cluster.Message>();
        cluster.fate =
                message ->
                        (message.from() + message.to()).equals("bf") && late.add(message)
                                ? List.of()
                                : List.of(message);
        return late;
    }

    private static void assertConverged(Cluster cluster) {
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.clock()).isEqualTo(cluster.machine("a").view.clock());
            assertThat(machine.view.read(SET)).isEqualTo(cluster.machine("a").view.read(SET));
        }
        assertThat(cluster.malformed).isEmpty();
    }

    @Test
    void aPeerThatFollowsCloselyGetsBriefFrames() {
        var cluster = busy();
        for (var name : List.of("b", "c", "d")) {
            add(cluster, name, "of " + name);
            cluster.deliverAll();
        }
        var sent = sent(cluster);
        add(cluster, "a", "of a");
        cluster.deliverAll();
        assertThat(sent).filteredOn(PeerMessage.Brief.class::isInstance).hasSize(5);
        assertThat(sent).noneMatch(PeerMessage.Updates.class::isInstance);
        assertConverged(cluster);
    }

    /// f hears of what a did before it hears of what b did, which a had seen.
    @Test
    void whatFollowsSomethingStillOnItsWayWaits() {
        var cluster = busy();
        cluster.cut.add("bf");
        add(cluster, "b", "of b");
        cluster.deliverAll();
        add(cluster, "a", "of a");
        add(cluster, "a", "more of a");
        cluster.deliverAll();
        var a = cluster.machine("a");
        assertThat(cluster.machine("f").view.clock().get(a.id))
                .isEqualTo(a.view.clock().get(a.id) - 2);
        cluster.cut.clear();
        cluster.settle();
        assertConverged(cluster);
    }

    /// f has started again, and of b it remembers only the latest. What a does follows something
    /// before that.
    @Test
    void aFrameThatDependsOnForgottenClocksIsRequestedWhole() {
        var cluster = busy();
        add(cluster, "b", "one of b");
        cluster.settle();
        cluster.cut.add("ba");
        add(cluster, "b", "two of b");
        cluster.deliverAll();
        cluster.machine("f").step(new Input.Capture());
        cluster.machine("f").restart();
        var sent = sent(cluster);
        add(cluster, "a", "of a");
        cluster.deliverAll();
        var a = cluster.machine("a");
        assertThat(sent).contains(new PeerMessage.Pull(a.id, a.view.clock().get(a.id)));
        assertThat(cluster.machine("f").view.clock().get(a.id)).isEqualTo(a.view.clock().get(a.id));
        cluster.cut.clear();
        cluster.settle();
        assertConverged(cluster);
    }

    /// An update without new dependencies is sent whole, also behind a brief frame that waits. No
    /// time passes here, so a dropped frame would stay missing.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void unequalDelaysLoseNoFrame(int seed) {
        var cluster = busy();
        var random = new SplittableRandom(seed);
        var delayed = new HashMap<String, List<Cluster.Message>>();
        for (var isLast : List.of(false, true)) {
            cluster.fate =
                    message -> {
                        var link = message.from() + message.to();
                        delayed.computeIfAbsent(link, _ -> new ArrayList<>()).add(message);
                        return isLast || random.nextInt(3) == 0 ? delayed.remove(link) : List.of();
                    };
            for (var i = 0; i < (isLast ? NAMES.size() : 100); i++) {
                add(cluster, NAMES.get(isLast ? i : random.nextInt(NAMES.size())), "number " + i);
                cluster.deliverAll();
            }
        }
        assertConverged(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fewerFramesWaitWhileMemoryIsShort(boolean isShort) {
        var cluster = Cluster.running("a", "b", "c", "f");
        var f = cluster.machine("f");
        f.step(new Input.ShortOfMemory(isShort));
        cluster.cut.add("bf");
        add(cluster, "b", "of b");
        cluster.deliverAll();
        for (var i = 0; i < 28; i++) {
            add(cluster, i % 2 == 0 ? "a" : "c", "x".repeat(1_000_000));
            cluster.deliverAll();
        }
        assertThat(f.replica.waitingMemory() / 1_000_000).isEqualTo(isShort ? 22 : 28);

        cluster.cut.clear();
        cluster.settle();
        assertConverged(cluster);
        assertThat(f.replica.waitingMemory()).isZero();
    }

    /// Only the larger cluster sends brief frames.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingFramesAreDeliveredInSeveralSteps(boolean isLarge) {
        var cluster = isLarge ? busy() : Cluster.running("a", "b", "f");
        var late = holdFromBToF(cluster);
        for (var name : isLarge ? List.of("c", "d", "b") : List.of("b")) {
            add(cluster, name, "of " + name);
            cluster.deliverAll();
        }
        for (var i = 0; i < 40; i++) {
            add(cluster, "a", "number " + i);
            cluster.deliverAll();
        }
        cluster.limit =
                () ->
                        new StepLimit() {
                            private int left = 2;

                            @Override
                            public boolean admitsDelivery() {
                                return left-- > 0;
                            }
                        };
        var f = cluster.machine("f");
        assertThat(f.replica.waitingBytes() == 0).isEqualTo(isLarge);
        for (var message : late) {
            f.step(new Input.Received(message.envelope()));
        }
        var steps = 0;
        for (; f.replica.hasDeliverable() && steps < 40; steps++) {
            f.step();
        }
        assertThat(steps).isBetween(10, 20);
        assertConverged(cluster);
    }

    @Test
    void forgottenMemberLosesNoTransactionThatOnlyLackedTime() {
        var cluster = Cluster.running("a", "b", "f");
        cluster.limit =
                () ->
                        new StepLimit() {
                            @Override
                            public boolean admitsDelivery() {
                                return false;
                            }
                        };
        var late = holdFromBToF(cluster);
        for (var name : List.of("b", "a")) {
            add(cluster, name, "of " + name);
            cluster.deliverAll();
        }
        var f = cluster.machine("f");
        late.forEach(message -> f.step(new Input.Received(message.envelope())));
        assertThat(f.replica.hasDeliverable()).isTrue();

        var a = cluster.machine("a");
        cluster.fate = _ -> List.of();
        cluster.pass(10_000);
        assertThat(f.forgetByForce("a")).isEqualTo(new Response.Forgotten(a.id));
        assertThat(f.view.read(SET)).isEqualTo(a.view.read(SET));
    }
}
