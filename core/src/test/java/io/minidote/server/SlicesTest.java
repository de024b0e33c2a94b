package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.Cluster.Message;
import io.minidote.state.MemoryLimit;
import io.minidote.state.ReservedBuckets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An edge gets and holds only its scope, and no filtered data flows back.
class SlicesTest extends ScopeScenario {

    @Test
    void firstCopyAndUpdatesHaveOnlyTheScope() {
        writeForeign(a);
        edge("y", "", "b", "write b/" + MARKER + "*");
        var x = shop();
        assertThat(x.value(counter("product:tea"))).isEqualTo(1L);

        writeForeign(b);
        cluster.machine("y").update(count(MARKER + "2", 1));
        edge("z", "", "b", "read b/" + MARKER + "*");
        a.update(assign(ReservedBuckets.USERS, "till", "its hash"));
        publish(b, "shop:news", "tea");
        x.update(count("shop:sales", 5));
        pass(1_000);

        assertThat(x.value(counter("product:tea"))).isEqualTo(2L);
        assertThat(x.view.objects().size(ReservedBuckets.USERS)).isOne();
        assertThat(x.announced).extracting(it -> it.text().text()).containsExactly("tea");
        assertThat(b.value(counter("shop:sales"))).isEqualTo(5L);
        assertThat(states(x)).isOne();
        assertHasNoMarker(x);
    }

    @Test
    void firstCopyAndMemoryFollowTheScope() {
        fill("product:", 100);
        var before = shop();
        var copy = bytesOfState(before);
        var weight = before.view.objects().weight();

        fill("foreign:", 10_000);
        var after = edge("y", "", "a", SHOP);

        assertThat(copy).isGreaterThan(100 * 100);
        assertThat(bytesOfState(after)).isBetween(copy, 2 * copy);
        assertThat(after.view.objects().weight()).isBetween(weight, 2 * weight);
    }

    private void fill(String prefix, int keys) {
        for (var i = 0; i < keys; i += 100) {
            a.update(
                    IntStream.range(i, i + 100)
                            .mapToObj(key -> assign(BUCKET, prefix + key, "v".repeat(100)))
                            .toArray(Change<?, ?, ?>[]::new));
        }
        pass(1_000);
    }

    private long bytesOfState(Machine edge) {
        return to(edge).stream()
                .filter(it -> it.content() instanceof PeerMessage.State)
                .mapToLong(it -> it.bytes().length())
                .sum();
    }

    @Test
    void foreignWritesCostAtMostTwentyBytesASecond() {
        var x = shop();
        pass(30_000);
        messages.clear();

        for (var i = 0; i < 1_000; i++) {
            (i % 2 == 0 ? a : b).update(count("foreign" + i % 10, 1));
            pass(100);
        }

        var ofEdge = messages.stream().filter(it -> it.from().equals("x") || it.to().equals("x"));
        assertThat(ofEdge.mapToLong(it -> it.bytes().length()).sum()).isLessThan(100 * 20);
        pass(30_000);
        assertThat(status(a).stable()).isEqualTo(a.view.clock());
        assertThat(x.view.clock()).isEqualTo(a.view.clock());
    }

    @Test
    void sessionFromAHubNeedsNoGreeting() {
        var x = shop();
        var session = ((Response.Updated) b.update(count("foreign", 1))).clock();

        assertThat(ask(x, 200, id -> new Input.Await(id, session, cluster.now.plusSeconds(1))))
                .isInstanceOf(Response.Covered.class);
    }

    @Test
    void writeIsLaterThanTheEventsThatWereSkippedBeforeAnEarlierStep() {
        var x = shop();
        for (var i = 0; i < 9; i++) {
            a.update(count("foreign", 1));
        }
        var foreign = a.view;
        b.update(count("product:tea", 1));
        cluster.deliverAll();
        assertThat(x.view.clock().covers(foreign.clock())).isTrue();

        x.update(count("shop:sales", 1));

        assertThat(x.view.time()).isGreaterThan(foreign.time());
    }

