package io.minidote.search.aggregate;

import io.minidote.base.Bytes;
import io.minidote.search.query.QueryOptions;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.schema.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses an expression by the precedence of its operators.
final class ExpressionParser {

    private static final int DEEPEST = 256;
    private static final int MOST_OPERANDS = 4_096;
    private static final Pattern NUMBER =
            Pattern.compile("(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");

    /// The loosest first.
    private static final List<List<String>> LEVELS =
            List.of(
                    List.of("||"),
                    List.of("&&"),
                    List.of("==", "!=", "<=", ">=", "<", ">"),
                    List.of("+", "-"),
                    List.of("*", "/", "%"));

    private static final int COMPARISONS = 2;

    private record Operation(String operator, Expression right) {}

    private final String text;
    private final Consumer<Bytes> properties;
    private final QueryOptions options;
    private int at;
    private int depth;
    private int operands;

    private ExpressionParser(String text, Consumer<Bytes> properties, QueryOptions options) {
        this.text = text;
        this.properties = properties;
        this.options = options;
    }

    /// @param properties gets each property that the expression reads
    static Expression parse(Bytes text, Consumer<Bytes> properties, QueryOptions options) {
        var parser = new ExpressionParser(text.text(), properties, options);
        var expression = parser.level(0);
        if (parser.at < parser.text.length()) {
            throw parser.error("");
        }
        return expression;
    }

    /// A chain is evaluated by a loop, so that its length takes no stack.
    private Expression level(int level) {
        if (level == LEVELS.size()) {
            return power();
        }
        var first = level(level + 1);
        var rest = new ArrayList<Operation>();
        for (var operator = operator(level); operator != null; operator = operator(level)) {
            rest.add(new Operation(operator, level(level + 1)));
        }
        return rest.isEmpty()
                ? first
                : (row, budget) -> {
                    var value = first.on(row, budget);
                    for (var each : rest) {
                        budget.step();
                        value =
                                switch (each.operator) {
                                    case "||" ->
                                            Value.of(
                                                    value.isTrue()
                                                            || each.right.on(row, budget).isTrue());
                                    case "&&" ->
                                            Value.of(
                                                    value.isTrue()
                                                            && each.right.on(row, budget).isTrue());
                                    default ->
                                            apply(each.operator, value, each.right.on(row, budget));
                                };
                    }
                    return value;
                };
    }

    private @Nullable String operator(int level) {
        for (var operator : LEVELS.get(level)) {
            if (take(operator)) {
                return operator;
            }
        }
        return null;
    }

    private static Value apply(String operator, Value left, Value right) {
        return switch (operator) {
            case "==" -> Value.of(compare(left, right, false) == 0);
            case "!=" -> Value.of(compare(left, right, false) != 0);
            case "<" -> Value.of(compare(left, right, true) < 0);
            case "<=" -> Value.of(compare(left, right, true) <= 0);
            case ">" -> Value.of(compare(left, right, true) > 0);
            case ">=" -> Value.of(compare(left, right, true) >= 0);
            case "+" -> Value.of(number(left) + number(right));
            case "-" -> Value.of(number(left) - number(right));
            case "*" -> Value.of(number(left) * number(right));
            case "/" -> Value.of(number(right) == 0 ? Double.NaN : number(left) / number(right));
            default ->
                    Value.of(
                            (long) number(right) == 0
                                    ? Double.NaN
                                    : (double) ((long) number(left) % (long) number(right)));
        };
    }

    /// Beside a number, a text counts as the number that it spells.
    private static int compare(Value left, Value right, boolean mustConvert) {
        var isMixed =
                left instanceof Value.Real && right instanceof Value.Text
                        || left instanceof Value.Text && right instanceof Value.Real;
        return isMixed && (mustConvert || left.number().isPresent() && right.number().isPresent())
                ? Value.compare(Value.of(number(left)), Value.of(number(right)))
                : Value.compare(left, right);
    }

    static double number(Value value) {
        return value.number()
                .orElseThrow(() -> SearchException.invalid("Could not convert value to a number"));
    }

    private Expression power() {
        var base = operand();
        if (!take("^")) {
            return base;
        }
        var exponent = nested(this::power);
        return (row, budget) ->
                Value.of(Math.pow(number(base.on(row, budget)), number(exponent.on(row, budget))));
    }

    private Expression nested(Supplier<Expression> inner) {
        if (++depth > DEEPEST) {
            throw error(": an expression has at most " + DEEPEST + " levels");
        }
        var expression = inner.get();
        depth--;
        return expression;
    }

    private Expression operand() {
        if (++operands > MOST_OPERANDS) {
            throw error(": an expression has at most " + MOST_OPERANDS + " operands");
        }
        if (take("(")) {
            var inner = nested(() -> level(0));
            expect(")");
            return inner;
        }
        if (take("!")) {
            var inner = nested(() -> level(COMPARISONS));
            return (row, budget) -> Value.of(!inner.on(row, budget).isTrue());
        }
        if (take("-") || take("+")) {
            var sign = text.charAt(at - 1) == '-' ? -1 : 1;
            var inner = nested(this::operand);
            return (row, budget) -> Value.of(sign * number(inner.on(row, budget)));
        }
        if (take("@")) {
            var name = Bytes.of(word());
            properties.accept(name);
            return new Expression.Property(name);
        }
        if (take("$")) {
            return constant(new Value.Text(options.parameter(Bytes.of(word()))));
        }
        if (take("\"") || take("'")) {
            return string(text.charAt(at - 1));
        }
        var number = NUMBER.matcher(text).region(at, text.length());
        if (number.lookingAt()) {
            at = number.end();
            return constant(Value.of(Double.parseDouble(number.group())));
        }
        return symbol();
    }

    private Expression string(char quote) {
        var from = at;
        while (at < text.length() && text.charAt(at) != quote) {
            at += Words.escapes(text, at) ? 2 : 1;
        }
        var content = Words.unescape(text.substring(from, at));
        expect(String.valueOf(quote));
        return constant(Value.of(content));
    }

    private Expression symbol() {
        var name = word();
        if (!take("(")) {
            return switch (Words.lower(name)) {
                case "null" -> constant(Value.nil());
                case "inf" -> constant(Value.of(Double.POSITIVE_INFINITY));
                default -> throw SearchException.invalid("Unknown symbol '%s'", name);
            };
        }
        var arguments = new ArrayList<Expression>();
        if (!take(")")) {
            do {
                arguments.add(nested(() -> level(0)));
            } while (take(","));
            expect(")");
        }
        return new FunctionCall(Words.lower(name), arguments).resolve();
    }

    private static Expression constant(Value value) {
        return (_, _) -> value;
    }

    private String word() {
        var from = at;
        at = Words.end(text, from);
        if (at == from) {
            throw error("");
        }
        return Words.unescape(text.substring(from, at));
    }

    private boolean take(String sign) {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        var is = text.startsWith(sign, at);
        at += is ? sign.length() : 0;
        return is;
    }

    private void expect(String sign) {
        if (!take(sign)) {
            throw error("");
        }
    }

    private SearchException error(String reason) {
        return SearchException.invalid(
                "Syntax error at offset %s near '%s'%s",
                Bytes.of(text.substring(0, at)).length(), text.substring(at), reason);
    }
}
