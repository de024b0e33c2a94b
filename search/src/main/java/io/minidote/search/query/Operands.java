package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.query.Tokens.Kind;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.schema.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the parts of a query that contain no clauses: words, tags, ranges and vectors. A
/// parameter is never parsed as a query.
final class Operands {

    private static final int BYTES_PER_CLAUSE = 96;
    private static final int MOST_PARAMETER_BYTES = 1 << 20;

    private final Tokens in;
    private final QueryOptions options;
    private final SearchBudget budget;
    private long parameterBytes;

    Operands(Tokens in, QueryOptions options, SearchBudget budget) {
        this.in = in;
        this.options = options;
        this.budget = budget;
    }

    void count() {
        budget.hold(BYTES_PER_CLAUSE);
    }

    void requireSecondDialect() {
        if (options.dialect == 1) {
            throw in.error("this syntax needs DIALECT 2");
        }
    }

    private Bytes parameter() {
        requireSecondDialect();
        if (in.peek().kind() != Kind.PARAMETER) {
            throw in.error("");
        }
        var value = options.parameter(in.peek().name());
        parameterBytes += value.length();
        if (parameterBytes > MOST_PARAMETER_BYTES) {
            throw in.error("a query has at most 1 MiB of parameters, counting each use");
        }
        in.next();
        return value;
    }

    private String term() {
        var token = in.peek();
        if (!token.isTerm()) {
            throw in.error("");
        }
        if (token.kind() == Kind.PARAMETER) {
            return Words.text(parameter());
        }
        in.next();
        return token.shape() == Clause.Shape.WILDCARD ? token.text() : Words.unescape(token.text());
    }

    private String plainTerm() {
        if (in.peek().isPattern()) {
            throw in.error("");
        }
        return term();
    }

    private double number() {
        var sign = in.take("-") ? -1 : 1;
        var token = in.peek();
        if (token.kind() != Kind.PARAMETER) {
            var text = Words.lower(in.expect(Kind.NUMBER).text());
            return sign * Double.parseDouble(text.replace("inf", "Infinity"));
        }
        return sign * number(parameter(), token);
    }

    private static double number(Bytes value, Tokens.Token parameter) {
        return value.number()
                .orElseThrow(() ->
                        SearchException.invalid(
                                "Invalid numeric value (%s) for parameter `%s`",
                                value, parameter.text()));
    }

    // --- text and tags

    private List<Attribute> texts(List<Attribute> scope) {
        budget.hold(32 + 4L * scope.size());
        return scope.stream().filter(field -> field.isIndexedAs(Attribute.Type.TEXT)).toList();
    }

    boolean isStopWord(Tokens.Token token) {
        return token.kind() == Kind.WORD
                && !token.isPattern()
                && options.stopWords.contains(Words.fold(token.text()));
    }

    /// Null for stop words.
    @Nullable Clause word(List<Attribute> scope) {
        count();
        var token = in.peek();
        var text = term();
        var fields = texts(scope);
        if (token.kind() == Kind.QUOTED && !token.isPattern() && !text.isEmpty()) {
            var words = split(token.text(), options.stopWords);
            return words.isEmpty() ? null : new Clause.Phrase(fields, words);
        }
        if (isStopWord(token)) {
            return null;
        }
        var whole = word(token, fields, Words.fold(text), token.shape());
        return token.shape() == Clause.Shape.WILDCARD
                ? whole
                : allWords(token, text, whole, (word, shape) -> word(fields, word, shape));
    }

    private List<String> split(String text, Set<String> stopWords) {
        var words = new ArrayList<String>();
        var splitter = new Words.Splitter(text, stopWords);
        for (var word = splitter.next(); word != null; word = splitter.next()) {
            count();
            words.add(word);
        }
        return words;
    }