    @Test
    void writeIsLaterThanASkippedEventOfAClockThatWasAhead() {
        var x = shop();
        a.ahead = b.ahead = Duration.ofSeconds(20);
        links.disconnect("x");
        pass(3_000);
        var session = ((Response.Updated) b.update(count("foreign", 1))).clock();
        a.ahead = b.ahead = Duration.ZERO;
        pass(3_000);
        links.connect("x", "a");
        pass(3_000);
        assertThat(ask(x, 200, id -> new Input.Await(id, session, cluster.now.plusSeconds(1))))
                .isInstanceOf(Response.Covered.class);

        x.update(count("shop:sales", 1));

        assertThat(timeOfLastWrite(x)).isGreaterThan(timeOfLastWrite(b));
    }

    private static HybridTime timeOfLastWrite(Machine at) {
        at.step(new Input.Capture());
        return at.saved.heads().get(at.id).time();
    }

    @Test
    void edgeContinuesWithSlicesAtAnotherHubAndAfterRestarts() {
        var x = shop();
        links.disconnect("x");
        writeForeign(a);
        x.update(count("shop:sales", 1));
        pass(5_000);
        links.restart(b);
        links.restart(x);
        links.connect("x", "b");
        pass(5_000);

        assertThat(x.value(counter("product:tea"))).isEqualTo(1L);
        assertThat(a.value(counter("shop:sales"))).isEqualTo(1L);
        assertThat(states(x)).isOne();
        links.restart(x);
        assertThat(x.value(counter("product:tea"))).isEqualTo(1L);
    }

    @Test
    void lostSliceIsSentAgain() {
        var x = shop();
        var routes = cluster.fate;
        cluster.fate =
                it -> it.content() instanceof PeerMessage.Slice ? List.of() : routes.apply(it);
        a.update(count("product:tea", 1));
        pass(200);
        cluster.fate = routes;
        a.update(count("product:tea", 1));
        pass(3_000);

        assertThat(x.value(counter("product:tea"))).isEqualTo(2L);
    }

    @Test
    void slicesThatOvertakeEachOtherAreNotSentAgain() {
        var x = shop();
        var routes = cluster.fate;
        var held = new ArrayList<Message>();
        cluster.fate =
                it ->
                        it.content() instanceof PeerMessage.Slice && held.add(it)
                                ? List.of()
                                : routes.apply(it);
        for (var i = 0; i < 3; i++) {
            a.update(count("product:tea", 1));
            cluster.deliverAll();
        }

        assertThat(held).hasSize(3);
        for (var slice : held.reversed()) {
            var cluster = a.view.membership().cluster();
            x.step(new Input.Received(new Envelope(a.id, cluster, slice.content())));
        }

        assertThat(x.value(counter("product:tea"))).isEqualTo(3L);
    }

    @Test
    void stateKeepsTheRequestIdsOfTheEdge() {
        var x = shop();
        var sale =
                Change.all(List.of(count("shop:sales", 1)))
                        .once(RequestId.of("sale"), _ -> Bytes.EMPTY);
        x.update(VectorClock.EMPTY, sale);
        pass(1_000);
        links.disconnect("x");
        writeForeign(a);
        pass(1_000);
        a.prune();
        links.introduce("a");
        links.connect("x", "a");
        pass(8_000);
        x.update(VectorClock.EMPTY, sale);

        assertThat(states(x)).isEqualTo(2);
        assertThat(x.value(counter("shop:sales"))).isEqualTo(1L);
    }

    @Test
    void stateAfterPruningIsFilteredAndKeepsUnsentWrites() {
        var x = shop();
        links.disconnect("x");
        x.update(count("shop:sales", 1));
        a.update(count("shop:sales", 2));
        writeForeign(a);
        pass(1_000);
        a.prune();
        links.introduce("a");
        links.connect("x", "a");
        pass(8_000);

        assertThat(states(x)).isEqualTo(2);
        assertThat(List.of(a, b, x)).allMatch(it -> it.value(counter("shop:sales")).equals(3L));
        assertHasNoMarker(x);
    }

    @Test
    void edgeWithEventsOfALostHubGivesThemToNoHubAndStartsOver() {
        var x = shop();
        cluster.cut("a", "b");
        a.update(count("product:tea", 1), count("foreign", 1));
        pass(500);
        var known = b.view.clock().get(a.id);
        cluster.cut("a", "x");
        links.connect("x", "b");
        pass(12_000);
        assertThat(b.view.clock().get(a.id)).isEqualTo(known);

        assertThat(b.forgetByForce("a")).isInstanceOf(Response.Forgotten.class);
        pass(10_000);

        assertThat(b.view.membership().retired().get(a.id).at()).isEqualTo(known);
        assertThat(b.value(counter("product:tea"))).isEqualTo(0L);
        assertThat(x.startOver).isTrue();
    }

