package io.minidote.crdt;

import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.PathOperation;
import java.util.List;
import java.util.stream.Stream;

/// The operations of a [JsonDocument] by name.
final class JsonSyntax {

    static final List<Syntax<JsonOperation>> ALL =
            Stream.concat(
                            Stream.of(PathOperation.Verb.values()).map(JsonSyntax::of),
                            Stream.of(
                                    Syntax.plain(
                                            "reset",
                                            "removes all that it has seen",
                                            JsonOperation.RESET)))
                    .toList();

    private JsonSyntax() {}

    private static Syntax<JsonOperation> of(PathOperation.Verb verb) {
        return new Syntax<>(
                verb.toString(),
                verb.arguments,
                verb.meaning,
                words -> {
                    try {
                        return new Syntax.Parsed.Operation<>(PathOperation.parse(verb, words));
                    } catch (DocumentError error) {
                        return new Syntax.Parsed.Malformed<>(error.why());
                    }
                });
    }
}
