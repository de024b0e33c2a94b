package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Findings;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.comparison.HashJob;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.WatchLimits;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ComparisonTest extends TransferScenario {
    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");

    ComparisonTest() {
        fill(a, "k");
        a.update(increment(1));
        cluster.settle();
    }

    private static Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> key(int number) {
        return new Key<>(BUCKET, Bytes.of("k" + number), AddWinsSet.TYPE);
    }

    private static KeyName name(Key<?, ?, ?> key) {
        return new KeyName(key.bucket(), key.key());
    }

    static SavedState altered(SavedState saved, Consumer<ObjectsBuilder> change) {
        var view = saved.view();
        var objects = view.objects().builder();
        change.accept(objects);
        return new SavedState(
                saved.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        objects.build(),
                        view.membership(),
                        view.answers()),
                saved.heads(),
                saved.time());
    }

    /// Starts a replica again from a snapshot with other objects.
    private void alter(Machine machine, Consumer<ObjectsBuilder> change) {
        machine.step(new Input.Capture());
        machine.saved = altered(machine.saved, change);
        machine.restart();
        cluster.settle();
    }

    private void alter(Machine machine, int number) {
        alter(machine, objects -> objects.put(key(number), objects.get(key(0))));
    }

    private Response verify(Machine machine, Runnable meanwhile) {
        var id = new Asked("verify");
        machine.step(new Input.Verify(id));
        for (var i = 0; i < 10_000 && !machine.replies.containsKey(id); i++) {
            meanwhile.run();
        }
        cluster.deliverAll();
        return machine.replies.remove(id);
    }

    private Findings verify(Machine machine) {
        return findings(verify(machine, () -> cluster.pass(100)));
    }

    private static Findings findings(Response response) {
        assertThat(response).isInstanceOf(Response.Inspected.class);
        return ((Response.Inspected) response).status().comparison().latest().orElseThrow();
    }

    private static Set<ReplicaId> contradicted(Machine at) {
        return status(at).comparison().contradicted();
    }

    private void incrementEverywhere() {
        cluster.machines.values().forEach(machine -> machine.update(increment(1)));
        cluster.tickAll(1);
        cluster.deliver(5);
    }

    @Test
    void eachKeyIsComparedOnceInManySlices() {
        a.step(new Input.Compare(new ComparisonSettings(Duration.ZERO, 1_000, 1, 0)));
        var findings = verify(a);
        assertThat(findings.keys()).isEqualTo(201);
        assertThat(findings.differences()).isEmpty();
        assertThat(status(c).comparison().latest()).contains(findings);
    }

    @Test
    void theBackgroundHashesAChangingLargeKeyOnceAndInSteps() {
        var elements = IntStream.range(0, 5_000).mapToObj(i -> Bytes.of("element " + i)).toList();
        a.update(new Change<>(SET, new AddWinsSet.Operation.Add(elements)));
        cluster.settle();
        var weight = a.view.objects().weight();
        a.step(
                new Input.Compare(
                        new ComparisonSettings(Duration.ofSeconds(1), weight / 3, weight / 16, 0)));
        for (var i = 0; i < 100 && status(a).comparison().latest().isEmpty(); i++) {
            a.update(add("more " + i));
            cluster.pass(1_000);
        }
        assertThat(jobs(b)).hasSizeGreaterThanOrEqualTo(4).noneMatch(HashJob::isUrgent);
        assertThat(jobs(b)).filteredOn(ComparisonTest::hasStepsInsideAKey).hasSize(1);

        b.wanted.clear();
        verify(a);
        assertThat(jobs(b)).map(HashJob::isUrgent).containsExactly(false, true, true, true);
    }

    @Test
    void theBackgroundFollowsTheChangesButNeverStops() {
        var weight = a.view.objects().weight();
        a.step(
                new Input.Compare(
                        new ComparisonSettings(
                                Duration.ofSeconds(40), weight / 15, weight / 16, 0, weight / 64)));
        IntStream.range(0, 65).forEach(_ -> cluster.pass(1_000));
        assertThat(jobs(b)).hasSize(2);

        for (var i = 0; i < 40; i++) {
            a.update(add("more " + i));
            cluster.pass(250);
        }
        assertThat(jobs(b)).hasSizeBetween(8, 13);

        b.wanted.clear();
        a.holdFiles = true;
        var asks =
                new Envelope(
                        c.id, a.view.membership().cluster(), new PeerMessage.AskForState(0, 0));
        a.step(new Input.Received(asks));
        for (var i = 0; i < 20; i++) {
            a.update(add("during a transfer " + i));
            cluster.pass(250);
        }
        assertThat(jobs(b)).isEmpty();
    }

    private static List<HashJob> jobs(Machine machine) {
        return machine.wanted.stream()
                .filter(Action.Hash.class::isInstance)
                .map(action -> ((Action.Hash) action).job())
                .toList();
    }

    private static boolean hasStepsInsideAKey(HashJob job) {
        var steps = new AtomicInteger();
        job.run(steps::incrementAndGet);
        return steps.get() > 100; // a slice has about 50 keys
    }

    @Test
    void changedMissingAndAdditionalKeysAreNamedWhileClientsWrite() {
        alter(
                c,
                objects -> {
                    objects.put(key(1), objects.get(key(0)));
                    objects.put(key(2), AddWinsSet.TYPE.empty());
                    objects.put(key(1_000), objects.get(key(0)));
                });
        var findings = findings(verify(c, this::incrementEverywhere));
        assertThat(findings.differences())
                .containsOnlyKeys(name(key(1)), name(key(2)), name(key(1_000)));
        assertThat(findings.skipped()).isEqualTo(1);
        assertThat(contradicted(a)).containsExactly(c.id);
    }

    @Test
    void aKeyThatChangesDuringOneRoundIsComparedInTheNext() {
        alter(c, 1);
        cluster.cut("a", "b");
        b.update(new Change<>(key(1), new AddWinsSet.Operation.Add(List.of(Bytes.of("y")))));
        mend(cluster);
        var findings = verify(a);
        assertThat(findings.differences()).containsOnlyKeys(name(key(1)));
        assertThat(findings.keys()).isEqualTo(201);
    }

    @Test
    void oneOfManyKeysIsFoundWithFewBytes() {
        a.update(
                IntStream.range(200, 10_000)
                        .mapToObj(i ->
                                new Change<>(
                                        key(i), new AddWinsSet.Operation.Add(List.of(Bytes.of(i)))))
                        .toArray(Change<?, ?, ?>[]::new));
        cluster.settle();
        alter(c, 7_777);
        assertThat(verify(a).differences()).containsOnlyKeys(name(key(7_777)));
        assertThat(status(b).comparison().sentBytes()).isBetween(1_000L, 4_000L);
    }

    @Test
    void theBackgroundFindsADifferenceEvenIfTheFirstMemberBeginsNoComparison() {
        alter(a, 1);
        b.step(new Input.Compare(ComparisonSettings.usual(Duration.ofSeconds(5))));
        IntStream.range(0, 3).forEach(_ -> cluster.settle());
        assertThat(contradicted(a)).containsExactly(a.id);
    }

    @Test
    void withoutAMajorityNoMemberIsContradicted() {
        alter(b, 1);
        cluster.cutOff("c");
        var findings = verify(a);
        assertThat(findings.members()).containsExactly(a.id, b.id);
        assertThat(findings.differences()).containsOnlyKeys(name(key(1)));
        assertThat(contradicted(b)).isEmpty();
    }

    @Test
    void ifAllMembersAreDamagedAllServeOn() {
        alter(a, 1);
        alter(b, 2);
        alter(c, 3);
        assertThat(verify(a).differences()).hasSize(3);
        assertThat(contradicted(a)).isEmpty();
    }

    @Test
    @SuppressWarnings({
        "unchecked",
        "rawtypes"
    }) // a state of another type stands for damaged memory
    void aValueThatCannotBeReadIsADifference() {
        c.step(new Input.Capture());
        c.replica =
                new Replica(
                        c.id,
                        c.settings,
                        altered(
                                c.saved,
                                objects -> objects.put((Key) key(1), objects.get(COUNTER))));
        cluster.settle();
        assertThat(verify(a).differences()).containsOnlyKeys(name(key(1)));
    }

    @Test
    void aHistoryThatIsTooShortFailsTheComparison() {
        cluster.watches = new WatchLimits(0, 0);
        for (var machine : cluster.machines.values()) {
            machine.restart();
            machine.step(new Input.Compare(new ComparisonSettings(Duration.ZERO, 1 << 20, 1, 0)));
        }
        cluster.settle();
        var response =
                verify(
                        a,
                        () -> {
                            b.update(increment(1));
                            cluster.pass(250);
                        });
        assertThat(response).asString().contains("limit.watch-history");
    }

    @Test
    void manyDifferencesAreCutShort() {
        alter(
                c,
                objects ->
                        IntStream.range(0, 200)
                                .forEach(i -> objects.put(key(i), AddWinsSet.TYPE.empty())));
        var findings = verify(a);
        assertThat(findings.differences()).hasSize(100);
        assertThat(findings.hasMore()).isTrue();
    }

    @Test
    void aDifferenceStaysUntilItsKeyIsComparedAgain() {
        alter(
                c,
                objects ->
                        objects.put(
                                new Key<>(BUCKET, COUNTER.key(), AddWinsSet.TYPE),
                                objects.get(key(0))));
        verify(a);
        assertThat(findings(verify(a, this::incrementEverywhere)).differences())
                .containsOnlyKeys(name(COUNTER));
        cluster.cutOff("c");
        assertThat(verify(a).differences()).containsOnlyKeys(name(COUNTER));
        cluster.heal("c");
        c.restart();
        cluster.introduce("a", "c");
        cluster.deliverAll();
        assertThat(contradicted(c)).containsExactly(c.id);

        alter(
                c,
                objects ->
                        objects.put(
                                new Key<>(BUCKET, COUNTER.key(), AddWinsSet.TYPE),
                                AddWinsSet.TYPE.empty()));
        assertThat(verify(a).differences()).isEmpty();
    }

    @Test
    void anAccusedMemberRefutesFalseFindings() {
        var accused = new TreeSet<>(List.of(c.id));
        var lie =
                new Findings(
                        HybridTime.at(cluster.now.plusSeconds(1_000)),
                        accused,
                        1,
                        0,
                        new TreeMap<>(Map.of(name(key(1)), new Findings.Difference(true, accused))),
                        false);
        c.step(
                new Input.Received(
                        new Envelope(
                                a.id,
                                a.view.membership().cluster(),
                                new PeerMessage.Compare(new ComparisonMessage.Found(lie)))));
        assertThat(contradicted(c)).containsExactly(c.id);
        cluster.settle();
        assertThat(contradicted(c)).isEmpty();
    }

    @Test
    void aMemberThatDoesNotAnswerIsLeftOut() {
        cluster.fate =
                message ->
                        message.from().equals("c")
                                        && message.content() instanceof PeerMessage.Compare
                                ? List.of()
                                : List.of(message);
        assertThat(verify(a).members()).containsExactly(a.id, b.id);
    }

    @Test
    void aContradictedMemberNamesAnotherDonor() {
        alter(a, 1);
        verify(b);
        var given = status(a).states().bytesGiven();
        cluster.cutOff("c");
        a.update(increment(1));
        cluster.settle();
        c.step(
                new Input.Received(
                        new Envelope(
                                a.id,
                                a.view.membership().cluster(),
                                new PeerMessage.Pruned(a.id, 1_000))));
        var fetched = status(c).states().fetched();
        heal(cluster);
        assertThat(status(c).states().fetched()).isEqualTo(fetched + 1);
        assertThat(status(a).states().bytesGiven()).isEqualTo(given);
    }

    @Test
    void aRebuildWaitsUntilTheOthersHaveAllWrites() {
        alter(c, 1);
        verify(a);
        cluster.isolate("c");
        c.update(increment(10));
        c.step(new Input.Rebuild(new Asked("rebuild"), cluster.now.plusSeconds(60)));
        cluster.pass(1_000);
        assertThat(c.startOver).isFalse();
        heal(cluster);
        assertThat(c.startOver).isTrue();

        cluster.wipe("c", 99);
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("c").value(COUNTER)).hasToString("11");
        assertThat(status(a).comparison().differing()).isZero();
    }

    @Test
    void aRebuildKeepsTheDataIfOnlyAContradictedMemberIsLeft() {
        alter(b, 1);
        verify(c);
        c.step(new Input.Rebuild(new Asked("rebuild"), cluster.now.plusSeconds(300)));
        cluster.isolate("a");
        c.step(new Input.Disconnected("a"));

        cluster.settle();

        assertThat(c.startOver).isFalse();
        assertThat(c.answer("rebuild")).asString().contains("stays", "not contradicted");
    }

    @Test
    void aRebuildNeedsADonor() {
        alter(a, 1);
        alter(b, 2);
        verify(c);
        assertThat(c.ask(id -> new Input.Rebuild(id, cluster.now.plusSeconds(60))))
                .asString()
                .contains("not contradicted");
    }
}
