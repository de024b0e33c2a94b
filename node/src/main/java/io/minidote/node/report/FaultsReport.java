package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Faults;
import io.minidote.replica.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The signs of faulty members in the status of a node, each with its way out.
///
/// @param unnamed the nodes whose certificates carry no name
public record FaultsReport(Status replica, List<String> unnamed) {

    private static final String CHOOSE_A_SIDE =
            "An edge or a minority of the hubs starts over by itself. If this line stays, run"
                    + " minidote rebuild at all members of one side, preferably the side of the"
                    + " restored or copied node: they then repeat their own writes";

    /// @param about the origin of the updates, or the sender of the claim
    private record Finding(String kind, ReplicaId about, String text) {}

    /// Why a ban does not keep out a node with such a certificate.
    public static Optional<String> caveat(List<String> unnamed) {
        return unnamed.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ("the certificates of %s name no node, so an expelled node can return under"
                                        + " another name; minidote-certificates --nodes makes one for each node")
                                .formatted(String.join(", ", unnamed)));
    }

    private List<Finding> findings() {
        var faults = replica.faults();
        var findings = new ArrayList<Finding>();
        faults.held()
                .forEach(held ->
                        findings.add(new Finding("held", held.update().replica(), text(held))));
        faults.forks()
                .forEach(fork ->
                        findings.add(
                                new Finding(
                                        "fork",
                                        fork.upTo().replica(),
                                        text(fork, replica.membership()))));
        faults.disputes().stream()
                .filter(dispute -> !isAboutCopy(dispute, faults))
                .forEach(dispute ->
                        findings.add(new Finding("dispute", dispute.peer(), text(dispute))));
        return findings;
    }

    private String text(Faults.Held held) {
        var origin = held.update().replica();
        var isElsewhere =
                replica.peers().stream()
                        .anyMatch(peer ->
                                !peer.replica().equals(origin)
                                        && peer.clock().contains(held.update()));
        var expel = "run minidote expel " + origin.name();
        var wayOut =
                switch (held.cause()) {
                    case COPY -> "It comes from a restored or copied disk. " + CHOOSE_A_SIDE;
                    case ADMINISTRATION ->
                            "Only hubs administer the cluster, so this edge runs altered or faulty software: %s at a hub"
                                    .formatted(expel);
                    case FAILURE ->
                            isElsewhere
                                    ? "Other members have applied it: restart this node, or run minidote rebuild here"
                                    : "Restart with a release that can apply it"
                                            + (replica.membership().contains(origin)
                                                    ? ", or " + expel
                                                    : "");
                };
        return "the updates of %s wait, and all that depend on them, because %s %s. %s"
                .formatted(origin.name(), held.update(), held.why(), wayOut);
    }

    /// A forgotten origin may have been a copied disk, whose successor must not be banned.
    static String text(Faults.Fork fork, Membership membership) {
        var origin = fork.upTo().replica();
        if (fork.isOfCopy()) {
            return "%s has another history of %s than this node, at or before number %d, because a restored or copied disk has written. No updates pass between the two. %s"
                    .formatted(fork.peer().name(), origin, fork.upTo().counter(), CHOOSE_A_SIDE);
        }
        var wayOut =
                membership.isForgotten(origin)
                        ? "that replica is forgotten, so rebuild the members that differ"
                        : "expel the faulty member, and rebuild those that differ";
        return "%s has other updates of %s than this node, at or before number %d. minidote verify names the keys; %s"
                .formatted(fork.peer().name(), origin, fork.upTo().counter(), wayOut);
    }

    /// The line of the fork has the advice then. The peer may be the only one with the writes of
    /// the original, and must not be expelled.
    static boolean isAboutCopy(Faults.Dispute dispute, Faults faults) {
        return faults.forks().stream()
                .anyMatch(fork -> fork.isOfCopy() && fork.peer().equals(dispute.peer()));
    }

    private static String text(Faults.Dispute dispute) {
        return ("%s told this node to drop its data (%s), contradicted by %s. The data stays. If all"
                        + " links work and this repeats, run minidote expel %s")
                .formatted(
                        dispute.peer(),
                        dispute.claim(),
                        StatusReport.names(dispute.contradictedBy()),
                        dispute.peer().name());
    }

    /// The lines for people, by their headings.
    SequencedMap<String, String> facts() {
        var facts = new LinkedHashMap<String, String>();
        findings()
                .forEach(each ->
                        facts.merge(
                                each.kind(),
                                each.text(),
                                (before, next) -> before + "\n" + " ".repeat(10) + next));
        if (!replica.faults().banned().isEmpty()) {
            facts.put("banned", String.join(", ", replica.faults().banned()));
        }
        caveat(unnamed).ifPresent(text -> facts.put("tls", text));
        return facts;
    }

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("findings", findings().stream().map(FaultsReport::values).toList());
        values.put("banned", List.copyOf(replica.faults().banned()));
        values.put("unnamed_certificates", unnamed);
        return values;
    }

    private static SequencedMap<String, Object> values(Finding finding) {
        var values = new LinkedHashMap<String, Object>();
        values.put("kind", finding.kind());
        values.put("replica", finding.about().toString());
        values.put("text", finding.text());
        return values;
    }
}
