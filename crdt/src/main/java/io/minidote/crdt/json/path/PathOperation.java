package io.minidote.crdt.json.path;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.Preparation;
import io.minidote.crdt.json.path.DocumentEditor.When;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An operation with a path, as clients name it in updates of any type. It is refused if the path
/// names one value, and that is missing or has another type.
///
/// @param words the path, and the other arguments
public record PathOperation(Verb verb, List<Bytes> words) implements JsonOperation.Derived {

    public enum Verb {
        SET("path json", "parent", "assigns values, or adds a member; $ creates the document"),
        SET_IF_ABSENT("path json", "parent", "does the same unless the value exists"),
        MERGE("path json", "parent", "applies a merge patch (RFC 7396)"),
        DELETE("path", "value", "removes values"),
        CLEAR("path", "value", "empties containers, and assigns 0 to numbers"),
        INCREMENT("path n", "number", "adds to numbers"),
        MULTIPLY("path n", "number", "multiplies numbers"),
        TOGGLE("path", "boolean", "negates booleans"),
        APPEND_TEXT("path json", "string", "appends a string to strings"),
        APPEND("path json …", "array", "appends elements to arrays"),
        INSERT("path index json …", "array", "inserts elements before an index"),
        TRIM("path start stop", "array", "keeps the elements from start to stop");

        public final String arguments;
        public final String meaning;

        /// The thing that the path must lead to.
        private final String needs;

        Verb(String arguments, String needs, String meaning) {
            this.arguments = arguments;
            this.needs = needs;
            this.meaning = meaning;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @throws DocumentError if the arguments are invalid
    public static PathOperation parse(Verb verb, List<Bytes> words) {
        var repeats = verb.arguments.endsWith("…");
        var least = verb.arguments.split(" ").length - (repeats ? 1 : 0);
        if (words.size() < least || !repeats && words.size() > least) {
            throw new DocumentError(
                    "%s takes %s, not %d arguments".formatted(verb, verb.arguments, words.size()));
        }
        var operation = new PathOperation(verb, List.copyOf(words));
        var _ = JsonPath.parse(words.getFirst());
        var _ = operation.update();
        return operation;
    }

    @Override
    public JsonOperation on(@Nullable JsonValue root) {
        try {
            var path = JsonPath.parse(words.getFirst());
            var trial = new Trial(root);
            if (!update().test(new DocumentEditor(trial, path, new Budget())) && path.isSingle()) {
                throw new DocumentError("there is no %s for %s".formatted(verb.needs, path));
            }
            return trial.operation();
        } catch (DocumentError error) {
            throw new Preparation.Refusal(error.why());
        }
    }

    /// Parses the arguments. The update tells whether it has found the value that it needs.
    private Predicate<DocumentEditor> update() {
        return switch (verb) {
            case SET, SET_IF_ABSENT, MERGE -> assignment(JsonValues.parse(words.get(1)));
            case DELETE -> editor -> editor.delete() >= 0;
            case CLEAR -> editor -> editor.clear() >= 0;
            case INCREMENT, MULTIPLY -> {
                var operand = value(1, Kind::isNumber, "a number").value().exactNumber();
                var arithmetic = verb == Verb.INCREMENT ? Arithmetic.ADD : Arithmetic.MULTIPLY;
                yield editor -> any(editor.calculate(arithmetic, operand));
            }
            case TOGGLE -> editor -> any(editor.toggle());
            case APPEND_TEXT -> {
                var string = value(1, Kind.STRING::equals, "a string");
                yield editor -> any(editor.appendText(string));
            }
            case APPEND -> {
                var values = values(1);
                yield editor -> any(editor.append(values));
            }
            case INSERT -> {
                var index = integer(1);
                var values = values(2);
                yield editor -> any(editor.insert(index, values));
            }
            case TRIM -> {
                var start = integer(1);
                var stop = integer(2);
                yield editor -> any(editor.trim(start, stop));
            }
        };
    }

    private Predicate<DocumentEditor> assignment(JsonText value) {
        return editor ->
                switch (verb) {
                    case MERGE -> editor.merge(value);
                    case SET -> editor.set(value, When.ALWAYS);
                    default -> editor.set(value, When.ABSENT) || editor.isPresent();
                };
    }

    private static <R> boolean any(List<Optional<R>> results) {
        return results.stream().anyMatch(Optional::isPresent);
    }

    private List<JsonText> values(int from) {
        return words.subList(from, words.size()).stream().map(JsonValues::parse).toList();
    }

    private long integer(int index) {
        return value(index, Kind.INTEGER::equals, "an integer").value().number().longValue();
    }

    private JsonText value(int index, Predicate<Kind> fits, String what) {
        if (JsonText.parse(words.get(index)) instanceof JsonText text
                && fits.test(text.value().kind())) {
            return text;
        }
        throw new DocumentError(
                "%s takes %s, not '%s'".formatted(verb, what, Excerpt.of(words.get(index).text())));
    }
}
