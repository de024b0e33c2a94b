package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.EdgeStatus.Visit;
import io.minidote.replica.Status;
import io.minidote.runtime.Readable;
import io.minidote.scope.EdgeScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The edges of a cluster as a hub sees them: a section of a [StatusReport].
///
/// @param edges the remaining ones; none at an edge, which knows no uplinks but its own
public record EdgesReport(SortedMap<ReplicaId, Visit> edges) {

    /// The width of the text, without the name of its line.
    private static final int WIDTH = 110;

    private static final String OFFLINE = "offline";

    public static EdgesReport of(Status replica) {
        var edges = new TreeMap<>(replica.edges().edges());
        edges.keySet().retainAll(replica.membership().remaining());
        return new EdgesReport(edges);
    }

    /// The edges of each scope. An edge knows only its own.
    static List<String> scopes(Status replica) {
        var membership = replica.membership();
        var self = replica.self();
        var names = new LinkedHashMap<EdgeScope, List<String>>();
        membership.remaining().stream()
                .filter(membership::isEdge)
                .filter(edge -> !membership.isEdge(self) || membership.counts(self, edge))
                .forEach(edge ->
                        names.computeIfAbsent(membership.scope(edge), _ -> new ArrayList<>())
                                .add(edge.name()));
        var lines = new ArrayList<String>();
        names.forEach((scope, edges) -> lines.add(String.join(", ", edges) + ": " + scope));
        return lines;
    }

    static SequencedMap<String, Object> values(Visit visit) {
        var values = new LinkedHashMap<String, Object>();
        values.put("online", visit.uplink().isPresent());
        visit.uplink().ifPresent(hub -> values.put("uplink", hub.name()));
        visit.contactAgo()
                .ifPresent(ago -> values.put("contact_seconds_ago", ago.toMillis() / 1000.0));
        return values;
    }

    static String way(Visit visit) {
        return visit.uplink().map(hub -> "through " + hub.name()).orElse(OFFLINE);
    }

    /// The edges of each uplink and then the offline ones, each with the age of its last contact.
    List<String> lines() {
        if (edges.isEmpty()) {
            return List.of();
        }
        var online = edges.values().stream().filter(edge -> edge.uplink().isPresent()).count();
        var lines = new ArrayList<String>();
        lines.add("%d of %d online; the last contact of each:".formatted(online, edges.size()));
        var ways =
                Comparator.comparing((String way) -> way.equals(OFFLINE))
                        .thenComparing(Comparator.naturalOrder());
        edges.entrySet().stream()
                .collect(
                        Collectors.groupingBy(
                                edge -> way(edge.getValue()),
                                () -> new TreeMap<>(ways),
                                Collectors.mapping(
                                        edge -> entry(edge.getKey(), edge.getValue()),
                                        Collectors.toList())))
                .forEach((way, entries) -> wrap(way + ":", entries, lines));
        return lines;
    }

    private static String entry(ReplicaId edge, Visit visit) {
        return edge.name()
                + visit.contactAgo().map(age -> " (" + Readable.time(age) + ")").orElse("");
    }

    private static void wrap(String heading, List<String> entries, List<String> lines) {
        var line = heading + " " + entries.getFirst();
        for (var entry : entries.subList(1, entries.size())) {
            if (line.length() + entry.length() + 3 > WIDTH) {
                lines.add(line + ",");
                line = "  " + entry;
            } else {
                line += ", " + entry;
            }
        }
        lines.add(line);
    }
}
