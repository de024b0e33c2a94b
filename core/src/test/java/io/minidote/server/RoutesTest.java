package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportState;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.CopyRule;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The first letter of a node's name is its site.
@Tag("slow")
class RoutesTest {
    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> HITS =
            new Key<>(Bytes.of("0"), Bytes.of("hits"), StringValue.TYPE);

    private Cluster cluster = new Cluster();

    /// The messages on working links since the start, or since the test has cleared them.
    private final List<Cluster.Message> carried = new ArrayList<>();

    private Predicate<Cluster.Message> isLost = _ -> false;

    private void start(String... names) {
        cluster = new Cluster(names);
        cluster.fate =
                message -> {
                    if (isLost.test(message)
                            || cluster.cut.contains(message.from() + message.to())) {
                        return List.of();
                    }
                    carried.add(message);
                    return List.of(message);
                };
        List.of(names).forEach(name -> require(name, 1));
        cluster.introduce(names);
        pass(6_000);
        carried.clear();
    }

    private void startSix() {
        start("a1", "b1", "b2", "b3", "c1", "c2");
    }

    private void require(String name, int copies) {
        var rule =
                new Input.RequireCopies(
                        new CopyRule(name.substring(0, 1), copies, 1, Duration.ofSeconds(5)));
        at(name).atStart = List.of(rule);
        at(name).step(rule);
    }

    private Machine at(String name) {
        return cluster.machine(name);
    }

    private void pass(int millis) {
        cluster.deliverAll();
        for (var left = millis; left > 0; left -= 50) {
            cluster.pass(50);
        }
    }

    private void write(String name, int times) {
        for (var i = 0; i < times; i++) {
            at(name).update(new Change<>(HITS, new StringValue.Operation.Increment(1)));
        }
        cluster.deliverAll();
    }

    /// Writes `limit.window` bytes at a1, in 16 updates.
    private void fillWindow() {
        var large =
                new Change<>(
                        new Key<>(Bytes.of("0"), Bytes.of("large"), StringValue.TYPE),
                        new StringValue.Operation.Assign(Bytes.of("x".repeat(1 << 20))));
        for (var sent = 0; sent < cluster.limits.windowBytes(); sent += 1 << 20) {
            at("a1").update(large);
        }
    }

    private void assertHits(long hits, Collection<String> names) {
        names.forEach(name ->
                assertThat(at(name).view.read(HITS).value().integer().orElse(0))
                        .as(name)
                        .isEqualTo(hits));
    }

    /// The frames that have entered a site.
    private int crossedTo(String site) {
        return carried.stream()
                .filter(it -> it.to().startsWith(site) && !it.from().startsWith(site))
                .mapToInt(RoutesTest::frames)
                .sum();
    }

    private static int frames(Cluster.Message message) {
        return switch (message.content()) {
            case PeerMessage.Updates updates -> updates.frames().size();
            case PeerMessage.Brief brief -> brief.frames().size();
            default -> 0;
        };
    }

    private List<String> site(String site) {
        return cluster.machines.keySet().stream().filter(it -> it.startsWith(site)).toList();
    }

    /// The only entry of the site b for a1.
    private String entry() {
        var origin = at("a1").id;
        var entries =
                site("b").stream()
                        .filter(it -> origin.equals(at(it).replica.status().sources().get(origin)))
                        .toList();
        assertThat(entries).hasSize(1);
        return entries.getFirst();
    }

    private List<String> behind(String entry) {
        return site("b").stream().filter(it -> !it.equals(entry)).toList();
    }

    private void disconnect(String one, String other) {
        cluster.cut(one, other);
        at(one).step(new Input.Disconnected(other));
        at(other).step(new Input.Disconnected(one));
    }

    private void connect(String one, String other) {
        cluster.heal(one, other);
        cluster.introduce(one, other);
    }

    @Test
    void eachUpdateCrossesOnceToEachSite() {
        startSix();
        cluster.machines.keySet().forEach(name -> write(name, 10));
        assertHits(60, cluster.machines.keySet());
        pass(3_000);
        assertThat(List.of(crossedTo("a"), crossedTo("b"), crossedTo("c")))
                .containsExactly(50, 30, 40);
        cluster.machines
                .values()
                .forEach(it -> {
                    assertThat(it.replica.status().stable()).isEqualTo(it.view.clock());
                    assertThat(it.replica.tailBytes()).isZero();
                    assertThat(it.replica.isIdle(Duration.ZERO)).isTrue();
                });
    }

