package io.minidote.migration.importing;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.SlotOwner;
import io.minidote.migration.load.Progress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The servers that an import reads: one, or all primaries of a Redis Cluster.
///
/// @param slots those of each server; empty without cluster mode
record Sources(List<SourceServer> servers, List<BitSet> slots) {

    /// For an import of files.
    public static final Sources NONE = new Sources(List.of(), List.of());

    /// Finds the primaries if the server is a node of a Redis Cluster, and checks that all answer.
    public static Sources of(SourceServer named) {
        var owners = owners(named);
        if (owners.isEmpty()) {
            return new Sources(List.of(named), List.of());
        }
        var sources =
                new Sources(
                        owners.stream()
                                .map(owner -> owner.isAsked() ? named : address(named, owner))
                                .toList(),
                        slotsOf(owners));
        sources.requireSameSlots();
        return sources;
    }

    /// The first address of a primary that resolves. Cluster clients use the one in CLUSTER SLOTS,
    /// but a certificate usually has the announced name.
    private static SourceServer address(SourceServer named, SlotOwner owner) {
        var hosts = new ArrayList<String>();
        var port = owner.port();
        try (var connection = named.connect()) {
            var ranges =
                    connection.call("CLUSTER", "SLOTS") instanceof Reply.Many(var all)
                            ? all
                            : List.<Reply>of();
            for (var range : ranges) {
                if (hosts.isEmpty() && owner.slots().get((int) range.many().getFirst().number())) {
                    var node = range.many().get(2).many();
                    port = (int) node.get(1).number();
                    hosts.add(
                            node.getFirst() instanceof Reply.Text(var host) && !host.isEmpty()
                                    ? host
                                    : named.host());
                    var details = node.size() > 3 ? node.get(3).texts() : List.<String>of();
                    if (details.contains("ip")) {
                        hosts.add(details.get(details.indexOf("ip") + 1));
                    }
                }
            }
        } catch (IOException lost) {
            throw named.unreachable(lost);
        }
        hosts.add(named.tls().isPresent() && named.checksName() ? 0 : hosts.size(), owner.host());
        return named.at(
                hosts.stream().filter(Sources::resolves).findFirst().orElse(hosts.getFirst()),
                port);
    }

    private static boolean resolves(String host) {
        try {
            return !host.equals("?") && InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    private static List<BitSet> slotsOf(List<SlotOwner> owners) {
        return owners.stream().map(SlotOwner::slots).toList();
    }

    private static List<SlotOwner> owners(SourceServer server) {
        try (var connection = server.connect()) {
            var info = server.info(connection);
            PsyncImport.inspect(server, info);
            return info.text("cluster_enabled").equals("1")
                    ? owners(server, connection)
                    : List.of();
        } catch (IOException lost) {
            throw server.unreachable(lost);
        }
    }

    private static List<SlotOwner> owners(SourceServer server, RespConnection connection)
            throws IOException {
        var nodes = server.call(connection, "CLUSTER", "NODES").text();
        if (nodes.contains("->-") || nodes.contains("-<-")) {
            throw resharded(server);
        }
        return SlotOwner.parse(nodes);
    }

    /// Asks one server. Slots may go to a primary that the import does not read.
    void requireSameSlots(SourceServer server, RespConnection connection) throws IOException {
        if (isCluster() && !slotsOf(owners(server, connection)).equals(slots)) {
            throw resharded(server);
        }
    }

    /// The primaries are read independently, so a key that moves between two of them could be lost.
    public void requireSameSlots() {
        for (var server : servers) {
            if (isCluster() && !slotsOf(owners(server)).equals(slots)) {
                throw resharded(server);
            }
        }
    }

    static ImportFailed resharded(SourceServer server) {
        return new ImportFailed(
                "slots are moving or have moved at %s, so a copy may lack keys; finish the resharding, and import with --flush"
                        .formatted(server));
    }

    boolean isCluster() {
        return !slots.isEmpty();
    }

    /// Files count as one source.
    int count() {
        return Math.max(1, servers.size());
    }

    /// Identifies the division of the slots. A failover does not change it.
    String layout() {
        return count() + "/" + Integer.toHexString(slots.toString().hashCode());
    }

    /// The part of the progress for each source.
    List<Progress> divide(Progress whole) {
        return count() == 1
                ? List.of(whole)
                : servers.stream()
                        .map(server -> whole.part(server.host() + ":" + server.port() + ": "))
                        .toList();
    }
}
