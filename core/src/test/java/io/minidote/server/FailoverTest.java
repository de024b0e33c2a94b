package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.FailoverSettings.BarrierMode;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.life.Work;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The waits for clients that change nodes without a clock.
@Tag("slow")
class FailoverTest extends RemovalScenario {
    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Cluster.Machine a = cluster.machine("a");
    private final Cluster.Machine b = cluster.machine("b");
    private final Cluster.Machine c = cluster.machine("c");

    @BeforeEach
    void startAll() {
        cluster.machines
                .values()
                .forEach(each ->
                        start(
                                each,
                                new FailoverSettings(
                                        Duration.ofSeconds(30), BarrierMode.CHANGES, true)));
        cluster.introduce("a", "b", "c");
        pass(35_000);
        cluster.machines.values().forEach(each -> each.wanted.clear());
    }

    private static void start(Cluster.Machine machine, FailoverSettings settings) {
        machine.restart();
        machine.step(new Input.CheckIdentity(Duration.ofSeconds(3)), new Input.CatchUp(settings));
    }

    private void pass(int millis) {
        pass(cluster, millis);
    }

    private static void pass(Cluster cluster, int millis) {
        for (var i = 0; i < millis; i += 100) {
            cluster.pass(100);
        }
    }

    private void loseUpdatesFor(String name) {
        loseUpdatesFor(cluster, name);
    }

    private static void loseUpdatesFor(Cluster cluster, String name) {
        cluster.fate =
                message ->
                        message.to().equals(name)
                                        && (message.content() instanceof PeerMessage.Updates
                                                || message.content() instanceof PeerMessage.Brief)
                                ? List.of()
                                : List.of(message);
    }

