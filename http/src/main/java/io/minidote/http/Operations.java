package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.Syntax;
import io.minidote.replica.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Parses operations of data types in JSON: `{"increment": 5}`, `{"add": ["milk", "bread"]}`,
/// `"reset"`, or a list of these.
final class Operations {

    private Operations() {}

    static <S extends Crdt<S, O, E>, O, E> List<Change<?, ?, ?>> parse(
            Key<S, O, E> key, JsonNode node) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        if (node.isArray()) {
            node.values().forEach(each -> parseOne(key, each, changes));
        } else {
            parseOne(key, node, changes);
        }
        if (changes.isEmpty()) {
            throw Problem.malformed("there is no operation for %s", key);
        }
        return changes;
    }

    private static <S extends Crdt<S, O, E>, O, E> void parseOne(
            Key<S, O, E> key, JsonNode node, List<Change<?, ?, ?>> changes) {
        if (node.isString()) {
            changes.add(new Change<>(key, operation(key, node.stringValue(), Json.array())));
        } else if (node.isObject() && !node.isEmpty()) {
            node.forEachEntry((name, arguments) ->
                    changes.add(new Change<>(key, operation(key, name, arguments))));
        } else {
            throw Problem.malformed(
                    "an operation is %s, but must be its name, or an object with its name and its"
                            + " arguments",
                    Excerpt.of(node.toString()));
        }
    }

    private static List<Bytes> words(Syntax<?> syntax, JsonNode arguments) {
        var what = "an argument of " + syntax.name();
        var words = new ArrayList<Bytes>();
        for (var each : arguments.isArray() ? arguments.values() : List.of(arguments)) {
            words.add(
                    syntax.takesJson(words.size())
                            ? Json.text(each, what)
                            : Json.bytes(each, what));
        }
        return words;
    }

    private static <S extends Crdt<S, O, E>, O, E> O operation(
            Key<S, O, E> key, String name, JsonNode arguments) {
        for (var syntax : key.type().operations()) {
            if (syntax.name().equals(name)) {
                return switch (syntax.parse().apply(words(syntax, arguments))) {
                    case Syntax.Parsed.Operation<O>(var operation) -> operation;
                    case Syntax.Parsed.Malformed<O>(var why) -> throw Problem.malformed(why);
                };
            }
        }
        throw Problem.malformed(
                "%s has no operation '%s': it has %s",
                key.type().name(),
                Excerpt.of(name),
                key.type().operations().stream()
                        .map(Syntax::toString)
                        .collect(Collectors.joining(", ")));
    }
}
