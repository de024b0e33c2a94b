package io.minidote.api;

import io.minidote.clock.ReplicaId;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.scope.FirstGrants;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/// Opens replicas that keep their data in memory, and reach only each other.
final class MemoryCluster {

    /// A replica that a test has cut off waits half of this in `close()`.
    private static final Duration SHUTDOWN = Duration.ofSeconds(2);

    private MemoryCluster() {}

    /// Returns when all replicas serve. After a failure none stays open.
    static List<Minidote> open(List<String> hubs, List<String> edges, Configuration given) {
        if (hubs.isEmpty() && !edges.isEmpty()) {
            throw new IllegalArgumentException(
                    "names is empty, but the edges %s need a hub".formatted(edges));
        }
        var all = addresses(Stream.concat(hubs.stream(), edges.stream()).toList());
        var nodes = all.subList(0, hubs.size());
        var common =
                given.with(Setting.NODE_ROLE, "hub")
                        .with(Setting.JOIN_EXPECT, 0)
                        .with(Setting.JOIN, List.of());
        common = unlessSet(common, Setting.SHUTDOWN_TIMEOUT, SHUTDOWN);
        common = unlessSet(common, Setting.TEST_FAULTS, true);
        common = unlessSet(common, Setting.EDGE_GRANTS, FirstGrants.OPEN);
        var network = new MemoryNetwork();
        var opened = new ArrayList<Minidote>();
        try {
            for (var address : all) {
                var own = common.with(Setting.NODES, nodes).with(Setting.NODE_NAME, address.name());
                if (!nodes.contains(address)) {
                    own =
                            own.with(Setting.NODE_ROLE, "edge")
                                    .with(Setting.PEER_HOST, address.host())
                                    .with(Setting.PEER_PORT, address.port());
                }
                opened.add(
                        Minidote.over(
                                Node.inMemory(edges.isEmpty() ? own : own.joinable(), network)));
                if (opened.size() == 1) {
                    opened.getFirst().node().found(); // no other replica has data
                }
            }
            opened.forEach(Minidote::awaitOrClose);
            return List.copyOf(opened);
        } catch (IOException | RuntimeException failed) {
            opened.forEach(Minidote::close);
            throw failed instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(failed.getMessage(), failed);
        }
    }

    private static List<PeerAddress> addresses(List<String> names) {
        if (!names.stream().allMatch(ReplicaId::isName)
                || new HashSet<>(names).size() < names.size()) {
            throw new IllegalArgumentException(
                    "names must differ among hubs and edges, and have 1 to %d letters, digits, dots, dashes or underscores each: %s"
                            .formatted(ReplicaId.MAX_NAME_LENGTH, names));
        }
        var nodes = new ArrayList<PeerAddress>();
        for (var name : names) {
            nodes.add(new PeerAddress(name, "memory", nodes.size() + 1));
        }
        return nodes;
    }

    private static <T> Configuration unlessSet(Configuration given, Setting<T> setting, T value) {
        return given.isSet(setting) ? given : given.with(setting, value);
    }
}
