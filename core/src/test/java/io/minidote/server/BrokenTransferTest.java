package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.replica.Action;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Message;
import io.minidote.state.Digest;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Transfers survive lost, repeated and altered chunks, and restarts of both sides.
class BrokenTransferTest extends TransferScenario {

    @Test
    void lostChunksAreAskedForAgain() {
        var cluster = behind();
        var random = new Random(1);
        cluster.fate = message -> random.nextInt(100) < 30 ? List.of() : List.of(message);
        heal(cluster);
        cluster.fate = List::of;
        cluster.settle();
        assertConverged(cluster);
    }

    @Test
    void repeatedAndOvertakenChunksAreTakenOnceAndInOrder() {
        var cluster = behind();
        var random = new Random(2);
        var late = new ArrayList<Message>();
        cluster.fate =
                message -> {
                    var now = new ArrayList<Message>();
                    (random.nextBoolean() ? late : now).add(message);
                    if (random.nextInt(4) == 0) {
                        now.add(message);
                        now.addAll(late.reversed());
                        late.clear();
                    }
                    return now;
                };
        heal(cluster);
        cluster.fate = List::of;
        cluster.settle();
        assertConverged(cluster);
    }

    /// On a slow link, an announcement overtakes the chunks that are still queued.
    @Test
    void chunksOfAnEarlierTransferDoNotEndTheAnnouncedOne() {
        var cluster = behind();
        var a = cluster.machine("a");
        cluster.fate =
                message -> {
                    if (!(message.content() instanceof PeerMessage.State state)) {
                        return List.of(message);
                    }
                    var earlier =
                            new PeerMessage.State(
                                    state.transfer() - 1_000, state.index(), state.chunk());
                    var bytes = PeerCodec.write(new Envelope(a.id, 0xC1, earlier));
                    return List.of(new Message("a", "b", bytes), message);
                };
        heal(cluster);
        assertThat(cluster.machine("b").notes).noneMatch(note -> note.contains("has ended"));
        assertConverged(cluster);
    }

    @Test
    void alteredChunksAreNotTaken() {
        var cluster = behind();
        var random = new Random(3);
        cluster.fate =
                message -> {
                    if (!isChunk(message) || random.nextInt(10) > 0) {
                        return List.of(message);
                    }
                    var bytes = message.bytes().toArray();
                    bytes[bytes.length - 1 - random.nextInt(30)] ^= 0x10;
                    return List.of(new Message(message.from(), message.to(), Bytes.owning(bytes)));
                };
        heal(cluster);
        cluster.settle();
        assertThat(cluster.malformed).isNotEmpty();
        cluster.malformed.clear();
        assertConverged(cluster);
    }

    @Test
    void aStateThatContradictsItselfIsNotTaken() {
        var cluster = behind();
        var view = cluster.machine("a").view;
        var lie = new SavedState(1, view, Collections.emptyNavigableMap(), HybridTime.ZERO);
        replaceStates(cluster, lie);
        heal(cluster);
        assertThat(cluster.machine("b").notes)
                .contains("the state of a#1 contradicts itself and is not taken");
        cluster.fate = List::of;
        cluster.settle();
        assertConverged(cluster);
    }

    /// Lets b get this state whenever it fetches that of a.
    private static void replaceStates(Cluster cluster, SavedState other) {
        var a = cluster.machine("a");
        var chunks = StatesInMemory.pieces(other, 1 << 20);
        cluster.fate =
                message -> {
                    if (!(message.content() instanceof PeerMessage.State state)) {
                        return List.of(message);
                    }
                    return chunks.stream()
                            .map(chunk ->
                                    new PeerMessage.State(
                                            state.transfer(), chunks.indexOf(chunk), chunk))
                            .map(told -> PeerCodec.write(new Envelope(a.id, 0xC1, told)))
                            .map(told -> new Message("a", "b", told))
                            .toList();
                };
    }

    @Test
    void aStateThatDoesNotMatchIsFetchedAgainAfterGrowingPauses() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        cluster.isolate("c");
        c.update(add("cut off"));
        c.prune();
        cluster.settle();
        a.forgetByForce("c");
        cluster.settle();
        cluster.cut("a", "b");
        a.update(add("of a"));
        a.prune();

