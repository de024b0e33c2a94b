package io.minidote.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.KeyName;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.scope.EdgeScope;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.Cluster.Message;
import io.minidote.state.MemoryLimit;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An edge gets and holds only its scope, and no filtered data flows back.
class SlicesTest extends TransferScenario {

    /// Stands in each foreign name and value.
    private static final String MARKER = "SECRET";

    private static final String SHOP = "write b/shop:* read b/product:* channel shop:* user till";

    private final Cluster cluster = new Cluster("a", "b");
    private final EdgeLinks links = new EdgeLinks(cluster);
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final List<Message> messages = new ArrayList<>();
    private int asked;

    SlicesTest() {
        var routes = cluster.fate;
        cluster.fate =
                message -> {
                    var arriving = routes.apply(message);
                    messages.addAll(arriving);
                    return arriving;
                };
    }

    private void grant(String name, String scope) {
        var granted = EdgeScope.parse(List.of(scope.split(" ")));
        a.ask(id -> new Input.Grant(id, name, granted));
        pass(300);
    }

    private Machine edge(String name, String site, String hub, String scope) {
        grant(name, scope);
        var edge = links.add(name, site, hub);
        assertThat(edge.replica.serves()).isTrue();
        return edge;
    }

    private Machine shop() {
        return edge("x", "", "a", SHOP);
    }

    private void pass(long millis) {
        links.pass(millis);
    }

    private Response ask(Machine at, long millis, Function<CallId, Input> request) {
        var name = "scoped " + asked++;
        at.step(request.apply(new Cluster.Asked(name)));
        cluster.deliverAll();
        pass(millis);
        return at.answer(name);
    }

    private static Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            counter(String name) {
        return new Key<>(BUCKET, Bytes.of(name), ResettableCounter.TYPE);
    }

    private static Change<?, ?, ?> count(String name, long n) {
        return new Change<>(counter(name), new ResettableCounter.Operation.Increment(n));
    }

    private static Change<?, ?, ?> assign(Bytes bucket, String name, String value) {
        return new Change<>(
                new Key<>(bucket, Bytes.of(name), LastWriterWinsRegister.TYPE),
                new LastWriterWinsRegister.Operation.Assign(Bytes.of(value)));
    }

    private static void publish(Machine at, String channel, String text) {
        at.update(
                VectorClock.EMPTY,
                writing -> {
                    writing.announce(new Announcement(Bytes.of(channel), Bytes.of(text)));
                    return new Intent.Outcome.Done(Bytes.EMPTY);
                });
    }

    private void writeForeign(Machine hub) {
        hub.update(count(MARKER, 1), count("product:tea", 1), assign(BUCKET, "other", MARKER));
        hub.update(assign(Bytes.of(MARKER), "shop:1", "in another bucket"));
        hub.update(assign(ReservedBuckets.USERS, "default", MARKER));
        hub.update(assign(ReservedBuckets.USERS, "signing keys", MARKER));
        hub.update(assign(ReservedBuckets.LIBRARIES, "library", MARKER));
        publish(hub, "news", MARKER);
        var request = RequestId.of(MARKER + asked++);
        hub.update(
                VectorClock.EMPTY,
                Change.all(List.of(count("product:milk", 1))).once(request, _ -> Bytes.of(MARKER)));
    }

    private List<Message> to(Machine edge) {
        return messages.stream().filter(it -> it.to().equals(edge.id.name())).toList();
    }

    private void assertHasNoMarker(Machine edge) {
        edge.step(new Input.Capture());
        assertThat(
                        Stream.of(
                                        to(edge).stream().map(Message::bytes),
                                        edge.log.stream().map(Frame::bytes),
                                        SavedCodec.chunks(edge.saved).stream())
                                .flatMap(bytes -> bytes))
                .noneMatch(bytes -> new String(bytes.toArray(), ISO_8859_1).contains(MARKER));
        assertThat(cluster.malformed).isEmpty();
    }

    private static long states(Machine edge) {
        return edge.wanted.stream().filter(Action.Adopt.class::isInstance).count();
    }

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
    void neighboursAddNoCostToAnUplink() {
        var alone = shop();
        var tills = new ArrayList<Machine>();
        for (var name : List.of("s1", "s2", "s3", "s4")) {
            tills.add(edge(name, "kiel", tills.size() % 2 == 0 ? "a" : "b", SHOP));
        }
        pass(30_000);
        // The hubs then send their skips at different times.
        for (var till : tills) {
            links.connect(till.id.name(), "a");
            pass(6_000);
        }
        messages.clear();

        for (var i = 0; i < 1_000; i++) {
            (i % 2 == 0 ? a : b).update(count("foreign" + i % 10, 1));
            pass(100);
        }

        assertThat(tills)
                .allSatisfy(till ->
                        assertThat(bytesOfUplink(till)).isLessThan(bytesOfUplink(alone) * 3 / 2));
        pass(60_000);
        assertThat(status(a).stable()).isEqualTo(a.view.clock());
    }

