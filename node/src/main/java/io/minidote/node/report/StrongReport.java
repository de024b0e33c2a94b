package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.consensus.GroupOptions;
import io.minidote.membership.MemberSites;
import io.minidote.replica.Status;
import io.minidote.replica.StrongStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The strong keys and their group, as text and as values for JSON.
///
/// @param warnings about the setting `strong.voters`
/// @param siteWarning names the sites without which the voters have no majority
/// @param isEdge whether this node is an edge, which knows neither the voters nor the leader
public record StrongReport(
        StrongStatus strong, List<String> warnings, Optional<String> siteWarning, boolean isEdge) {
    private static final String NONE = "no key is strong";

    /// @param options from `strong.voters`
    public static StrongReport of(Status status, GroupOptions options) {
        var members = status.membership().hubs();
        var warnings = new ArrayList<String>();

        for (var name : options.unknown(members)) {
            warnings.add(
                    "strong.voters names %s, which is no %s%s"
                            .formatted(
                                    name,
                                    status.membership().hasEdges() ? "hub" : "member",
                                    members.stream()
                                            .map(ReplicaId::name)
                                            .filter(name::equalsIgnoreCase)
                                            .findFirst()
                                            .map(it -> " (did you mean " + it + "?)")
                                            .orElse("")));
        }
        return new StrongReport(
                status.strong(),
                warnings,
                status.strong()
                        .group()
                        .flatMap(group ->
                                siteWarning(members, group.voters(), status.upgrade().sites())),
                status.membership().isEdge(status.self()));
    }

    /// There is none if all members are at one site: its loss stops everything.
    static Optional<String> siteWarning(
            Collection<ReplicaId> members, Collection<ReplicaId> voters, MemberSites sites) {
        var needed = new TreeMap<String, Integer>();
        voters.forEach(voter -> needed.merge(sites.of(voter), 1, Integer::sum));
        needed.remove("");
        needed.values().removeIf(count -> 2 * count < voters.size());
        if (needed.isEmpty() || members.stream().map(sites::of).distinct().count() == 1) {
            return Optional.empty();
        }
        return Optional.of(
                "the loss of site %s would stop strong writes: it has %d of %d voters; each site must have fewer than half, which takes three sites"
                        .formatted(
                                needed.keySet().stream()
                                        .map(SitesReport::printable)
                                        .collect(Collectors.joining(" or ")),
                                Collections.max(needed.values()),
                                voters.size()));
    }

    /// Whether `status` has nothing to say about strong keys.
    boolean isEmpty() {
        return strong.rules().isEmpty() && warnings.isEmpty();
    }

    public SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("keys", strong.rules().stream().map(StrongReport::values).toList());
        strong.group()
                .ifPresent(group -> {
                    values.put("quorum", strong.hasQuorum());
                    group.leader().ifPresent(leader -> values.put("leader", leader));
                    values.put("term", group.term());
                    values.put("voters", List.copyOf(group.voters()));
                    values.put("pending_voters", List.copyOf(group.pendingVoters()));
                    values.put("reachable_voters", strong.reachable());
                });
        var relays = new LinkedHashMap<String, Object>();
        strong.relays().forEach((member, via) -> relays.put(member.toString(), via));
        values.put("relays", relays);
        strong.advice().ifPresent(advice -> values.put("advice", advice));
        values.put("warnings", warnings);
        siteWarning.ifPresent(warning -> values.put("site_warning", warning));
        values.put("waiting", strong.waiting());
        values.put("done", strong.done());
        values.put("refused", strong.refused());
        values.put("unknown", strong.unknown());
        values.put("behind", strong.behind());
        return values;
    }

    private static SequencedMap<String, Object> values(StrongStatus.Rule rule) {
        var values = new LinkedHashMap<String, Object>();
        values.put("database", rule.rule().bucket().text());
        values.put("pattern", rule.rule().pattern().text());
        values.put("in_force", rule.isInForce());
        values.put("waits_for", rule.missing());
        values.put("state", rule.state());
        return values;
    }

    /// The answer to `strong list`.
    public String list() {
        if (strong.rules().isEmpty()) {
            return NONE + remarks();
        }
        var table = new TextTable("database", "pattern", "state");
        for (var each : strong.rules()) {
            table.row(each.rule().bucket().text(), each.rule().pattern().text(), each.state());
        }
        return table + "\n\n" + group();
    }

    /// The line of `status`.
    String line() {
        if (strong.rules().isEmpty()) {
            return NONE + remarks();
        }
        return strong.rules().stream()
                .map(each -> each.rule() + (each.isInForce() ? "" : " (" + each.state() + ")"))
                .collect(Collectors.joining(", ", "", "; " + group()));
    }

    public String group() {
        if (isEdge) {
            return "this edge forwards their writes through its uplink" + remarks();
        }
        if (strong.group().isEmpty()) {
            return "the group has not begun here" + remarks();
        }
        var group = strong.group().get();
        return "%s; %d of %d voters reachable; voters: %s%s%s"
                .formatted(
                        strong.hasQuorum()
                                ? group.leader().orElseThrow().name() + " leads"
                                : "NO QUORUM, strong writes are refused",
                        strong.reachable(),
                        group.effectiveVoters().size(),
                        names(group.voters()),
                        group.pendingVoters().isEmpty()
                                ? ""
                                : "; changing to: " + names(group.pendingVoters()),
                        remarks());
    }

    private static String names(Set<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::name).collect(Collectors.joining(", "));
    }

    private String remarks() {
        var remarks = new StringBuilder();
        strong.relays()
                .forEach((member, via) ->
                        remarks.append(
                                "; %s is reached through %s".formatted(member.name(), via.name())));
        strong.advice().ifPresent(advice -> remarks.append("; ").append(advice));
        warnings.forEach(warning -> remarks.append("; WARNING: ").append(warning));
        siteWarning.ifPresent(warning -> remarks.append("; WARNING: ").append(warning));
        return remarks.toString();
    }
}