    @Test
    void hubRefusesAFilteredFrameFromAnySender() {
        var x = shop();
        cluster.cut("a", "b");
        a.update(count("product:tea", 1), count("foreign", 1));
        pass(500);

        var forged = new PeerMessage.Updates(a.id, List.of(x.log.getLast()), false);
        for (var sender : List.of(x.id, a.id)) {
            b.step(new Input.Received(new Envelope(sender, b.view.membership().cluster(), forged)));
        }

        assertThat(b.value(counter("product:tea"))).isEqualTo(0L);
    }

    /// Returns the action that takes an edge offline, and back to its present data. Like altered
    /// software, it then skips the check of its identity.
    private Runnable image(Machine edge) {
        edge.step(new Input.Capture());
        var saved = edge.saved;
        var logged = edge.log.size();
        return () -> {
            links.disconnect(edge.id.name());
            edge.saved = saved;
            edge.log.subList(logged, edge.log.size()).clear();
            edge.restartAs(edge.id);
        };
    }

    /// The other hub may have a higher stable clock, and would refuse that update from the uplink.
    @Test
    void uplinkRefusesAnUpdateThatLacksEventsWhichItsEdgeHasReported() {
        var x = shop();
        pass(30_000);
        var goBack = image(x);
        cluster.cut("a", "b");
        a.update(count("product:tea", 1));
        pass(1_000);
        assertThat(status(a).stable().covers(a.view.clock())).isFalse();
        goBack.run();
        assertThat(x.update(count("shop:sales", 1))).isInstanceOf(Response.Updated.class);

        links.connect("x", "a");
        pass(2_000);
        assertThat(a.value(counter("shop:sales"))).isEqualTo(0L);

        cluster.heal("a", "b");
        pass(8_000);
        assertThat(x.startOver).isTrue();
        assertThat(List.of(a, b)).noneMatch(hub -> hub.startOver);
    }

    @Test
    void twoVersionsOfAnUpdateOfAnEdgeLeaveTheFramesOfHubsEqual() {
        var x = shop();
        var y = edge("y", "", "a", SHOP);
        edge("z", "", "b", SHOP).update(count("shop:sales", 1));
        List.of(b, x, y, a).forEach(it -> it.update(count("shop:sales", 1)));
        pass(30_000);
        a.update(count("product:tea", 1));
        pass(1_000);
        var goBack = image(x);
        cluster.cut("a", "b");
        y.update(count("shop:sales", 1));
        cluster.deliverAll();
        x.update(count("shop:sales", 1));
        cluster.deliverAll();
        goBack.run();
        x.update(count("shop:sales", 2));
        for (var edge : List.of(x, y)) {
            var own =
                    edge.log.reversed().stream().filter(it -> it.first().replica().equals(edge.id));
            var handedIn = new PeerMessage.Updates(edge.id, own.limit(1).toList(), false);
            b.step(
                    new Input.Received(
                            new Envelope(edge.id, b.view.membership().cluster(), handedIn)));
        }
        assertThat(b.view.clock()).isEqualTo(a.view.clock());

        cluster.cut.clear();
        a.update(count("foreign", 1));
        cluster.deliverAll();

        assertThat(b.log.getLast()).isEqualTo(a.log.getLast());
    }

