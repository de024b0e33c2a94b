package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue.Kind;
import io.minidote.json.ParsedJson;
import java.util.List;
import java.util.function.BiFunction;

/// The operations of a [JsonDocument] at one place, as tests write them. A place is a JSON array of
/// names and indexes, such as `["items",0]`.
final class PlaceSyntax {

    /// An argument has the wrong form.
    private static final class Unfit extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unfit(String expected, Bytes found) {
            super(expected + ", not '" + Excerpt.of(found.toString()) + "'", null, false, false);
        }
    }

    static final List<Syntax<JsonOperation>> ALL =
            List.of(
                    withValue("assign", "sets the value at a place", JsonOperation.Assign::new),
                    withValue("create", "sets it unless there is one", JsonOperation.Create::new),
                    withValue("merge", "applies a merge patch", JsonOperation.Merge::new),
                    at("remove", "", "removes a value", (at, _) -> new JsonOperation.Remove(at)),
                    at(
                            "clear",
                            "",
                            "empties a container, or sets a number to 0",
                            (at, _) -> new JsonOperation.Clear(at)),
                    calculation("increment", "adds to a number", Arithmetic.ADD),
                    calculation("multiply", "multiplies a number", Arithmetic.MULTIPLY),
                    calculation("raise", "raises a number to a power", Arithmetic.RAISE),
                    withValue("append", "extends a string", JsonOperation.Append::new),
                    at("toggle", "", "negates a boolean", (at, _) -> new JsonOperation.Toggle(at)),
                    at(
                            "insert",
                            " index json …",
                            "inserts elements before an index; -1 is the end",
                            (at, words) ->
                                    new JsonOperation.Insert(
                                            at,
                                            index(words.getFirst(), JsonOperation.Insert.END),
                                            words.stream()
                                                    .skip(1)
                                                    .map(PlaceSyntax::json)
                                                    .toList())),
                    at(
                            "trim",
                            " from to",
                            "keeps the elements from one index up to, not including, another",
                            (at, words) ->
                                    new JsonOperation.Trim(
                                            at, index(words.get(0), 0), index(words.get(1), 0))),
                    Syntax.plain("reset", "removes all that it has seen", JsonOperation.RESET));

    private PlaceSyntax() {}

    private static Syntax<JsonOperation> withValue(
            String name, String meaning, BiFunction<JsonPlace, JsonText, JsonOperation> operation) {
        return at(name, " json", meaning, (at, words) -> operation.apply(at, json(words.get(0))));
    }

    private static Syntax<JsonOperation> calculation(
            String name, String meaning, Arithmetic arithmetic) {
        return withValue(
                name,
                meaning,
                (at, operand) -> {
                    if (!operand.value().kind().isNumber()) {
                        throw new Unfit(name + " takes a number", operand.bytes());
                    }
                    return new JsonOperation.Calculate(at, arithmetic, operand.value().number());
                });
    }

    /// @param more the names of the arguments after the place, each behind a space
    private static Syntax<JsonOperation> at(
            String name,
            String more,
            String meaning,
            BiFunction<JsonPlace, List<Bytes>, JsonOperation> operation) {
        var isOpen = more.endsWith("…");
        var count = more.chars().filter(each -> each == ' ').count() + (isOpen ? 0 : 1);
        return new Syntax<>(
                name,
                "place" + more,
                meaning,
                words -> {
                    if (isOpen ? words.size() < count : words.size() != count) {
                        return new Syntax.Parsed.Malformed<>(
                                "%s takes the arguments 'place%s', not %d arguments"
                                        .formatted(name, more, words.size()));
                    }
                    try {
                        return new Syntax.Parsed.Operation<>(
                                operation.apply(
                                        place(words.getFirst()), words.subList(1, words.size())));
                    } catch (Unfit unfit) {
                        return new Syntax.Parsed.Malformed<>(String.valueOf(unfit.getMessage()));
                    }
                });
    }

    private static JsonText json(Bytes word) {
        return switch (JsonText.parse(word)) {
            case JsonText text -> text;
            case ParsedJson.Invalid(var why) ->
                    throw new Unfit("a value is JSON (" + why + ")", word);
        };
    }

    private static int index(Bytes word, int least) {
        var index = word.integer().orElse(Long.MIN_VALUE);
        if (index < least || index > Integer.MAX_VALUE) {
            throw new Unfit("an index is an integer from " + least, word);
        }
        return (int) index;
    }

    private static JsonPlace place(Bytes word) {
        if (!(JsonText.parse(word) instanceof JsonText steps)
                || steps.value().kind() != Kind.ARRAY
                || steps.value().size() > JsonText.DEEPEST) {
            throw new Unfit(
                    "a place is an array of at most %d names and indexes, such as [\"items\",0]"
                            .formatted(JsonText.DEEPEST),
                    word);
        }
        var place = JsonPlace.ROOT;
        for (var each = steps.value().children(); each.next(); ) {
            place =
                    each.value().kind() == Kind.STRING
                            ? place.member(each.value().string())
                            : place.element(index(each.value().text(), 0));
        }
        return place;
    }
}