    /// Splits a parameter, or a token with separators beyond ASCII, like the text of a document.
    ///
    /// @param whole finds it as one word, which it is in a document that escapes the separators
    private @Nullable Clause allWords(
            Tokens.Token token,
            String text,
            Clause whole,
            BiFunction<String, Clause.Shape, Clause> clauses) {
        var isParameter = token.kind() == Kind.PARAMETER;
        if (!isParameter && Words.isAscii(text)) {
            return whole;
        }
        var words = split(isParameter ? text : token.text(), Set.of());
        if (words.equals(List.of(Words.fold(Words.unescape(text))))) {
            return whole;
        }
        var parts = new ArrayList<Clause>();
        for (var i = 0; i < words.size(); i++) {
            var shape = token.shape().ofPart(i == 0, i == words.size() - 1);
            if (shape != Clause.Shape.STEMMED || !options.stopWords.contains(words.get(i))) {
                parts.add(clauses.apply(words.get(i), shape));
            }
        }
        if (parts.isEmpty()) {
            return isParameter ? whole : null;
        }
        return isParameter ? new Clause.Split(new Clause.And(parts), whole) : new Clause.And(parts);
    }

    /// Redis removes escapes from parameters too, so some clients add them. Others mean the
    /// backslash.
    private static Clause word(
            Tokens.Token token, List<Attribute> fields, String text, Clause.Shape shape) {
        var plain =
                token.kind() == Kind.PARAMETER && shape != Clause.Shape.WILDCARD
                        ? Words.unescape(text)
                        : text;
        return plain.equals(text)
                ? word(fields, text, shape)
                : new Clause.Or(List.of(word(fields, text, shape), word(fields, plain, shape)));
    }

