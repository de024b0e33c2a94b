package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.store.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The receivers of updates that were made on an earlier copy of a disk.
class FalseHistoriesTest extends EdgeScenario {

    private void start(Machine machine) {
        machine.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(3)));
        links.restart(machine);
    }

    /// Copies the disk, and returns the action that restores it.
    private Runnable image(Machine machine) {
        start(machine);
        pass(5_000);
        var log = List.copyOf(machine.log);
        return () -> {
            machine.log.clear();
            machine.log.addAll(log);
            machine.synced = machine.logFrom + log.size();
            machine.reports = new TreeMap<>();
            start(machine);
        };
    }

    private static void write(Machine at, String prefix, int count) {
        for (var i = 0; i < count; i++) {
            assertThat(at.update(add(prefix + i))).isInstanceOf(Response.Updated.class);
        }
    }

    private static List<String> elements(Machine at) {
        return at.view.read(SET).value().stream().map(Bytes::text).toList();
    }

    private static Faults faults(Machine at) {
        return at.replica.status().faults();
    }

    private void lose(Predicate<Cluster.Message> isLost) {
        var usual = cluster.fate;
        cluster.fate = message -> isLost.test(message) ? List.of() : usual.apply(message);
    }

    /// Leaves only the messages that carry data or report it.
    private void loseComparisons() {
        lose(it -> it.content().getClass().getSimpleName().matches("RunsKnown|LastRuns"));
    }

    /// The hub b is restored behind stable updates, writes while it is cut off, and admits d.
    private Machine admitThroughACopy() {
        var restore = image(b);
        write(a, "stable", 3);
        pass(5_000);
        cluster.isolate("b");
        restore.run();
        pass(4_000);
        write(b, "copy", 1);
        cluster.wipe("d", 9);
        cluster.cut("a", "d");
        cluster.cut("c", "d");
        cluster.introduce("b", "d");
        pass(5_000);
        var d = cluster.machine("d");
        assertThat(elements(d)).containsExactly("copy0");
        return d;
    }

    @Test
    void aCopyAndTheNodeThatItAdmittedStartOver() {
        var d = admitThroughACopy();
        var common = a.view.clock().get(b.id);
        cluster.cut.clear();
        cluster.introduce("a", "b", "c", "d");
        pass(15_000);

        assertThat(elements(a)).containsExactly("stable0", "stable1", "stable2");
        assertThat(d.startOver).isTrue();
        assertThat(actions(b, Action.StartOver.class))
                .extracting(Action.StartOver::common)
                .containsExactly(OptionalLong.of(common));
        assertThat(a.startOver || c.startOver || x.startOver).isFalse();
    }

    @Test
    void aNodeThatACopyHasAdmittedGetsTheRunOfEachBatch() {
        for (var machine : List.of(a, b, c, x)) {
            cluster.releases.put(machine.id.name(), Release.ANNOUNCED);
            links.restart(machine);
        }
        cluster.releases.put("d", Release.ANNOUNCED);
        pass(10_000);
        admitThroughACopy();
        var runs = new ArrayList<Integer>();
        lose(it -> {
            if (it.from().equals("a")
                    && it.to().equals("d")
                    && it.content() instanceof PeerMessage.Updates updates
                    && !updates.frames().isEmpty()) {
                runs.add(updates.run());
            }
            return it.content() instanceof PeerMessage.LastRuns
                    || it.from().equals("d") && it.content() instanceof PeerMessage.Updates;
        });
        cluster.heal("a", "d");
        cluster.introduce("a", "d");
        pass(3_000);

        assertThat(runs).isNotEmpty().doesNotContain(PeerMessage.NO_RUN);
    }

    @Test
    void anUpdateThatLacksStableOnesHoldsItsOrigin() {
        admitThroughACopy();
        cluster.heal("a", "d");
        cluster.introduce("a", "d");
        pass(15_000);

        assertThat(elements(a)).doesNotContain("copy0");
        assertThat(faults(a).held()).extracting(it -> it.update().replica()).containsExactly(b.id);
        assertThat(a.notes).anyMatch(note -> note.contains("restored or copied disk"));
    }

    @Test
    void aStateBringsNoUpdateThatLacksStableOnes() {
        var d = admitThroughACopy();
        d.prune();
        cluster.heal("a", "d");
        cluster.introduce("a", "d");
        pass(15_000);

        assertThat(a.replica.status().states().fetched()).isPositive();
        assertThat(elements(a)).doesNotContain("copy0");
        assertThat(faults(a).forks()).extracting(Faults.Fork::peer).containsExactly(d.id);
    }

    @Test
    void aNodeWithUpdatesThatLackStableOnesMergesNoState() {
        var d = admitThroughACopy();
        a.prune();

        lose(it -> it.from().equals("d") && it.content() instanceof PeerMessage.Updates);
        cluster.heal("a", "d");
        cluster.introduce("a", "d");
        pass(15_000);

        assertThat(d.replica.status().states().fetched()).isGreaterThan(1);
        assertThat(elements(d)).containsExactly("copy0");
        assertThat(faults(d).forks()).extracting(Faults.Fork::peer).containsExactly(a.id);
        assertThat(a.startOver).isFalse();
    }

    /// The hub b is restored behind own updates that are not stable, and writes.
    private void reuseDots(int original, int copy) {
        var restore = image(b);
        links.disconnect("x");
        write(b, "original", original);
        pass(1_000);
        cluster.isolate("b");
        restore.run();
        pass(4_000);
        write(b, "copy", copy);
        pass(100);
    }

    @Test
    void noReusedDotIsAppliedIfTheComparisonNeverArrives() {
        reuseDots(3, 9);
        loseComparisons();
        cluster.cut.clear();
        pass(30_000);

        assertThat(elements(a)).containsExactly("original0", "original1", "original2");
    }

    @Test
    void reportsOfTheOriginalsUpdatesMakeNoUpdateOfACopyStable() {
        var restore = image(b);
        var common = b.view.clock().get(b.id);
        write(b, "original", 3);
        pass(1_000);
        cluster.isolate("b");
        restore.run();
        pass(4_000);
        write(b, "copy", 9);

        loseComparisons();
        cluster.cut.clear();
        pass(3_000);

        assertThat(b.startOver).isFalse();
        assertThat(b.replica.status().stable().get(b.id)).isLessThanOrEqualTo(common);
    }

    /// The hub a has the updates of b's original, and c has those of its copy.
    private void reachDifferentMembers(int original, int copy) {
        var restore = image(b);
        links.disconnect("x");
        cluster.isolate("c");
        write(b, "original", original);
        pass(1_000);
        cluster.cut("a", "b");
        cluster.heal("b", "c");
        restore.run();
        pass(4_000);
        write(b, "copy", copy);
        pass(1_000);
        assertThat(elements(c)).hasSize(copy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRelayContinuesNoOtherRun(boolean byState) {
        reachDifferentMembers(3, 9);
        if (byState) {
            c.prune();
        }
        loseComparisons();
        cluster.heal("a", "c");
        pass(15_000);

        assertThat(elements(a)).containsExactly("original0", "original1", "original2");
        assertThat(faults(a).forks()).extracting(Faults.Fork::peer).containsExactly(c.id);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 9})
    void twoHubsWithTwoHistoriesExchangeNothingUntilOneIsRebuilt(int copy) {
        reachDifferentMembers(4, copy);
        write(a, "a", 1);
        write(c, "c", 1);
        pass(100);
        cluster.cut.clear();
        cluster.introduce("a", "b", "c");
        pass(15_000);

        assertThat(elements(a)).hasSize(5).noneMatch(it -> it.startsWith("c"));
        assertThat(elements(c)).hasSize(copy + 1).allMatch(it -> it.startsWith("c"));
        assertThat(a.startOver || c.startOver).isFalse();
        assertThat(faults(c).forks()).extracting(Faults.Fork::peer).contains(a.id);

        assertThat(c.ask(id -> new Input.Rebuild(id, cluster.now.plusSeconds(5))))
                .isEqualTo(new Response.Left());
        assertThat(c.startOver).isTrue();
        cluster.wipe("c", 9);
        pass(15_000);
        assertThat(b.startOver).isTrue();
        cluster.wipe("b", 10);
        links.connect("x", "a");
        pass(30_000);
        assertThat(elements(cluster.machine("c"))).isEqualTo(elements(a));
        assertThat(faults(a).forks()).isEmpty();
        assertThat(faults(a).held()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 9})
    void theNeighbourOfARestoredEdgeStartsOver(int copy) {
        var first = links.add("s1", "shop", "a");
        var second = links.add("s2", "shop", "a");
        var restore = image(first);
        links.disconnect("s2");
        cluster.cut("s1", "s2");
        write(first, "original", 4);
        pass(1_000);
        links.disconnect("s1");
        cluster.heal("s1", "s2");
        restore.run();
        pass(4_000);
        write(first, "copy", copy);
        pass(3_000);
        write(second, "neighbour", 1);
        assertThat(elements(second)).hasSize(copy + 1);

        links.connect("s2", "a");
        pass(10_000);
        assertThat(elements(a)).hasSize(4).allMatch(it -> it.startsWith("original"));
        assertThat(second.startOver).isTrue();
        assertThat(a.startOver).isFalse();
    }

    /// A hub and its peer compare while their histories agree. Then each gets other events of b.
    private void divergeWhileConnected(boolean isCopyAtA) {
        var restore = image(b);
        links.disconnect("x");
        cluster.cut("b", isCopyAtA ? "a" : "c");
        lose(it -> it.content() instanceof PeerMessage.Pull pull && pull.origin().equals(b.id));
        write(b, "original", 4);
        pass(1_000);
        cluster.isolate("b");
        restore.run();
        pass(4_000);
        write(b, "copy", 2);
        cluster.heal("b", isCopyAtA ? "a" : "c");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void anUpdateThatBuildsOnTheOtherHistoryIsRefused(boolean isCopyAtA, boolean waits) {
        divergeWhileConnected(isCopyAtA);
        var first = isCopyAtA ? c : a;
        var second = isCopyAtA ? a : c;
        if (waits) {
            write(first, "first", 1);
        }
        pass(2_000);
        assertThat(elements(second)).contains("copy1");
        write(c, "later", 1);
        pass(15_000);

        assertThat(elements(second)).doesNotContain("first0");
        assertThat(elements(a)).doesNotContain("later0");
        assertThat(faults(a).forks())
                .filteredOn(it -> it.peer().equals(c.id))
                .extracting(it -> it.upTo().replica())
                .containsExactly(b.id);
    }

    @Test
    void aCopyTakesNoUpdateThatBuildsOnItsOriginal() {
        var restore = image(b);
        links.disconnect("x");
        write(b, "original", 2);
        pass(1_000);
        cluster.isolate("b");
        write(a, "after", 1);
        restore.run();
        pass(4_000);
        write(b, "copy", 3);
        loseComparisons();
        cluster.cut.clear();
        pass(10_000);

        assertThat(elements(b)).containsExactly("copy0", "copy1", "copy2");
        assertThat(faults(b).held()).extracting(it -> it.update().replica()).contains(a.id);
    }

    @Test
    void waitingUpdatesContinueNoStateOfAnotherRun() {
        links.disconnect("x");
        cluster.cut("a", "c");
        write(c, "awaited", 1);
        cluster.deliverAll();
        lose(it ->
                it.content() instanceof PeerMessage.Updates batch && batch.origin().equals(c.id));
        pass(100);
        var restore = image(b);
        cluster.isolate("c");
        write(b, "original", 9);
        pass(100);
        cluster.cut("a", "b");
        cluster.heal("b", "c");
        restore.run();
        pass(4_000);
        write(b, "copy", 3);
        pass(1_000);
        assertThat(elements(a)).isEmpty();
        c.prune();
        cluster.heal("a", "c");
        pass(30_000);

        assertThat(elements(a)).containsExactly("awaited0", "copy0", "copy1", "copy2");
    }

    /// The comparison before the pause may be out of date, or its donor may have stopped. The merge
    /// tries both of its ways.
    @Test
    void aMergeInPlaceTakesNoOtherRun() {
        var hasRoom = new AtomicBoolean(true);
        cluster.layout = Layout.TINY.within(_ -> hasRoom.get());
        start(a);
        reachDifferentMembers(3, 9);
        write(a, "a", 1);
        c.prune();
        lose(it -> it.content().getClass().getSimpleName().matches("LastRuns|Updates"));
        a.step(new Input.Disconnected("b"));
        hasRoom.set(false);
        cluster.heal("a", "c");
        for (var i = 0; i < 120 && actions(a, Action.MergeInPlace.class).isEmpty(); i++) {
            pass(500);
            var stale = new PeerMessage.LastRuns(false, VectorClock.EMPTY, new TreeMap<>());
            a.step(new Input.Received(new Envelope(c.id, a.view.membership().cluster(), stale)));
        }
        pass(500);

        assertThat(actions(a, Action.MergeInPlace.class)).isNotEmpty();
        assertThat(elements(a)).containsExactly("a0", "original0", "original1", "original2");
    }

    /// The events of a lone member are stable at once, also those of a copy after a further start.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyFromTheTimeBeforeTheFirstJoinIsNoticed(boolean hasWrittenAlone) {
        var single = new Cluster("a");
        single.settle();
        var hub = single.machine("a");
        var log = List.copyOf(hub.log);
        write(hub, "original", 9);
        single.wipe("b", 9);
        single.introduce("a", "b");
        single.settle();
        var common = log.getLast().last();
        single.cut("a", "b");
        hub.log.clear();
        hub.log.addAll(log);
        hub.synced = log.size();
        hub.atStart = List.of(new Input.CheckIdentity(Duration.ofSeconds(3)));
        hub.restart();
        write(hub, "copy", 1);
        if (hasWrittenAlone) {
            single.pass(1_000);
            hub.prune();
            hub.restart();
            write(hub, "later", 1);
        }
        single.cut.clear();
        single.settle();
        assertThat(actions(hub, Action.StartOver.class))
                .extracting(Action.StartOver::common)
                .containsExactly(OptionalLong.of(common));
    }
}