        replaceStates(cluster, c.saved);
        mend(cluster);
        for (var i = 0; i < 600; i++) {
            cluster.pass(100);
        }
        assertThat(cluster.machine("b").notes)
                .filteredOn(note -> note.contains("does not match the members"))
                .hasSizeBetween(4, 8);
        cluster.fate = List::of;
        for (var i = 0; i < 320; i++) {
            cluster.pass(100);
        }
        assertThat(cluster.machine("b").view.clock()).isEqualTo(a.view.clock());
    }

    @Test
    void aStateThatDoesNotFitIsNotTakenAndThatIsSaid() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.memory.put("b", new MemoryLimit(4_000, 1_000));
        cluster.wipe("b", 77);
        var asked = new AtomicInteger();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.AskForState(var number, _)
                            && number == 0) {
                        asked.incrementAndGet();
                    }
                    return List.of(message);
                };
        cluster.settle();
        var b = cluster.machine("b");
        assertThat(adopted(b)).isFalse();
        assertThat(b.update(increment(1)))
                .isInstanceOfSatisfying(
                        Response.Loading.class,
                        loading ->
                                assertThat(loading.progress())
                                        .contains(
                                                "the state of a#1 does not fit: it weighs more than memory.max and memory.reserve here (4000 + 1000 bytes)"));
        assertThat(b.notes).anyMatch(note -> note.endsWith("raise memory.max"));
        asked.set(0);
        cluster.pass(60_000);
        assertThat(asked).as("how often it is tried in a minute").hasValueBetween(1, 4);

        cluster.memory.put("b", new MemoryLimit(1 << 20, 1 << 10));
        b.restart();
        cluster.settle();
        assertConverged(cluster);
    }

    /// A donor that means no good sends one object, or many, that never end.
    @Test
    void aStateWithoutEndIsGivenUp() {
        var cluster = Cluster.running("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.memory.put("b", new MemoryLimit(90_000, 10_000));
        cluster.wipe("b", 77);
        var a = cluster.machine("a");
        var piece = new StateChunk(StateChunk.End.NOTHING, 1, Bytes.of("x".repeat(1000)));
        var sent = new AtomicInteger();
        cluster.fate =
                message -> {
                    if (!(message.content() instanceof PeerMessage.State(var number, var index, _))
                            || sent.incrementAndGet() > 10_000) {
                        return List.of(message);
                    }
                    var endless = new PeerMessage.State(number, index, piece);
                    return List.of(
                            new Message(
                                    "a", "b", PeerCodec.write(new Envelope(a.id, 0xC1, endless))));
                };
        cluster.chunkBytes = 1;
        cluster.settle();
        assertThat(sent).hasValueBetween(80, 200);
        assertThat(cluster.machine("b").notes)
                .anyMatch(note -> note.contains("the state of a#1 does not fit"));
    }

    /// The new state is not the old one, though it has the same clock: what was sent of the old one
    /// must not be gone on with.
    @Test
    void aDonorThatWasRestartedBeginsAnew() {
        var cluster = behind();
        var a = cluster.machine("a");
        var numbers = new TreeSet<Long>();
        after(cluster, 20, () -> cluster.cut("a", "b"));
        mend(cluster);
        cluster.pass(100);
        a.wanted.forEach(action -> {
            if (action instanceof Action.ReadState read) {
                numbers.add(read.transfer());
            }
        });
        a.restart();
        heal(cluster);
        a.wanted.forEach(action -> {
            if (action instanceof Action.ReadState read) {
                numbers.add(read.transfer());
            }
        });
        assertThat(numbers).hasSizeGreaterThan(1);
        assertThat(adopted(cluster.machine("b"))).isTrue();
        assertConverged(cluster);
    }

    @Test
    void whenADonorFallsSilentAnotherIsAsked() {
        var cluster = Cluster.running("a", "b", "c");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.pruneAll();
        cluster.chunkBytes = 100;
        cluster.wipe("c", 77);
        var donors = new TreeSet<String>();
        after(
                cluster,
                20,
                () -> {
                    var action =
                            (Action.Send)
                                    cluster.machine("c").wanted.stream()
                                            .filter(BrokenTransferTest::asksForState)
                                            .findFirst()
                                            .orElseThrow();
                    donors.add(action.peer());
                    cluster.cut(action.peer(), "c");
                });
        cluster.settle();
        assertThat(donors).hasSize(1);
        assertThat(cluster.machine("c").update(increment(1))).isInstanceOf(Response.Updated.class);
        mend(cluster);
        cluster.settle();
        assertConverged(cluster);
    }

    @Test
    void malformedStatesAreRequestedEverMoreRarely() {
        var cluster = behind();
        var piece = new StateChunk(StateChunk.End.STATE, 100, Bytes.of("no header"));
        cluster.fate =
                message -> {
                    if (!(message.content()
                            instanceof PeerMessage.State(var number, var index, _))) {
                        return List.of(message);
                    }
                    var malformed =
                            new Envelope(
                                    cluster.machine("a").id,
                                    0xC1,
                                    new PeerMessage.State(number, index, piece));
                    return List.of(new Message("a", "b", PeerCodec.write(malformed)));
                };
        heal(cluster);
        cluster.settle();
        assertThat(cluster.machine("b").notes)
                .filteredOn(note -> note.contains("its chunk 0 is malformed"))
                .hasSizeBetween(3, 6);
    }

    private static boolean asksForState(Action action) {
        return action instanceof Action.Send(_, var envelope)
                && envelope.message() instanceof PeerMessage.AskForState;
    }

    @Test
    void aReceiverThatWasRestartedMidwayShowsNothingOfTheState() {
        var cluster = behind();
        var b = cluster.machine("b");
        var before = b.view;
        after(cluster, 20, () -> cluster.cut("a", "b"));
        mend(cluster);
        cluster.pass(100);
        b.restart();
        assertSameContent(b.view, before);
        heal(cluster);
        assertConverged(cluster);
    }

    @Test
    void whatWasTakenOverSurvivesARestart() {
        var cluster = behind();
        heal(cluster);
        var b = cluster.machine("b");
        b.update(increment(1));
        var before = b.view;
        cluster.cut("a", "b");
        b.restart();
        assertThat(b.view.clock()).isEqualTo(before.clock());
        assertThat(Digest.of(b.view, VectorClock.EMPTY))
                .isEqualTo(Digest.of(before, VectorClock.EMPTY));
        heal(cluster);
        assertConverged(cluster);
    }
}
