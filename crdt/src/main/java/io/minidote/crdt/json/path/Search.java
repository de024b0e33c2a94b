package io.minidote.crdt.json.path;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.Selector.Condition;
import io.minidote.crdt.json.path.Selector.Literal;
import io.minidote.crdt.json.path.Selector.Query;
import io.minidote.crdt.json.path.Selector.Relation;
import io.minidote.crdt.json.path.Selector.Term;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies selectors to one document, within a budget.
final class Search {

    /// Larger containers have an index, so that a lookup does not read their text.
    private static final int LONGEST_SCAN = 64 << 10;

    /// The steps that a match counts for.
    private static final int PER_MATCH = 4;

    private static final int MOST_EXPRESSIONS = 16;

    /// The deepest value needs three nested calls for each level. Only a filter that starts at the
    /// root again can need more.
    private static final int DEEPEST = 512;

    private final JsonValue root;
    private final Budget budget;

    /// The terms of filters that begin with `$`, and so have one value in the whole search.
    private final IdentityHashMap<Query, Optional<Object>> absolute = new IdentityHashMap<>();

    private final Map<Bytes, Optional<Regex>> expressions = new HashMap<>();

    private int depth;

    Search(JsonValue root, Budget budget) {
        this.root = root;
        this.budget = budget;
    }

    /// Takes matches.
    private interface Sink {
        /// Returns whether the search continues. The methods that call a sink return the same.
        boolean take(Match match);
    }

    /// Goes depth first, so it holds no values beside the result of [JsonPath#select].
    List<Match> select(
            List<Selector> selectors, Match start, int most, Predicate<JsonValue> isWanted) {
        var matches = new ArrayList<Match>();
        Sink sink =
                match -> {
                    if (matches.isEmpty() || isWanted.test(match.value())) {
                        matches.add(match);
                        budget.hold(matches.size());
                    }
                    return matches.size() < most;
                };
        for (var i = selectors.size() - 1; i >= 0; i--) {
            var selector = selectors.get(i);
            var rest = sink;
            sink = match -> apply(selector, match, rest);
        }
        sink.take(start);
        return matches;
    }

    private boolean apply(Selector selector, Match from, Sink found) {
        budget.spend(1);
        if (!from.value().kind().isContainer()) {
            return true;
        }
        enter();
        var continues =
                switch (selector) {
                    case Selector.Names(var names) -> lookUpAll(names, Search::member, from, found);
                    case Selector.Indexes(var indexes) ->
                            lookUpAll(indexes, Search::element, from, found);
                    case Selector.Slice slice -> slice(slice, from, found);
                    case Selector.Children _ ->
                            children(from, Integer.MAX_VALUE, each -> add(each, found));
                    case Selector.Descent _ -> descend(from, found);
                    case Selector.Filter(var condition) ->
                            children(
                                    from,
                                    Integer.MAX_VALUE,
                                    each -> !holds(condition, each.value()) || add(each, found));
                };
        depth--;
        return continues;
    }

    private void enter() {
        if (++depth > DEEPEST) {
            throw new DocumentError("the filters of the path nest too deeply in this document");
        }
    }

    private <T> boolean lookUpAll(
            List<T> keys, BiFunction<Match, T, @Nullable Match> child, Match from, Sink found) {
        for (var key : keys) {
            lookUp(from.value());
            if (!add(child.apply(from, key), found)) {
                return false;
            }
        }
        return true;
    }

    private void lookUp(JsonValue container) {
        budget.read(Math.min(container.length(), LONGEST_SCAN));
    }

    private boolean add(@Nullable Match match, Sink found) {
        if (match == null) {
            return true;
        }
        budget.spend(PER_MATCH);
        return found.take(match);
    }

    static @Nullable Match member(Match object, Bytes name) {
        var value = object.value().member(name);
        return value == null ? null : new Match(object.place().member(name), value);
    }

    /// As in Redis, an index before the beginning selects the first element.
    static @Nullable Match element(Match array, long index) {
        var at = (int) (index < 0 ? Math.max(0, index + array.value().size()) : index);
        var value = array.value().element(at);
        return value == null ? null : new Match(array.place().element(at), value);
    }

    private boolean slice(Selector.Slice slice, Match from, Sink found) {
        if (from.value().kind() != Kind.ARRAY) {
            return true;
        }
        var size = slice.start() < 0 || slice.end() < 0 ? from.value().size() : 0;
        var start = slice.start() < 0 ? Math.max(0, slice.start() + size) : slice.start();
        var end = slice.end() < 0 ? slice.end() + size : slice.end();
        if (from.value().length() > LONGEST_SCAN && end - start <= from.value().size() / 64) {
            for (var i = start; i < end; i += slice.step()) {
                budget.spend(1);
                if (!add(element(from, i), found)) {
                    return false;
                }
            }
            return true;
        }
        return children(
                from,
                end,
                each -> {
                    var offset = each.place().index() - start;
                    return offset < 0 || offset % slice.step() != 0 || add(each, found);
                });
    }

