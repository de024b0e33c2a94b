package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.FailoverSettings.BarrierMode;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.state.MemoryLimit;
import io.minidote.store.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Merges of states for which the memory has no room beside the data.
@Tag("slow")
class InPlaceMergeTest extends TransferScenario {
    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    /// Cuts the replicas apart. Each has memory for about 110 keys.
    private void begin(LongPredicate fits) {
        cluster.layout = Layout.TINY.within(fits);
        for (var name : List.of("a", "b")) {
            cluster.memory.put(name, new MemoryLimit(125_000, 10_000));
            cluster.machine(name).restart();
        }
        cluster.settle();
        cluster.cut("a", "b");
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> key(int number) {
        return new Key<>(BUCKET, Bytes.of(number), StringValue.TYPE);
    }

    private static void change(Machine machine, int from, int to, StringValue.Operation operation) {
        for (var i = from; i < to; i++) {
            assertThat(machine.update(new Change<>(key(i), operation)))
                    .isInstanceOf(Response.Updated.class);
        }
    }

    private static void write(Machine machine, int from, int to) {
        change(
                machine,
                from,
                to,
                new StringValue.Operation.Assign(Bytes.of(machine.id.name().repeat(1_000))));
    }

    private static void delete(Machine machine, int from, int to) {
        change(machine, from, to, new StringValue.Operation.Reset());
    }

    private void pass(int seconds) {
        for (var i = 0; i < 2 * seconds; i++) {
            cluster.pass(500);
        }
    }

    private void healFor(int seconds) {
        cluster.deliverAll();
        cluster.cut.clear();
        a.step(new Input.Connected("b"));
        b.step(new Input.Connected("a"));
        pass(seconds);
    }

    private void assertBothHave(int keys) {
        assertThat(b.view.clock()).isEqualTo(a.view.clock());
        assertThat(Digest.of(b.view, a.view.clock())).isEqualTo(Digest.of(a.view, a.view.clock()));
        for (var machine : List.of(a, b)) {
            assertThat(machine.view.objects().count(BUCKET).keys()).isEqualTo(keys);
            assertThat(machine.replica.status().memory().holdsBackPeers()).isFalse();
        }
    }

    @Test
    void aFullProcessFetchesAStateOnlyAfterALongLossOfUpdates() {
        begin(_ -> true);
        b.settings.eviction().setRoom(100_000);
        b.wanted.clear();
        write(a, 0, 10);
        cluster.fate = InPlaceMergeTest::withoutUpdates;

        healFor(7);
        assertThat(b.wanted).noneMatch(Action.OpenState.class::isInstance);
        pass(8);
        assertBothHave(10);
    }

    private static List<Cluster.Message> withoutUpdates(Cluster.Message message) {
        return message.content() instanceof PeerMessage.Updates
                        || message.content() instanceof PeerMessage.Brief
                ? List.of()
                : List.of(message);
    }

    @Test
    void aStateWithAllOwnUpdatesIsLoaded() {
        begin(_ -> false);
        write(a, 0, 90);
        a.prune();
        healFor(10);
        assertThat(b.replays).containsExactly(true);
        assertBothHave(90);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unsentWritesSurviveAndLostOnesAreListed(boolean hasLog) {
        begin(_ -> false);
        write(a, 0, 30);
        pass(1);
        write(b, 29, 60);
        b.prune();
        if (!hasLog) {
            a.prune();
        }
        cluster.fate = InPlaceMergeTest::withoutUpdates;
        healFor(10);
        assertThat(a.replays).containsExactly(hasLog);
        assertThat(a.view.objects().count(BUCKET).keys()).isEqualTo(60);
        assertThat(a.replica.status().lost().latest())
                .singleElement()
                .matches(lost -> lost.key().equals(key(29)));
        cluster.fate = List::of;
        pass(15);
        assertBothHave(60);
    }

    @Test
    void listenersLearnOfAWriteThatReachesTheDiskAfterThePauseHasBegun() {
        begin(_ -> false);
        write(a, 0, 30);
        write(b, 30, 60);
        b.prune();
        cluster.fate = InPlaceMergeTest::withoutUpdates;
        a.step(new Input.Notify(true));
        a.holdMerge = true;
        a.holdDisk = true;
        var _ = a.update(new Change<>(key(99), new StringValue.Operation.Assign(Bytes.of("x"))));
        healFor(10);
        a.holdDisk = false;
        a.persist();

        assertThat(a.paused).isPresent();
        assertThat(a.notices)
                .anyMatch(it ->
                        it instanceof KeyChange.Changed change
                                && change.key().equals(key(99).key()));
    }

    @Test
    void aMergeInPlaceCausesNoFurtherUpdate() {
        begin(_ -> false);
        write(a, 0, 90);
        write(b, 90, 91);
        a.prune();
        var own = b.view.clock().get(b.id);
        b.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(3)));

        healFor(10);

        assertThat(b.replays).hasSize(1);
        assertThat(b.view.clock().get(b.id)).isEqualTo(own);
    }

