package io.minidote.node.report;

import io.minidote.runtime.Readable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The group of near hubs with which a node acts as one Redis: a section of a [StatusReport].
///
/// @param members the names of all members, with this node; empty if it takes part in no group
/// @param via the member through which this node reaches the primary, if their link is cut
/// @param absent the members that are not heard, and may have a primary of their own
/// @param stopped the members whose machines refuse connections
/// @param distant the hubs of other groups, each with its primary or an empty name
/// @param distantAtSite those of them that have the `node.site` of this node
/// @param relayed about the number of relayed connections, from or to this node
/// @param changes how often the primary has changed since the start
/// @param uncopied the replies that have left without a copy, although a follower was present
public record NearReport(
        Role role,
        List<String> members,
        Optional<String> primary,
        Optional<String> via,
        List<String> absent,
        List<String> stopped,
        SortedMap<String, String> distant,
        List<String> distantAtSite,
        int relayed,
        long changes,
        long uncopied) {

    public enum Role {
        /// It takes part in no group, and runs the commands of its own clients.
        NONE,
        PRIMARY,
        FOLLOWER,
        /// The primary changes, and commands wait.
        CHANGING,
        /// It stops, loads or refuses writes, and relays no clients.
        WITHDRAWN
    }

    public NearReport {
        members = List.copyOf(members);
        absent = List.copyOf(absent);
        stopped = List.copyOf(stopped);
        distant = Collections.unmodifiableSortedMap(new TreeMap<>(distant));
        distantAtSite = List.copyOf(distantAtSite);
    }

    /// The distant hubs by their primaries. Those that have named none are under an empty name.
    private SortedMap<String, List<String>> distantGroups() {
        var groups = new TreeMap<String, List<String>>();
        distant.forEach((hub, its) -> groups.computeIfAbsent(its, _ -> new ArrayList<>()).add(hub));
        return groups;
    }

    private Optional<String> warning() {
        return distantAtSite.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "this site has several groups, whose writes are concurrent: the round trip to %s exceeds peer.near"
                                .formatted(String.join(", ", distantAtSite)));
    }

    SequencedMap<String, Object> values() {
        var values = ownValues();
        var groups = new ArrayList<SequencedMap<String, Object>>();
        distantGroups()
                .forEach((its, hubs) -> {
                    var group = new LinkedHashMap<String, Object>();
                    group.put("members", hubs);
                    if (!its.isEmpty()) {
                        group.put("primary", its);
                    }
                    groups.add(group);
                });
        values.put("distant", groups);
        warning().ifPresent(text -> values.put("warning", text));
        return values;
    }

    /// The values for INFO, with commas between names.
    SequencedMap<String, Object> info() {
        var values = ownValues();
        values.put("distant", List.copyOf(distant.keySet()));
        values.replaceAll((_, value) ->
                value instanceof List<?> names
                        ? names.stream().map(String::valueOf).collect(Collectors.joining(","))
                        : value);
        return values;
    }

    private SequencedMap<String, Object> ownValues() {
        var values = new LinkedHashMap<String, Object>();
        values.put("role", Readable.word(role));
        values.put("members", members);
        primary.ifPresent(name -> values.put("primary", name));
        via.ifPresent(name -> values.put("via", name));
        values.put("absent", absent);
        values.put("stopped", stopped);
        values.put("relayed_connections", relayed);
        values.put("primary_changes", changes);
        values.put("uncopied_replies", uncopied);
        return values;
    }

    /// The lines for people; none for a hub that knows no other.
    SequencedMap<String, String> facts() {
        var facts = new LinkedHashMap<String, String>();
        if (members.size() > 1) {
            facts.put("near", groupText());
        }
        if (!distant.isEmpty()) {
            facts.put("distant", distantText());
        }
        return facts;
    }

    private String groupText() {
        var parts = new ArrayList<String>();
        parts.add(String.join(", ", members) + " act as one Redis");
        parts.add(
                role == Role.PRIMARY
                        ? "this node is the primary"
                        : primary.map(name ->
                                        "the primary is "
                                                + name
                                                + via.map(", reached through "::concat).orElse(""))
                                .orElse("no primary at the moment"));
        if (!stopped.isEmpty()) {
            parts.add("stopped: " + String.join(", ", stopped));
        }
        if (!absent.isEmpty()) {
            parts.add("NOT HEARD, so the group may have split: " + String.join(", ", absent));
        }
        if (uncopied > 0) {
            parts.add(Readable.count(uncopied) + " replies without a copy");
        }
        return String.join("; ", parts);
    }

    private String distantText() {
        var parts = new ArrayList<String>();
        distantGroups()
                .forEach((its, hubs) ->
                        parts.add(
                                String.join(", ", hubs)
                                        + (its.isEmpty() || hubs.equals(List.of(its))
                                                ? ""
                                                : " with the primary " + its)));
        warning().ifPresent(text -> parts.add("WARNING: " + text));
        return String.join("; ", parts);
    }
}
