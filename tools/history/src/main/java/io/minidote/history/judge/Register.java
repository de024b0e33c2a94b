package io.minidote.history.judge;

import java.util.HashMap;
import java.util.Map;

/// The writers of one register.
final class Register {

    private final String key;

    /// The transaction that wrote each value and may have happened; the first one if there are
    /// several.
    private final Map<String, Integer> writers = new HashMap<>();

    private final Map<String, Integer> failed = new HashMap<>();
    private final Ints writing = new Ints();
    private Places places = Places.NOWHERE;

    Register(String key) {
        this.key = key;
    }

    String key() {
        return key;
    }

    /// @return the earlier transaction that wrote the same value, or [Chains#NONE]
    int write(int transaction, String value) {
        if (writing.size() == 0 || writing.last() != transaction) {
            writing.add(transaction);
        }
        var first = writers.putIfAbsent(value, transaction);
        return first == null ? Chains.NONE : first;
    }

    void writeFailed(int transaction, String value) {
        failed.put(value, transaction);
    }

    /// The transaction that wrote a value and may have happened, or [Chains#NONE].
    int writer(String value) {
        return writers.getOrDefault(value, Chains.NONE);
    }

    /// The failed transaction that would have written a value, or [Chains#NONE].
    int failedWriter(String value) {
        return failed.getOrDefault(value, Chains.NONE);
    }

    void place(Chains chains) {
        places = new Places(writing, chains);
    }

    /// All transactions in chains that wrote the register.
    Places places() {
        return places;
    }
}
