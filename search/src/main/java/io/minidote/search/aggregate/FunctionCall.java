package io.minidote.search.aggregate;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.schema.Words;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// The functions of expressions.
record FunctionCall(String name, List<Expression> arguments) {

    private static final int LONGEST_TEXT = 1 << 20;
    private static final int MOST_PARTS = 1_024;

    /// The beginning of the year 10000, in seconds.
    private static final double LATEST = 253_402_300_800.0;

    /// @throws SearchException if the name or the number of arguments is wrong
    Expression resolve() {
        return switch (name) {
            case "exists" -> {
                takes(1, 1);
                yield arguments.getFirst() instanceof Expression.Property(var property)
                        ? (row, _) -> exists(row.fields().getOrDefault(property, Value.nil()))
                        : unary(FunctionCall::exists);
            }
            case "case" -> {
                takes(3, 3);
                yield (row, budget) ->
                        arguments
                                .get(arguments.getFirst().on(row, budget).isTrue() ? 1 : 2)
                                .on(row, budget);
            }
            case "abs" -> math(Math::abs);
            case "ceil" -> math(Math::ceil);
            case "floor" -> math(Math::floor);
            case "exp" -> math(Math::exp);
            case "log" -> math(Math::log);
            case "log2" ->
                    math(x ->
                            Math.getExponent(x)
                                    + Math.log(Math.scalb(x, -Math.getExponent(x))) / Math.log(2));
            case "sqrt" -> math(Math::sqrt);
            case "to_number" -> unary(value -> Value.of(ExpressionParser.number(value)));
            case "to_str" -> unary(value -> new Value.Text(value.bytes()));
            case "lower" -> letters(Words::lower);
            case "upper" -> letters(text -> text.toUpperCase(Locale.ROOT));
            case "strlen" -> unary(value -> Value.of(text(value).length()));
            case "startswith" ->
                    of(
                            2,
                            2,
                            values ->
                                    Value.of(text(values.get(0)).startsWith(text(values.get(1)))));
            case "contains" -> {
                takes(2, 2);
                yield (row, budget) ->
                        occurrences(
                                text(arguments.get(0).on(row, budget)),
                                text(arguments.get(1).on(row, budget)),
                                budget);
            }
            case "substr" -> of(3, 3, this::substring);
            case "format" -> of(1, Integer.MAX_VALUE, this::format);
            case "split" -> of(1, 3, this::split);
            case "minute" -> time(time -> time.truncatedTo(ChronoUnit.MINUTES).toEpochSecond());
            case "hour" -> time(time -> time.truncatedTo(ChronoUnit.HOURS).toEpochSecond());
            case "day" -> time(time -> time.truncatedTo(ChronoUnit.DAYS).toEpochSecond());
            case "month" ->
                    time(time ->
                            time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1).toEpochSecond());
            case "year" -> time(ZonedDateTime::getYear);
            case "monthofyear" -> time(time -> time.getMonthValue() - 1);
            case "dayofmonth" -> time(ZonedDateTime::getDayOfMonth);
            case "dayofweek" -> time(time -> time.getDayOfWeek().getValue() % 7);
            case "dayofyear" -> time(time -> time.getDayOfYear() - 1);
            case "timefmt" -> of(1, 2, this::printTime);
            case "parsetime" ->
                    of(
                            2,
                            2,
                            values ->
                                    TimeFormat.parse(
                                            text(values.get(0)).text(),
                                            text(values.get(1)).text()));
            case "geodistance" -> of(2, 4, FunctionCall::distance);
            case "matched_terms" -> throw SearchException.unsupported("matched_terms()");
            default -> throw SearchException.invalid("Unknown function name '%s'", name);
        };
    }

    private static Value exists(Value value) {
        return Value.of(!value.equals(Value.nil()));
    }

    private Value printTime(List<Value> values) {
        return time(values.getFirst())
                .map(time -> Value.of(TimeFormat.print(time, option(values, 1, "%FT%TZ"))))
                .orElse(Value.nil());
    }

    private void takes(int least, int most) {
        if (arguments.size() < least || arguments.size() > most) {
            throw SearchException.invalid("Invalid arguments for function '%s'", name);
        }
    }

    private Expression of(int least, int most, Function<List<Value>, Value> function) {
        takes(least, most);
        return (row, budget) -> {
            var values = new ArrayList<Value>(arguments.size());
            var held = 0L;
            for (var argument : arguments) {
                values.add(argument.on(row, budget));
                held += values.getLast().weight();
                budget.hold(values.getLast().weight());
            }
            budget.check();
            budget.hold(-held);
            return function.apply(values);
        };
    }

    private Expression unary(UnaryOperator<Value> function) {
        return of(1, 1, values -> function.apply(values.getFirst()));
    }

    private Expression math(DoubleUnaryOperator function) {
        return unary(value -> Value.of(function.applyAsDouble(value.number().orElse(Double.NaN))));
    }

    private Expression letters(UnaryOperator<String> function) {
        return unary(value ->
                value instanceof Value.Text(var bytes)
                        ? Value.of(function.apply(bytes.text()))
                        : Value.nil());
    }

    private Expression time(ToLongFunction<ZonedDateTime> function) {
        return unary(value ->
                time(value)
                        .map(time -> Value.of((double) function.applyAsLong(time)))
                        .orElse(Value.nil()));
    }

    private static Optional<ZonedDateTime> time(Value value) {
        var seconds = value.number().orElse(Double.NaN);
        return Math.abs(seconds) < LATEST
                ? Optional.of(Instant.ofEpochSecond((long) seconds).atZone(ZoneOffset.UTC))
                : Optional.empty();
    }

    private Bytes text(Value value) {
        if (value instanceof Value.Text(var bytes)) {
            return bytes;
        }
        throw SearchException.invalid("Invalid type for function '%s'. Expected string", name);
    }

    private String option(List<Value> values, int index, String usual) {
        return index < values.size() ? text(values.get(index)).text() : usual;
    }

    private static Value occurrences(Bytes text, Bytes part, SearchBudget budget) {
        var count = 0;
        for (var at = 0; at + part.length() <= text.length(); at++) {
            budget.step();
            count += text.compare(at, at + part.length(), part) == 0 ? 1 : 0;
        }
        return Value.of(count);
    }

    /// A negative offset or length counts from the end.
    private Value substring(List<Value> values) {
        var text = text(values.getFirst());
        long offset = (int) ExpressionParser.number(values.get(1));
        long length = (int) ExpressionParser.number(values.get(2));
        var from = Math.clamp(offset < 0 ? text.length() + offset : offset, 0, text.length());
        return new Value.Text(
                text.slice(
                        from,
                        Math.clamp(
                                length + (length < 0 ? text.length() : from),
                                from,
                                text.length())));
    }

    private Value format(List<Value> values) {
        var format = text(values.getFirst());
        var out = new ByteWriter();
        var next = 1;
        for (var at = 0; at < format.length(); at++) {
            if (format.at(at) != '%') {
                out.writeByte(format.at(at));
            } else if (++at == format.length()) {
                throw SearchException.invalid("Bad format string!");
            } else if (format.at(at) == '%') {
                out.writeByte('%');
            } else if (next == values.size()) {
                throw SearchException.invalid("Not enough arguments for format");
            } else if (format.at(at) != 's') {
                throw SearchException.invalid("Unknown format specifier passed");
            } else {
                var value = values.get(next++);
                out.writeRaw(value.equals(Value.nil()) ? Bytes.of("(null)") : value.bytes());
            }
            if (out.length() > LONGEST_TEXT) {
                throw SearchException.invalid(
                        "The result of format() has at most %s bytes", LONGEST_TEXT);
            }
        }
        return new Value.Text(out.toBytes());
    }

    private Value split(List<Value> values) {
        var text = text(values.getFirst()).text();
        var separators = characters(option(values, 1, ","));
        var stripped = characters(option(values, 2, " "));
        var parts = new ArrayList<Value>();
        for (var at = 0; at < text.length() && parts.size() < MOST_PARTS; at++) {
            var from = at;
            while (at < text.length() && !separators.get(text.charAt(at))) {
                at++;
            }
            var to = at;
            while (from < to && stripped.get(text.charAt(from))) {
                from++;
            }
            while (from < to && stripped.get(text.charAt(to - 1))) {
                to--;
            }
            if (from < to) {
                parts.add(Value.of(text.substring(from, to)));
            }
        }
        return new Value.Many(parts);
    }

    private static BitSet characters(String text) {
        var all = new BitSet();
        text.chars().forEach(all::set);
        return all;
    }

    /// Each place is one text or two numbers.
    private static Value distance(List<Value> values) {
        var places = new ArrayList<GeoPoint>();
        try {
            for (var each = values.iterator(); each.hasNext(); ) {
                var value = each.next();
                places.add(
                        value.number().isPresent() && each.hasNext()
                                ? new GeoPoint(
                                        ExpressionParser.number(value),
                                        ExpressionParser.number(each.next()))
                                : GeoPoint.parse(value.bytes()));
            }
        } catch (SearchException _) {
            return Value.of(Double.NaN);
        }
        return Value.of(
                places.size() == 2
                        ? Math.round(100 * places.get(0).metresTo(places.get(1))) / 100.0
                        : Double.NaN);
    }
}
