package io.minidote.link;

import static io.minidote.link.LinkContract.filled;
import static io.minidote.link.LinkContract.numbered;
import static io.minidote.link.LinkContract.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The contract of every link for edges, over any transport.
public abstract class EdgeContract {

    protected static final Role ALONE = Role.edge("");
    protected static final Role SHOP = Role.edge("shop");

    /// A started link, and all that it has told.
    protected record Station(String name, CuttableLink link, Recorder told) {
        public Optional<String> uplink() {
            return link.status().uplink().orElseThrow().hub();
        }

        public List<String> connected() {
            var peers = link.status().peers();
            return peers.keySet().stream().filter(peer -> peers.get(peer).connected()).toList();
        }

        public List<String> refusals() {
            return List.copyOf(link.status().refusals().values());
        }
    }

    private final Map<String, PeerAddress> addresses = new TreeMap<>();
    private final List<Link> links = new ArrayList<>();

    protected abstract Link create(LinkOptions options);

    protected abstract PeerAddress place(String name);

    @AfterEach
    protected void closeAll() {
        links.forEach(Link::close);
    }

    @Test
    void anEdgeAndItsHubExchangeMessagesInOrder() throws Exception {
        var hub = start("a", Role.HUB);
        var edge = start("e", ALONE, "a");
        awaitUplink(edge, hub);
        var messages = new ArrayList<>(numbered(2_000));
        messages.add(filled(400_000));

        for (var message : messages) {
            assertThat(edge.link().send("a", message)).isTrue();
            assertThat(hub.link().send("e", message)).isTrue();
        }

        within(() -> assertThat(hub.told().received("e").size()).isEqualTo(messages.size()));
        within(() -> assertThat(edge.told().received("a").size()).isEqualTo(messages.size()));
        assertThat(hub.told().received().equals(messages)).isTrue();
        assertThat(edge.told().received().equals(messages)).isTrue();
        assertThat(edge.link().status().uplink().orElseThrow().sinceContact()).isPresent();
        assertThat(hub.link().status().uplink()).isEmpty();
        assertThat(hub.told().learnt()).isEmpty();
    }

    @Test
    void anEdgeKeepsOneHubAndDropsMessagesForTheOthers() throws Exception {
        var hubs = Map.of("a", start("a", Role.HUB, "b"), "b", start("b", Role.HUB, "a"));
        var edge = start("e", ALONE, "a", "b");
        within(() -> assertThat(edge.uplink()).isPresent());
        var first = hubs.get(edge.uplink().orElseThrow());
        var second = hubs.get(first.name().equals("a") ? "b" : "a");
        second.told().stand(1, "a", "b", "e");
        second.told().record(Map.of("e", ALONE));

        assertThat(edge.link().send(second.name(), Bytes.of("lost"))).isFalse();
        assertThat(second.link().send("e", Bytes.of("lost"))).isFalse();
        var counts = edge.link().status().peers().get(second.name());
        assertThat(counts.queuedBytes() + counts.dropped()).isZero();
        first.link().close();

        awaitUplink(edge, second);
        assertThat(edge.told().hints())
                .containsExactly("+" + first.name(), "-" + first.name(), "+" + second.name());
        assertThat(second.told().received()).isEmpty();
        assertThat(edge.told().received()).isEmpty();
    }

    @Test
    void anEdgeMovesToAHubThatItHasLearntOf() throws Exception {
        var a = start("a", Role.HUB);
        var b = start("b", Role.HUB, "a");
        within(() -> assertThat(a.connected()).contains("b"));
        var edge = start(options("e", ALONE).joining(List.of(address("a").place())));
        awaitUplink(edge, a);
        within(() -> assertThat(edge.told().learnt()).contains(address("b")));

        a.link().close();

        awaitUplink(edge, b);
    }

    @Test
    void anEdgeLeavesAHubThatCannotServeIt() throws Exception {
        var a = start("a", Role.HUB);
        var b = start("b", Role.HUB);
        b.told().unfit(Optional.of("is loading"));
        var edge = start("e", ALONE, "a", "b");
        awaitUplink(edge, a);

        a.told().unfit(Optional.of("is leaving the cluster"));
        within(() -> assertThat(edge.uplink()).isEmpty());
        b.told().unfit(Optional.empty());

        awaitUplink(edge, b);
        assertThat(edge.told().hints()).containsExactly("+a", "-a", "+b");
        assertThat(edge.refusals()).isEmpty();
    }

    @Test
    void noUplinkCrossesACutAtEitherEnd() throws Exception {
        var a = start("a", Role.HUB);
        var edge = start("e", ALONE, "a", "b");
        awaitUplink(edge, a);
        var b = start("b", Role.HUB);

        edge.link().cut("a");
        awaitUplink(edge, b);
        b.link().cut("e");
        within(() -> assertThat(edge.uplink()).isEmpty());
        edge.link().heal("a");

        awaitUplink(edge, a);
    }

    @Test
    void onlyTheEdgesOfOneSiteMeet() throws Exception {
        var a = start("a", Role.HUB);
        var b = start("b", Role.HUB, "a");
        var ship = start("ship", Role.edge("ship"), "a");
        var alone = start("alone", ALONE, "a");
        var first = start("till1", SHOP, "a");
        var second = start("till2", SHOP, "a");

        within(() -> assertThat(first.connected()).containsExactly("a", "till2"));
        within(() -> assertThat(second.connected()).containsExactly("a", "till1"));
        within(() -> assertThat(a.connected()).hasSize(5));
        a.link().close();
        assertThat(first.link().send("till2", Bytes.of("sale"))).isTrue();

        within(() -> assertThat(second.told().received()).containsExactly(Bytes.of("sale")));
        for (var other : List.of(ship, alone)) {
            assertThat(other.link().status().peers().keySet()).isSubsetOf("a", "b");
        }
        within(() -> assertThat(b.told().learnt()).containsExactly(address("a")));
    }

    @Test
    void edgesWithOneListOfNodesFindTheirSiteWithoutAHub() throws Exception {
        var ship = start("ship", Role.edge("ship"), "a", "till1", "till2");
        var first = start("till1", SHOP, "a", "ship", "till2");
        var second = start("till2", SHOP, "a", "ship", "till1");

        within(() -> assertThat(first.connected()).containsExactly("till2"));
        within(() -> assertThat(second.connected()).containsExactly("till1"));
        assertThat(first.uplink()).isEmpty();
        assertThat(ship.told().hints()).isEmpty();
    }

    protected final Station start(String name, Role role, String... peers) throws Exception {
        return start(options(name, role, peers));
    }

    protected final Station start(LinkOptions options) throws Exception {
        return start(options, new Recorder());
    }

    protected final Station start(LinkOptions options, Recorder told) throws Exception {
        var link = new CuttableLink(create(options));
        links.add(link);
        link.start(told);
        return new Station(options.self().name(), link, told);
    }

    /// Direct peers may be silent for long, so that a busy machine causes no hints.
    protected final LinkOptions options(String name, Role role, String... peers) {
        var others = Stream.of(peers).map(this::address).toList();
        return LinkOptions.of(address(name), role, others)
                .paced(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofMinutes(1));
    }

    protected final PeerAddress address(String name) {
        return addresses.computeIfAbsent(name, this::place);
    }

    protected static void awaitUplink(Station edge, Station hub) {
        within(() -> assertThat(edge.uplink()).contains(hub.name()));
        within(() -> assertThat(edge.told().hints()).contains("+" + hub.name()));
        within(() -> assertThat(hub.connected()).contains(edge.name()));
    }
}
