package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.StrongStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// The strong keys and their group, as text and as values for JSON.
record StrongReport(StrongStatus strong) {
    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("keys", strong.rules().stream().map(StrongReport::values).toList());
        strong.group()
                .ifPresent(group -> {
                    values.put("quorum", strong.hasQuorum());
                    group.leader().ifPresent(leader -> values.put("leader", leader));
                    values.put("term", group.term());
                    values.put("voters", List.copyOf(group.voters()));
                    values.put("reachable_voters", strong.reachable());
                });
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
    String list() {
        if (strong.rules().isEmpty()) {
            return "no key is strong";
        }
        var table = new Table("database", "pattern", "state");
        for (var each : strong.rules()) {
            table.row(each.rule().bucket().text(), each.rule().pattern().text(), each.state());
        }
        return table + "\n\n" + group();
    }

    /// The line of `status`.
    String line() {
        return strong.rules().stream()
                .map(each -> each.rule() + (each.isInForce() ? "" : " (" + each.state() + ")"))
                .collect(Collectors.joining(", ", "", "; " + group()));
    }

    String group() {
        if (strong.group().isEmpty()) {
            return "the group has not begun here";
        }
        var group = strong.group().get();
        return "%s; %d of %d voters reachable; voters: %s"
                .formatted(
                        strong.hasQuorum()
                                ? group.leader().orElseThrow().name() + " leads"
                                : "NO QUORUM, strong writes are refused",
                        strong.reachable(),
                        group.voters().size(),
                        group.voters().stream()
                                .map(ReplicaId::name)
                                .collect(Collectors.joining(", ")));
    }
}
