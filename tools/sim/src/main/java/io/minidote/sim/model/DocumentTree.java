package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.crdt.json.JsonEdit;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.OrderKey;
import io.minidote.crdt.json.PathStep;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A document after concurrent updates: at each path the entries that no update has replaced.
///
/// Only the effect of an operation names the elements that its indexes meant, so this reads
/// effects. It leaves the order of elements open, and the elements of a trimmed array.
final class DocumentTree {

    /// An effect, whose dot names the elements that it makes.
    record Logged(Dot dot, JsonEffect effect) {}

    /// In ascending order: a value for an absent place, a part of a container, an assignment. The
    /// object of a merge patch stands outside that order.
    private enum Strength {
        WEAK,
        PART,
        DIRECT,
        PATCH
    }

    private sealed interface Entry {
        Update by();
    }

    private record Value(Update by, Strength strength, JsonValue value) implements Entry {}

    private record Edit(Update by, long rank, JsonEdit edit) implements Entry {}

    /// An element is in its array.
    private record Present(Update by) implements Entry {}

    private record Trimmed(Update by) implements Entry {}

    /// @param literal its index in an assigned array; empty if it was inserted
    private record Element(Dot dot, String literal) {}

    /// Of values for an absent place the oldest wins, and of the others the newest.
    private static final Comparator<Value> BY_RANK =
            Comparator.comparing(Value::strength)
                    .thenComparingLong(
                            it -> it.by.time().packed() * (it.strength == Strength.WEAK ? -1 : 1))
                    .thenComparing(Value::by, Update.BY_DOT);

    private final List<Entry> entries = new ArrayList<>(2);

    /// By the name of a member, or by an [Element].
    private final Map<Object, DocumentTree> children = new HashMap<>();

    static Expected of(History history) {
        var root = new DocumentTree();
        for (var update : history.updates()) {
            if (update.operation() instanceof Logged(var dot, var effect)) {
                effect.changes()
                        .forEach(change -> root.at(change.path()).apply(change, update, dot));
            } else if (update.operation().equals(JsonOperation.RESET)) {
                root.drop(update, _ -> false);
            }
        }
        var expected = root.value(null);
        return new Expected(
                expected == null ? "" : expected,
                text -> matches(expected, Documents.tree((Bytes) text)),
                expected != null,
                expected != null,
                false);
    }

    private DocumentTree at(List<PathStep> path) {
        var node = this;
        for (var step : path) {
            node =
                    node.child(
                            step instanceof PathStep.Element(var key, var dot)
                                    ? new Element(dot, literalIndex(key))
                                    : Bytes.of(step.toString()));
        }
        return node;
    }

    /// The key of an assigned element is its index. Other keys name a dot, and may be shortened.
    private static String literalIndex(OrderKey key) {
        var text = key.toString();
        return text.contains(":") ? "" : text;
    }

    private DocumentTree child(Object name) {
        return children.computeIfAbsent(name, _ -> new DocumentTree());
    }

    private void apply(JsonEffect.Change change, Update by, Dot dot) {
        switch (change) {
            case JsonEffect.Assign(_, var text, var kind, _) -> {
                drop(by, Present.class::isInstance);
                var strength =
                        switch (kind) {
                            case PLAIN -> Strength.DIRECT;
                            case WEAK -> Strength.WEAK;
                            case PATCH -> Strength.PATCH;
                        };
                add(by, dot, strength, text.value());
            }
            case JsonEffect.Remove _ -> drop(by, _ -> false);
            case JsonEffect.Clear _ -> drop(by, _ -> true);
            case JsonEffect.Edited(_, var rank, var edit) -> entries.add(new Edit(by, rank, edit));
            case JsonEffect.Insert(_, _, var values) when values.size() == 1 ->
                    child(new Element(dot, "")).addElement(by, dot, values.getFirst().value());
            case JsonEffect.Insert _, JsonEffect.RemoveRange _ -> entries.add(new Trimmed(by));
        }
    }

    /// Drops the entries here and below that an update has seen.
    ///
    /// @param stays applies only to those here
    private void drop(Update by, Predicate<Entry> stays) {
        entries.removeIf(entry -> by.saw(entry.by()) && !stays.test(entry));
        children.values().forEach(child -> child.drop(by, _ -> false));
        children.values().removeIf(child -> child.entries.isEmpty() && child.children.isEmpty());
    }

    private void add(Update by, Dot dot, Strength strength, JsonValue value) {
        entries.add(new Value(by, strength, value));
        var index = 0;
        for (var each = value.children(); each.next(); index++) {
            if (value.kind() == JsonValue.Kind.OBJECT) {
                child(each.name()).add(by, dot, Strength.PART, each.value());
            } else {
                child(new Element(dot, Integer.toString(index))).addElement(by, dot, each.value());
            }
        }
    }

    private void addElement(Update by, Dot dot, JsonValue value) {
        entries.add(new Present(by));
        add(by, dot, Strength.PART, value);
    }

