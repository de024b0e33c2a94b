package io.minidote.crdt.json.path;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Updates the values that a path selects, by the rules of Redis.
///
/// An update is one operation, so it changes all matches or none. A value that matches twice is
/// changed once.
///
/// Methods that return a list have one result for each match, which is empty if the value has
/// another type.
public final class DocumentEditor {

    /// The condition of an assignment.
    public enum When {
        ALWAYS,
        ABSENT,
        PRESENT
    }

    /// The limits of an update of several values: their number, and the bytes that they get.
    private static final int MOST_VALUES = 100_000;

    private static final long MOST_BYTES = 64 << 20;

    /// The writer holds several objects for each match, also for one that does not change.
    private static final int MOST_MATCHES = 1_000_000;

    private final OpenDocument document;
    private final JsonPath path;
    private final Budget budget;

    public DocumentEditor(OpenDocument document, JsonPath path, Budget budget) {
        this.document = document;
        this.path = path;
        this.budget = budget;
        budget.limitMatches(MOST_MATCHES);
    }

    /// Assigns to all matches. Without a match, a single path adds a member to an existing object.
    ///
    /// @return whether it has assigned
    public boolean set(JsonText value, When when) {
        if (path.isRoot() && when == When.ALWAYS) {
            document.apply(new JsonOperation.Assign(JsonPlace.ROOT, value));
            return true;
        }
        var places = targets(when, true);
        for (var place : places) {
            if (value.depth() > 0 && place.steps().size() + value.depth() > JsonText.DEEPEST) {
                throw new DocumentError(
                        "recursion limit exceeded: a document has at most %d levels"
                                .formatted(JsonText.DEEPEST));
            }
        }
        return applyAt(
                        places,
                        value.bytes().length(),
                        place ->
                                when == When.ABSENT
                                        ? new JsonOperation.Create(place, value)
                                        : new JsonOperation.Assign(place, value))
                > 0;
    }

    /// Whether the path has a match.
    public boolean isPresent() {
        return !matches().isEmpty();
    }

    /// Applies a merge patch at the places at which [#set] would assign.
    ///
    /// @return whether there is such a place
    public boolean merge(JsonText patch) {
        var places = targets(When.ALWAYS, patch.value().kind() != Kind.OBJECT);
        return applyAt(
                        places,
                        patch.bytes().length(),
                        place -> new JsonOperation.Merge(place, patch))
                > 0;
    }

    /// @param replaces whether the value replaces all contents of a match
    private List<JsonPlace> targets(When when, boolean replaces) {
        var root = document.root();
        if (root == null) {
            if (when != When.PRESENT && !path.isRoot()) {
                throw new DocumentError("new objects must be created at the root");
            }
            return when == When.PRESENT ? List.of() : List.of(JsonPlace.ROOT);
        }
        var matches = path.select(root, budget);
        if (!path.isSingle() && (when == When.ABSENT || when == When.ALWAYS && matches.isEmpty())) {
            throw new DocumentError("wrong static path");
        }
        if (matches.isEmpty()) {
            return when == When.PRESENT ? List.of() : newMember(root);
        }
        return when == When.ABSENT ? List.of() : places(matches, replaces);
    }

    private List<JsonPlace> newMember(JsonValue root) {
        var name = path.lastName();
        if (name == null) {
            throw new DocumentError("array index out of range");
        }
        var parent = path.parent(root);
        if (parent == null || parent.value().kind() != Kind.OBJECT) {
            return List.of();
        }
        return List.of(parent.place().member(name));
    }

    /// @return the number of removed values, without those inside others
    public int delete() {
        var root = document.root();
        return root == null
                ? 0
                : applyAt(places(path.select(root, budget), true), 0, JsonOperation.Remove::new);
    }

    /// Empties containers, and assigns 0 to numbers.
    ///
    /// @return the number of changed values, without those inside others
    public int clear() {
        var filled = matches().stream().filter(each -> isFilled(each.value())).toList();
        return applyAt(places(filled, true), 0, JsonOperation.Clear::new);
    }

    private static boolean isFilled(JsonValue value) {
        return value.kind().isNumber() ? value.number().doubleValue() != 0 : value.size() > 0;
    }

    /// @param operand an integer of 64 bits or a finite [Double]
    /// @return the new numbers
    public List<Optional<Number>> calculate(Arithmetic arithmetic, Number operand) {
        return edit(
                Kind::isNumber,
                0,
                (place, value) -> {
                    var result = arithmetic.apply(value.exactNumber(), operand);
                    if (result == null) {
                        throw new DocumentError(
                                JsonNumbers.isInteger(value.exactNumber())
                                                && JsonNumbers.isInteger(operand)
                                        ? "numeric overflow"
                                        : "result is not a number");
                    }
                    return new Step<>(
                            new JsonOperation.Calculate(place, arithmetic, operand), result);
                });
    }

    /// @return the new booleans
    public List<Optional<Boolean>> toggle() {
        return edit(
                kind -> kind == Kind.BOOLEAN,
                0,
                (place, value) -> new Step<>(new JsonOperation.Toggle(place), !value.isTrue()));
    }