    @Test
    void filteredDataNeverServesAsThatOfAHub() {
        var x = shop();
        cluster.roles.remove("x");
        x.restartAs(new ReplicaId("x", 99));

        assertThat(x.startOver).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "write b/shop:* read b/*"})
    void dataOfAnotherScopeIsNotContinued(String scope) {
        var x = shop();
        links.disconnect("x");
        grant("x", scope);
        pass(12_000);
        x.restartAs(new ReplicaId("x", 99));
        links.connect("x", "a");
        pass(8_000);

        assertThat(x.startOver).isTrue();
    }

    @Test
    void foreignKeyExpiresAndIsRemoved() {
        shop();
        var life = new Key<>(BUCKET, Bytes.of("foreign"), Expiry.TYPE);
        a.update(
                count("foreign", 1),
                new Change<>(
                        life,
                        new Expiry.Operation.ExpireAt(cluster.now.plusSeconds(40).toEpochMilli())));
        pass(110_000);

        assertThat(a.view.objects().size(BUCKET)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {SHOP, "all"})
    void loneHubVerifiesWithoutItsEdges(String scope) {
        var x = edge("x", "", "a", scope);
        cluster.cut("a", "b");
        pass(12_000);
        assertThat(ask(a, 3_000, Input.Verify::new))
                .isInstanceOf(
                        scope.equals(SHOP) ? Response.Refused.class : Response.Inspected.class);
        assertThat(a.forgetByForce("b")).isInstanceOf(Response.Forgotten.class);
        pass(3_000);
        if (!scope.equals(SHOP)) {
            links.disconnect("x");
            pass(1_000);
        }

        assertThat(ask(a, 30_000, Input.Verify::new)).isInstanceOf(Response.Inspected.class);

        var findings = status(a).comparison().latest().orElseThrow();
        assertThat(findings.members()).containsExactly(a.id);
        assertThat(findings.keys()).isZero();
        links.connect("x", "a");
        pass(3_000);
        assertThat(status(x).comparison().latest()).isNotEqualTo(Optional.of(findings));
    }

    /// A hub takes no state from a scoped edge, so it can't skip the peak of the edge's data.
    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void fullHubsCatchUpWithAnEdgeThatHasRemovedItsData(int foreignKeys) {
        var x = shop();
        for (var i = 0; i < foreignKeys; i += 500) {
            a.update(
                    IntStream.range(i, Math.min(i + 500, foreignKeys))
                            .mapToObj(key -> count("foreign" + key, 1))
                            .toArray(Change<?, ?, ?>[]::new));
        }
        pass(30_000);
        var limit = new MemoryLimit(a.view.objects().weight() + 1_000, 1_000);
        for (var hub : List.of(a, b)) {
            cluster.memory.put(hub.id.name(), limit);
            links.restart(hub);
        }
        links.connect("x", "a");
        var names = List.of("shop:1", "shop:2", "shop:3");
        for (var name : names) {
            x.update(assign(BUCKET, name, "v".repeat(4_000)));
            pass(100);
        }
        x.update(count("shop:sales", 1));
        pass(20_000);
        assertThat(a.view.objects().weight()).isLessThan(limit.max() + 6_000);

        names.forEach(name -> x.update(assign(BUCKET, name, "")));
        pass(30_000);

        assertThat(List.of(a, b))
                .allSatisfy(hub -> {
                    assertThat(hub.value(counter("shop:sales"))).isEqualTo(1L);
                    assertThat(limit.fits(hub.view.objects().weight())).isTrue();
                });
    }

    @Test
    void fullHubCatchesUpWithAnEdgeAfterItsOwnDataIsRemoved() {
        var x = shop();
        cluster.cut("a", "b");
        a.update(assign(BUCKET, "foreign", "v".repeat(8_000)));
        cluster.memory.put("a", new MemoryLimit(a.view.objects().weight() + 1_000, 1_000));
        links.restart(a);
        links.disconnect("x");
        x.update(assign(BUCKET, "shop:large", "v".repeat(4_000)));
        pass(100);
        x.update(count("shop:sales", 1));
        links.connect("x", "a");
        pass(15_000);
        assertThat(a.value(counter("shop:sales"))).isEqualTo(0L);

        a.update(assign(BUCKET, "foreign", ""));
        pass(15_000);

        assertThat(a.value(counter("shop:sales"))).isEqualTo(1L);
    }

    @Test
    void comparisonsCoverTheScopeAndRaiseNoFalseAlarm() {
        var x = shop();
        writeForeign(a);
        assertThat(ask(a, 3_000, Input.Verify::new)).isInstanceOf(Response.Inspected.class);
        assertThat(status(a).comparison().latest().orElseThrow().differences()).isEmpty();
        a.update(count("foreign", 1));
        assertThat(ask(x, 3_000, Input.Verify::new)).isInstanceOf(Response.Inspected.class);
        assertThat(status(x).comparison().latest().orElseThrow().differences()).isEmpty();

        var tea = counter("product:tea");
        x.step(new Input.Capture());
        x.saved = ComparisonTest.altered(x.saved, objects -> objects.put(tea, tea.type().empty()));
        links.restart(x);
        pass(5_000);
        ask(x, 3_000, Input.Verify::new);

        assertThat(status(x).comparison().latest().orElseThrow().differences())
                .containsOnlyKeys(new KeyName(BUCKET, tea.key()));
        assertHasNoMarker(x);
    }
}
