package io.minidote.node.report;

import io.minidote.link.tls.Credentials;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;

/// The expiry of the certificates that a node uses.
///
/// @param ends the earliest expiry in each file, by the setting that names the file
public record CertificateReport(SortedMap<String, Instant> ends, Instant now) {

    /// Whether a port presents an expired certificate. A file of authorities may have a valid one
    /// beside an expired one, so it does not count.
    boolean hasExpired() {
        return ends.entrySet().stream()
                .anyMatch(end ->
                        end.getKey().endsWith(".certificate") && end.getValue().isBefore(now));
    }

    /// Empty while no expiry is near.
    Optional<String> line() {
        var warnings = ends.entrySet().stream().flatMap(end -> warning(end).stream()).toList();
        return warnings.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        String.join("; ", warnings)
                                + "; run minidote-certificates --renew, and replace the files");
    }

    List<SequencedMap<String, Object>> values() {
        return ends.entrySet().stream().map(this::values).toList();
    }

    private SequencedMap<String, Object> values(Map.Entry<String, Instant> end) {
        var values = new LinkedHashMap<String, Object>();
        values.put("setting", end.getKey());
        values.put("expires", end.getValue().toString());
        values.put("expired", end.getValue().isBefore(now));
        warning(end).ifPresent(text -> values.put("warning", text));
        return values;
    }

    private Optional<String> warning(Map.Entry<String, Instant> end) {
        var date = end.getValue();
        var verb = date.isBefore(now) ? "EXPIRED" : "expires";
        return date.isAfter(now.plus(Credentials.NOTICE))
                ? Optional.empty()
                : Optional.of("%s %s at %s".formatted(end.getKey(), verb, date));
    }
}