    /// @param string a JSON string
    /// @return the new lengths in bytes
    public List<Optional<Long>> appendText(JsonText string) {
        var more = string.value().stringLength();
        return edit(
                kind -> kind == Kind.STRING,
                string.bytes().length(),
                (place, value) ->
                        new Step<>(
                                new JsonOperation.Append(place, string),
                                value.stringLength() + more));
    }

    /// @return the new lengths of the arrays
    public List<Optional<Long>> append(List<JsonText> values) {
        return insert(null, values);
    }

    /// @param index counted from the end if it is negative; null for the end
    /// @return the new lengths of the arrays
    public List<Optional<Long>> insert(@Nullable Long index, List<JsonText> values) {
        var growth = 0L;
        for (var value : values) {
            growth += value.bytes().length() + 1;
        }
        return edit(
                kind -> kind == Kind.ARRAY,
                growth,
                (place, array) -> {
                    long size = array.size();
                    var at = index == null ? size : index < 0 ? index + size : index;
                    if (at < 0 || at > size) {
                        throw new DocumentError("index out of bounds");
                    }
                    return new Step<>(
                            new JsonOperation.Insert(place, (int) at, values),
                            size + values.size());
                });
    }

    /// Removes the element at an index, or the nearest one.
    ///
    /// @return the texts of the elements; no bytes for an empty array
    public List<Optional<Bytes>> pop(long index) {
        return edit(
                kind -> kind == Kind.ARRAY,
                0,
                (place, array) -> {
                    var at = nearest(index, array.size());
                    var element = array.element(at);
                    return element == null
                            ? new Step<>(null, Bytes.EMPTY)
                            : new Step<>(
                                    new JsonOperation.Remove(place.element(at)), element.text());
                });
    }

    /// Keeps the elements from `start` to `stop`, both included.
    ///
    /// @return the new lengths of the arrays
    public List<Optional<Long>> trim(long start, long stop) {
        return edit(
                kind -> kind == Kind.ARRAY,
                0,
                (place, array) -> {
                    var size = array.size();
                    var from = start >= size ? size : nearest(start, size);
                    var to = Math.clamp(nearest(stop, size) + 1, from, size);
                    return new Step<>(new JsonOperation.Trim(place, from, to), (long) to - from);
                });
    }

    /// The index of the element that is nearest to a client's index; 0 in an empty array.
    public static int nearest(long index, int size) {
        return Math.clamp(index < 0 ? index + size : index, 0, Math.max(0, size - 1));
    }

    /// The change of one value, if any, and its result.
    private record Step<R>(@Nullable JsonOperation operation, R result) {}

    /// @param growth the bytes that each value gains
    private <R> List<Optional<R>> edit(
            Predicate<Kind> fits, long growth, BiFunction<JsonPlace, JsonValue, Step<R>> plan) {
        var matches = matches();
        var results = new ArrayList<Optional<R>>(matches.size());
        var operations = new ArrayList<JsonOperation>(1);
        var changed = new HashSet<JsonPlace>();
        for (var match : matches) {
            if (!fits.test(match.value().kind())) {
                results.add(Optional.empty());
                continue;
            }
            var isFirst = matches.size() == 1 || changed.add(visited(match));
            var step = plan.apply(match.place(), match.value());
            results.add(Optional.of(step.result()));
            if (isFirst && step.operation() != null) {
                operations.add(step.operation());
            }
        }
        apply(operations, growth);
        return results;
    }

    /// Counts the work for one of several matches.
    private JsonPlace visited(Match match) {
        budget.spend(match.place().steps().size());
        budget.read(match.value().length());
        return match.place();
    }

    /// @return the number of places
    private int applyAt(
            List<JsonPlace> places, long growth, Function<JsonPlace, JsonOperation> operation) {
        apply(places.stream().map(operation).toList(), growth);
        return places.size();
    }

    private void apply(List<JsonOperation> operations, long growth) {
        if (operations.size() == 1) {
            document.apply(operations.getFirst());
        } else if (!operations.isEmpty()) {
            if (operations.size() > MOST_VALUES || operations.size() * growth > MOST_BYTES) {
                throw new DocumentError(
                        "the update writes %d bytes to each of %d values, but may change %d values and write %d bytes; divide it"
                                .formatted(growth, operations.size(), MOST_VALUES, MOST_BYTES));
            }
            document.apply(new JsonOperation.All(operations));
        }
    }

    private List<Match> matches() {
        var root = document.root();
        if (root == null) {
            throw missingDocument();
        }
        return path.select(root, budget);
    }

    public static DocumentError missingDocument() {
        return new DocumentError("could not perform this operation on a key that doesn't exist");
    }

    /// The place of each match, once.
    ///
    /// @param outermost whether to leave out the places inside others
    private List<JsonPlace> places(List<Match> matches, boolean outermost) {
        if (matches.size() == 1) {
            return List.of(matches.getFirst().place());
        }
        var places = new LinkedHashSet<JsonPlace>();
        matches.forEach(match -> places.add(visited(match)));
        return places.stream().filter(place -> !outermost || !isInside(place, places)).toList();
    }

    private boolean isInside(JsonPlace place, Set<JsonPlace> others) {
        var steps = place.steps();
        budget.spend((long) steps.size() * steps.size() / 16);
        return steps.stream().anyMatch(step -> others.contains(step.parent().orElseThrow()));
    }
}
