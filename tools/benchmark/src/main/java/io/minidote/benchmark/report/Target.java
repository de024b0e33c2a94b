package io.minidote.benchmark.report;

import java.math.BigDecimal;
import java.util.Locale;

/// The target of a ratio, ours to theirs, or of our number itself.
public sealed interface Target {

    /// @param ratio or the number itself, where that is what a bound is for
    boolean isMetBy(double ratio);

    /// In a word or two; empty where nothing is asked for.
    String text();

    /// Looked at, and nothing asked for.
    record None() implements Target {
        @Override
        public boolean isMetBy(double ratio) {
            return true;
        }

        @Override
        public String text() {
            return "";
        }
    }

    record AtLeast(double bound) implements Target {
        @Override
        public boolean isMetBy(double ratio) {
            return ratio >= bound;
        }

        @Override
        public String text() {
            return "≥ " + bound + "×";
        }
    }

    record AtMost(double bound) implements Target {
        @Override
        public boolean isMetBy(double ratio) {
            return ratio <= bound;
        }

        @Override
        public String text() {
            return "≤ " + bound + "×";
        }
    }

    /// A target for our number itself, independent of others.
    record UpTo(double bound) implements Target {
        @Override
        public boolean isMetBy(double number) {
            return number <= bound;
        }

        @Override
        public String text() {
            return String.format(Locale.ROOT, "≤ %.0f", bound);
        }
    }

    /// Our own figure is at least `bound`.
    record From(double bound) implements Target {
        @Override
        public boolean isMetBy(double number) {
            return number >= bound;
        }

        @Override
        public String text() {
            return "≥ " + BigDecimal.valueOf(bound).stripTrailingZeros().toPlainString();
        }
    }
}
