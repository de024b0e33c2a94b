package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The specification of a JSON document: a flat table of entries, which nothing stabilizes or
/// packs. A path has the name of each member as [Bytes], and an [Element] for each element.
final class JsonModel {

    private static final int WEAK = 0;
    private static final int PART = 1;
    private static final int DIRECT = 2;

    /// The object that a patch creates at format level 8.
    private static final int PATCH = 3;

    /// @param key five numbers for each step: side, slot, replica, counter, offset
    private record Element(List<Long> key, Dot dot) {}

    private sealed interface Entry {
        Dot dot();
    }

    private record Value(Dot dot, int strength, long time, long position, String text)
            implements Entry {}

    private record Exists(Dot dot) implements Entry {}

    private record Edit(Dot dot, long rank, UnaryOperator<String> change) implements Entry {}

    private record Node(List<Object> path, Value value, String scalar, List<Node> children) {
        Object step() {
            return path.getLast();
        }

        boolean is(String container) {
            return value.text.equals(container);
        }

        String text() {
            var texts =
                    children.stream()
                            .map(child ->
                                    (is("{}") ? "\"" + child.step() + "\":" : "") + child.text());
            return is("{}") || is("[]")
                    ? texts.collect(
                            Collectors.joining(",", scalar.substring(0, 1), scalar.substring(1)))
                    : scalar;
        }
    }

    /// Changes a table, given the dots that it has seen.
    private interface Effect extends BiConsumer<JsonModel, Predicate<Dot>> {}

    private final Map<List<Object>, List<Entry>> table = new HashMap<>();

    /// The text after some events; empty without a document.
    ///
    /// @param known the effects of the events of this history, as far as they were needed
    static String text(History<JsonOperation> history, Map<Dot, List<Object>> known) {
        var root = replay(history.events(), known).root();
        return root == null ? "" : root.text();
    }

    private static JsonModel replay(
            List<History.Event<JsonOperation>> events, Map<Dot, List<Object>> known) {
        var model = new JsonModel();
        for (var event : events) {
            var seen = events.stream().filter(event::saw).toList();
            if (!known.containsKey(event.dot())) {
                known.put(event.dot(), List.copyOf(replay(seen, known).prepare(event)));
            }
            Set<Dot> dots = seen.stream().map(History.Event::dot).collect(Collectors.toSet());
            known.get(event.dot())
                    .forEach(effect -> ((Effect) effect).accept(model, dots::contains));
        }
        return model;
    }

    // --- reading

    private Node root() {
        var below = new HashMap<List<Object>, List<List<Object>>>();
        table.keySet().stream()
                .filter(path -> !path.isEmpty())
                .forEach(path ->
                        below.computeIfAbsent(
                                        path.subList(0, path.size() - 1), _ -> new ArrayList<>())
                                .add(path));
        return node(List.of(), null, below);
    }

