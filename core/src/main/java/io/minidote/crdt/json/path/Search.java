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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies selectors to one document, within a budget.
final class Search {

    /// Larger containers have an index, so that a lookup does not read their text.
    private static final int LONGEST_SCAN = 64 << 10;

    /// The steps that a match counts for. It holds memory until the reply is written.
    private static final int PER_MATCH = 4;

    private static final int MOST_EXPRESSIONS = 16;

    private final JsonValue root;
    private final Budget budget;

    /// The terms of filters that begin with `$`, and so have one value in the whole search.
    private final IdentityHashMap<Query, Optional<Object>> absolute = new IdentityHashMap<>();

    private final Map<Bytes, Optional<Regex>> expressions = new HashMap<>();

    Search(JsonValue root, Budget budget) {
        this.root = root;
        this.budget = budget;
    }

    /// Works level by level, so that the length of a path does not deepen the stack.
    List<Match> select(List<Selector> selectors, Match start) {
        List<Match> matches = List.of(start);
        for (var i = 0; i < selectors.size() && !matches.isEmpty(); i++) {
            var next = new ArrayList<Match>();
            for (var match : matches) {
                apply(selectors.get(i), match, next);
            }
            matches = next;
        }
        return matches;
    }

    private void apply(Selector selector, Match from, List<Match> found) {
        budget.spend(1);
        if (!from.value().kind().isContainer()) {
            return;
        }
        switch (selector) {
            case Selector.Names(var names) -> {
                for (var name : names) {
                    lookUp(from.value());
                    add(member(from, name), found);
                }
            }
            case Selector.Indexes(var indexes) -> {
                for (var index : indexes) {
                    lookUp(from.value());
                    add(element(from, index), found);
                }
            }
            case Selector.Slice slice -> slice(slice, from, found);
            case Selector.Children _ -> children(from, Integer.MAX_VALUE, each -> add(each, found));
            case Selector.Descent _ -> descend(from, found);
            case Selector.Filter(var condition) ->
                    children(
                            from,
                            Integer.MAX_VALUE,
                            each -> add(holds(condition, each.value()) ? each : null, found));
        }
    }

    private void lookUp(JsonValue container) {
        budget.read(Math.min(container.length(), LONGEST_SCAN));
    }

    private void add(@Nullable Match match, List<Match> found) {
        if (match != null) {
            budget.spend(PER_MATCH);
            found.add(match);
            budget.hold(found.size());
        }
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

    private void slice(Selector.Slice slice, Match from, List<Match> found) {
        if (from.value().kind() != Kind.ARRAY) {
            return;
        }
        var size = slice.start() < 0 || slice.end() < 0 ? from.value().size() : 0;
        var start = slice.start() < 0 ? Math.max(0, slice.start() + size) : slice.start();
        var end = slice.end() < 0 ? slice.end() + size : slice.end();
        if (from.value().length() > LONGEST_SCAN && end - start <= from.value().size() / 64) {
            for (var i = start; i < end; i += slice.step()) {
                budget.spend(1);
                add(element(from, i), found);
            }
            return;
        }
        children(
                from,
                end,
                each -> {
                    var offset = each.place().index() - start;
                    add(offset >= 0 && offset % slice.step() == 0 ? each : null, found);
                });
    }

    /// A selector always follows, and finds nothing in a scalar. So only containers are kept.
    private void descend(Match from, List<Match> found) {
        add(from, found);
        children(
                from,
                Integer.MAX_VALUE,
                each -> {
                    if (each.value().kind().isContainer()) {
                        descend(each, found);
                    }
                });
    }

    /// Visits the members or elements before an index.
    private void children(Match parent, long end, Consumer<Match> visit) {
        var isObject = parent.value().kind() == Kind.OBJECT;
        var cursor = parent.value().children();
        for (var i = 0; i < end && cursor.next(); i++) {
            var value = cursor.value();
            budget.visit();
            lookUp(value);
            visit.accept(
                    new Match(
                            isObject
                                    ? parent.place().member(cursor.name())
                                    : parent.place().element(i),
                            value));
        }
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
        var matches = select(query.selectors(), new Match(JsonPlace.ROOT, start));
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
