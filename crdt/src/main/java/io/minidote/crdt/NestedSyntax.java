package io.minidote.crdt;

import static io.minidote.crdt.Syntax.malformed;
import static io.minidote.crdt.Syntax.parsed;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The syntax of operations inside a map: `update key type operation …`. That operation may again
/// be one of a map.
final class NestedSyntax {

    private static final Bytes UPDATE = Bytes.of("update");

    /// Bounds the recursion of the parser. The map itself refuses smaller depths.
    private static final int DEEPEST_PARSED = 2 * Fields.DEEPEST;

    private NestedSyntax() {}

    static <O> Syntax<O> update(Function<Field.Change<?, ?, ?>, O> operation) {
        return new Syntax<>(
                "update",
                "key type operation …",
                "changes the object in a field by an operation of its type",
                words -> parse(words, operation));
    }

    private static <O> Syntax.Parsed<O> parse(
            List<Bytes> words, Function<Field.Change<?, ?, ?>, O> operation) {
        if (words.size() < 3) {
            return malformed(
                    "update takes a key, a type and an operation with its arguments, not %d arguments",
                    words.size());
        }
        var depth = depth(words);
        if (depth > DEEPEST_PARSED) {
            return malformed("objects lie at most %d deep in maps, not %d", Fields.DEEPEST, depth);
        }
        return field(words.get(0), words.get(1))
                .<Syntax.Parsed<O>>map(field -> parse(field, words, operation))
                .orElseGet(() -> unknownType(words.get(1)));
    }

    private static <S extends Crdt<S, O, E>, O, E, M> Syntax.Parsed<M> parse(
            Field<S, O, E> field, List<Bytes> words, Function<Field.Change<?, ?, ?>, M> ofMap) {
        var name = words.get(2).text();
        for (var syntax : field.type().operations()) {
            if (syntax.name().equals(name)) {
                return switch (syntax.parse().apply(words.subList(3, words.size()))) {
                    case Syntax.Parsed.Operation<O>(var operation) ->
                            parsed(ofMap.apply(field.change(operation)));
                    case Syntax.Parsed.Malformed<O>(var why) -> new Syntax.Parsed.Malformed<>(why);
                };
            }
        }
        return malformed(
                "%s has the operations %s, not '%s'",
                field.type().name(),
                field.type().operations().stream()
                        .map(Syntax::toString)
                        .collect(Collectors.joining(", ")),
                name);
    }

    private static int depth(List<Bytes> words) {
        var depth = 1;
        while (3 * depth <= words.size() && words.get(3 * depth - 1).equals(UPDATE)) {
            depth++;
        }
        return depth;
    }

    static <O> Syntax<O> remove(Function<List<Field<?, ?, ?>>, O> operation) {
        return new Syntax<>(
                "remove",
                "key type …",
                "resets the objects in fields, except for updates it has not seen",
                words -> {
                    if (words.isEmpty() || words.size() % 2 == 1) {
                        return malformed(
                                "remove takes a key and a type, or several of those, not %d arguments",
                                words.size());
                    }
                    var fields = new ArrayList<Field<?, ?, ?>>();
                    for (var i = 0; i < words.size(); i += 2) {
                        var field = field(words.get(i), words.get(i + 1));
                        if (field.isEmpty()) {
                            return unknownType(words.get(i + 1));
                        }
                        fields.add(field.get());
                    }
                    return parsed(operation.apply(fields));
                });
    }

    /// Empty if there is no such type, or if fields cannot have it.
    private static Optional<Field<?, ?, ?>> field(Bytes key, Bytes type) {
        return DataTypes.named(type.text())
                .filter(DataType::inMaps)
                .map(named -> new Field<>(key, named));
    }

    private static <O> Syntax.Parsed<O> unknownType(Bytes name) {
        return malformed(
                "a field has no type '%s': there are %s",
                name,
                DataTypes.ALL.stream()
                        .filter(entry -> entry.type().inMaps())
                        .map(entry -> entry.type().name())
                        .collect(Collectors.joining(", ")));
    }
}