    /// A selector always follows, and finds nothing in a scalar. So only containers are kept.
    private boolean descend(Match from, Sink found) {
        enter();
        var continues =
                add(from, found)
                        && children(
                                from,
                                Integer.MAX_VALUE,
                                each -> !each.value().kind().isContainer() || descend(each, found));
        depth--;
        return continues;
    }

    /// Visits the members or elements before an index.
    private boolean children(Match parent, long end, Sink visit) {
        var isObject = parent.value().kind() == Kind.OBJECT;
        var cursor = parent.value().children();
        for (var i = 0; i < end && cursor.next(); i++) {
            var value = cursor.value();
            budget.visit();
            lookUp(value);
            var place = isObject ? parent.place().member(cursor.name()) : parent.place().element(i);
            if (!visit.take(new Match(place, value))) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Condition condition, JsonValue current) {
        budget.spend(1);
        return switch (condition) {
            case Selector.Any(var parts) -> parts.stream().anyMatch(each -> holds(each, current));
            case Selector.Every(var parts) -> parts.stream().allMatch(each -> holds(each, current));
            case Selector.Exists(var term) -> value(term, current) != null;
            case Selector.Comparison(var left, var relation, var right) ->
                    holds(value(left, current), relation, value(right, current));
        };
    }

    /// A container, or a scalar as in a [Literal]. Null unless a query has exactly one match.
    private @Nullable Object value(Term term, JsonValue current) {
        return switch (term) {
            case Literal(var value) -> value;
            case Query query when !query.fromRoot() -> only(query, current);
            case Query query -> {
                var known = absolute.get(query);
                if (known == null) {
                    known = Optional.ofNullable(only(query, root));
                    absolute.put(query, known);
                }
                yield known.orElse(null);
            }
        };
    }

    private @Nullable Object only(Query query, JsonValue start) {
        var matches = select(query.selectors(), new Match(JsonPlace.ROOT, start), 2, _ -> true);
        if (matches.size() != 1) {
            return null;
        }
        var value = matches.getFirst().value();
        budget.read(value.kind().isContainer() ? 0 : value.length());
        return switch (value.kind()) {
            case NULL -> Literal.NULL;
            case BOOLEAN -> value.isTrue();
            case INTEGER, NUMBER -> value.exactNumber();
            case STRING -> value.string();
            case ARRAY, OBJECT -> value;
        };
    }

    /// Values of different types, and missing ones, are unequal and have no order.
    private boolean holds(@Nullable Object left, Relation relation, @Nullable Object right) {
        if (relation == Relation.MATCHES) {
            return left instanceof Bytes text
                    && right instanceof Bytes pattern
                    && matches(text, pattern);
        }
        if (left instanceof JsonValue one && right instanceof JsonValue other) {
            return relation
                    == (JsonValues.equal(one, other, true, budget)
                            ? Relation.EQUAL
                            : Relation.UNEQUAL);
        }
        var order = order(left, right);
        return order == null
                ? relation == Relation.UNEQUAL
                : switch (relation) {
                    case AT_LEAST -> order >= 0;
                    case GREATER -> order > 0;
                    case AT_MOST -> order <= 0;
                    case LESS -> order < 0;
                    case EQUAL -> order == 0;
                    case UNEQUAL, MATCHES -> order != 0;
                };
    }

    private @Nullable Integer order(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Number one && right instanceof Number other) {
            return JsonValues.compare(one, other);
        }
        if (left instanceof Bytes one && right instanceof Bytes other) {
            budget.read(Math.min(one.length(), other.length()));
            return one.compareTo(other);
        }
        if (left instanceof Boolean one && right instanceof Boolean other) {
            return one.compareTo(other);
        }
        return Literal.NULL.equals(left) && Literal.NULL.equals(right) ? 0 : null;
    }

    /// The expressions may come from the document, so only a few are kept.
    private boolean matches(Bytes text, Bytes pattern) {
        budget.read((long) text.length() + pattern.length());
        if (expressions.size() > MOST_EXPRESSIONS) {
            expressions.clear();
        }
        return expressions
                .computeIfAbsent(pattern, _ -> RegexParser.parse(pattern.text(), budget))
                .filter(regex -> regex.isFoundIn(text.text()))
                .isPresent();
    }
}
