package io.minidote.history.judge;

import java.util.List;

/// The result of one rule for a history.
///
/// @param rule its name, as in docs/contributing/history-format.md
/// @param meaning a short description of the rule
/// @param checks the number of comparisons that could have found a violation
/// @param violations the number of violations
/// @param witnesses proofs of the first few violations
public record Verdict(
        String rule,
        String meaning,
        State state,
        long checks,
        long violations,
        List<Witness> witnesses) {

    public enum State {
        HOLDS,
        BROKEN,

        /// The rule relies on another one that is violated.
        NOT_JUDGED
    }

    public Verdict {
        witnesses = List.copyOf(witnesses);
    }
}