    @Test
    void anIdleMemberSendsOneShortReportASecond() {
        startSix();
        pass(3_000);
        assertThat(carried)
                .filteredOn(it -> it.from().equals("b3") && it.to().equals("a1"))
                .hasSize(3)
                .allMatch(
                        it -> it.content() instanceof PeerMessage.Report report && report.isIdle());
    }

    @Test
    void anEntryForwardsBeforeItsOwnSync() {
        startSix();
        at(entry()).holdDisk = true;
        write("a1", 1);
        assertHits(1, behind(entry()));
        assertHits(0, List.of(entry()));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aReturningNodeGetsItsBacklogFromItsSite(boolean isEntry, boolean restarts) {
        startSix();
        var entry = entry();
        var away = isEntry ? entry : behind(entry).getFirst();
        var others = Stream.concat(Stream.of("a1", "c1", "c2"), behind(away).stream()).toList();
        others.forEach(other -> disconnect(away, other));
        write("a1", 300);
        pass(6_000);
        carried.clear();
        if (restarts) {
            at(away).restart();
        }
        for (var other : others) {
            connect(away, other);
            pass(200);
        }
        pass(3_000);
        assertHits(300, List.of(away));
        assertThat(crossedTo("b")).isZero();
        assertThat(entry()).isEqualTo(entry);
    }

    @Test
    void aReturningEntryThatHearsAllPeersInOneStepGetsItsBacklogFromItsSite() {
        start("a1", "b1", "b2");
        var away = entry();
        var others = List.of("a1", behind(away).getFirst());
        others.forEach(other -> disconnect(away, other));
        write("a1", 300);
        pass(6_000);
        carried.clear();
        var batch = new ArrayList<Input>();
        isLost = it -> it.to().equals(away) && batch.add(new Input.Received(it.envelope()));
        others.forEach(other -> connect(away, other));
        isLost = _ -> false;
        at(away).step(batch.toArray(Input[]::new));
        pass(3_000);
        assertHits(300, List.of(away));
        assertThat(crossedTo("b")).isZero();
    }

    @Test
    void anEntryWithABacklogYieldsToACurrentOne() {
        start("a1", "b1", "b2");
        var away = entry();
        var neighbour = behind(away).getFirst();
        disconnect(away, neighbour);
        isLost = it -> it.from().equals("a1") && it.to().equals(away) && frames(it) > 0;
        write("a1", 300);
        pass(6_000);
        connect(away, neighbour);
        pass(100);
        assertThat(entry()).isEqualTo(neighbour);
        assertHits(300, List.of(away));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStuckEntryDelaysItsSiteOnlyOnce(boolean holdsAnotherOrigin) {
        startSix();
        var entry = entry();
        cluster.fate = List::of;
        if (holdsAnotherOrigin) {
            var next = new Dot(at("c1").id, at("c1").view.clock().get(at("c1").id) + 1);
            at(entry).step(new Input.Hold(new Faults.Held(next, "it throws")));
        } else {
            at(entry).holdDisk = true;
        }
        write("c1", 1);
        fillWindow();
        write("a1", 1);
        pass(3_500);
        for (var hits = 3; hits < 20; hits++) {
            write("a1", 1);
            pass(300);
            assertHits(hits, behind(entry));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "300, true", "0, false"})
    void theBacklogOfASiteCrossesOnce(int apartMillis, boolean originReturns) {
        startSix();
        var order = Stream.concat(behind(entry()).stream(), Stream.of(entry())).toList();
        order.forEach(b -> List.of("a1", "c1", "c2").forEach(other -> disconnect(b, other)));
        write("a1", 300);
        write("c2", 200);
        pass(6_000);
        for (var b : order) {
            Stream.of("a1", "c1", "c2")
                    .skip(originReturns ? 0 : 1)
                    .forEach(other -> connect(b, other));
            pass(apartMillis);
        }
        pass(3_000);
        assertHits(500, order);
        assertThat(crossedTo("b")).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"2000, b1", "9000, a1"})
    void aNewNodeCopiesFromItsSiteUnlessThatStaysSilent(int silentMillis, String donor) {
        start("a1", "b1", "b2");
        write("a1", 5);
        cluster.isolate("b2");
        pass(6_000);
        cluster.wipe("b2", 77);
        require("b2", 1);
        connect("b2", "a1");
        pass(silentMillis);
        connect("b2", "b1");
        pass(3_000);
        assertHits(5, List.of("b2"));
        assertThat(carried)
                .filteredOn(it -> it.content() instanceof PeerMessage.State)
                .extracting(Cluster.Message::from)
                .containsOnly(donor);
    }

    @ParameterizedTest
    @ValueSource(strings = {"silent", "withholding", "cut from the origin", "full"})
    void aFailedEntryDelaysItsSiteByAboutASecond(String fault) {
        startSix();
        var entry = entry();
        switch (fault) {
            case "silent" -> cluster.isolate(entry);
            case "withholding" ->
                    isLost =
                            it ->
                                    it.from().equals(entry)
                                            && it.content() instanceof PeerMessage.Updates;
            case "full" -> at(entry).room = 0;
            default -> cluster.cut(entry, "a1");
        }
        write("a1", 3);
        pass(fault.equals("full") ? 100 : 1_300);
        assertHits(3, behind(entry));
    }

    @Test
    void aNodeWithAStalledDiskKeepsItsSource() {
        start("a1", "b1", "b2");
        var stalled = at(behind(entry()).getFirst());
        stalled.holdDisk = true;
        fillWindow();
        write("a1", 1);
        pass(5_000);
        stalled.holdDisk = false;
        pass(200);
        assertHits(1, site("b"));
        assertThat(crossedTo("b")).isEqualTo(17);
    }

    @Test
    void aStoppingEntryHandsItsNeighboursOver() {
        startSix();
        var entry = entry();
        write(entry, 1);
        at(entry).step(new Input.Drain(new Cluster.Asked("stop"), cluster.now.plusSeconds(5)));
        cluster.deliverAll();
        assertThat(at(entry).answer("stop")).isEqualTo(new Response.Acknowledged(5));
        cluster.isolate(entry);
        write("a1", 1);
        assertHits(2, behind(entry));
    }

    @Test
    void copiesWaitForNoRegularReportAndBrieflyForASilentEntry() {
        start("a1", "b1", "b2", "b3");
        require("a1", 4);
        write("a1", 1);
        assertThat(at("a1").replies.values()).hasSize(1);
        require("a1", 3);
        cluster.isolate(entry());
        write("a1", 1);
        pass(300);
        assertThat(at("a1").replies.values())
                .hasSize(2)
                .allMatch(Response.Updated.class::isInstance);
    }

    /// b3 has no partner at another site.
    @Test
    void newConnectionsWaitForTheLastUpdateOfAFailedOrigin() {
        startSix();
        at("b3").step(
                        new Input.CatchUp(
                                new FailoverSettings(
                                        Duration.ofSeconds(5),
                                        FailoverSettings.BarrierMode.CHANGES,
                                        false)));
        pass(31_300);
        assertThat(hasBarrier("b3")).isFalse();
        site("b").forEach(b -> cluster.cut("a1", b));
        write("a1", 1);
        cluster.isolate("a1");
        pass(150);
        assertThat(hasBarrier("b3")).isTrue();
        at("b3").step(new Input.Barrier(new Cluster.Asked("connect")));
        pass(50);
        assertThat(at("b3").answer("connect")).isNotEqualTo(Cluster.NOT_YET);
        assertHits(1, List.of("b3"));
    }

    private boolean hasBarrier(String name) {
        return at(name).wanted.stream()
                .filter(Action.Admit.class::isInstance)
                .map(Action.Admit.class::cast)
                .toList()
                .getLast()
                .hasBarrier();
    }

    /// Otherwise the members would remove expired keys that the silent neighbour still shows.
    @Test
    void aRestartedEntryAccountsForUpdatesThatItHasForwardedAndLost() {
        start("a1", "b1", "b2");
        var entry = at(entry());
        var neighbour = at(behind(entry()).getFirst());
        entry.holdDisk = true;
        write("a1", 1);
        cluster.isolate(neighbour.id.name());
        entry.holdDisk = false;
        entry.restart();

        pass(7_000);
        write("a1", 1);
        entry.step(new Input.Connected("a1"));
        var report = (PeerMessage.Report) entry.sent.get("a1");
        var state = ((Decoded.Value<ReportState>) ReportState.EMPTY.with(report.changes())).value();
        assertThat(state.given().orElseThrow().get(at("a1").id))
                .isEqualTo(neighbour.view.clock().get(at("a1").id));
    }

    @Test
    void expiredKeysAreRemovedAfterARestartWhileADistantMemberIsSilent() {
        start("a1", "b1", "b2");
        site("b").forEach(b -> disconnect("a1", b));
        at("b1").restart();
        connect("b1", "b2");
        pass(8_000);
        at("b2").update(
                        new Change<>(HITS, new StringValue.Operation.Assign(Bytes.of("1"))),
                        new Change<>(
                                new Key<>(Bytes.of("0"), Bytes.of("hits"), Expiry.TYPE),
                                new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 500)));
        assertThat(at("b2").view.objects().size(Bytes.of("0"))).isOne();
        pass(20_000);
        site("b").forEach(b -> assertThat(at(b).view.objects().size(Bytes.of("0"))).isZero());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void updatesBecomeStableAlongAChainOfLinks(boolean hasSites) {
        if (hasSites) {
            start("a", "b", "c", "d");
        } else {
            cluster = Cluster.running("a", "b", "c", "d");
        }
        disconnect("a", "c");
        disconnect("a", "d");
        disconnect("b", "d");
        write("a", 5);
        write("d", 5);
        pass(4_000);
        assertHits(10, cluster.machines.keySet());
        cluster.machines
                .values()
                .forEach(it -> assertThat(it.replica.status().stable()).isEqualTo(it.view.clock()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStatusNamesARelayForAsLongAsTheLinkIsCut(boolean staysConnected) {
        start("a", "b", "c");
        if (staysConnected) {
            cluster.cut("a", "c");
        } else {
            disconnect("a", "c");
        }
        write("a", 1);
        pass(1_500);
        assertHits(1, List.of("c"));
        assertThat(relays("c")).containsExactly(Map.entry(at("a").id, at("b").id));

        pass(10_000);
        assertThat(relays("c")).containsExactly(Map.entry(at("a").id, at("b").id));
        assertThat(at("c").replica.status().sources()).containsOnlyKeys(at("b").id);

        connect("a", "c");
        pass(100);
        assertThat(relays("c")).isEmpty();
        assertThat(at("c").replica.status().sources()).containsEntry(at("a").id, at("a").id);
    }

    @Test
    void aStoppedOriginHasNoRelay() {
        start("a", "b", "c");
        disconnect("a", "c");
        write("a", 1);
        pass(1_500);
        assertThat(relays("c")).hasSize(1);
        disconnect("a", "b");
        pass(10_000);
        assertThat(relays("c")).isEmpty();
    }

    @Test
    void aSiteThatIsCutFromAnOriginNamesThePeersThatSendItsUpdates() {
        start("a1", "b1", "b2", "c1");
        site("b").forEach(b -> cluster.cut("a1", b));
        pass(5_000);
        write("a1", 1);
        pass(1_500);
        assertHits(1, site("b"));
        var origin = at("a1").id;
        assertThat(site("b"))
                .map(b ->
                        relays(b)
                                .getOrDefault(origin, at(b).replica.status().sources().get(origin)))
                .contains(at("c1").id)
                .doesNotContainNull()
                .doesNotContain(origin);
    }

    private Map<ReplicaId, ReplicaId> relays(String name) {
        return at(name).replica.status().relays();
    }

    @Test
    void theStatusShowsNoLagOfAMemberWhoseReportsAreRelayed() {
        start("a", "b", "c");
        disconnect("a", "c");
        write("a", 5);
        pass(4_000);
        assertThat(at("a").replica.status().peers())
                .filteredOn(it -> it.replica().equals(at("c").id))
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.clock()).isEqualTo(at("a").view.clock());
                    assertThat(it.connected()).isFalse();
                });
    }
}
