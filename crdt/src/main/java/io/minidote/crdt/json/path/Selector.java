package io.minidote.crdt.json.path;

import io.minidote.base.Bytes;
import java.util.List;

/// One step of a path, which leads from a value to any number of values.
sealed interface Selector {

    /// `.a`, `["a","b"]`
    record Names(List<Bytes> names) implements Selector {}

    /// `[0]`, `[0,-1]`
    record Indexes(List<Long> indexes) implements Selector {}

    /// `[start:end:step]`, without the element at `end`.
    record Slice(long start, long end, long step) implements Selector {}

    /// `*`: all members or elements.
    record Children() implements Selector {}

    /// `..`: the value and all values below it.
    record Descent() implements Selector {}

    /// `[?(condition)]`: the members or elements that meet it.
    record Filter(Condition condition) implements Selector {}

    sealed interface Condition {}

    record Any(List<Condition> conditions) implements Condition {}

    record Every(List<Condition> conditions) implements Condition {}

    record Exists(Term term) implements Condition {}

    record Comparison(Term left, Relation relation, Term right) implements Condition {}

    /// A symbol stands before those that it begins with.
    enum Relation {
        AT_LEAST(">="),
        GREATER(">"),
        AT_MOST("<="),
        LESS("<"),
        EQUAL("=="),
        UNEQUAL("!="),
        MATCHES("=~");

        final String symbol;

        Relation(String symbol) {
            this.symbol = symbol;
        }
    }

    sealed interface Term {}

    /// @param fromRoot whether it begins with `$`, and not with `@`
    record Query(boolean fromRoot, List<Selector> selectors) implements Term {}

    /// @param value a [Long], [Double], [Boolean], the [Bytes] of a string, or [#NULL]
    record Literal(Object value) implements Term {
        static final Object NULL = "null";
    }
}
