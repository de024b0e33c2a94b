package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The hubs are a, b and c. The edges x and y are alone, and s1 and s2 share a site.
class UplinksTest {
    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> HITS =
            new Key<>(Bytes.of("0"), Bytes.of("hits"), StringValue.TYPE);
    private static final List<String> HUBS = List.of("a", "b", "c");

    private final Cluster cluster = new Cluster("a", "b", "c");
    private final Map<String, String> uplinks = new TreeMap<>();

    /// All messages since the test has cleared them, also those without a link.
    private final List<Cluster.Message> sent = new ArrayList<>();

    private Predicate<Cluster.Message> isLost = _ -> false;

    @BeforeEach
    void start() {
        cluster.fate =
                message -> {
                    sent.add(message);
                    return hasLink(message.from(), message.to()) && !isLost.test(message)
                            ? List.of(message)
                            : List.of();
                };
        cluster.introduce("a", "b", "c");
        pass(3_000);
        add("x", "", "a");
        add("y", "", "b");
    }

    private boolean hasLink(String from, String to) {
        return HUBS.containsAll(List.of(from, to))
                || from.startsWith("s") && to.startsWith("s")
                || to.equals(uplinks.get(from))
                || from.equals(uplinks.get(to));
    }

    private void add(String edge, String site, String hub) {
        cluster.roles.put(edge, Role.edge(site));
        cluster.wipe(edge, cluster.machines.size() + 1);
        connect(edge, hub);
        pass(12_000);
        sent.clear();
    }

    private void addSite() {
        add("s1", "shop", "a");
        add("s2", "shop", "b");
        cluster.introduce("s1", "s2");
        pass(5_000);
    }

    private void connect(String edge, String hub) {
        disconnect(edge);
        uplinks.put(edge, hub);
        cluster.introduce(edge, hub);
    }

    private void disconnect(String edge) {
        var hub = uplinks.remove(edge);
        if (hub != null) {
            node(edge).step(new Input.Disconnected(hub));
            node(hub).step(new Input.Disconnected(edge));
        }
    }

