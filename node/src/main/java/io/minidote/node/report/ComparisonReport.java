package io.minidote.node.report;

import io.minidote.broadcast.Findings;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Status;
import io.minidote.runtime.Readable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/// The latest comparison of the members' data, for people and as JSON.
public record ComparisonReport(Status status) {
    /// The beginning of the text if all members took part and no key differs.
    private static final String AGREE = "all members agree";

    /// The same if this is the only hub, and no edge took part.
    private static final String ALONE = "no other hub to compare with";

    /// Whether the answer of `verify`, as text or JSON, names no difference and no absent hub.
    public static boolean tellsAgreement(String answer) {
        return answer.startsWith(AGREE)
                || answer.startsWith(ALONE)
                || answer.startsWith("{\"agree\":true");
    }

    /// The reason why this node is not ready, if the majority contradicts it.
    public Optional<String> contradiction() {
        return status.comparison().contradicted().contains(status.self())
                ? Optional.of(
                        "the majority of the members contradicts the data of this node: run minidote rebuild here")
                : Optional.empty();
    }

    /// Whether this node has a result, or takes part in the comparisons in the background.
    boolean isExpected() {
        var hubs = status.membership().hubs();
        return status.comparison().latest().isPresent()
                        && status.membership().remaining().size() > 1
                || hubs.size() > 1 && hubs.contains(status.self());
    }

    /// The hubs that had to take part and did not. An edge needs only one of them.
    private SortedSet<ReplicaId> absent(Findings findings) {
        var absent = new TreeSet<>(status.membership().hubs());
        var hasHub = absent.removeAll(findings.members());
        return hasHub && status.membership().isEdge(status.self()) ? new TreeSet<>() : absent;
    }

    private boolean agree(Findings findings) {
        return findings.differences().isEmpty() && absent(findings).isEmpty();
    }

    private static Duration age(Findings findings) {
        return Duration.ofMillis(
                Math.max(0, System.currentTimeMillis() - findings.time().millis()));
    }

    /// One line for `status`.
    String line() {
        var percent = status.comparison().percent();
        return status.comparison()
                        .latest()
                        .map(findings ->
                                "%s ago: %s"
                                        .formatted(Readable.time(age(findings)), summary(findings)))
                        .orElse("not yet")
                + (percent.isPresent()
                        ? "; comparing now, %d %%".formatted(percent.getAsInt())
                        : "");
    }

    private String summary(Findings findings) {
        var clauses = new ArrayList<String>();
        var differing = findings.differences().size();
        if (differing == 0) {
            var agreement = findings.isBlank() ? ALONE : AGREE;
            clauses.add(agree(findings) ? agreement : "no difference");
        } else {
            clauses.add(
                    "DIFFERENT DATA at "
                            + (findings.hasMore() ? "more than " : "")
                            + keys(differing));
            clauses.add(remedy(findings));
        }
        clauses.add(keys(findings.keys()) + " compared");
        if (findings.skipped() > 0) {
            clauses.add(keys(findings.skipped()) + " changed too often to be compared");
        }
        if (!absent(findings).isEmpty()) {
            clauses.add("not compared: " + StatusReport.names(absent(findings)));
        }
        var without = new TreeSet<>(status.membership().edges().keySet());
        without.removeAll(findings.members());
        if (status.membership().isEdge(status.self()) && absent(findings).isEmpty()) {
            clauses.add("compared: " + StatusReport.names(findings.members()));
        } else if (!without.isEmpty() && !status.membership().isEdge(status.self())) {
            clauses.add(
                    "without %d %s: run minidote verify there"
                            .formatted(without.size(), without.size() == 1 ? "edge" : "edges"));
        }
        return String.join("; ", clauses);
    }

    private static String keys(long count) {
        return Readable.count(count) + (count == 1 ? " key" : " keys");
    }

    private String remedy(Findings findings) {
        var contradicted = status.comparison().contradicted();
        if (!contradicted.isEmpty()) {
            return "the majority contradicts %s: run minidote rebuild there"
                    .formatted(StatusReport.names(contradicted));
        }
        return findings.differences().values().stream().anyMatch(Findings.Difference::hasMajority)
                ? "each member is contradicted at some key: write these keys again"
                : "no majority decides: read the keys at each member, and rebuild the wrong one";
    }

    /// The answer of `verify`.
    public String text() {
        var findings = status.comparison().latest().orElseThrow();
        if (findings.differences().isEmpty()) {
            return summary(findings);
        }
        var table = new TextTable("bucket", "key", "differs");
        findings.differences()
                .forEach((name, difference) ->
                        table.row(
                                name.bucket().toString(),
                                name.key().toString(),
                                (difference.hasMajority() ? "at " : "among ")
                                        + StatusReport.names(difference.members())));
        return summary(findings) + "\n\n" + table;
    }

    public SequencedMap<String, Object> values() {
        return values(true);
    }

    SequencedMap<String, Object> values(boolean showsKeys) {
        var comparison = status.comparison();
        var values = new LinkedHashMap<String, Object>();
        comparison
                .latest()
                .ifPresent(findings -> {
                    values.put("agree", agree(findings));
                    values.put("seconds_ago", age(findings).toSeconds());
                    values.put("keys", findings.keys());
                    values.put("skipped_keys", findings.skipped());
                    values.put("absent", texts(absent(findings)));
                    values.put(
                            "differences",
                            findings.differences().entrySet().stream()
                                    .map(each -> values(each.getKey(), each.getValue(), showsKeys))
                                    .toList());
                    values.put("more_differences", findings.hasMore());
                });
        values.put("contradicted", texts(comparison.contradicted()));
        values.putAll(numbers());
        return values;
    }

    private static SequencedMap<String, Object> values(
            KeyName name, Findings.Difference difference, boolean showsKey) {
        var values = new LinkedHashMap<String, Object>();
        values.put("bucket", name.bucket().toString());
        values.put("key", showsKey ? name.key().toString() : "(not shown)");
        values.put("majority", difference.hasMajority());
        values.put("members", texts(difference.members()));
        return values;
    }

    /// The values for INFO.
    SequencedMap<String, Object> numbers() {
        var values = new LinkedHashMap<String, Object>();
        values.put("differing_keys", status.comparison().differing());
        values.put("sent_bytes", status.comparison().sentBytes());
        status.comparison().percent().ifPresent(percent -> values.put("percent", percent));
        return values;
    }

    private static List<String> texts(SortedSet<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::toString).toList();
    }
}
