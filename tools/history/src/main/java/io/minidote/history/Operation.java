package io.minidote.history;

import java.util.List;
import java.util.Locale;

/// An update or a read of one key by a transaction.
///
/// A key has the same [kind][Kind] throughout a history: a register (`Write`, `Read`), a counter
/// (`Increment`, `Count`) or an add-wins set (`Add`, `Remove`, `Members`).
public sealed interface Operation {

    String key();

    Kind kind();

    /// Whether the operation only reads.
    boolean reads();

    /// Assigns to a register. No two transactions assign the same value to one register.
    record Write(String key, String value) implements Operation {
        @Override
        public Kind kind() {
            return Kind.REGISTER;
        }

        @Override
        public boolean reads() {
            return false;
        }
    }

    /// @param values the values of the register: none if it was never assigned, several if it keeps
    ///   concurrent ones
    record Read(String key, List<String> values) implements Operation {
        public Read {
            values = List.copyOf(values);
        }

        @Override
        public Kind kind() {
            return Kind.REGISTER;
        }

        @Override
        public boolean reads() {
            return true;
        }
    }

    /// @param by the number to add. It may be negative, and is limited so that sums of millions do
    ///   not overflow
    record Increment(String key, long by) implements Operation {
        private static final long MOST = 1_000_000_000_000L;

        public Increment {
            if (Math.abs(by) > MOST || by == Long.MIN_VALUE) {
                throw new IllegalArgumentException(
                        "%s is incremented by %d; expected %d at most".formatted(key, by, MOST));
            }
        }

        @Override
        public Kind kind() {
            return Kind.COUNTER;
        }

        @Override
        public boolean reads() {
            return false;
        }
    }

    /// @param value the value of the counter
    record Count(String key, long value) implements Operation {
        @Override
        public Kind kind() {
            return Kind.COUNTER;
        }

        @Override
        public boolean reads() {
            return true;
        }
    }

    record Add(String key, String element) implements Operation {
        @Override
        public Kind kind() {
            return Kind.SET;
        }

        @Override
        public boolean reads() {
            return false;
        }
    }

    record Remove(String key, String element) implements Operation {
        @Override
        public Kind kind() {
            return Kind.SET;
        }

        @Override
        public boolean reads() {
            return false;
        }
    }

    /// @param elements all elements of the set, each once
    record Members(String key, List<String> elements) implements Operation {
        public Members {
            elements = List.copyOf(elements);
        }

        @Override
        public Kind kind() {
            return Kind.SET;
        }

        @Override
        public boolean reads() {
            return true;
        }
    }

    /// The type of a key.
    enum Kind {
        REGISTER,
        COUNTER,
        SET;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