    private static Clause word(List<Attribute> fields, String text, Clause.Shape shape) {
        var isAffix =
                shape == Clause.Shape.PREFIX
                        || shape == Clause.Shape.SUFFIX
                        || shape == Clause.Shape.INFIX;
        if (fields.isEmpty() || isAffix && Bytes.of(text).length() < 2) {
            return Clause.NONE;
        }
        if (text.isEmpty()
                && fields.stream().noneMatch(field -> field.has(Attribute.Flag.INDEXEMPTY))) {
            throw SearchException.invalid(
                    "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
        }
        return new Clause.Word(fields, text, shape);
    }

    @Nullable Clause fuzzy(List<Attribute> scope) {
        count();
        var edits = 0;
        while (edits < 3 && in.take("%")) {
            edits++;
        }
        var token = in.peek();
        var text = plainTerm();
        for (var i = 0; i < edits; i++) {
            in.expect("%");
        }
        var whole = new Clause.Fuzzy(texts(scope), Words.fold(text), edits);
        return allWords(
                token,
                text,
                whole,
                (word, _) -> new Clause.Fuzzy(whole.fields(), word, whole.edits()));
    }

    Clause tags(@Nullable Attribute field) {
        in.expect("{");
        var tags = new ArrayList<Clause>();
        do {
            count();
            var first = in.peek();
            var text = new StringBuilder(term());
            while (!first.isPattern() && in.peek().isTerm()) {
                count();
                text.append(' ').append(plainTerm());
            }
            if (field != null && field.isIndexedAs(Attribute.Type.TAG)) {
                tags.add(
                        word(
                                first,
                                List.of(field),
                                field.tag(text.toString()),
                                first.isPattern() ? first.shape() : Clause.Shape.EXACT));
            }
        } while (in.take("|"));
        in.expect("}");
        return new Clause.Or(tags);
    }

    Clause missing() {
        requireSecondDialect();
        count();
        in.next();
        in.expect("(");
        var name = in.expect(Kind.FIELD).name();
        in.expect(")");
        var field = options.definition.attribute(name);
        if (field == null || !field.has(Attribute.Flag.INDEXMISSING)) {
            throw SearchException.invalid(
                    "'ismissing' requires field '%s' to be defined with 'INDEXMISSING'", name);
        }
        return new Clause.Missing(field);
    }

    // --- numbers and places

    private record Bound(double value, boolean isOpen) {}

    private Bound bound() {
        var isOpen = in.take("(");
        var token = in.peek();
        if (isOpen || token.kind() != Kind.PARAMETER) {
            return new Bound(number(), isOpen);
        }
        var value = parameter();
        var skipped = value.startsWith(Bytes.of("(")) ? 1 : 0;
        return new Bound(number(value.slice(skipped, value.length()), token), skipped > 0);
    }

    Clause brackets(@Nullable Attribute field) {
        count();
        in.expect("[");
        if (Stream.of("WITHIN", "CONTAINS", "INTERSECTS", "DISJOINT")
                .anyMatch(in.peek()::isKeyword)) {
            throw SearchException.unsupported("GEOSHAPE");
        }
        var clause = in.peek().isKeyword("VECTOR_RANGE") ? within(field) : rangeOrCircle(field);
        in.expect("]");
        return clause;
    }

    private Clause rangeOrCircle(@Nullable Attribute field) {
        var first = bound();
        var second = in.peek().is("]") && !first.isOpen && options.dialect > 1 ? first : bound();
        return in.peek().is("]") || !in.second().isTerm()
                ? Clause.range(field, first.value, first.isOpen, second.value, second.isOpen)
                : Clause.circle(
                        field, new GeoPoint(first.value, second.value), number(), plainTerm());
    }

    Clause comparison(@Nullable Attribute field) {
        requireSecondDialect();
        count();
        var operator = in.next().text();
        var value = number();
        return switch (operator) {
            case "==" -> Clause.range(field, value, false, value, false);
            case "!=" -> new Clause.Not(Clause.range(field, value, false, value, false));
            case ">", ">=" ->
                    Clause.range(
                            field, value, operator.equals(">"), Double.POSITIVE_INFINITY, false);
            default ->
                    Clause.range(
                            field, Double.NEGATIVE_INFINITY, false, value, operator.equals("<"));
        };
    }

    // --- vectors

    private Clause within(@Nullable Attribute field) {
        in.next();
        var radius = number();
        if (radius < 0) {
            throw SearchException.invalid(
                    "Error parsing vector similarity query: negative radius (%s) given in a range query",
                    Value.print(radius, 6));
        }
        var distance = distance(field, parameter(), null);
        return distance == null ? Clause.NONE : new Clause.Within(distance, radius);
    }

    private static Clause.@Nullable Distance distance(
            @Nullable Attribute field, Bytes blob, @Nullable Bytes name) {
        return field == null || field.type() != Attribute.Type.VECTOR
                ? null
                : new Clause.Distance(
                        field,
                        field.space()
                                .decode(
                                        blob,
                                        "Error parsing vector similarity query: query vector"),
                        name);
    }

    /// Reads `=>[KNN …]` with its attributes. Null if the index has no such vector field.
    Clause.@Nullable Nearest nearest() {
        requireSecondDialect();
        in.expect("=>");
        in.expect("[");
        if (!in.peek().isKeyword("KNN")) {
            throw in.error("");
        }
        in.next();
        var count = number();
        if (count < 0 || count != Math.rint(count) || count > SearchRequest.MOST_RESULTS) {
            throw in.error("KNN takes a whole number up to " + SearchRequest.MOST_RESULTS);
        }
        var field = in.expect(Kind.FIELD).name();
        var blob = parameter();
        var attributes = new LinkedHashMap<String, String>();
        while (!in.take("]")) {
            var name = Words.lower(in.expect(Kind.WORD).text());
            put(attributes, name.equals("as") ? "yield_distance_as" : name);
        }
        if (in.take("=>")) {
            attributes(attributes);
        }
        var name = "__" + field.text() + "_score";
        var candidates = 0;
        for (var each : attributes.entrySet()) {
            switch (each.getKey()) {
                case "yield_distance_as" -> name = each.getValue();
                case "ef_runtime" ->
                        candidates =
                                argument(each.getValue())
                                        .integer("EF_RUNTIME", 1, SearchRequest.MOST_RESULTS);
                case "hybrid_policy", "batch_size", "epsilon", "shard_k_ratio", "weight" -> {}
                default ->
                        throw SearchException.invalid(
                                "Error parsing vector similarity parameters: Invalid option %s",
                                each.getKey());
            }
        }
        var distance = distance(options.definition.attribute(field), blob, Bytes.of(name));
        return distance == null
                ? null
                : new Clause.Nearest(
                        distance,
                        (int) count,
                        candidates > 0 ? candidates : distance.field().space().efRuntime());
    }

    static Arguments argument(String value) {
        return new Arguments(List.of(Bytes.of(value)));
    }

    /// Reads `{$name: value; …}`.
    void attributes(Map<String, String> into) {
        in.expect("{");
        while (!in.take("}")) {
            var name = Words.lower(in.expect(Kind.PARAMETER).text());
            in.expect(":");
            put(into, name);
            if (!in.peek().is("}")) {
                in.expect(";");
            }
        }
    }

    private void put(Map<String, String> attributes, String name) {
        count();
        if (attributes.put(name, plainTerm()) != null) {
            throw in.error(name + " was specified twice");
        }
    }
}