    private <T> Stream<T> entries(List<Object> path, Class<T> kind) {
        return table.getOrDefault(path, List.of()).stream()
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    private Node node(List<Object> path, Dot owner, Map<List<Object>, List<List<Object>>> below) {
        var value = shown(path, owner);
        if (value == null) {
            return null;
        }
        var children = new ArrayList<Node>();
        for (var inner : below.getOrDefault(path, List.of())) {
            if (inner.getLast() instanceof Element(var key, var dot)) {
                if (value.text.equals("[]")
                        && entries(inner, Exists.class).findAny().isPresent()
                        && (!isLiteral(key) || dot.equals(value.dot))) {
                    children.add(node(inner, dot, below));
                }
            } else if (value.text.equals("{}")) {
                children.add(node(inner, value.dot, below));
            }
        }
        children.removeIf(Objects::isNull);
        children.sort(
                value.text.equals("[]")
                        ? (one, other) -> compare(key(one), key(other))
                        : Comparator.<Node>comparingLong(child -> child.value.position)
                                .thenComparing(child -> (Bytes) child.step()));
        var scalar = value.text;
        for (var edit :
                entries(path, Edit.class)
                        .sorted(Comparator.comparingLong(Edit::rank).thenComparing(Edit::dot))
                        .toList()) {
            scalar = edit.change.apply(scalar);
        }
        return new Node(path, value, scalar, children);
    }

    /// A patch joins a concurrent object, and replaces any other value but a newer assignment.
    private Value shown(List<Object> path, Dot owner) {
        var byTime =
                Comparator.<Value>comparingLong(v -> v.strength == WEAK ? -v.time : v.time)
                        .thenComparing(Value::dot);
        var patch =
                entries(path, Value.class)
                        .filter(v -> v.strength == PATCH)
                        .max(byTime)
                        .orElse(null);
        var best =
                entries(path, Value.class)
                        .filter(v -> v.strength != PATCH)
                        .filter(v -> v.strength != PART || v.dot.equals(owner))
                        .filter(v -> v.strength != PART || patch == null || v.text.equals("{}"))
                        .max(Comparator.comparingInt(Value::strength).thenComparing(byTime))
                        .orElse(null);
        if (patch == null || best == null) {
            return patch == null ? best : patch;
        }
        return best.text.equals("{}") || best.strength == DIRECT && byTime.compare(best, patch) > 0
                ? best
                : patch;
    }

    private static Node child(Node node, Bytes name) {
        return node.children.stream().filter(n -> n.step().equals(name)).findAny().orElse(null);
    }

    private Node find(JsonPlace place) {
        var node = root();
        for (var step : place.steps()) {
            if (node != null && step.name().isPresent()) {
                node = child(node, step.name().get());
            } else if (node != null) {
                var fits = node.is("[]") && step.index() < node.children.size();
                node = fits ? node.children.get(step.index()) : null;
            }
        }
        return node;
    }

    // --- preparing

    private static JsonPlace place(JsonOperation operation) {
        return switch (operation) {
            case JsonOperation.Assign each -> each.place();
            case JsonOperation.Create each -> each.place();
            case JsonOperation.Merge each -> each.place();
            case JsonOperation.Remove each -> each.place();
            case JsonOperation.Clear each -> each.place();
            case JsonOperation.Calculate each -> each.place();
            case JsonOperation.Append each -> each.place();
            case JsonOperation.Toggle each -> each.place();
            case JsonOperation.Insert each -> each.place();
            case JsonOperation.Trim each -> each.place();
            default -> throw new AssertionError(operation);
        };
    }

    private List<Effect> prepare(History.Event<JsonOperation> event) {
        var place = place(event.operation());
        var node = find(place);
        var parent = place.parent().map(this::find).orElse(null);
        if (node != null) {
            return prepare(event, node, node.path, node.value.position);
        } else if (place.isRoot()) {
            return prepare(event, null, List.of(), 0);
        }
        return parent != null && parent.is("{}") && place.name().isPresent()
                ? prepare(event, null, plus(parent.path, place.name().get()), free(parent))
                : List.of();
    }

    private static long free(Node object) {
        return object == null || object.children.isEmpty()
                ? 0
                : object.children.getLast().value.position + 1;
    }

    private List<Effect> prepare(
            History.Event<JsonOperation> event, Node node, List<Object> path, long position) {
        var effects = new ArrayList<Effect>();
        switch (event.operation()) {
            case JsonOperation.Assign(_, var text) ->
                    effects.add(assign(event, path, text.value(), DIRECT, position));
            case JsonOperation.Create(_, var text) when node == null ->
                    effects.add(assign(event, path, text.value(), WEAK, position));
            case JsonOperation.Merge(_, var text) ->
                    patch(event, node, path, position, text.value(), node == null, effects);
            case JsonOperation.Remove _ when node != null || path.isEmpty() ->
                    effects.add(remove(path));
            case JsonOperation.Clear _ when node != null && isNumber(node.scalar) ->
                    effects.add(assign(event, path, JsonText.of("0").value(), DIRECT, position));
            case JsonOperation.Clear _ when node != null && !node.children.isEmpty() ->
                    effects.add((model, saw) -> model.drop(path, saw, Entry.class));
            case JsonOperation.Calculate(_, var arithmetic, var operand) ->
                    effects.add(
                            edit(
                                    event,
                                    path,
                                    text -> {
                                        var result =
                                                isNumber(text)
                                                        ? arithmetic.apply(
                                                                JsonText.of(text).value().number(),
                                                                operand)
                                                        : null;
                                        return result == null
                                                ? text
                                                : JsonNumbers.print(result).text();
                                    }));
            case JsonOperation.Append(_, var more) ->
                    effects.add(
                            edit(
                                    event,
                                    path,
                                    text ->
                                            text.startsWith("\"")
                                                    ? text.substring(0, text.length() - 1)
                                                            + more.toString().substring(1)
                                                    : text));
            case JsonOperation.Toggle _ -> {
                var to = node.scalar.equals("true") ? "false" : "true";
                effects.add(edit(event, path, text -> text.matches("true|false") ? to : text));
            }
            case JsonOperation.Insert(_, var index, var values) ->
                    effects.add(insert(event.dot(), node, index, values));
            case JsonOperation.Trim(_, var from, var to) -> {
                for (var i = 0; i < node.children.size(); i++) {
                    if (i < from || i >= to) {
                        effects.add(remove(node.children.get(i).path));
                    }
                }
            }
            default -> {}
        }
        return effects;
    }

    private static boolean isNumber(String text) {
        return text.charAt(0) == '-' || Character.isDigit(text.charAt(0));
    }

    private static void patch(
            History.Event<?> event,
            Node node,
            List<Object> path,
            long position,
            JsonValue change,
            boolean keepsNulls,
            List<Effect> effects) {
        if (change.kind() != Kind.OBJECT) {
            effects.add(assign(event, path, change, DIRECT, position));
            return;
        }
        var object = node != null && node.is("{}") ? node : null;
        if (object == null) {
            var empty = JsonText.of("{}").value();
            var earlier = node == null ? WEAK : DIRECT;
            var strength = Capability.TIMED_DOCUMENTS.isIn(event.level()) ? PATCH : earlier;
            effects.add(assign(event, path, empty, strength, position));
        }
        var free = free(object);
        for (var each = change.children(); each.next(); free++) {
            var old = object == null ? null : child(object, each.name());
            var at = old == null ? free : old.value.position;
            if (keepsNulls || each.value().kind() != Kind.NULL) {
                patch(event, old, plus(path, each.name()), at, each.value(), keepsNulls, effects);
            } else if (old != null) {
                effects.add(remove(old.path));
            }
        }
    }

    private static Effect assign(
            History.Event<?> event,
            List<Object> path,
            JsonValue value,
            int strength,
            long position) {
        return (model, saw) -> {
            model.drop(path, saw, Exists.class);
            model.add(path, value, event.dot(), strength, event.time().packed(), position);
        };
    }

    private static Effect remove(List<Object> path) {
        return (model, saw) -> model.drop(path, saw, Void.class);
    }

    private Effect edit(History.Event<?> event, List<Object> path, UnaryOperator<String> change) {
        var next = 1 + entries(path, Edit.class).mapToLong(Edit::rank).max().orElse(0);
        var isTimed =
                event.operation() instanceof JsonOperation.Toggle
                        && Capability.TIMED_DOCUMENTS.isIn(event.level());
        var rank = isTimed ? Math.max(next, event.time().packed() << 4) : next;
        return (model, _) -> model.add(path, new Edit(event.dot(), rank, change));
    }

    private static Effect insert(Dot dot, Node array, int index, List<JsonText> values) {
        var at = index < 0 ? array.children.size() : index;
        var left = at == 0 ? null : key(array.children.get(at - 1));
        var right = at == array.children.size() ? null : key(array.children.get(at));
        var key = between(left, right, dot);
        return (model, _) -> {
            for (var i = 0; i < values.size(); i++) {
                var own = plus(key.subList(0, key.size() - 1), (long) i);
                model.addElement(array.path, own, dot, values.get(i).value());
            }
        };
    }

    // --- the table

    /// @param spared the kind of entries that stay at the path itself
    private void drop(List<Object> path, Predicate<Dot> saw, Class<?> spared) {
        table.forEach((at, entries) -> {
            if (at.size() >= path.size() && at.subList(0, path.size()).equals(path)) {
                entries.removeIf(entry ->
                        saw.test(entry.dot()) && !(at.equals(path) && spared.isInstance(entry)));
            }
        });
        table.values().removeIf(List::isEmpty);
    }

    private void add(List<Object> path, Entry entry) {
        table.computeIfAbsent(path, _ -> new ArrayList<>()).add(entry);
    }

    private void add(
            List<Object> path, JsonValue value, Dot dot, int strength, long time, long position) {
        var kind = value.kind();
        var text = kind == Kind.OBJECT ? "{}" : kind == Kind.ARRAY ? "[]" : value.text().text();
        add(path, new Value(dot, strength, time, position, text));
        var index = 0L;
        for (var each = value.children(); each.next(); index++) {
            if (kind == Kind.OBJECT) {
                add(plus(path, each.name()), each.value(), dot, PART, 0, index);
            } else {
                addElement(path, List.of(0L, 0L, 0L, 0L, index), dot, each.value());
            }
        }
    }

    private void addElement(List<Object> array, List<Long> key, Dot dot, JsonValue value) {
        var path = plus(array, new Element(key, dot));
        add(path, new Exists(dot));
        add(path, value, dot, PART, 0, 0);
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    // --- order keys

    private static List<Long> key(Node element) {
        return ((Element) element.step()).key;
    }

    private static boolean isLiteral(List<Long> key) {
        return last(key, 0) == 0;
    }

    private static long last(List<Long> key, int field) {
        return key.get(key.size() - 5 + field);
    }

    private static int compare(List<Long> one, List<Long> other) {
        return Arrays.compare(
                plus(one, 0L).toArray(Long[]::new), plus(other, 0L).toArray(Long[]::new));
    }

    private static List<Long> key(List<Long> prefix, long side, long slot, long sign, Dot dot) {
        var step = Stream.of(side, slot, replica(dot), sign * dot.counter(), 0L);
        return Stream.concat(prefix.stream(), step).toList();
    }

    private static long replica(Dot dot) {
        return dot.replica().name().charAt(0);
    }

    private static List<Long> child(List<Long> parent, int side, List<Long> other, Dot dot) {
        var isBelow =
                other != null
                        && other.size() > parent.size()
                        && other.subList(0, parent.size()).equals(parent);
        return key(parent, side, isBelow ? other.get(parent.size() + 1) - side : 0, side, dot);
    }

    private static List<Long> between(List<Long> left, List<Long> right, Dot dot) {
        var choices = new ArrayList<List<Long>>();
        var anchor =
                Stream.of(left, right)
                        .filter(key -> key != null && last(key, 2) == replica(dot))
                        .max(Comparator.comparingLong(key -> Math.abs(last(key, 3))))
                        .orElse(null);
        if (anchor != null) {
            var side = anchor.equals(left) ? 1 : -1;
            var prefix = anchor.subList(0, anchor.size() - 5);
            choices.add(key(prefix, last(anchor, 0), last(anchor, 1), side, dot));
            choices.add(child(anchor, side, side == 1 ? right : left, dot));
        } else {
            if (left == null || right == null) {
                choices.add(key(List.of(), right == null ? 1 : -1, 0, right == null ? 1 : -1, dot));
            }
            for (var sign : List.of(1, -1)) {
                var key = sign == 1 ? left : right;
                for (var i = 0; key != null && i < key.size(); i += 5) {
                    if (key.get(i) != 0) {
                        choices.add(
                                key(
                                        key.subList(0, i),
                                        key.get(i),
                                        key.get(i + 1) + sign,
                                        sign,
                                        dot));
                    }
                }
            }
            if (left != null || right != null) {
                choices.add(
                        left != null ? child(left, 1, right, dot) : child(right, -1, null, dot));
            }
            choices.sort(Comparator.comparingInt(List::size));
        }
        return choices.stream()
                .filter(key -> left == null || compare(left, key) < 0)
                .filter(key -> right == null || compare(key, right) < 0)
                .findFirst()
                .orElseThrow();
    }
}