    private <T> Stream<T> entries(Class<T> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast);
    }

    /// The form is that of [Documents#tree].
    ///
    /// @param owner the update whose parts count here; null for none
    private @Nullable Object value(@Nullable Update owner) {
        var shown = shown(owner);
        if (shown == null) {
            return null;
        }
        return switch (shown.value.kind()) {
            case OBJECT -> members(shown.by);
            case ARRAY -> elements(shown.by);
            default -> edited(Documents.tree(shown.value));
        };
    }

    /// A patch joins a concurrent object, and replaces any other value but a newer assignment.
    private @Nullable Value shown(@Nullable Update owner) {
        var patch =
                entries(Value.class)
                        .filter(it -> it.strength == Strength.PATCH)
                        .max(BY_RANK)
                        .orElse(null);
        var best =
                entries(Value.class)
                        .filter(it -> it.strength != Strength.PATCH)
                        .filter(it ->
                                it.strength != Strength.PART
                                        || it.by.equals(owner) && (patch == null || isObject(it)))
                        .max(BY_RANK)
                        .orElse(null);
        if (patch == null || best == null) {
            return patch == null ? best : patch;
        }
        var asAssigned = new Value(patch.by, Strength.DIRECT, patch.value);
        return isObject(best) || BY_RANK.compare(best, asAssigned) > 0 ? best : patch;
    }

    private static boolean isObject(Value value) {
        return value.value.kind() == JsonValue.Kind.OBJECT;
    }

    /// Whether an edit lies between two of another transaction, and all are of format level 8.
    private static boolean isTorn(List<Edit> edits, Class<? extends JsonEdit> kind) {
        var ended = new ArrayList<Update>();
        var isTorn = false;
        for (var i = 1; i < edits.size(); i++) {
            var before = edits.get(i - 1);
            var edit = edits.get(i);
            if (!edit.by.sharesCommit(before.by)) {
                isTorn |= ended.stream().anyMatch(edit.by::sharesCommit);
                ended.add(before.by);
            }
        }
        return isTorn
                && edits.stream()
                        .allMatch(it ->
                                kind.isInstance(it.edit)
                                        && Capability.TIMED_DOCUMENTS.isIn(it.by.commit().level));
    }

    private Object members(Update owner) {
        var members = new TreeMap<Bytes, Object>();
        children.forEach((name, child) -> {
            if (name instanceof Bytes member) {
                members.compute(member, (_, _) -> child.value(owner));
            }
        });
        return members;
    }

    private Object elements(Update owner) {
        if (entries(Trimmed.class).findAny().isPresent()) {
            return JsonValue.Kind.ARRAY;
        }
        var elements = new ArrayList<Object>();
        children.forEach((name, child) ->
                child.entries(Present.class)
                        .filter(it ->
                                name instanceof Element(_, var literal)
                                        && (literal.isEmpty() || it.by.equals(owner)))
                        .forEach(it ->
                                Optional.ofNullable(child.value(it.by)).ifPresent(elements::add)));
        return elements;
    }

    /// An edit leaves a value of another kind as it is, and so does an overflow.
    private Object edited(Object scalar) {
        var value = scalar;
        var inOrder = Comparator.comparingLong(Edit::rank).thenComparing(Edit::by, Update.BY_DOT);
        var edits = entries(Edit.class).sorted(inOrder).toList();
        if (scalar instanceof String string
                && string.endsWith("\"")
                && isTorn(edits, JsonEdit.Append.class)) {
            return "a string with the appends of each transaction in one piece";
        }
        if (scalar instanceof Number && isTorn(edits, JsonEdit.Calculate.class)) {
            return "a number with the calculations of each transaction in one piece";
        }
        for (var each : edits) {
            if (each.edit instanceof JsonEdit.Calculate(var arithmetic, var operand, _)
                    && value instanceof Number number) {
                value = Objects.requireNonNullElse(arithmetic.apply(number, operand), number);
            } else if (each.edit instanceof JsonEdit.Append(var more)
                    && value instanceof String text
                    && text.endsWith("\"")) {
                value = text.substring(0, text.length() - 1) + more.text() + '"';
            } else if (each.edit instanceof JsonEdit.Switch(var to)
                    && (value.equals("true") || value.equals("false"))) {
                value = Boolean.toString(to);
            }
        }
        return value;
    }

    private static boolean matches(@Nullable Object expected, @Nullable Object found) {
        if (expected instanceof Map<?, ?> members && found instanceof Map<?, ?> others) {
            return members.keySet().equals(others.keySet())
                    && members.keySet().stream()
                            .allMatch(it -> matches(members.get(it), others.get(it)));
        } else if (expected instanceof List<?> elements && found instanceof List<?> others) {
            return elements.size() == others.size() && pair(elements, others);
        }
        return expected == JsonValue.Kind.ARRAY
                ? found instanceof List<?>
                : Objects.equals(expected, found);
    }

    /// Whether each element matches another one of those found.
    private static boolean pair(List<?> expected, List<?> found) {
        var partners = new int[found.size()];
        Arrays.fill(partners, -1);
        return IntStream.range(0, expected.size())
                .allMatch(i -> pair(i, expected, found, partners, new BitSet()));
    }

    /// An earlier element gives its partner up if it finds another.
    private static boolean pair(
            int index, List<?> expected, List<?> found, int[] partners, BitSet tried) {
        for (var i = 0; i < found.size(); i++) {
            if (!tried.get(i) && matches(expected.get(index), found.get(i))) {
                tried.set(i);
                if (partners[i] < 0 || pair(partners[i], expected, found, partners, tried)) {
                    partners[i] = index;
                    return true;
                }
            }
        }
        return false;
    }
}
