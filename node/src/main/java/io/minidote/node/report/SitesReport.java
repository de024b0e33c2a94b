package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import io.minidote.replica.Status;
import io.minidote.runtime.Readable;
import io.minidote.runtime.SiteTraffic.Volume;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The sites, this node's traffic with them, and its sources: a section of a [StatusReport].
///
/// @param members the remaining hubs; [EdgesReport] has the edges
/// @param traffic by site, including sites that have no member any more
/// @param sources the peer that sends the updates of each origin; a relay replaces the chosen
///   source
public record SitesReport(
        ReplicaId self,
        List<ReplicaId> members,
        MemberSites sites,
        SortedMap<String, Volume> traffic,
        SortedMap<ReplicaId, ReplicaId> sources) {

    /// With more members, the text has numbers in place of most names.
    private static final int MOST_MEMBERS = 16;

    private static final int NAMES_IF_LARGE = 3;

    public static SitesReport of(Status replica, SortedMap<String, Volume> traffic) {
        var sources = new TreeMap<>(replica.sources());
        sources.putAll(replica.relays());
        var sites = new TreeMap<>(replica.upgrade().sites().byMember());
        sources.keySet().removeIf(replica.membership()::isEdge);
        sites.keySet().removeIf(replica.membership()::isEdge);
        return new SitesReport(
                replica.self(),
                List.copyOf(replica.membership().hubs()),
                new MemberSites(sites),
                traffic,
                sources);
    }

    /// Whether this is a cluster with sites whose text is abridged.
    boolean isLarge() {
        return !sites.byMember().isEmpty() && members.size() > MOST_MEMBERS;
    }

    SequencedMap<String, Object> values() {
        var names = new TreeSet<>(traffic.keySet());
        names.addAll(sites.byMember().values());
        var values = new LinkedHashMap<String, Object>();
        values.put("sites", names.stream().map(this::values).toList());
        values.put("sources", sources);
        return values;
    }

    private SequencedMap<String, Object> values(String site) {
        var volume = traffic.getOrDefault(site, Volume.NONE);
        var values = new LinkedHashMap<String, Object>();
        values.put("name", site);
        values.put("self", site.equals(sites.of(self)));
        values.put("sent_bytes", volume.sent());
        values.put("received_bytes", volume.received());
        return values;
    }

    /// The lines for people; a cluster without sites has one only while updates are relayed.
    SequencedMap<String, String> facts() {
        var facts = new LinkedHashMap<String, String>();
        if (!sites.byMember().isEmpty()) {
            facts.put("sites", membersText());
            facts.put("traffic", trafficText());
            facts.put("sources", sourcesText());
            facts.values().removeIf(String::isEmpty);
        } else if (members.stream().anyMatch(this::isRelayed)) {
            facts.put("sources", sourcesText());
        }
        return facts;
    }

    private boolean isRelayed(ReplicaId origin) {
        return !sources.getOrDefault(origin, origin).equals(origin);
    }

    private String membersText() {
        return members.stream()
                .collect(
                        Collectors.groupingBy(
                                member -> printable(sites.of(member)),
                                TreeMap::new,
                                Collectors.toList()))
                .entrySet()
                .stream()
                .map(site -> site.getKey() + ": " + names(site.getValue()))
                .collect(Collectors.joining("; "));
    }

    private String trafficText() {
        var parts = new ArrayList<String>();
        traffic.forEach((site, volume) ->
                parts.add(
                        "%s%s: sent %s, received %s"
                                .formatted(
                                        printable(site),
                                        site.equals(sites.of(self)) ? " (here)" : "",
                                        Readable.bytes(volume.sent()),
                                        Readable.bytes(volume.received()))));
        return String.join("; ", parts);
    }

    private String sourcesText() {
        var direct = new ArrayList<ReplicaId>();
        var forwarded = new TreeMap<ReplicaId, List<ReplicaId>>();
        sources.forEach((origin, source) -> {
            if (origin.equals(source)) {
                direct.add(origin);
            } else {
                forwarded.computeIfAbsent(source, _ -> new ArrayList<>()).add(origin);
            }
        });
        var parts = new ArrayList<String>();
        if (!direct.isEmpty()) {
            parts.add("direct: " + names(direct));
        }
        if (isLarge() && forwarded.size() > NAMES_IF_LARGE) {
            parts.add(
                    "through %d peers: %d origins"
                            .formatted(forwarded.size(), sources.size() - direct.size()));
        } else {
            forwarded.forEach((source, origins) ->
                    parts.add("through %s: %s".formatted(source.name(), names(origins))));
        }
        var without =
                members.stream()
                        .filter(member -> !member.equals(self) && !sources.containsKey(member))
                        .toList();
        if (!without.isEmpty()) {
            parts.add("none: " + names(without));
        }
        return String.join("; ", parts);
    }

    private String names(List<ReplicaId> replicas) {
        var shown = isLarge() ? NAMES_IF_LARGE : replicas.size();
        var names =
                replicas.stream()
                        .limit(shown)
                        .map(ReplicaId::name)
                        .collect(Collectors.joining(", "));
        return replicas.size() > shown
                ? "%s and %d more".formatted(names, replicas.size() - shown)
                : names;
    }

    /// The setting allows only plain names, but a member can announce any text.
    static String printable(String site) {
        return site.isEmpty()
                ? "without node.site"
                : site.chars()
                        .mapToObj(c ->
                                c >= ' ' && c <= '~'
                                        ? Character.toString(c)
                                        : "\\u%04x".formatted(c))
                        .collect(Collectors.joining());
    }
}
