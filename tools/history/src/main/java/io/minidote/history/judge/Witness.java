package io.minidote.history.judge;

import java.util.List;

/// The proof of one violation: a sentence, and the transactions from which it follows.
///
/// @param what the violation, in one sentence
/// @param steps a line for each transaction, which begins with its line number in the file
public record Witness(String what, List<String> steps) {
    public Witness {
        steps = List.copyOf(steps);
    }
}
