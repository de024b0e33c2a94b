package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkContract;
import io.minidote.link.LinkOptions;
import io.minidote.link.LinkStatus;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.link.Recorder;
import io.minidote.programs.Loopback;
import io.minidote.programs.Ports;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How nodes find each other over TCP, in addition to what every link does.
abstract class DiscoveryContract extends LinkContract {

    @Override
    public Link create(LinkOptions options) {
        return new JGroupsLink(secured(options), LineOptions.USUAL);
    }

    /// With everything a node needs so that the others accept it.
    LinkOptions secured(LinkOptions options) {
        return options;
    }

    @Override
    public PeerAddress place(String name) {
        return new PeerAddress(name, "127.0.0.1", Ports.free());
    }

    /// One name, many addresses, and others after a while: as a headless service has them.
    @Test
    void oneNameMayStandForManyAndForOthersLater() throws Exception {
        Loopback.require("127.0.0.2", "127.0.0.3");
        var port = Ports.free();
        var service = new Service();
        var join = List.of(new Place("minidote", port));
        var recorders = new ArrayList<Recorder>();
        for (var i = 1; i <= 3; i++) {
            var at = new PeerAddress("n" + i, "127.0.0." + i, port);
            var recorder = new Recorder();
            recorders.add(recorder);
            service.add(at.host());
            start(paced(LinkOptions.of(at, List.of())).joining(join), service, recorder);
        }

        within(() ->
                assertThat(recorders.getFirst().hints()).containsExactlyInAnyOrder("+n2", "+n3"));
        within(() ->
                assertThat(recorders.getLast().hints()).containsExactlyInAnyOrder("+n1", "+n2"));
    }

    @Test
    void aNameThatIsNotKnownYetIsLookedUpAgain() throws Exception {
        var atA = new Recorder();
        var service = new Service();
        var a =
                start(
                        options("a").joining(List.of(new Place("b", address("b").port()))),
                        service,
                        atA);
        within(() ->
                assertThat(a.status().refusals().values())
                        .containsExactly("there is no host of that name now"));

        start("b", new Recorder());
        service.add("127.0.0.1");

        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        within(() -> assertThat(a.status().refusals()).isEmpty());
    }

    /// The node that it has joined may be gone before the next heartbeat.
    @Test
    void aNewNodeHearsOfTheOthersAtOnce() throws Exception {
        var rare = Duration.ofMinutes(2);
        var atA = new Recorder();
        start(options("a").paced(rare, rare.multipliedBy(2), rare.multipliedBy(3)), atA);
        start(
                options("b", "a").paced(rare, rare.multipliedBy(2), rare.multipliedBy(3)),
                new Recorder());
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        Thread.sleep(1_000); // a lists the nodes that it hears several times a second

        var atC = new Recorder();
        start(
                options("c")
                        .joining(List.of(address("a").place()))
                        .paced(rare, rare.multipliedBy(2), rare.multipliedBy(3)),
                atC);

        within(() -> assertThat(atC.hints()).containsExactlyInAnyOrder("+a", "+b"));
    }

    @Test
    void aNodeThatFindsItselfIsNotItsOwnPeer() throws Exception {
        var atA = new Recorder();
        var service = new Service();
        service.add("127.0.0.1");
        var a =
                start(
                        options("a").joining(List.of(new Place("a", address("a").port()))),
                        service,
                        atA);

        within(() -> assertThat(service.asked()).isGreaterThan(2));

        assertThat(a.status())
                .isEqualTo(new LinkStatus(new TreeMap<>(), 0, 0, new TreeMap<>(), List.of()));
        assertThat(atA.hints()).isEmpty();
    }

    @Test
    void aNodeAtAllAddressesIsReachedAtTheOneItCallsFrom() throws Exception {
        var atA = new Recorder();
        start("a", atA);
        var b = new PeerAddress("b", "0.0.0.0", Ports.free());
        start(
                paced(LinkOptions.of(b, List.of())).joining(List.of(address("a").place())),
                new Recorder());

        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        within(() ->
                assertThat(atA.learnt())
                        .containsExactly(new PeerAddress("b", "127.0.0.1", b.port())));
    }

    @Test
    void aPeerThatHasMovedIsFoundWhereItIsNow() throws Exception {
        var atA = new Recorder();
        start("a", atA);
        var before = start(options("b").joining(List.of(address("a").place())), new Recorder());
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        before.close();
        within(() -> assertThat(atA.hints()).containsExactly("+b", "-b"));

        var moved = place("b");
        start(paced(LinkOptions.of(moved, List.of(address("a")))), new Recorder());

        within(() -> assertThat(atA.hints()).containsExactly("+b", "-b", "+b"));
        within(() -> assertThat(atA.learnt()).containsExactly(moved));
    }

    @Test
    void aLongAbsentAddressIsForgottenUnlessItIsAMembers() throws Exception {
        var atA = new Recorder();
        var a =
                start(
                        options("a")
                                .paced(
                                        Duration.ofMillis(200),
                                        Duration.ofSeconds(2),
                                        Duration.ofSeconds(2)),
                        atA);
        var join = List.of(address("a").place());
        var b = start(options("b").joining(join), new Recorder());
        var c = start(options("c").joining(join), new Recorder());
        within(() -> assertThat(atA.hints()).containsExactlyInAnyOrder("+b", "+c"));

        atA.stand(1, "a", "c");
        b.close();
        c.close();

        within(() -> assertThat(a.status().peers()).containsOnlyKeys("c"));
        within(() -> assertThat(atA.learnt()).containsExactly(address("c")));
        assertThat(a.send("b", Bytes.of("gone"))).isFalse();
    }

