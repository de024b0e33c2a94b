package io.minidote.torture.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The nodes of a run.
///
/// @param processes nodes that run as processes for the whole run
/// @param embedded the node inside this process
/// @param spare a node that joins and leaves
/// @param sites the number of sites; 0 for nodes without `node.site`
public record NodeNames(List<String> processes, String embedded, String spare, int sites) {

    public NodeNames {
        processes = List.copyOf(processes);
    }

    /// Processes `n1`, `n2`, …; the number after the last one for the spare node; `java` for the
    /// embedded one.
    public static NodeNames of(int processes) {
        return new NodeNames(
                IntStream.rangeClosed(1, processes).mapToObj(i -> "n" + i).toList(),
                "java",
                "n" + (processes + 1),
                0);
    }

    public NodeNames atSites(int count) {
        return new NodeNames(processes, embedded, spare, count);
    }

    /// Consecutive permanent nodes share a site: `a`, `b`, …. The spare node joins the first.
    public Optional<String> site(String node) {
        var index = node.equals(spare) ? 0 : steady().indexOf(node);
        return sites == 0
                ? Optional.empty()
                : Optional.of(Character.toString('a' + index * sites / steady().size()));
    }

    /// The permanent nodes, which found the cluster.
    public List<String> steady() {
        var all = new ArrayList<>(processes);
        all.add(embedded);
        return all;
    }

    public List<String> everybody() {
        var all = steady();
        all.add(spare);
        return all;
    }

    /// All nodes except the embedded one.
    public List<String> outside() {
        var all = new ArrayList<>(processes);
        all.add(spare);
        return all;
    }
}
