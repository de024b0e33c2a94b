package io.minidote.migration.importing;

import io.minidote.client.SlotOwner;
import io.minidote.migration.load.Progress;
import java.io.IOException;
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
                                .map(owner ->
                                        owner.isAsked()
                                                ? named
                                                : named.at(owner.host(), owner.port()))
                                .toList(),
                        slotsOf(owners));
        sources.requireSameSlots();
        return sources;
    }

    private static List<BitSet> slotsOf(List<SlotOwner> owners) {
        return owners.stream().map(SlotOwner::slots).toList();
    }

    private static List<SlotOwner> owners(SourceServer server) {
        try (var connection = server.connect()) {
            var info = server.info(connection);
            PsyncImport.inspect(server, info);
            if (!info.text("cluster_enabled").equals("1")) {
                return List.of();
            }
            var nodes = server.call(connection, "CLUSTER", "NODES").text();
            if (nodes.contains("->-") || nodes.contains("-<-")) {
                throw resharded(server);
            }
            return SlotOwner.parse(nodes);
        } catch (IOException lost) {
            throw server.unreachable(lost);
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
