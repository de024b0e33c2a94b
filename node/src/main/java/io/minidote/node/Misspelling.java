package io.minidote.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Names the cause of a refused value that differs from a valid one only in its spelling.
public final class Misspelling {

    private record Correction(String advice, UnaryOperator<String> change) {}

    private static final List<Correction> CORRECTIONS =
            List.of(
                    new Correction(
                            "remove the extra spaces",
                            text -> text.replaceAll(" +", " ").replaceAll("^ | $", "")),
                    new Correction(
                            "a number has no comma, and a fraction takes a point",
                            text -> text.replaceFirst("^([0-9]+),(?=[0-9])", "$1.")),
                    new Correction(
                            "the unit lacks its B",
                            text -> text.replaceFirst("(?<=[KMGT]i)$", "B")),
                    // In lower case, the bytes of `MBps` would become bits.
                    new Correction(
                            "write it in lower case",
                            text -> text.contains("Bps") ? text : text.toLowerCase(Locale.ROOT)));

    private Misspelling() {}

    /// @param parse throws an [IllegalArgumentException] for an invalid value
    /// @return empty if no correction makes the text valid
    public static Optional<String> advice(String text, Function<String, ?> parse) {
        var advice = new ArrayList<String>();
        var corrected = text;
        for (var correction : CORRECTIONS) {
            var next = correction.change().apply(corrected);
            if (!next.equals(corrected)) {
                corrected = next;
                advice.add(correction.advice());
                if (isValid(corrected, parse)) {
                    return Optional.of(String.join("; ", advice));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isValid(String text, Function<String, ?> parse) {
        try {
            var _ = parse.apply(text);
            return text.chars().noneMatch(Character::isISOControl);
        } catch (IllegalArgumentException | ArithmeticException _) {
            return false;
        }
    }
}
