package io.minidote.torture.verdict;

import java.util.List;

/// The result of one check.
///
/// @param name of the check: a rule of docs/contributing/history-format.md, or a promise of
///   docs/consistency.md with its number
/// @param meaning a short description of the check
/// @param looks the number of comparisons that could have found a violation
/// @param findings the violations found
public record Verdict(String name, String meaning, long looks, List<String> findings) {

    /// Maximum number of findings in the report.
    private static final int SHOWN = 5;

    public Verdict {
        findings = List.copyOf(findings);
    }

    public boolean held() {
        return findings.isEmpty();
    }

    /// Whether there was nothing to check.
    public boolean unseen() {
        return held() && looks == 0;
    }

    private String mark() {
        return held() ? looks == 0 ? "–" : "✓" : "✗";
    }

    /// One line for the check, and one for each finding.
    public String text() {
        var text = new StringBuilder();
        text.append(
                "%s %-17s %s: %s"
                        .formatted(
                                mark(),
                                name,
                                meaning,
                                looks == 0 ? "no checks" : "%,d checks".formatted(looks)));
        findings.stream().limit(SHOWN).forEach(finding -> text.append("\n    ").append(finding));
        if (findings.size() > SHOWN) {
            text.append("\n    … and %,d more".formatted(findings.size() - SHOWN));
        }
        return text.toString();
    }
}
