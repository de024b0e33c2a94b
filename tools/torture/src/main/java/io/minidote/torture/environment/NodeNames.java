package io.minidote.torture.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The nodes of a run.
///
/// @param processes nodes that run as processes for the whole run
/// @param edges those of the processes that are edges; they are the last ones
/// @param embedded the node inside this process
/// @param spare a node that joins and leaves
/// @param sites the number of sites; 0 for nodes without `node.site`
public record NodeNames(
        List<String> processes, List<String> edges, String embedded, String spare, int sites) {

    public NodeNames {
        processes = List.copyOf(processes);
        edges = List.copyOf(edges);
    }

    /// Processes `n1`, `n2`, …; the number after the last one for the spare node; `java` for the
    /// embedded one.
    public static NodeNames of(int processes) {
        return new NodeNames(
                IntStream.rangeClosed(1, processes).mapToObj(i -> "n" + i).toList(),
                List.of(),
                "java",
                "n" + (processes + 1),
                0);
    }

    public NodeNames atSites(int count) {
        return new NodeNames(processes, edges, embedded, spare, count);
    }

    /// The same with the further processes `e1`, `e2`, ….
    public NodeNames withEdges(int count) {
        var names = IntStream.rangeClosed(1, count).mapToObj(i -> "e" + i).toList();
        var all = new ArrayList<>(hubProcesses());
        all.addAll(names);
        return new NodeNames(all, names, embedded, spare, sites);
    }

    public List<String> hubProcesses() {
        return processes.subList(0, processes.size() - edges.size());
    }

    /// The permanent hubs, which found the cluster.
    public List<String> hubs() {
        var all = new ArrayList<>(hubProcesses());
        all.add(embedded);
        return all;
    }

    /// Consecutive permanent hubs share a site: `a`, `b`, …. The spare node joins the first. An
    /// edge has none.
    public Optional<String> site(String node) {
        var index = node.equals(spare) ? 0 : hubs().indexOf(node);
        return sites == 0 || edges.contains(node)
                ? Optional.empty()
                : Optional.of(Character.toString('a' + index * sites / hubs().size()));
    }

    /// The hubs at the site of a node, with that node and perhaps the spare one. Without sites,
    /// these are all hubs. An edge has none.
    public List<String> neighbours(String node) {
        return everybody().stream()
                .filter(other -> !edges.contains(node) && !edges.contains(other))
                .filter(other -> site(other).equals(site(node)))
                .toList();
    }

    /// The permanent nodes.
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