    private long bytesOfUplink(Machine edge) {
        var ends = List.of("a", edge.id.name());
        return messages.stream()
                .filter(it -> ends.contains(it.from()) && ends.contains(it.to()))
                .mapToLong(it -> it.bytes().length())
                .sum();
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
    void neighbourServesAnOfflineEdgeAndHandsInItsFrames() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s2");
        writeForeign(a);
        pass(1_000);
        assertThat(second.value(counter("product:tea"))).isEqualTo(1L);

        links.disconnect("s1");
        second.update(count("shop:sales", 7));
        pass(1_000);
        cluster.cut("s1", "s2");
        links.connect("s1", "a");
        pass(15_000);

        assertThat(b.value(counter("shop:sales"))).isEqualTo(7L);
        assertThat(a.log)
                .containsAll(
                        second.log.stream()
                                .filter(it -> it.first().replica().equals(second.id))
                                .toList());
        assertThat(status(first).faults().forks()).isEmpty();
    }

    @Test
    void edgeWithAnUplinkNeedsNoStateOfANeighbourThatHasMergedOne() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s1");
        cluster.cut("s1", "s2");
        writeForeign(a);
        pass(1_000);
        a.update(count("foreign", 1));
        a.prune();
        links.introduce("a");
        links.connect("s1", "a");
        pass(5_000);
        assertThat(states(first)).isEqualTo(2);
        assertThat(second.view.clock().covers(first.view.clock())).isFalse();

        cluster.heal("s1", "s2");
        pass(3_000);
        first.update(count("shop:sales", 1));
        pass(1_000);

        assertThat(second.value(counter("shop:sales"))).isEqualTo(1L);
        assertThat(states(second)).isOne();
    }

    /// The till s1 has died offline, and only s2 has its last sale.
    private Machine neighbourOfADeadTill() {
        var dead = edge("s1", "kiel", "a", SHOP);
        var neighbour = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s1");
        links.disconnect("s2");
        dead.update(count("shop:sales", 7));
        pass(1_000);
        cluster.cut("s1", "s2");
        pass(15_000);
        return neighbour;
    }

    private Machine replacedTill() {
        cluster.wipe("s1", 99);
        links.connect("s1", "a");
        return cluster.machine("s1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void replacedTillJoinsAfterItsNeighbourHasHandedInItsSales(String hub) {
        var neighbour = neighbourOfADeadTill();
        var replaced = replacedTill();
        pass(200_000);
        assertThat(status(replaced).toString())
                .contains("s2 may have writes of s1", "let s2 call a hub", "forget --force s1");
        links.connect("s2", hub);
        pass(35_000);

        assertThat(List.of(a, b, neighbour, replaced))
                .allSatisfy(it -> assertThat(it.value(counter("shop:sales"))).isEqualTo(7L));
        assertThat(replaced.replica.serves()).isTrue();
        assertThat(neighbour.startOver).isFalse();
    }

    @Test
    void replacedTillJoinsWhenTheOperatorGivesUpTheSales() {
        neighbourOfADeadTill();
        var replaced = replacedTill();
        pass(20_000);
        assertThat(replaced.replica.serves()).isFalse();

        assertThat(a.forgetByForce("s1")).isInstanceOf(Response.Forgotten.class);
        pass(10_000);

        assertThat(replaced.replica.serves()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void deadTillIsNotForgottenBeforeItsNeighbourHasCalled(String hub) {
        neighbourOfADeadTill();
        assertThat(a.forget("s1")).asString().contains("s2 may have writes of s1");

        links.connect("s2", hub);
        pass(15_000);

        assertThat(a.forget("s1")).isInstanceOf(Response.Forgotten.class);
        assertThat(a.value(counter("shop:sales"))).isEqualTo(7L);
    }

    @Test
    void edgesOfOneSiteWithOtherScopesExchangeNothing() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", "write b/" + MARKER + "*");
        var whole = edge("s3", "kiel", "b", "all");
        second.update(count(MARKER, 1));
        whole.update(count(MARKER, 1));
        pass(3_000);

        assertThat(a.value(counter(MARKER))).isEqualTo(2L);
        assertHasNoMarker(first);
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

    /// The other hub may have a higher stable clock, and would refuse that update from the uplink.
    @Test
    void uplinkRefusesAnUpdateThatLacksEventsWhichItsEdgeHasReported() {
        var x = shop();
        pass(30_000);
        x.step(new Input.Capture());
        var image = x.saved;
        var logged = x.log.size();
        cluster.cut("a", "b");
        a.update(count("product:tea", 1));
        pass(1_000);
        assertThat(status(a).stable().covers(a.view.clock())).isFalse();
        links.disconnect("x");
        x.saved = image;
        x.log.subList(logged, x.log.size()).clear();
        x.restartAs(x.id);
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
        x.step(new Input.Capture());
        var image = x.saved;
        var logged = x.log.size();
        cluster.cut("a", "b");
        y.update(count("shop:sales", 1));
        cluster.deliverAll();
        x.update(count("shop:sales", 1));
        cluster.deliverAll();
        links.disconnect("x");
        x.saved = image;
        x.log.subList(logged, x.log.size()).clear();
        x.restartAs(x.id);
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