    @Test
    void aNameBelongsToTheReachableProcessAndBothAreTold() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB);
        var join = List.of(address("b").place());
        var first = start(options("a").joining(join), new Recorder());
        within(() -> assertThat(atB.hints()).containsExactly("+a"));

        var copy = place("a");
        var second = start(paced(LinkOptions.of(copy, List.of())).joining(join), new Recorder());

        within(() ->
                assertThat(second.status().refusals().values())
                        .anyMatch(
                                why -> why.startsWith("the name a is in use by " + address("a"))));
        within(() ->
                assertThat(first.status().refusals().values())
                        .containsExactly(
                                "%s and this node, at %s, have one name; each node needs a name and a data directory of its own"
                                        .formatted(address("a"), copy.place())));
        within(() -> assertThat(b.status().strangers()).isPositive()); // counted after the refusal
        assertThat(atB.hints()).containsExactly("+a");
        assertThat(atB.learnt()).containsExactly(address("a"));
    }

    @Test
    void nodesOfTwoClustersRefuseEachOtherAndNameBoth() throws Exception {
        var atA = new Recorder();
        atA.stand(0xA, "a");
        var atB = new Recorder();
        atB.stand(0xB, "b");
        var a = start("a", atA);
        var b = start(options("b").joining(List.of(address("a").place())), atB);

        within(() ->
                assertThat(b.status().refusals().values())
                        .containsExactly(
                                "%s belongs to cluster 000000000000000b, a to cluster 000000000000000a"
                                        .formatted(address("b"))));
        within(() -> assertThat(a.status().strangers()).isPositive()); // counted after the refusal
        assertThat(a.status().peers()).isEmpty();
        assertThat(b.status().peers()).isEmpty();
    }

    /// Each letter of `order` is the node that now has the address of a, b, c and d in turn.
    @ParameterizedTest
    @ValueSource(strings = {"ba", "bca", "bac", "badc"})
    void membersThatExchangeAddressesFindEachOther(String order) throws Exception {
        var names = order.chars().sorted().mapToObj(Character::toString).toList();
        var before = names.stream().map(this::address).toList();
        var now = new ArrayList<PeerAddress>();
        var started = new TreeMap<String, Link>();
        var recorders = new TreeMap<String, Recorder>();
        for (var name : names) {
            now.add(new PeerAddress(name, before.get(order.indexOf(name)).place()));
            recorders.put(name, member(1, names.toArray(String[]::new)));
            started.put(name, start(knowing(now.getLast(), before), recorders.get(name)));
        }

        for (var name : names) {
            var others = now.stream().filter(each -> !each.name().equals(name)).toList();
            within(() -> {
                var status = started.get(name).status();
                assertThat(status.peers().values()).allMatch(LinkStatus.Peer::connected);
                assertThat(status.refusals()).isEmpty();
                assertThat(recorders.get(name).learnt()).isEqualTo(others);
            });
        }
    }

    /// An empty node would join the cluster of a node that it learns of.
    @Test
    void strangersAtKnownAddressesStayStrangers() throws Exception {
        var known = List.of(address("b"), address("c"));
        var atEmpty = new Recorder();
        var empty = start(knowing(new PeerAddress("x", address("c").place()), List.of()), atEmpty);
        var foreign =
                start(
                        knowing(new PeerAddress("c", address("b").place()), List.of()),
                        member(2, "c"));
        var atA = member(1, "a", "b", "c");
        var a = start(knowing(address("a"), known), atA);

        within(() ->
                assertThat(a.status().refusals().values())
                        .anyMatch(why -> why.endsWith("c to cluster 0000000000000002")));
        within(() -> assertThat(empty.status().strangers()).isGreaterThan(3));
        assertThat(atA.hints()).isEmpty();
        assertThat(a.status().peers()).containsOnlyKeys("b", "c");
        assertThat(atA.learnt()).isSubsetOf(known);
        assertThat(empty.status().peers()).isEmpty();
        assertThat(foreign.status().peers()).isEmpty();
    }

    static Recorder member(long cluster, String... members) {
        var recorder = new Recorder();
        recorder.stand(cluster, members);
        return recorder;
    }

    static LinkOptions knowing(PeerAddress self, List<PeerAddress> learnt) {
        return paced(LinkOptions.of(self, List.of())).knowing(learnt);
    }

    static LinkOptions paced(LinkOptions options) {
        return options.paced(Duration.ofMillis(200), Duration.ofSeconds(2), Duration.ofMinutes(1));
    }

    final Link start(LinkOptions options, Lookup lookup, Link.Receiver receiver) throws Exception {
        return start(new JGroupsLink(secured(options), LineOptions.USUAL, lookup), receiver);
    }

    /// A name that stands for the addresses it has been given so far.
    private static final class Service implements Lookup {

        private final List<String> hosts = new ArrayList<>();
        private int asked;

        synchronized void add(String host) {
            hosts.add(host);
        }

        synchronized int asked() {
            return asked;
        }

        @Override
        public synchronized List<InetAddress> addresses(String host) throws UnknownHostException {
            if (host.startsWith("127.")) {
                return List.of(InetAddress.getByName(host));
            }
            asked++;
            var addresses = new ArrayList<InetAddress>();
            for (var each : hosts) {
                addresses.add(InetAddress.getByName(each));
            }
            if (addresses.isEmpty()) {
                throw new UnknownHostException(host);
            }
            return addresses;
        }
    }
}
