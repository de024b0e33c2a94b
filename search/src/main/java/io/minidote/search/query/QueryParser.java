package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.query.Tokens.Kind;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Words;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the operators of a query by their precedence, in the dialects 1 and 2 of Redis.
///
/// A part that has only stop words is null, and is left out of the clause around it.
final class QueryParser {

    private static final int DEEPEST = 256;

    /// Each level may begin with a sign and a field.
    private static final int MOST_OPERATORS = 2 * DEEPEST;

    /// An operator's operand goes on as long as the next token has a higher level.
    ///
    /// In dialect 2, the only levels of tokens are [#LOOSE_OR] and [#WORD]. In dialect 1, `-` and
    /// `~` reach over the words and fields that follow, and `|` binds before a blank.
    private enum Level {
        END,
        LOOSE_OR,
        TILDE,
        QUOTE,
        MINUS,
        WORD,
        TIGHT_OR
    }

    /// @param texts the fields in which words are searched
    /// @param named the field of the innermost `@name:`, for tags and ranges
    private record Scope(List<Attribute> texts, @Nullable Bytes named) {}

    private final Tokens in;
    private final Operands operands;
    private final QueryOptions options;
    private final boolean isFirstDialect;
    private final List<Clause.Distance> distances = new ArrayList<>();
    private int parentheses;
    private int operators;

    QueryParser(String text, QueryOptions options, SearchBudget budget) {
        this.options = options;
        isFirstDialect = options.dialect == 1;
        in = new Tokens(text, isFirstDialect);
        operands = new Operands(in, options, budget);
    }

    Selection parse() {
        var clause =
                in.peek().kind() == Kind.END
                        ? null
                        : expression(new Scope(options.fields, null), Level.END);
        Clause.Nearest nearest = null;
        if (in.peek().is("=>")) {
            nearest = operands.nearest();
            if (nearest == null) {
                clause = Clause.NONE;
            } else {
                clause = clause == null ? Clause.ALL : clause;
                show(0, nearest.distance());
            }
        }
        in.expect(Kind.END);
        var all = new ArrayList<>(options.filters);
        all.add(clause == null ? Clause.NONE : clause);
        return new Selection(
                all.size() == 1 ? all.getFirst() : new Clause.And(all),
                nearest,
                distances,
                options);
    }

    private void show(int position, Clause.Distance distance) {
        var name = Objects.requireNonNull(distance.name());
        if (options.definition.attribute(name) != null) {
            throw SearchException.invalid("Property `%s` already exists in schema", name);
        }
        if (distances.stream().anyMatch(other -> Objects.equals(name, other.name()))) {
            throw SearchException.invalid("Property `%s` specified more than once", name);
        }
        distances.add(position, distance);
    }

    private Level level(Tokens.Token token) {
        if (token.is("|")) {
            return isFirstDialect ? Level.TIGHT_OR : Level.LOOSE_OR;
        }
        if (token.kind() == Kind.END || token.is(")") || token.is("=>")) {
            return Level.END;
        }
        if (!isFirstDialect) {
            return Level.WORD;
        }
        return token.is("~")
                ? Level.TILDE
                : token.is("-")
                        ? Level.MINUS
                        : token.kind() == Kind.QUOTED ? Level.QUOTE : Level.WORD;
    }

    private @Nullable Clause expression(Scope scope, Level above) {
        var left = attributed(operand(scope));
        while (level(in.peek()).compareTo(above) > 0) {
            var isOr = in.peek().is("|");
            var inner = isOr ? level(in.peek()) : Level.WORD;
            var parts = new ArrayList<Clause>();
            add(parts, left);
            while (in.peek().is("|") == isOr && level(in.peek()).compareTo(above) > 0) {
                in.take("|");
                add(parts, expression(scope, inner));
            }
            left = join(parts, isOr);
        }
        return left;
    }

    private static void add(List<Clause> parts, @Nullable Clause part) {
        if (part != null) {
            parts.add(part);
        }
    }

    private static @Nullable Clause join(List<Clause> parts, boolean isOr) {
        if (parts.size() < 2) {
            return parts.isEmpty() ? null : parts.getFirst();
        }
        return isOr
                ? new Clause.Or(parts)
                : new Clause.And(
                        parts.stream()
                                .flatMap(part ->
                                        part instanceof Clause.And and
                                                        && and.slop() < 0
                                                        && !and.inOrder()
                                                ? and.parts().stream()
                                                : Stream.of(part))
                                .toList());
    }

    private @Nullable Clause nested(Scope scope, Level above) {
        requireDepth(++operators <= MOST_OPERATORS);
        var clause = expression(scope, above);
        operators--;
        return clause;
    }

    private void requireDepth(boolean fits) {
        if (!fits) {
            throw in.error("a query has at most " + DEEPEST + " levels");
        }
    }

