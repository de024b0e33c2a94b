package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tcp.Hellos;
import io.minidote.local.NodePlace;
import io.minidote.local.PortBlock;
import io.minidote.local.SlowLinks;
import io.minidote.local.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Cuts links between nodes at the loopback address by `MINIDOTE.ADMIN cut`, which needs no
/// privileges. A link is cut in both directions or not at all, also in place of a refusal. Relays
/// in front of the peer ports can slow down the data that a node receives, and put sites at a
/// distance.
///
/// A node forgets its cuts when it ends, and reads no commands while it is frozen. So one thread
/// for each node repeats the commands until the node has accepted them.
public final class AdminCuts implements Network {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

    /// The delay and the bytes per second of a slow link: a round trip of 200 ms, and 256 kbit/s.
    private static final Duration DELAY = Duration.ofMillis(100);

    private static final long RATE = 32_000;

    /// The relays that a fault can slow down, by their nodes.
    private final Map<String, SlowLinks> relays = new TreeMap<>();

    private final SlowLinks distance;
    private final Map<String, Integer> advertised = new TreeMap<>();
    private final Map<String, Ports> ports = new TreeMap<>();
    private final List<Thread> telling = new ArrayList<>();
    private volatile Disturbance wanted = Disturbance.NONE;

    private final PortBlock block;

    private AdminCuts(PortBlock block, Duration roundTrip) {
        this.block = block;
        distance = new SlowLinks(roundTrip.dividedBy(2));
    }

    /// The embedded node accepts no command, so its links are cut at the other ends.
    ///
    /// @param slows whether links can be slowed down; they then pass relays all the time
    /// @param roundTrip between nodes that are no [neighbours][NodeNames#neighbours]
    public static AdminCuts make(NodeNames cast, boolean slows, Duration roundTrip)
            throws IOException {
        var made = new AdminCuts(PortBlock.claim(), roundTrip);
        var nodes = cast.everybody();
        var free = made.block.ports();
        for (var i = 0; i < nodes.size(); i++) {
            made.ports.put(nodes.get(i), new Ports(free.get(2 * i), free.get(2 * i + 1)));
        }
        for (var node : cast.outside()) {
            if (slows) {
                var links = new SlowLinks(Duration.ZERO);
                made.relays.put(node, links);
                made.advertised.put(node, links.to(made.advertisedPort(node)));
            }
            made.telling.add(
                    Thread.ofVirtual().name("cuts-of-" + node).start(() -> made.tell(node)));
        }
        if (roundTrip.isPositive()) {
            for (var node : nodes) {
                made.delay(node, cast.neighbours(node));
            }
        }
        return made;
    }

    /// A node has one address for all peers, so its relay recognises neighbours by their hellos.
    private void delay(String node, List<String> neighbours) throws IOException {
        advertised.put(
                node,
                distance.to(
                        advertisedPort(node),
                        caller -> Hellos.caller(caller).filter(neighbours::contains).isPresent()));
    }

    @Override
    public void disturb(Disturbance disturbance) {
        wanted = disturbance;
        relays.forEach((node, relay) -> {
            var isSlow = disturbance.narrow().contains(node);
            relay.change(isSlow ? DELAY : Duration.ZERO, isSlow ? RATE : 0);
        });
    }

    @Override
    public int advertisedPort(String node) {
        return advertised.getOrDefault(node, ports(node).peers());
    }

    /// The peers that a node must not reach.
    private SortedSet<String> cutOffFrom(String node) {
        var others = new TreeSet<String>();
        var present = wanted;
        for (var link :
                Stream.concat(present.cut().stream(), present.refused().stream()).toList()) {
            if (link.from().equals(node)) {
                others.add(link.to());
            } else if (link.to().equals(node)) {
                others.add(link.from());
            }
        }
        return others;
    }

    private void tell(String node) {
        try {
            while (true) {
                try (var connection =
                        RespConnection.open(host(node), ports(node).redis(), PATIENCE)) {
                    tell(node, connection);
                } catch (IOException _) {
                    // The node does not run. Its next process starts without cuts.
                }
                Thread.sleep(LOOK_AGAIN);
            }
        } catch (InterruptedException _) {
            // The network is closed.
        }
    }

    private void tell(String node, RespConnection connection)
            throws IOException, InterruptedException {
        var told = new TreeSet<String>();
        while (true) {
            var others = cutOffFrom(node);
            for (var other : ports.keySet()) {
                if (others.contains(other)
                        && !told.contains(other)
                        && done(connection, "cut", other)) {
                    told.add(other);
                } else if (!others.contains(other)
                        && told.contains(other)
                        && done(connection, "heal", other, "--timeout", "0s")) {
                    told.remove(other);
                }
            }
            connection.call("PING");
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// False while the node reads its disk, or if it does not know the other node.
    private static boolean done(RespConnection connection, String... words) throws IOException {
        var request = new ArrayList<String>();
        request.add("MINIDOTE.ADMIN");
        request.addAll(List.of(words));
        return !(connection.call(request) instanceof Reply.Failure);
    }

    @Override
    public String host(String node) {
        return NodePlace.HOST;
    }

    @Override
    public Ports ports(String node) {
        var found = ports.get(node);
        if (found == null) {
            throw new IllegalArgumentException("no node is called " + node);
        }
        return found;
    }

    @Override
    public Surroundings around(String node) {
        return Surroundings.USUAL;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (var thread : telling) {
            thread.interrupt();
        }
        for (var thread : telling) {
            thread.join();
        }
        for (var relay : relays.values()) {
            relay.close();
        }
        distance.close();
        block.close();
    }
}