    private void pass(long millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            cluster.pass(100);
        }
    }

    private Machine node(String name) {
        return cluster.machine(name);
    }

    private Status status(String name) {
        return node(name).replica.status();
    }

    private void hit(String name) {
        var _ = node(name).update(new Change<>(HITS, new StringValue.Operation.Increment(1)));
    }

    private void assertHits(long hits, String... names) {
        for (var name : names) {
            assertThat(node(name).view.read(HITS).value()).as(name).hasToString(hits + "");
        }
    }

    private void assertAllStable() {
        var clock = node("a").view.clock();
        for (var name : cluster.machines.keySet()) {
            assertThat(status(name).stable()).as(name).isEqualTo(clock);
        }
    }

    private long count(Predicate<Cluster.Message> filter) {
        return sent.stream().filter(filter).count();
    }

    private static boolean hasUpdates(Cluster.Message message) {
        return message.content() instanceof PeerMessage.Brief
                || message.content() instanceof PeerMessage.Updates updates
                        && !updates.frames().isEmpty();
    }

    @Test
    void aWriteReachesEveryMemberOnceAndWithoutAWait() {
        for (var writer : List.of("x", "c", "y")) {
            sent.clear();
            hit(writer);
            cluster.deliverAll();
            var clock = node(writer).view.clock();
            cluster.machines.values().forEach(it -> assertThat(it.view.clock()).isEqualTo(clock));
            pass(5_000);
            assertThat(count(UplinksTest::hasUpdates)).isEqualTo(4);
            assertThat(count(it -> it.content() instanceof PeerMessage.Pull)).isZero();
        }
        assertHits(3, "a", "b", "c", "x", "y");
    }

    @Test
    void anIdleUplinkCarriesOneShortGreetingEachWayInTwentyFiveSeconds() {
        hit("x");
        pass(10_000);
        sent.clear();
        pass(250_000);

        var ofEdge = sent.stream().filter(it -> it.from().equals("x") || it.to().equals("x"));
        assertThat(ofEdge)
                .hasSize(20)
                .allSatisfy(it -> assertThat(hasLink(it.from(), it.to())).isTrue())
                .allSatisfy(it -> assertThat(it.bytes().length()).isLessThanOrEqualTo(64));
        assertThat(status("x").edges().uplink()).contains(node("a").id);
        assertThat(status("c").edges().edges().get(node("x").id).uplink()).contains(node("a").id);
        assertThat(node("c").forget("x").toString()).contains("is alive");
    }

    @Test
    void anAbsentEdgeCausesNoMessage() {
        disconnect("x");
        pass(10_000);
        hit("b");
        pass(10_000);
        hit("a");
        sent.removeIf(it -> !it.to().equals("x"));
        pass(60_000);

        assertThat(count(it -> it.to().equals("x"))).isZero();
        assertThat(count(it -> it.content() instanceof PeerMessage.AskToRelay)).isZero();
        assertThat(node("a").replica.tailBytes()).isZero();
        assertThat(node("a").replica.isIdle(Duration.ofMillis(100))).isTrue();
    }

    @Test
    void aChangeOfTheUplinkLosesNothing() {
        isLost = it -> it.from().equals("a") && hasUpdates(it);
        hit("x");
        hit("c");
        cluster.deliverAll();
        disconnect("x");
        hit("x");
        assertHits(2, "x");

        connect("x", "b");
        cluster.deliverAll();
        pass(300);
        assertHits(3, "b", "c", "x", "y");
        isLost = _ -> false;
        pass(8_000);
        assertHits(3, "a");
        assertAllStable();
    }

    @Test
    void anEdgeAdoptsTheStableClockOnlyWhenDistantEdgesHaveTheUpdate() {
        var before = status("x").stable();
        disconnect("y");
        hit("y");
        hit("x");
        pass(40_000);
        assertThat(status("x").stable()).isEqualTo(before);

        connect("y", "c");
        pass(5_000);
        assertAllStable();
        assertThat(count(it -> it.from().equals("x") && it.to().equals("y"))).isZero();
    }

    @Test
    void anEdgeAdoptsNoStableClockBeforeItHasTheConcurrentUpdates() {
        var before = status("x").stable();
        isLost = it -> it.to().equals("x") && hasUpdates(it);
        hit("y");
        hit("x");
        pass(10_000);
        assertThat(status("a").stable()).isNotEqualTo(before);
        assertThat(status("x").stable()).isEqualTo(before);

        isLost = _ -> false;
        pass(8_000);
        assertAllStable();
    }

    /// The hubs have counted the floor that the edge reported before its disk was restored.
    @Test
    void aRestoredEdgeAdoptsNoStableClockBeyondItsOpenTransaction() {
        var x = node("x");
        var backup = x.log.size();
        hit("a");
        pass(5_000);
        disconnect("x");
        x.log.subList(backup, x.log.size()).clear();
        x.restart();
        var before = x.view.clock();
        assertThat(x.ask(id -> new Input.Open(id, VectorClock.EMPTY, cluster.now)))
                .isInstanceOf(Response.Opened.class);

        connect("x", "a");
        pass(3_000);

        assertHits(1, "x");
        assertThat(status("x").stable()).matches(before::covers);
    }

    @Test
    void lostReportsAreRepeatedSoon() {
        isLost = it -> !hasUpdates(it);
        hit("x");
        pass(2_500);
        isLost = _ -> false;
        pass(5_000);
        assertAllStable();
    }

    @Test
    void aHubThatHasLostItsReportsGetsThoseOfAbsentEdgesAgain() {
        hit("x");
        pass(5_000);
        disconnect("x");
        node("c").reports = new TreeMap<>();
        node("c").restart();
        pass(5_000);
        assertAllStable();
    }

    @Test
    void hubsRemoveExpiredKeysWithoutAnAbsentEdgeWhileOtherEdgesHaveDifferentUplinks() {
        addSite();
        add("z", "", "c");
        setWithLife("known", 20_000);
        pass(2_000);
        disconnect("z");
        pass(10_000);
        setWithLife("new", 1_000);
        pass(90_000);

        for (var name : List.of("a", "b", "c", "x", "y", "s1", "s2")) {
            assertThat(storedKeys(name)).as(name).containsExactly("known");
        }
    }

    @Test
    void anEdgeAtAnotherHubKeepsAnExpiredKeyThatItHasMadePersistent() {
        add("z", "", "c");
        disconnect("z");
        pass(10_000);
        setWithLife("new", 5_000);
        pass(1_000);
        isLost = message -> message.from().equals("y");
        var _ = node("y").update(new Change<>(life("new"), new Expiry.Operation.Persist()));
        pass(60_000);
        isLost = _ -> false;
        pass(90_000);

        for (var name : List.of("a", "b", "c", "x", "y")) {
            assertThat(storedKeys(name)).as(name).containsExactly("new");
        }
        sent.clear();
        pass(60_000);
        assertThat(count(it -> it.content() instanceof PeerMessage.EdgeReports)).isZero();
    }

    private void setWithLife(String key, long millis) {
        var string = new Key<>(HITS.bucket(), Bytes.of(key), StringValue.TYPE);
        var end = cluster.now.toEpochMilli() + millis;
        var _ =
                node("a")
                        .update(
                                new Change<>(
                                        string, new StringValue.Operation.Assign(Bytes.of("v"))),
                                new Change<>(life(key), new Expiry.Operation.ExpireAt(end)));
    }

    private static Key<Expiry, Expiry.Operation, Expiry.Operation> life(String key) {
        return new Key<>(HITS.bucket(), Bytes.of(key), Expiry.TYPE);
    }

    /// The strings in memory, also the expired ones.
    private List<String> storedKeys(String name) {
        var keys = new ArrayList<String>();
        for (var entry : node(name).view.objects().entries(HITS.bucket())) {
            if (entry.key().type() == StringValue.TYPE) {
                keys.add(entry.key().key().text());
            }
        }
        return keys;
    }

    @Test
    void theEdgesOfASiteExchangeUpdatesWithoutAHub() {
        addSite();
        sent.clear();
        hit("s1");
        pass(3_000);
        assertThat(sent.stream().filter(UplinksTest::hasUpdates).filter(it -> it.to().equals("s2")))
                .extracting(Cluster.Message::from)
                .containsExactly("s1");

        disconnect("s1");
        disconnect("s2");
        hit("s1");
        hit("s2");
        hit("a");
        cluster.deliverAll();
        assertHits(3, "s1", "s2");

        connect("s2", "c");
        pass(10_000);
        assertHits(4, "a", "b", "c", "s1", "s2", "x", "y");
    }

    @Test
    void theStatusHasTheLatestContactAndTheUnsentUpdates() {
        disconnect("x");
        hit("x");
        hit("x");
        pass(100_000);

        var atEdge = status("x").edges();
        assertThat(atEdge.uplink()).isEmpty();
        assertThat(node("x").replica.unsentUpdates()).isEqualTo(2);
        assertThat(atEdge.contactAgo().orElseThrow().toSeconds()).isBetween(100L, 130L);
        for (var hub : HUBS) {
            var visit = status(hub).edges().edges().get(node("x").id);
            assertThat(visit.uplink()).isEmpty();
            assertThat(visit.contactAgo().orElseThrow().toSeconds()).isBetween(93L, 130L);
        }

        connect("x", "c");
        pass(200);
        assertThat(status("x").edges().uplink()).isEqualTo(Optional.of(node("c").id));
        assertThat(node("x").replica.unsentUpdates()).isZero();
    }

    @Test
    void theMarkOfANewValueIsNoUnsentUpdate() {
        cluster.expiring = ExpirySettings.USUAL;
        add("z", "", "a");
        disconnect("z");
        pass(100_000);
        var before = node("z").view.clock().get(node("z").id);
        hit("z");

        assertThat(node("z").view.clock().get(node("z").id)).isEqualTo(before + 2);
        assertThat(node("z").replica.unsentUpdates()).isOne();
        connect("z", "a");
        pass(200);
        assertThat(node("z").replica.unsentUpdates()).isZero();
    }

    @Test
    void aLinkThatEndsWithoutAReportCountsAsLost() {
        uplinks.remove("x");
        pass(100_000);
        assertThat(status("x").edges().uplink()).isEmpty();
        assertThat(status("b").edges().edges().get(node("x").id).uplink()).isEmpty();

        uplinks.put("x", "a");
        hit("x");
        pass(3_000);
        assertHits(1, "c");
    }
}
