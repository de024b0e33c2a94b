package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentEditor;
import io.minidote.crdt.json.path.DocumentEditor.When;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.crdt.json.path.Match;
import io.minidote.crdt.json.path.OpenDocument;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.replica.Change;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A `json` document: what Redis clients reach by `JSON.*`. Values are JSON text, so a string needs
/// its quotes. Paths are those of Redis, such as `$.items[0].name`.
///
/// An update changes all values that its path selects and whose type fits, and returns a result for
/// each. It throws [NotDone.Refused] if the document is missing, or if the path names one value
/// that is missing or has another type. An invalid path or text is an [IllegalArgumentException].
public final class Document {

    private final Database database;
    private final Key<JsonDocument, JsonOperation, JsonEffect> key;

    Document(Database database, String bucket, String key) {
        this.database = database;
        this.key =
                new Key<>(
                        NullCheck.bytes(bucket, "bucket"),
                        NullCheck.bytes(key, "key"),
                        JsonDocument.TYPE);
    }

    /// The whole text; empty if the document does not exist.
    public Optional<String> value() {
        return get("$");
    }

    /// The first value at a path.
    public Optional<String> get(String path) {
        return select(path).stream().findFirst().map(match -> match.value().text().text());
    }

    /// All values at a path.
    public List<String> getAll(String path) {
        return select(path).stream().map(match -> match.value().text().text()).toList();
    }

    private List<Match> select(String path) {
        var parsed = path(path);
        var root = database.read(key).root();
        try {
            return root == null ? List.of() : parsed.select(root, new Budget());
        } catch (DocumentError error) {
            throw new NotDone.Refused(key + ": " + error.why());
        }
    }

    /// Replaces values, or adds a member to an object. The path `$` creates the document.
    public void set(String path, String json) {
        var value = json(json, "json");
        demand(
                edit(path, List.of(value), editor -> editor.set(value, When.ALWAYS)),
                path,
                "parent");
    }

    /// The same unless the value exists. A concurrent [#set] wins, and concurrent updates inside
    /// the value all count.
    ///
    /// @return whether it has assigned
    public boolean setIfAbsent(String path, String json) {
        var value = json(json, "json");
        return edit(
                path,
                List.of(value),
                editor -> {
                    var isNew = editor.set(value, When.ABSENT);
                    demand(isNew || editor.isPresent(), path, "parent");
                    return isNew;
                });
    }

    /// Applies a merge patch (RFC 7396).
    public void merge(String path, String patch) {
        var value = json(patch, "patch");
        demand(edit(path, List.of(value), editor -> editor.merge(value)), path, "parent");
    }

    /// @return the number of removed values, which may be 0
    public int delete(String path) {
        return edit(path, List.of(), DocumentEditor::delete);
    }

    /// Empties containers, and sets numbers to 0.
    ///
    /// @return the number of changed values, which may be 0
    public int clear(String path) {
        return edit(path, List.of(), DocumentEditor::clear);
    }

    /// @return the new numbers: a [Long] if both were integers, else a [Double]. An integer above
    ///   2⁶³ − 1 is a [java.math.BigInteger]
    public List<Number> increment(String path, long n) {
        return calculate(path, Arithmetic.ADD, n);
    }

    public List<Number> increment(String path, double n) {
        return calculate(path, Arithmetic.ADD, n);
    }

    public List<Number> multiply(String path, long n) {
        return calculate(path, Arithmetic.MULTIPLY, n);
    }

    public List<Number> multiply(String path, double n) {
        return calculate(path, Arithmetic.MULTIPLY, n);
    }

    private List<Number> calculate(String path, Arithmetic arithmetic, Number operand) {
        if (!Double.isFinite(operand.doubleValue())) {
            throw new IllegalArgumentException("JSON has no number " + operand);
        }
        return each(path, "number", List.of(), editor -> editor.calculate(arithmetic, operand));
    }