    private static <T> List<T> actions(Cluster.Machine machine, Class<T> kind) {
        return machine.wanted.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static boolean hasBarrier(Cluster.Machine machine) {
        return actions(machine, Action.Admit.class).getLast().hasBarrier();
    }

    /// Starts a, which lacks an update of b and does not get it.
    private void startBehind(FailoverSettings settings) {
        loseUpdatesFor("a");
        b.update(increment(1));
        start(a, settings);
        cluster.introduce("a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource(names = {"ANNOUNCED", "LEVEL_SEVEN"})
    void requestsWaitUntilAStartingReplicaHasCaughtUp(Release others) {
        cluster.releases.putAll(Map.of("a", Release.ANNOUNCED, "b", others, "c", others));
        cluster.machines.values().forEach(Cluster.Machine::restart);
        cluster.settle();
        startBehind(FailoverSettings.USUAL);
        var shown = b.view.clock();
        a.step(new Input.Await(new Asked("read"), VectorClock.EMPTY, cluster.now.plusSeconds(9)));
        pass(1_000);
        assertThat(a.replica.isReadable()).isFalse();
        assertThat(a.replica.status().progress()).matches("catching up: . updates .* missing");
        cluster.fate = List::of;
        pass(4_000);
        assertThat(((Response.Covered) a.answer("read")).view().clock().covers(shown)).isTrue();
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(actions(a, Action.CatchUpExpired.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 2200, start.catch-up has passed", "30, 5200, there is no progress"})
    void theCatchUpHasLimits(int seconds, int endsAfter, String why) {
        startBehind(new FailoverSettings(Duration.ofSeconds(seconds), BarrierMode.OFF, false));
        pass(endsAfter);
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(actions(a, Action.CatchUpExpired.class))
                .singleElement()
                .asString()
                .contains(why);
        assertThat(hasBarrier(a)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"70, there is no progress", "210, start.catch-up has passed"})
    void theCatchUpWaitsForAClockThatQueuesBehindData(int pieces, String why) {
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.ShownClock
                                ? List.of()
                                : List.of(message);
        start(a, new FailoverSettings(Duration.ofSeconds(20), BarrierMode.OFF, false));
        cluster.introduce("a", "b", "c");
        for (var i = 0; i < pieces; i++) {
            if (i == 69) {
                assertThat(a.replica.isReadable()).isFalse();
            }
            a.step(new Input.Arriving("b"));
            pass(100);
        }
        pass(8_000);
        assertThat(actions(a, Action.CatchUpExpired.class))
                .singleElement()
                .asString()
                .contains(why);
    }

    @Test
    void aLongTurnDoesNotUseUpTheCatchUp() {
        startBehind(new FailoverSettings(Duration.ofSeconds(4), BarrierMode.OFF, false));
        pass(500);
        cluster.tickAll(30_000);
        assertThat(a.replica.isReadable()).isFalse();
        assertThat(actions(a, Action.CatchUpExpired.class)).isEmpty();
    }

    @Test
    void aHeldUpdateDoesNotRunAfterItsClientHasGivenUp() {
        startBehind(FailoverSettings.USUAL);
        var id = new Asked("update");
        a.step(
                new Input.Update(
                        id,
                        VectorClock.EMPTY,
                        cluster.now.plusSeconds(60),
                        Change.all(List.of(increment(1)))));
        a.step(new Input.GiveUp(id));
        cluster.settle();
        assertThat(a.answer("update")).isInstanceOf(Response.Late.class);
    }

    @Test
    void theCatchUpWaitsForAMemberWhoseMessagesPrecedeItsConnection() {
        loseUpdatesFor("a");
        b.update(increment(1));
        var shown = b.view.clock();
        start(a, FailoverSettings.USUAL);
        a.step(new Input.Connecting(List.of("b")));
        pass(3_500);
        assertThat(a.replica.isReadable()).isFalse();
        cluster.fate = List::of;
        cluster.introduce("a", "b", "c");
        pass(4_000);
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(a.view.clock().covers(shown)).isTrue();
        assertThat(actions(a, Action.CatchUpExpired.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 100", "false, 5000"})
    void theWaitForAConnectingMemberEnds(boolean attemptFails, int endsAfter) {
        cluster.isolate("a");
        start(a, FailoverSettings.USUAL);
        a.step(new Input.Connecting(List.of("b")));
        pass(3_500);
        assertThat(a.replica.isReadable()).isFalse();
        if (attemptFails) {
            a.step(new Input.Connecting(List.of()));
        }
        pass(endsAfter);
        assertThat(a.replica.isReadable()).isTrue();
    }

    @Test
    void aCutOffReplicaServesWithoutFurtherWaits() {
        cluster.isolate("a");
        start(a, FailoverSettings.USUAL);
        assertThat(a.notes).noneMatch(note -> note.contains("without having caught up"));
        pass(3_000);
        assertThat(a.notes)
                .containsOnlyOnce(
                        "serving clients without having caught up with b, c: not reachable");
        assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(a.ask(Input.Barrier::new)).isInstanceOf(Response.Covered.class);
    }

    @Test
    void aDrainEndsWhenTheMembersHaveEverythingOrAtItsDeadline() {
        loseUpdatesFor("c");
        a.update(increment(1));
        a.step(
                new Input.Drain(new Asked("short"), cluster.now.plusSeconds(1)),
                new Input.Drain(new Asked("long"), Instant.MAX));
        pass(1_000);
        assertThat(a.answer("short")).isEqualTo(new Response.Acknowledged(1));
        assertThat(a.wanted).contains(new Action.DrainExpired("c lacks 1 updates"));
        assertThat(a.answer("long")).isEqualTo(Cluster.NOT_YET);
        assertThat(hasBarrier(b)).isTrue();
        cluster.fate = List::of;
        cluster.settle();
        assertThat(a.answer("long")).isEqualTo(new Response.Acknowledged(2));
    }

    @Test
    void aBarrierGetsTheUpdateOfACrashedMemberFromAnother() {
        cluster.cut("a", "c");
        a.update(increment(1));
        cluster.deliverAll();
        cluster.isolate("a");
        c.step(new Input.Disconnected("a"), new Input.Barrier(new Asked("barrier")));
        pass(500);
        assertThat(((Response.Covered) c.answer("barrier")).view().clock())
                .isEqualTo(a.view.clock());
        assertThat(hasBarrier(c)).isTrue();
        pass(30_000);
        assertThat(hasBarrier(c)).isFalse();
    }

    @Test
    void aBarrierTakesNoAnswerFromBeforeItsRequest() {
        loseUpdatesFor("a");
        a.step(new Input.Barrier(new Asked("first")));
        cluster.deliver(2);
        b.update(increment(1));
        a.step(new Input.Barrier(new Asked("second")));
        pass(1_200);
        assertThat(a.answer("first")).isInstanceOf(Response.Covered.class);
        assertThat(a.answer("second")).isInstanceOf(Response.Late.class);
    }

    @Test
    void aSilentMemberDelaysOnlyOneBarrier() {
        cluster.isolate("c");
        a.step(new Input.Barrier(new Asked("first")));
        pass(1_000);
        assertThat(a.answer("first")).isInstanceOf(Response.Late.class);
        assertThat(a.ask(Input.Barrier::new)).isInstanceOf(Response.Covered.class);
    }

    @Test
    void aMemberThatConnectsDuringABarrierCountsForTheNextOne() {
        cluster.isolate("c");
        a.step(new Input.Barrier(new Asked("first")));
        pass(800);
        a.step(new Input.Disconnected("c"), new Input.Connected("c"));
        pass(200);
        assertThat(a.answer("first")).isInstanceOf(Response.Late.class);
        a.step(new Input.Barrier(new Asked("second")));
        pass(1_000);
        assertThat(a.answer("second")).isInstanceOf(Response.Late.class);
        assertThat(a.ask(Input.Barrier::new)).isInstanceOf(Response.Covered.class);
    }

    @Test
    void afterAFreezeTheBarrierWaitsForTheLostConnections() {
        cluster.isolate("a");
        b.step(new Input.Disconnected("a"));
        b.update(increment(1));
        a.step(
                new Input.Stalled(true),
                new Input.Disconnected("b"),
                new Input.Disconnected("c"),
                new Input.Barrier(new Asked("barrier")));
        pass(2_000);
        cluster.heal("a");
        cluster.introduce("a", "b", "c");
        pass(1_000);
        assertThat(((Response.Covered) a.answer("barrier")).view().clock())
                .isEqualTo(b.view.clock());
    }

    @Test
    void clientsAreHandedBackOnceAMemberStaysReady() {
        for (var i = 0; i < 3; i++) {
            a.step(new Input.Troubled(true));
            pass(10_000);
            a.step(new Input.Troubled(false));
            pass(4_000);
        }
        assertThat(actions(b, Action.HandBack.class)).isEmpty();
        pass(2_000);
        assertThat(actions(b, Action.HandBack.class))
                .containsExactly(new Action.HandBack("a", Duration.ofSeconds(48)));
        assertThat(hasBarrier(a)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aCatchUpThatStillAdvancesIsReportedUnlessItsLimitIsExplicit(
            boolean isDefault, boolean completes) {
        startBehind(
                isDefault
                        ? FailoverSettings.USUAL
                        : new FailoverSettings(Duration.ofSeconds(30), BarrierMode.CHANGES, false));
        for (var i = 0; i < 80; i++) {
            a.step(new Input.Arriving("b"));
            pass(500);
        }
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(a.replica.permits().allow(Work.READ)).isTrue();
        assertThat(actions(a, Action.Admit.class))
                .extracting(Action.Admit::isBehind)
                .isEqualTo(isDefault ? List.of(false, true) : List.of(false));

        if (completes) {
            cluster.fate = List::of;
        }
        pass(completes ? 4_000 : 8_000);
        assertThat(actions(a, Action.Admit.class).getLast().isBehind()).isFalse();
    }

    @Test
    void aTransferSoonAfterAStuckCatchUpIsReportedAtOnce() {
        startBehind(FailoverSettings.USUAL);
        pass(6_000);
        assertThat(actions(a, Action.CatchUpExpired.class)).hasSize(1);
        assertThat(actions(a, Action.Admit.class)).noneMatch(Action.Admit::isBehind);

        cluster.chunkBytes = 10;
        List.of(b, c).forEach(Cluster.Machine::prune);
        var withoutUpdates = cluster.fate;
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.State state && state.index() > 0
                                ? List.of()
                                : withoutUpdates.apply(message);
        pass(10_000);
        assertThat(actions(a, Action.Admit.class)).anyMatch(Action.Admit::isBehind);

        cluster.fate = List::of;
        pass(10_000);
        assertThat(actions(a, Action.Admit.class).getLast().isBehind()).isFalse();
    }

    private static void disconnect(Cluster in, String one, String other) {
        in.cut(one, other);
        in.machine(one).step(new Input.Disconnected(other));
        in.machine(other).step(new Input.Disconnected(one));
    }

    @Test
    void aReplicaCatchesUpWithAMemberWhoseFirstRestartItHasMissed() {
        var pair = Cluster.running("a", "b");
        var first = pair.machine("a");
        var second = pair.machine("b");
        pair.isolate("b");
        first.update(increment(1));
        start(first, FailoverSettings.USUAL);
        pass(pair, 4_000);
        start(second, FailoverSettings.USUAL);
        pair.heal("b");
        pair.introduce("a", "b");
        pass(pair, 300);
        assertThat(second.replica.isReadable()).isTrue();
        assertThat(second.view.clock()).isEqualTo(first.view.clock());
    }

    @ParameterizedTest
    @CsvSource({"abc", "abcd"})
    void aDrainCoversTheMembersThatOnlyOthersReach(String chain) {
        var names = chain.split("", chain.length());
        var row = Cluster.running(names);
        row.machines.values().forEach(each -> start(each, FailoverSettings.USUAL));
        row.introduce(names);
        for (var i = 0; i < names.length; i++) {
            for (var j = i + 2; j < names.length; j++) {
                disconnect(row, names[i], names[j]);
            }
        }
        pass(row, 60_000);
        var first = row.machine("a");
        var last = row.machine(names[names.length - 1]);
        loseUpdatesFor(row, last.id.name());
        first.update(increment(1));
        first.step(
                new Input.Drain(new Asked("short"), row.now.plusSeconds(1)),
                new Input.Drain(new Asked("long"), Instant.MAX));
        pass(row, 1_000);
        assertThat(first.answer("long")).isEqualTo(Cluster.NOT_YET);
        assertThat(first.wanted)
                .contains(new Action.DrainExpired(last.id.name() + " lacks 1 updates"));

        row.fate = List::of;
        pass(row, 3_000);
        assertThat(first.answer("long")).isEqualTo(new Response.Acknowledged(names.length - 1));
        assertThat(last.view.clock()).isEqualTo(first.view.clock());
    }

    @Test
    void aDrainStillWarnsIfItsReplicaCeasesToTakeRequests() {
        loseUpdatesFor("c");
        a.update(increment(1));
        a.step(new Input.Drain(new Asked("drain"), cluster.now.plusSeconds(1)));
        a.step(new Input.Expelled(true));
        pass(1_000);
        assertThat(a.answer("drain")).isEqualTo(new Response.Acknowledged(1));
        assertThat(a.wanted).contains(new Action.DrainExpired("c lacks 1 updates"));
    }

    @Test
    void aDrainDoesNotWaitForAMemberThatNoneReaches() {
        disconnect(cluster, "a", "b");
        disconnect(cluster, "c", "b");
        a.update(increment(1));
        a.step(new Input.Drain(new Asked("drain"), Instant.MAX));
        pass(200);
        assertThat(a.answer("drain")).isEqualTo(new Response.Acknowledged(1));
    }

    @Test
    void aNewConnectionGetsTheLastWriteOfAMemberWhoseFailureIsNotNoticedYet() {
        cluster.cut("a", "b");
        a.update(increment(1));
        cluster.deliverAll();
        cluster.isolate("a");
        pass(100);
        assertThat(actions(b, Action.Admit.class)).containsExactly(new Action.Admit(true, false));
        b.step(new Input.Barrier(new Asked("barrier")));
        pass(100);
        assertThat(b.answer("barrier")).isEqualTo(new Response.Acknowledged(1));
        assertThat(b.view.clock()).isEqualTo(a.view.clock());
    }

    @Test
    void writesOnHealthyLinksCauseNoBarrier() {
        for (var i = 0; i < 20; i++) {
            a.update(increment(1));
            c.update(increment(1));
            pass(100 * i);
        }
        assertThat(actions(b, Action.Admit.class)).isEmpty();
    }

    @Test
    void aDrainWithUnsentUpdatesWaitsForAStartingMemberAndThenWarns() {
        disconnect(cluster, "a", "b");
        disconnect(cluster, "a", "c");
        a.update(increment(1));
        a.step(
                new Input.Drain(new Asked("short"), cluster.now.plusSeconds(1)),
                new Input.Drain(new Asked("long"), Instant.MAX));
        pass(2_000);
        assertThat(actions(a, Action.DrainExpired.class))
                .singleElement()
                .asString()
                .contains("none has confirmed 1 updates");
        assertThat(a.answer("long")).isEqualTo(Cluster.NOT_YET);

        start(b, FailoverSettings.USUAL);
        cluster.heal("a");
        cluster.introduce("a", "b", "c");
        pass(500);
        assertThat(a.answer("long")).isEqualTo(new Response.Acknowledged(2));
        assertThat(b.view.clock().get(a.id)).isEqualTo(a.view.clock().get(a.id));
    }

    @Test
    void theLastMemberStopsAtOnceIfTheOthersHaveItsUpdates() {
        disconnect(cluster, "a", "c");
        disconnect(cluster, "b", "c");
        for (var i = 0; i < 2; i++) {
            a.update(increment(1));
            cluster.deliverAll();
        }
        b.step(new Input.Drain(new Asked("drain"), Instant.MAX));
        cluster.deliverAll();
        disconnect(cluster, "a", "b");
        assertThat(a.ask(id -> new Input.Drain(id, Instant.MAX)))
                .isEqualTo(new Response.Acknowledged(0));
    }

    @Test
    void aSlowCatchUpAlsoWaitsForTheUpdatesOfItsOwnTime() {
        startBehind(FailoverSettings.USUAL);
        pass(2_000);
        c.update(increment(1));
        cluster.fate =
                message ->
                        message.to().equals("a")
                                        && (message.content() instanceof PeerMessage.Brief
                                                || message.content()
                                                                instanceof
                                                                PeerMessage.Updates updates
                                                        && updates.origin().equals(c.id))
                                ? List.of()
                                : List.of(message);
        pass(2_500);
        assertThat(a.view.clock().get(b.id)).isEqualTo(b.view.clock().get(b.id));
        assertThat(a.replica.isReadable()).isFalse();
    }
}
