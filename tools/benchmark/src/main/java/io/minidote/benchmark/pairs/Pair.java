package io.minidote.benchmark.pairs;

/// Two steps of one type during a partition.
///
/// @param isInTurns whether each site runs both in turns. Otherwise a repeats the first, and b,
///   later, the second
public record Pair(String first, String second, boolean isInTurns) {

    @Override
    public String toString() {
        return "`%s` %s `%s`".formatted(first, isInTurns ? "in turns with" : "against", second);
    }
}