    /// @return the new booleans
    public List<Boolean> toggle(String path) {
        return each(path, "boolean", List.of(), DocumentEditor::toggle);
    }

    /// Extends strings by a plain text, without quotes.
    ///
    /// @return their new lengths in bytes
    public List<Long> appendText(String path, String text) {
        var string = JsonValues.parse(JsonStrings.quote(bytes(text, "text")));
        return each(path, "string", List.of(string), editor -> editor.appendText(string));
    }

    /// @return the new lengths of the arrays
    public List<Long> append(String path, String... json) {
        var values = values(json);
        return each(path, "array", values, editor -> editor.append(values));
    }

    /// Inserts before the element at an index, which counts from the end if it is negative.
    ///
    /// @return the new lengths of the arrays
    public List<Long> insert(String path, long index, String... json) {
        var values = values(json);
        return each(path, "array", values, editor -> editor.insert(index, values));
    }

    /// Removes the element at an index, or the nearest one; -1 is the last.
    ///
    /// @return the removed elements
    public List<String> pop(String path, long index) {
        return each(path, "array", List.of(), editor -> editor.pop(index)).stream()
                .filter(text -> text.length() > 0)
                .map(Bytes::text)
                .toList();
    }

    /// Keeps the elements from `start` to `stop`, both included.
    ///
    /// @return the new lengths of the arrays
    public List<Long> trim(String path, long start, long stop) {
        return each(path, "array", List.of(), editor -> editor.trim(start, stop));
    }

    public void reset() {
        database.update(key, JsonOperation.RESET);
    }

    private <R> List<R> each(
            String path,
            String type,
            List<JsonText> values,
            Function<DocumentEditor, List<Optional<R>>> update) {
        var results = edit(path, values, update).stream().flatMap(Optional::stream).toList();
        demand(!results.isEmpty() || !path(path).isSingle(), path, type);
        return results;
    }

    private void demand(boolean isFound, String path, String what) {
        if (!isFound) {
            throw new NotDone.Refused("%s: there is no %s for %s".formatted(key, what, path(path)));
        }
    }

    /// @param values the data that the update brings
    private <R> R edit(String path, List<JsonText> values, Function<DocumentEditor, R> update) {
        var parsed = path(path);
        return database.inOneStep(
                new Change<>(key, new JsonOperation.Insert(JsonPlace.ROOT, 0, values)),
                object -> {
                    try {
                        return update.apply(
                                new DocumentEditor(new Open(object), parsed, new Budget()));
                    } catch (DocumentError error) {
                        throw new NotDone.Refused(key + ": " + error.why());
                    }
                });
    }

    private record Open(OpenObject<JsonDocument, JsonOperation> object) implements OpenDocument {
        @Override
        public @Nullable JsonValue root() {
            return object.read().root();
        }

        @Override
        public void apply(JsonOperation operation) {
            object.update(operation);
        }
    }

    private static List<JsonText> values(String... json) {
        var texts = NullCheck.copy(Arrays.asList(NullCheck.of(json, "json")), "json");
        if (texts.isEmpty()) {
            throw new IllegalArgumentException("json is empty: at least one value is needed");
        }
        return texts.stream().map(text -> json(text, "json")).toList();
    }

    private static JsonPath path(String text) {
        return parse(bytes(text, "path"), "path", JsonPath::parse);
    }

    private static JsonText json(String text, String name) {
        return parse(bytes(text, name), "JSON in " + name, JsonValues::parse);
    }

    private static <T> T parse(Bytes text, String what, Function<Bytes, T> parser) {
        try {
            return parser.apply(text);
        } catch (DocumentError error) {
            throw new IllegalArgumentException(
                    "invalid %s: %s".formatted(what, error.why()), error);
        }
    }

    /// Java would encode half a surrogate pair as a question mark.
    private static Bytes bytes(String text, String name) {
        NullCheck.of(text, name);
        if (text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)) {
            throw new IllegalArgumentException(name + " has half a character: a lone surrogate");
        }
        return Bytes.of(text);
    }
}