    @Test
    void aMergeBesideTheDataThatRunsOutOfRoomContinuesInPlace() {
        begin(bytes -> bytes < 1 << 20);
        write(a, 0, 30);
        write(b, 30, 60);
        a.prune();
        b.prune();
        healFor(15);
        assertThat(a.replays).hasSize(1);
        assertBothHave(60);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplayExceedsTheLimitOnlyAsTheLastWay(boolean fitsByKeys) {
        begin(_ -> false);
        cluster.fitsByKeys = fitsByKeys;
        write(a, 0, 95);
        delete(a, 0, 95);
        write(a, 100, 110);
        write(b, 100, 190);
        b.prune();
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Updates
                                ? List.of()
                                : List.of(message);
        healFor(10);
        assertThat(a.replays).containsExactly(!fitsByKeys);
        assertThat(a.view.objects().count(BUCKET).keys()).isEqualTo(90);
    }

    @Test
    void aStopDuringThePauseStillHandsTheUpdatesOver() {
        begin(_ -> false);
        write(a, 0, 30);
        write(b, 30, 31);
        a.prune();
        cluster.fate = InPlaceMergeTest::withoutUpdates;
        healFor(0);
        for (var i = 0; i < 100 && !b.replica.status().progress().contains("in place"); i++) {
            cluster.pass(100);
        }
        assertThat(b.replica.isReadable()).isFalse();

        b.step(new Input.Drain(new Cluster.Asked("stop"), Instant.MAX));
        pass(3);
        assertThat(b.answer("stop")).isEqualTo(Cluster.NOT_YET);
        cluster.fate = List::of;
        pass(10);

        assertThat(b.answer("stop")).isEqualTo(new Response.Acknowledged(1));
        assertThat(a.view.objects().count(BUCKET).keys()).isEqualTo(31);
        assertThat(b.replays).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPauseHasTheDrainOfAStop(boolean arrives) {
        begin(_ -> false);
        b.step(new Input.CatchUp(new FailoverSettings(Duration.ZERO, BarrierMode.OFF, false)));
        write(a, 0, 30);
        write(b, 30, 31);
        a.prune();
        cluster.fate = InPlaceMergeTest::withoutUpdates;
        healFor(0);
        for (var i = 0; i < 100 && b.replica.isReadable(); i++) {
            cluster.pass(100);
        }
        pass(2);
        assertThat(b.replays).isEmpty();
        assertThat(b.wanted).contains(new Action.HoldClients(true));

        if (arrives) {
            cluster.fate = List::of;
        }
        // After the merge, a state would bring the key.
        for (var i = 0; i < 40 && b.replays.isEmpty(); i++) {
            cluster.pass(100);
        }
        assertThat(b.replays).hasSize(1);
        assertThat(a.view.objects().count(BUCKET).keys()).isEqualTo(arrives ? 31 : 30);
        assertThat(b.wanted.stream().filter(Action.DrainExpired.class::isInstance))
                .hasSize(arrives ? 0 : 1);
    }

    @Test
    void twoMembersThatWaitForAMuteThirdDoNotPauseTogether() {
        var three = Cluster.running("a", "b", "c");
        three.layout = Layout.TINY.within(_ -> false);
        var both = List.of(three.machine("a"), three.machine("b"));
        both.forEach(Machine::restart);
        three.settle();
        three.cut("a", "b");
        three.cut("a", "c");
        three.cut("b", "c");
        for (var machine : both) {
            write(machine, 0, 3);
            machine.prune();
            machine.holdMerge = true;
            machine.step(
                    new Input.Connected("c"),
                    new Input.Connected(machine == both.getFirst() ? "b" : "a"));
        }
        mend(three);
        three.fate = message -> message.from().equals("c") ? List.of() : List.of(message);

        for (var i = 0; i < 90; i++) {
            three.pass(500);
        }

        assertThat(both).filteredOn(machine -> machine.paused.isPresent()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aMemberDoesNotPauseWhileTheOtherStillRefusesClientsAfterItsStart(String starting) {
        begin(_ -> false);
        for (var machine : List.of(a, b)) {
            write(machine, 0, 30);
            machine.prune();
        }
        cluster.machine(starting).restart();
        cluster.machine(starting)
                .step(
                        new Input.CheckIdentity(Duration.ofSeconds(3)),
                        new Input.CatchUp(FailoverSettings.USUAL));
        healFor(0);
        for (var i = 0; i < 600; i++) {
            cluster.pass(100);
            assertThat(List.of(a, b)).anyMatch(machine -> machine.replica.isReadable());
        }
        assertThat(a.replays).isNotEmpty();
        assertBothHave(30);
    }

    @Test
    void aMemberThatIsCutOffBeforeItsTurnDoesNotPause() {
        begin(_ -> false);
        write(a, 0, 30);
        write(b, 30, 60);
        for (var machine : List.of(a, b)) {
            machine.prune();
            machine.holdMerge = true;
        }
        healFor(20);
        var waiting = a.paused.isPresent() ? b : a;
        assertThat(waiting.notes).anyMatch(note -> note.contains("will pause"));
        cluster.cut("a", "b");
        pass(300);
        assertThat(waiting.replica.isReadable()).isTrue();
    }

    @Test
    void twoMembersPauseOneAfterTheOther() {
        begin(_ -> false);
        write(a, 0, 30);
        write(b, 30, 60);
        a.prune();
        b.prune();
        a.holdMerge = true;
        b.holdMerge = true;
        healFor(20);
        assertThat(List.of(a, b)).filteredOn(machine -> machine.paused.isPresent()).hasSize(1);
        var first = a.paused.isPresent() ? a : b;
        var second = a.paused.isPresent() ? b : a;
        write(second, 60, 61);
        second.holdMerge = false;
        first.holdMerge = false;
        first.mergeInPlace();
        pass(15);
        assertThat(second.replays).isNotEmpty();
        assertBothHave(61);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void updatesThatFitOnlyWithTheirRemovalsArriveAsAState(boolean hasRoom, boolean onBothSides) {
        begin(_ -> hasRoom);
        write(a, 0, 95);
        delete(a, 0, 95);
        if (onBothSides) {
            write(b, 100, 195);
            delete(b, 100, 195);
            write(a, 200, 250);
        }
        write(b, 300, 350);
        healFor(25);
        assertThat(a.replays.isEmpty() && b.replays.isEmpty()).isEqualTo(hasRoom);
        assertBothHave(onBothSides ? 100 : 50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tooMuchDataCostsOnePauseUntilSomeIsRemoved(boolean removesAtA) {
        begin(_ -> false);
        write(a, 0, 90);
        write(b, 100, 190);
        a.prune();
        b.prune();
        healFor(120);
        for (var machine : List.of(a, b)) {
            assertThat(machine.wanted).filteredOn(Action.MergeInPlace.class::isInstance).hasSize(1);
            assertThat(machine.view.objects().count(BUCKET).keys()).isEqualTo(90);
            assertThat(machine.replica.status().memory().holdsBackPeers()).isTrue();
            assertThat(machine.replica.status().progress()).contains("raise memory.max");
        }
        if (removesAtA) {
            delete(a, 0, 80);
        } else {
            delete(b, 100, 180);
        }
        pass(80);
        assertBothHave(100);
    }

    @Test
    void theSuccessorOfAMemberConsentsToThePause() {
        begin(_ -> false);
        write(a, 0, 30);
        a.prune();
        a.restartAs(new ReplicaId("a", 77));
        healFor(20);
        assertThat(b.replays).isNotEmpty();
    }

    /// The chunks of the set fit, but its elements as objects don't.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLackOfRoomWithinAnObjectIsNoDamage(boolean fitsInPlace) {
        LongPredicate onlyChunks = bytes -> bytes < 2 << 20;
        cluster.layout = Layout.TINY.within(onlyChunks);
        cluster.fitsInPlace = onlyChunks.or(_ -> fitsInPlace);
        b.restart();
        cluster.settle();
        cluster.cut("a", "b");
        var elements =
                IntStream.range(0, 6_000).mapToObj(i -> Bytes.of(i + "v".repeat(40))).toList();
        a.update(
                new Change<>(
                        new Key<>(BUCKET, BUCKET, GrowOnlySet.TYPE),
                        new GrowOnlySet.Operation.Add(elements)));
        a.prune();

        healFor(10);

        assertThat(b.notes).noneMatch(note -> note.contains("malformed"));
        if (fitsInPlace) {
            assertThat(b.replays).containsExactly(true);
            assertBothHave(1);
        } else {
            assertThat(b.replays).isEmpty();
            assertThat(b.replica.status().progress()).contains("raise memory.total");
        }
    }

    @Test
    void aRefusalLapsesWithItsDonor() {
        begin(_ -> false);
        write(a, 0, 90);
        write(b, 100, 190);
        a.prune();
        b.prune();
        healFor(20);
        assertThat(a.replica.status().memory().holdsBackPeers()).isTrue();

        cluster.wipe("b", 77);
        pass(60);

        assertThat(cluster.machine("b").view.objects().count(BUCKET).keys()).isEqualTo(90);
        assertThat(a.replica.status().memory().holdsBackPeers()).isFalse();
    }

    /// Only b is cut off, and only its memory is limited.
    private static Cluster threeWithSmallB() {
        var three = Cluster.running("a", "b", "c");
        three.layout = Layout.TINY.within(_ -> false);
        three.memory.put("b", new MemoryLimit(125_000, 10_000));
        three.machine("b").restart();
        three.settle();
        three.cut("a", "b");
        three.cut("b", "c");
        three.machine("b").step(new Input.Connected("a"), new Input.Connected("c"));
        return three;
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void aDonorThatCannotWriteItsStateIsPassedOver(String name) {
        var three = threeWithSmallB();
        write(three.machine("a"), 0, 95);
        delete(three.machine("a"), 0, 95);
        write(three.machine("b"), 100, 150);
        three.settle();
        var broken = three.machine(name);
        broken.holdFiles = true;
        mend(three);

        for (var i = 0; i < 60; i++) {
            three.pass(500);
            for (var number : List.copyOf(broken.transfers.outgoing.keySet())) {
                broken.step(new Input.SendFailed(number, "the disk is full"));
            }
        }

        assertThat(three.machine("b").view.clock()).isEqualTo(broken.view.clock());
        assertThat(three.machine("b").replays).hasSize(1);
    }

    /// The state of a has the updates of b, and that of c is smaller.
    @Test
    void eachDonorWithTooMuchDataCostsOnePause() {
        var three = threeWithSmallB();
        three.cut("a", "c");
        write(three.machine("b"), 100, 190);
        write(three.machine("a"), 0, 90);
        write(three.machine("c"), 200, 290);
        three.deliverAll();
        mend(three);
        three.cut("a", "c");
        three.fate =
                message -> message.to().equals("c") ? withoutUpdates(message) : List.of(message);

        for (var i = 0; i < 600; i++) {
            three.pass(500);
        }

        assertThat(
                        three.machine("b").wanted.stream()
                                .filter(Action.MergeInPlace.class::isInstance)
                                .count())
                .isEqualTo(2);
    }

    @Test
    void anUpdateWhoseElementsHaveNoRoomArrivesAsAState() {
        cluster.layout = Layout.TABLES.within(_ -> false);
        b.restart();
        cluster.settle();
        cluster.cut("a", "b");
        write(a, 0, 1);
        a.update(manyMembers(BUCKET));

        healFor(15);

        assertThat(b.notes)
                .filteredOn(note -> note.contains("no room for the elements"))
                .hasSize(1);
        assertThat(b.replays).hasSize(1);
        assertBothHave(2);
        a.restart(); // its own log is never refused
        assertBothHave(2);
    }

    @Test
    void onlyTheSecondShortageOfAnUpdateIsALackOfMemory() {
        cluster.layout = Layout.TABLES.within(_ -> false);
        b.restart();
        cluster.settle();
        b.replica.shortage().isRelieving = true;
        a.update(manyMembers(BUCKET));
        cluster.deliverAll();

        assertThat(b.notes).noneMatch(note -> note.contains("no room for the elements"));
        healFor(15);
        assertThat(b.notes).anyMatch(note -> note.contains("no room for the elements"));
        assertBothHave(1);
    }

    /// An update whose decoding asks for memory.
    static Change<?, ?, ?> manyMembers(Bytes key) {
        var elements = IntStream.range(0, 160_000).mapToObj(i -> Bytes.of(i)).toList();
        return new Change<>(
                new Key<>(BUCKET, key, AddWinsSet.TYPE), new AddWinsSet.Operation.Add(elements));
    }

    @Test
    void updatesOfAThirdMemberDoNotPostponeThatState() {
        var three = Cluster.running("a", "b", "c");
        three.layout = Layout.TABLES.within(_ -> false);
        var both = List.of(three.machine("b"), three.machine("c"));
        both.forEach(Machine::restart);
        three.introduce("a", "b", "c");
        three.settle();
        three.machine("a").update(manyMembers(BUCKET));

        for (var i = 0; i < 40; i++) {
            both.forEach(each -> each.update(increment(1)));
            three.pass(500);
        }

        assertThat(both)
                .allMatch(each ->
                        each.view.read(new Key<>(BUCKET, BUCKET, AddWinsSet.TYPE)).exists());
    }
}