    private @Nullable Clause operand(Scope scope) {
        var token = in.peek();
        if (in.take("(")) {
            requireDepth(++parentheses <= DEEPEST);
            var inner = expression(scope, Level.END);
            parentheses--;
            in.expect(")");
            return inner;
        }
        if (in.take("-") || in.take("~")) {
            operands.count();
            var inner = nested(scope, beginsValues() ? Level.TIGHT_OR : level(token));
            return inner == null
                    ? null
                    : token.is("-") ? new Clause.Not(inner) : new Clause.Preferred(inner);
        }
        if (scope.named == null && in.take("*")) {
            operands.count();
            return Clause.ALL;
        }
        if (scope.named != null && beginsValues()) {
            return values(scope.named);
        }
        if (token.kind() == Kind.FIELD) {
            return field(scope);
        }
        if (token.is("%")) {
            return operands.fuzzy(scope.texts);
        }
        if (token.isKeyword("ismissing") && in.second().is("(")) {
            return operands.missing();
        }
        return words(scope);
    }

    /// In dialect 1, plain words in a row are one operand.
    private @Nullable Clause words(Scope scope) {
        var words = new ArrayList<Clause>();
        var joins = isFirstDialect && isPlain(in.peek());
        do {
            add(words, operands.word(scope.texts));
        } while (joins && isPlain(in.peek()));
        return join(words, false);
    }

    private boolean isPlain(Tokens.Token token) {
        return (token.kind() == Kind.WORD || token.kind() == Kind.NUMBER)
                && !token.isPattern()
                && !operands.isStopWord(token);
    }

    private boolean beginsValues() {
        return in.peek().is("{") || in.peek().is("[");
    }

    private Clause values(Bytes name) {
        var field = options.definition.attribute(name);
        return in.peek().is("{") ? operands.tags(field) : operands.brackets(field);
    }

    private @Nullable Clause field(Scope outer) {
        var name = in.next().name();
        if (in.peek().kind() == Kind.COMPARISON) {
            return operands.comparison(options.definition.attribute(name));
        }
        var names = new HashSet<>(List.of(name));
        while (in.take("|")) {
            names.add(in.expect(in.peek().kind() == Kind.FIELD ? Kind.FIELD : Kind.WORD).name());
        }
        in.expect(":");
        if (names.size() == 1 && beginsValues()) {
            return values(name);
        }
        var texts = outer.texts.stream().filter(field -> names.contains(field.name())).toList();
        return nested(new Scope(texts, names.size() == 1 ? name : null), Level.WORD);
    }

    private @Nullable Clause attributed(@Nullable Clause operand) {
        if (!in.peek().is("=>")) {
            return operand;
        }
        var attributes = new LinkedHashMap<String, String>();
        while (in.second().is("{") && in.take("=>")) {
            operands.attributes(attributes);
        }
        if (operand == null) {
            return null;
        }
        var clause = operand;
        var weight = attributes.remove("weight");
        for (var each : attributes.entrySet()) {
            clause = with(clause, each.getKey(), each.getValue());
        }
        return weight == null
                ? clause
                : new Clause.Weighted(
                        clause, Attribute.weight(Operands.argument(weight).number("$weight")));
    }

    private Clause with(Clause clause, String attribute, String value) {
        if (clause instanceof Clause.Split(var words, var whole)) {
            return new Clause.Split((Clause.And) with(words, attribute, value), whole);
        }
        switch (attribute) {
            case "slop" -> {
                var slop = Operands.argument(value).integer("$slop", -1, Integer.MAX_VALUE);
                return clause instanceof Clause.And and
                        ? new Clause.And(and.parts(), slop, and.inOrder())
                        : clause;
            }
            case "inorder" -> {
                var inOrder = truth(attribute, value);
                return clause instanceof Clause.And and
                        ? new Clause.And(and.parts(), and.slop(), inOrder)
                        : clause;
            }
            case "phonetic" -> {
                if (truth(attribute, value)) {
                    throw SearchException.unsupported("$phonetic");
                }
            }
            case "yield_distance_as", "epsilon" -> {
                if (!(clause instanceof Clause.Within) && !clause.equals(Clause.NONE)) {
                    throw SearchException.invalid("Invalid attribute %s", attribute);
                }
                if (clause instanceof Clause.Within(var distance, _)
                        && !attribute.equals("epsilon")) {
                    show(
                            distances.size(),
                            new Clause.Distance(
                                    distance.field(), distance.vector(), Bytes.of(value)));
                }
            }
            default -> throw SearchException.invalid("Invalid attribute %s", attribute);
        }
        return clause;
    }

    private static boolean truth(String attribute, String value) {
        return switch (Words.lower(value)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default ->
                    throw SearchException.invalid("Invalid value (%s) for `%s`", value, attribute);
        };
    }
}
