package io.minidote.history;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// A client's knowledge about its own transaction.
public enum Outcome {
    /// The transaction was acknowledged.
    OK,

    /// The transaction has not happened, and never will.
    FAILED,

    /// There was no reply: the transaction may have happened, or may still happen.
    UNKNOWN;

    private final String word = name().toLowerCase(Locale.ROOT);

    /// The name in a file.
    public String word() {
        return word;
    }

    static List<String> words() {
        return Arrays.stream(values()).map(Outcome::word).toList();
    }
}
