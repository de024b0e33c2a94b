package io.minidote.node.report;

import io.minidote.replica.CopyStatus;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// The state of `write.copies` and `write.sites`, as text and as values for JSON.
record CopiesReport(CopyStatus copies) {

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("nodes", copies.rule().copies());
        values.put("sites", copies.rule().sites());
        copies.shortage().ifPresent(why -> values.put("shortage", why));
        values.put("waiting", copies.waiting());
        values.put("refused", copies.refused());
        values.put("unknown", copies.unknown());
        return values;
    }

    /// The line of `status`; empty with the default settings.
    Optional<String> line() {
        var rule = copies.rule();
        if (rule.isLocal()) {
            return Optional.empty();
        }
        var need =
                "each write waits for %d nodes%s"
                        .formatted(
                                Math.max(rule.copies(), rule.sites()),
                                rule.sites() > 1 ? " at %d sites".formatted(rule.sites()) : "");
        return Optional.of(
                "%s; %d refused, %d timed out"
                        .formatted(
                                copies.shortage()
                                        .map(why -> "WRITES ARE REFUSED: " + why)
                                        .orElse(need),
                                copies.refused(),
                                copies.unknown()));
    }
}
