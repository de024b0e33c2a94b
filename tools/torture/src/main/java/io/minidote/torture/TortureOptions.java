package io.minidote.torture;

import io.minidote.torture.fault.FaultKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// The options of a run.
///
/// @param seed decides the schedule of faults and the requests of clients
/// @param time the duration of the faults; then all are repaired, and the run is judged
/// @param nodes the number of node processes. One more node runs inside this process, and one joins
///   and leaves
/// @param edges the number of further processes that are edges
/// @param sites the number of sites among which all nodes are divided; 0 for none
/// @param roundTrip between the sites, and to the edges; zero for no delay
/// @param near whether near hub processes act as one Redis; otherwise each runs its own commands
/// @param kinds the faults that may happen, if the machine can produce them
/// @param oneAtATime whether the nodes recover from each fault before the next
/// @param strong whether as many further clients write strong keys
/// @param full whether the node processes have 512 MiB, and are kept nearly full
/// @param tls whether nodes use TLS between each other
/// @param privileged whether to use abilities that need root
/// @param folder for all files of the run; a new temporary folder if empty
/// @param keep whether the folder is kept although every promise was kept
public record TortureOptions(
        long seed,
        Duration time,
        int nodes,
        int edges,
        int sites,
        Duration roundTrip,
        int clients,
        boolean near,
        Set<FaultKind> kinds,
        boolean oneAtATime,
        boolean strong,
        boolean full,
        boolean tls,
        boolean privileged,
        Optional<Path> folder,
        boolean keep) {

    public static final int LEAST_NODES = 2;

    public static final int MOST_NODES = 16;

    public static final int MOST_EDGES = 8;

    public TortureOptions {
        kinds = Set.copyOf(kinds);
    }
}
