package io.minidote.torture.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The node processes that a run places near each other. The embedded node has no Redis port, and
/// joins no group.
///
/// @param hubs the permanent members
/// @param spare the node that joins and leaves, if it is near these hubs
public record HubGroup(List<String> hubs, Optional<String> spare) {

    public HubGroup {
        hubs = List.copyOf(hubs);
    }

    /// One group of all hub processes.
    public static HubGroup ofAll(NodeNames cast) {
        return new HubGroup(cast.hubProcesses(), Optional.of(cast.spare()));
    }

    /// One group for each site with a hub process.
    public static List<HubGroup> ofSites(NodeNames cast) {
        return cast.hubProcesses().stream()
                .map(cast::neighbours)
                .distinct()
                .map(site ->
                        new HubGroup(
                                cast.hubProcesses().stream().filter(site::contains).toList(),
                                Optional.of(cast.spare()).filter(site::contains)))
                .toList();
    }

    /// The members while the spare node runs.
    public List<String> withSpare() {
        var all = new ArrayList<>(hubs);
        spare.ifPresent(all::add);
        return all;
    }
}
