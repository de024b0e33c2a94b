package io.minidote.search.schema;

import io.minidote.base.Bytes;
import io.minidote.json.JsonValue;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// The value of a field in a result or an expression.
public sealed interface Value {

    record Text(Bytes bytes) implements Value {}

    record Real(double value) implements Value {
        public Real {
            value += 0.0; // there is only one zero
        }
    }

    record Many(List<Value> values) implements Value {}

    record Null() implements Value {}

    static Value nil() {
        return new Null();
    }

    static Value of(String text) {
        return new Text(Bytes.of(text));
    }

    static Value of(double number) {
        return new Real(number);
    }

    static Value of(boolean truth) {
        return new Real(truth ? 1 : 0);
    }

    static Value of(JsonValue json) {
        return switch (json.kind()) {
            case NULL -> nil();
            case BOOLEAN -> of(json.isTrue());
            case INTEGER, NUMBER -> of(json.number().doubleValue());
            case STRING -> new Text(json.string());
            case ARRAY, OBJECT -> new Text(json.text());
        };
    }

    default OptionalDouble number() {
        return switch (this) {
            case Real(var value) -> OptionalDouble.of(value);
            case Text(var bytes) -> bytes.number();
            case Many _, Null _ -> OptionalDouble.empty();
        };
    }

    /// Empty for a list and for null.
    default Bytes bytes() {
        return this instanceof Real(var value) ? Bytes.of(print(value, 12)) : Bytes.EMPTY;
    }

    /// The elements of a list, or else the value alone.
    default List<Value> values() {
        return List.of(this);
    }

    default boolean isTrue() {
        return switch (this) {
            case Real(var value) -> value != 0;
            case Text(var bytes) -> bytes.length() > 0;
            case Many(var values) -> !values.isEmpty();
            case Null _ -> false;
        };
    }

    /// Its approximate memory.
    default long weight() {
        return switch (this) {
            case Text(var bytes) -> 56 + bytes.length();
            case Many(var values) -> 56 + values.stream().mapToLong(Value::weight).sum();
            case Real _, Null _ -> 24;
        };
    }

    /// A total order: null, numbers, texts, and lists by their first elements.
    static int compare(Value one, Value other) {
        if (rank(one) != rank(other)) {
            return rank(one) - rank(other);
        }
        return switch (one) {
            case Real(var value) -> Double.compare(value, ((Real) other).value());
            case Text(var bytes) -> bytes.compareTo(other.bytes());
            case Many(var values) ->
                    values.isEmpty() || other.values().isEmpty()
                            ? values.size() - other.values().size()
                            : compare(values.getFirst(), other.values().getFirst());
            case Null _ -> 0;
        };
    }

    /// Missing values come last in both directions.
    static int compare(@Nullable Value one, @Nullable Value other, boolean descends) {
        if (one == null || other == null) {
            return Boolean.compare(one == null, other == null);
        }
        return descends ? compare(other, one) : compare(one, other);
    }

    private static int rank(Value value) {
        return switch (value) {
            case Null _ -> 0;
            case Real _ -> 1;
            case Text _ -> 2;
            case Many _ -> 3;
        };
    }

    /// A whole number with all its digits, and any other as `%g` of C prints it.
    static String print(double value, int digits) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
        }
        if (value == Math.rint(value) && Math.abs(value) < 0x1p63) {
            return Long.toString((long) value);
        }
        var rounded =
                new BigDecimal(value, new MathContext(digits, RoundingMode.HALF_EVEN))
                        .stripTrailingZeros();
        var exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= -4 && exponent < digits
                ? rounded.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        rounded.scaleByPowerOfTen(-exponent).toPlainString(),
                        exponent);
    }
}
