package io.minidote.link.tcp;

import static io.minidote.link.LinkContract.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import io.minidote.link.EdgeContract;
import io.minidote.link.EdgePace;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Recorder;
import io.minidote.link.Unreachable;
import io.minidote.link.tcp.LinkFrame.Way;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EdgeLinkTest extends EdgeContract {

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SECOND = Duration.ofSeconds(1);

    /// Longer than several rounds of calls and of the watch.
    private static final Duration A_WHILE = Duration.ofMillis(1_200);

    private final List<NatRelay> relays = new ArrayList<>();
    private volatile boolean hasNameServer = true;

    @Override
    protected Link create(LinkOptions options) {
        return new JGroupsLink(options, LineOptions.USUAL, this::lookUp);
    }

    private List<InetAddress> lookUp(String host) throws UnknownHostException {
        if (!hasNameServer) {
            throw new UnknownHostException(host);
        }
        return Lookup.SYSTEM.addresses(host);
    }

    @Override
    protected PeerAddress place(String name) {
        return new PeerAddress(name, "127.0.0.1", Ports.free());
    }

    @AfterEach
    void closeRelays() throws IOException {
        for (var relay : relays) {
            relay.close();
        }
    }

    @Test
    void anEdgeWithoutASiteNeedsNoPort() throws Exception {
        var hub = start("a", Role.HUB);
        var self = new PeerAddress("e", address("a").place());

        awaitUplink(start(LinkOptions.of(self, ALONE, List.of(address("a")))), hub);
    }

    @Test
    void anEdgeReturnsWithoutItsNameServer() throws Exception {
        var hub = start("a", Role.HUB);
        var edge = start("e", ALONE, "a");
        awaitUplink(edge, hub);

        hasNameServer = false;
        hub.link().close();
        start("a", Role.HUB);

        within(() -> assertThat(edge.told().hints()).containsExactly("+a", "-a", "+a"));
    }

    @Test
    void noNodeCallsAMemberThatIsADistantEdge() throws Exception {
        var watched = relayTo("ship");
        for (var role : List.of(Role.HUB, SHOP)) {
            var told = new Recorder();
            told.stand(1, role.word(), "ship");
            told.record(Map.of("ship", Role.edge("ship")));
            start(LinkOptions.of(address(role.word()), role, List.of(watched.address())), told);
        }

        Thread.sleep(A_WHILE);

        assertThat(watched.connections).hasValue(0);
    }

    @Test
    void anEdgeOfAnotherSiteIsNotCalledAgainOnceItHasAnswered() throws Exception {
        var ship = start("ship", Role.edge("ship"));
        var named = relayTo("ship");
        var joined = relayTo("ship");
        var options = LinkOptions.of(address("e"), SHOP, List.of(named.address()));
        var edge = start(options.joining(List.of(joined.address().place())));

        within(() -> assertThat(edge.link().status().peers()).isEmpty());
        Thread.sleep(A_WHILE);

        // The search for a hub and that for neighbours call once each.
        assertThat(named.connections.get()).isBetween(1, 2);
        assertThat(joined.connections.get()).isBetween(1, 2);
        assertThat(ship.link().status().peers()).isEmpty();
    }

    @Test
    void aHubThatListsAnEdgeIsToldAndStopsAtItsCall() throws Exception {
        var toEdge = relayTo("e");
        var told = new Recorder();
        told.unfit(Optional.of("is loading"));
        var hub = start(LinkOptions.of(address("a"), List.of(toEdge.address())), told);
        var edge = start("e", SHOP, "a");
        within(() ->
                assertThat(hub.refusals())
                        .singleElement()
                        .asString()
                        .contains("hubs never call edges"));
        within(() ->
                assertThat(edge.refusals())
                        .containsExactly("a takes no edge now, because it is loading"));

        told.unfit(Optional.empty());
        awaitUplink(edge, hub);
        edge.link().close();
        within(() -> assertThat(hub.connected()).isEmpty());
        var calls = toEdge.connections.get();
        Thread.sleep(A_WHILE);

        assertThat(toEdge.connections).hasValue(calls);
        assertThat(hub.link().status().unreachable()).isEmpty();
    }

    @Test
    void anIdleLinkCarriesOnlyReportsAndDataGetsAReceipt() throws Exception {
        var hub = start(options("a", Role.HUB).paced(pace(LONG, LONG, LONG)));
        var relay = relayTo("a");
        var edge = start(behind(relay).paced(pace(LONG, LONG, LONG)));
        awaitUplink(edge, hub);
        var before = settled(relay);

        // Between hubs, a message of this length would cause a ping.
        edge.link().send("a", Bytes.of("report"), Priority.URGENT);
        hub.link().send("e", Bytes.of("x".repeat(600)), Priority.URGENT);
        within(() -> assertThat(edge.told().received()).hasSize(1));
        var reports = settled(relay) - before;
        edge.link().send("a", Bytes.of("sale"));

        var frame = 11;
        var line = hub.link().status().peers().get("e").line();
        assertThat(reports)
                .isEqualTo(frame + 6 + frame + 601 - (line.plainBytes() - line.wireBytes()));
        within(() -> assertThat(relay.bytes).hasValue(before + reports + frame + 4 + 10 + 10));
    }

    /// The bytes of a relay, once they have stood still for a while.
    private static long settled(NatRelay relay) throws InterruptedException {
        for (var round = 0; round < 10; round++) {
            var bytes = relay.bytes.get();
            Thread.sleep(A_WHILE);
            if (relay.bytes.get() == bytes) {
                return bytes;
            }
        }
        throw new AssertionError("the link does not come to rest");
    }

    @Test
    void beatsKeepAnIdleLinkAndSilenceEndsIt() throws Exception {
        var pace = pace(Duration.ofMillis(100), SECOND.multipliedBy(2), LONG);
        var hub = start(options("a", Role.HUB).paced(pace));
        var relay = relayTo("a");
        var edge = start(behind(relay).paced(pace));
        awaitUplink(edge, hub);
        Thread.sleep(pace.silence().plusMillis(500));
        assertThat(edge.told().hints()).containsExactly("+a");

        relay.forget();

        within(() -> assertThat(edge.told().hints()).containsExactly("+a", "-a", "+a"));
        within(() -> assertThat(hub.told().hints()).containsExactly("+e", "-e", "+e"));
    }

    @Test
    void dataWithoutAReceiptEndsTheLinkAndTheHubTakesTheNewOneAtOnce() throws Exception {
        var hub = start(options("a", Role.HUB).paced(pace(LONG, LONG, LONG)));
        var relay = relayTo("a");
        var edge = start(behind(relay).paced(pace(LONG, LONG, SECOND)));
        awaitUplink(edge, hub);

        relay.forget();
        edge.link().send("a", Bytes.of("lost"));

        within(() -> assertThat(edge.told().hints()).containsExactly("+a", "-a", "+a"));
        within(() -> assertThat(hub.told().hints()).containsExactly("+e", "-e", "+e"));
        assertThat(edge.told().losses()).contains("a");
        hub.link().send("e", Bytes.of("price"));
        within(() -> assertThat(edge.told().received()).containsExactly(Bytes.of("price")));
    }

    /// After a break, TCP may wait as long again before it repeats the data.
    @Test
    void aStalledLinkIsReplacedAsSoonAsItsHubAnswersANewConnection() throws Exception {
        var hub = start(options("a", Role.HUB).paced(pace(LONG, LONG, LONG)));
        var relay = relayTo("a");
        var options = behind(relay).paced(Duration.ofMillis(100), SECOND, LONG);
        var edge = start(options.paced(pace(LONG, LONG, LONG)));
        awaitUplink(edge, hub);

        relay.isBroken = true;
        relay.forget();
        var calls = relay.connections.get();
        edge.link().send("a", Bytes.of("lost"));
        within(() -> assertThat(relay.connections.get()).isGreaterThan(calls + 1));
        assertThat(edge.told().hints()).containsExactly("+a");
        relay.isBroken = false;

        within(() -> assertThat(edge.told().hints()).containsExactly("+a", "-a", "+a"));
        assertThat(edge.told().losses()).contains("a");
    }

    @Test
    void aBalancerMayLeadToSeveralHubs() throws Exception {
        var hubs = new HashMap<String, Station>();
        for (var name : List.of("a", "b", "c")) {
            hubs.put(name, start(name, Role.HUB));
        }
        var edge = startBehindBalancer(address("a"), address("b"), address("c"));
        awaitUplink(edge, hubs.get("a"));

        hubs.get("a").link().close();

        within(() -> assertThat(edge.uplink().orElse("none")).isIn("b", "c"));
    }

    @Test
    void anEdgeNamesABalancerThatNeverReturnsToAHub() throws Exception {
        start("a", Role.HUB);
        start("b", Role.HUB);
        var turns = new ArrayList<>(Collections.nCopies(Uplink.WAY_BACK_CALLS, address("b")));
        turns.addFirst(address("a"));

        var edge = startBehindBalancer(turns.toArray(PeerAddress[]::new));

        within(() ->
                assertThat(edge.refusals())
                        .singleElement()
                        .asString()
                        .contains("leads to several hubs", "a, and then b", "source address"));
    }

    @Test
    void anotherHubMayFollowAnExpelledOneAtAnAddressOfJoin() throws Exception {
        var expelled = start("a", Role.HUB);
        var edge = start(options("e", ALONE).joining(List.of(address("a").place())));
        awaitUplink(edge, expelled);

        edge.told().ban("a");
        expelled.link().close();

        awaitUplink(
                edge, start(LinkOptions.of(new PeerAddress("d", address("a").place()), List.of())));
    }

    @Test
    void aRestartedEdgeReplacesItsDeadConnectionsButACopyDoesNot() throws Exception {
        var ofHub =
                options("a", Role.HUB).paced(Duration.ofMillis(100), SECOND.multipliedBy(2), LONG);
        var hub = start(ofHub.paced(pace(LONG, LONG, LONG)));
        var relay = relayTo("a");
        var first = start(behind(relay));
        awaitUplink(first, hub);

        var second = start(behind(relay));
        within(() -> assertThat(second.link().isNameInUse()).isTrue());
        assertThat(hub.told().hints()).containsExactly("+e");
        second.link().close();
        relay.forget();
        first.link().close();

        awaitUplink(start(behind(relay)), hub);
    }

    /// The message takes several times as long as a receipt may.
    @Test
    void aThinLineMakesProgress() throws Exception {
        var pace = pace(LONG, LONG, SECOND);
        var hub = start(options("a", Role.HUB).paced(pace));
        var relay = relayTo("a");
        relay.pace = Duration.ofMillis(50);
        var edge = start(behind(relay).paced(pace));
        awaitUplink(edge, hub);
        var noise = new byte[30_000];
        new Random(1).nextBytes(noise);

        edge.link().send("a", Bytes.owning(noise));
        hub.link().send("e", Bytes.owning(noise));

        within(() -> assertThat(hub.told().received().size()).isOne());
        within(() -> assertThat(edge.told().received().size()).isOne());
    }

    @Test
    void aLargeMessageOfTheHubContinuesOnTheNextWayBack() throws Exception {
        var hub = start("a", Role.HUB);
        var relay = relayTo("a");
        var edge = start(behind(relay).paced(pace(LONG, LONG, SECOND)));
        awaitUplink(edge, hub);
        var noise = new byte[200_000];
        new Random(2).nextBytes(noise);
        relay.pace = Duration.ofMillis(20);
        hub.link().send("e", Bytes.owning(noise));
        within(() -> assertThat(edge.told().arrivals()).isPositive());

        relay.forget();
        relay.pace = Duration.ZERO;
        edge.link().send("a", Bytes.of("lost"));

        within(() -> assertThat(edge.told().received().size()).isOne());
        assertThat(hub.link().status().peers().get("e").line().resumedBytes()).isPositive();
    }

    @Test
    void aHandshakeMayTakeLongerThanBetweenHubs() throws Exception {
        var hub = start("a", Role.HUB);
        var relay = relayTo("a");
        relay.firstWait = Duration.ofMillis(3_500);
        var edge = start(behind(relay));
        within(() -> assertThat(relay.connections).hasValue(2));

        awaitUplink(edge, hub);
        assertThat(relay.connections).hasValue(2);
    }

    @Test
    void aWayBackNeedsTheFirstConnectionOfItsProcess() throws Exception {
        start("a", Role.HUB);
        try (var early = call();
                var out = call();
                var foreign = call();
                var back = call();
                var second = call()) {
            assertThat(early.refusal(1, ALONE, Way.BACK)).contains("has no first connection");
            assertThat(out.hello(1, ALONE, Way.OUT)).isInstanceOf(LinkFrame.Welcome.class);
            assertThat(back.hello(1, ALONE, Way.BACK)).isInstanceOf(LinkFrame.Welcome.class);
            assertThat(back.read()).isEqualTo(new LinkFrame.Beat(true));
            assertThat(second.refusal(1, ALONE, Way.BACK)).contains("has no first connection");
            assertThat(foreign.refusal(2, ALONE, Way.BACK)).contains("has no first connection");
        }
    }

    @Test
    void anEdgeNamesAnEarlierReleaseAndAHubThatIsDown() throws Exception {
        Station edge;
        try (var earlier =
                new ServerSocket(address("a").port(), 50, InetAddress.getLoopbackAddress())) {
            edge = start("e", ALONE, "a", "b");
            try (var caller = new HandMadeCall(earlier.accept())) {
                assertThat(caller.read()).isInstanceOf(LinkFrame.Hello.class);
                caller.write(
                        new LinkFrame.Refusal(
                                3, "it speaks version 4 of the peer protocol, a version 3"));
                within(() ->
                        assertThat(edge.refusals())
                                .containsExactly(
                                        "the hub runs 0.7 or earlier: stop it, and start it with this release"));
            }
        }
        within(() ->
                assertThat(edge.link().status().unreachable())
                        .extracting(Unreachable::text)
                        .contains(
                                "this edge cannot connect to b at %s (connection refused)"
                                        .formatted(address("b").place())));

        awaitUplink(edge, start("b", Role.HUB));
        assertThat(edge.link().status().unreachable()).isEmpty();
    }

    @Test
    void aBannedEdgeIsDroppedAndLearnsWhy() throws Exception {
        var hub = start("a", Role.HUB);
        var edge = start(options("e", ALONE).joining(List.of(address("a").place())));
        edge.told().stand(0, "a", "e");
        awaitUplink(edge, hub);

        hub.told().ban("e");
        within(() -> assertThat(edge.link().isExpelled()).isTrue());
        hub.told().ban();

        awaitUplink(edge, hub);
        within(() -> assertThat(edge.link().isExpelled()).isFalse());
    }

    private HandMadeCall call() throws IOException {
        return new HandMadeCall(new Socket(address("a").host(), address("a").port()));
    }

    private NatRelay relayTo(String name) throws IOException {
        relays.add(new NatRelay(address(name)));
        return relays.getLast();
    }

    private Station startBehindBalancer(PeerAddress... hubs) throws Exception {
        relays.add(new NatRelay(hubs));
        return start(options("e", ALONE).joining(List.of(relays.getLast().address().place())));
    }

    private LinkOptions behind(NatRelay relay) {
        return LinkOptions.of(address("e"), ALONE, List.of(relay.address()));
    }

    private static EdgePace pace(Duration beat, Duration silence, Duration receipt) {
        return new EdgePace(beat, silence, receipt, EdgePace.USUAL.handshake(), SECOND);
    }
}
