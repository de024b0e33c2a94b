package io.minidote.crdt.json;

import io.minidote.base.Capability;
import io.minidote.base.Excerpt;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.json.JsonEffect.Change;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue.Kind;
import io.minidote.json.TextValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Turns an operation into changes: it resolves names and indexes to paths.
public final class Preparation {

    /// The reason why an operation changes nothing anywhere.
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Refusal(String why) {
            super(why, null, false, false);
        }

        public String why() {
            return String.valueOf(getMessage());
        }
    }

    private static final JsonText ZERO = JsonText.of(0L);
    private static final JsonText EMPTY_OBJECT = new JsonText(Assigned.OBJECT, 1);

    /// A place in the document.
    ///
    /// @param node null if the place has no value
    /// @param parent null for the root, and if the place can't get a value
    private record Target(
            JsonPlace place,
            List<PathStep> path,
            @Nullable JsonNode node,
            @Nullable JsonNode parent) {}

    private final Content content;
    private final ReplicaId self;
    private final List<Change> changes = new ArrayList<>(1);
    private final boolean isExtended;
    private final boolean hasPatches;
    private @Nullable JsonNode root;

    /// For the longest key that it has made, if that is long.
    private @Nullable KeyMapping wanted;

    Preparation(Content content, ReplicaId self, int level) {
        isExtended = !Capability.isPlain(level);
        hasPatches = Capability.TIMED_DOCUMENTS.isIn(level);
        this.content = content;
        this.self = self;
    }

    /// Empty if the operation changes nothing.
    Optional<JsonEffect> effect(JsonOperation operation, Shortening shortening) {
        add(operation);
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        var mayShorten = isExtended && changes.getFirst() instanceof JsonEffect.Insert;
        return Optional.of(new JsonEffect(changes, mayShorten ? shortening.next(wanted) : null));
    }

    private void add(JsonOperation operation) {
        switch (operation) {
            case JsonOperation.Assign(var place, var value) when place.isRoot() ->
                    assign(List.of(), value, false, 0);
            case JsonOperation.Assign(var place, var value) -> assign(find(place), value, false);
            case JsonOperation.Create(var place, var value) -> {
                if (place.in(content.root()) == null) {
                    assign(find(place), value, true);
                }
            }
            case JsonOperation.Merge(var place, var patch) -> merge(find(place), patch);
            case JsonOperation.Remove(var place) -> remove(place);
            case JsonOperation.Clear(var place) -> clear(find(place));
            case JsonOperation.Calculate(var place, var arithmetic, var operand) ->
                    calculate(find(place), arithmetic, operand);
            case JsonOperation.Append(var place, var string) -> append(find(place), string);
            case JsonOperation.Toggle(var place) -> {
                var target = find(place);
                var node = require(target, Kind.BOOLEAN);
                edit(target, node, new JsonEdit.Switch(!new NodeValue(node).isTrue()));
            }
            case JsonOperation.Insert(var place, var index, var values) ->
                    insert(find(place), index, values);
            case JsonOperation.Trim(var place, var from, var to) -> trim(find(place), from, to);
            case JsonOperation.All(var operations) -> addAll(operations);
            case JsonOperation.Derived derived -> add(derived.on(content.root()));
        }
    }

    /// Deeper places come first, so that the replacement of a container has the last word.
    private void addAll(List<JsonOperation> operations) {
        var groups = new ArrayList<List<Change>>();
        for (var operation : operations) {
            var from = changes.size();
            add(operation);
            var own = changes.subList(from, changes.size());
            if (!own.isEmpty()) {
                groups.add(List.copyOf(own));
                own.clear();
            }
        }
        groups.sort(Comparator.comparingInt(group -> -group.getFirst().path().size()));
        groups.forEach(changes::addAll);
    }

    private JsonNode root() {
        if (root == null) {
            root = content.node();
        }
        return root;
    }

    private Target find(JsonPlace place) {
        var path = new ArrayList<PathStep>(4);
        JsonNode parent = null;
        var node = root().shown == null ? null : root();
        for (var step : place.steps()) {
            var name = step.name().orElse(null);
            Children.Spot spot = null;
            parent = null;
            if (node != null && name != null && node.value().isObject()) {
                path.add(PathStep.Member.named(name));
                spot = node.find(path.getLast());
                parent = node;
            } else if (node != null
                    && name == null
                    && node.value().isArray()
                    && step.index() >= 0
                    && step.index() < node.children.count()) {
                spot = node.children.at(step.index(), node.value().dot());
                path.add(spot.node().step);
            }
            node = spot == null ? null : spot.node();
        }
        return new Target(place, path, node, parent);
    }

    private static Refusal refusal(JsonPlace place, String problem) {
        return new Refusal(Excerpt.of(place.toString()) + " " + problem);
    }

    private static JsonNode require(Target target, Kind kind) {
        if (target.node == null) {
            throw refusal(target.place, "has no value: assign one first");
        }
        var found = new NodeValue(target.node).kind();
        if (found != kind && !(found.isNumber() && kind.isNumber())) {
            throw refusal(
                    target.place,
                    "has the type %s, but the operation needs the type %s"
                            .formatted(found, kind)
                            .toLowerCase(Locale.ROOT));
        }
        return target.node;
    }

    /// The position of the member at a place, or of a new one there.
    private static long position(Target target) {
        if (target.node != null || target.place.isRoot()) {
            return target.node == null ? 0 : target.node.value().position();
        }
        if (target.parent == null) {
            throw refusal(target.place, "does not exist, and is no member of an existing object");
        }
        if (!(JsonText.quote(target.place.name().orElseThrow()) instanceof JsonText)) {
            throw refusal(target.place, "has a name that is not UTF-8");
        }
        return nextPosition(target.parent);
    }

    private static long nextPosition(JsonNode object) {
        var count = object.children.count();
        return count == 0 ? 0 : object.children.key(count - 1).offset + 1;
    }

    private void assign(Target target, JsonText value, boolean isWeak) {
        assign(target.path, value, isWeak, position(target));
    }

    private void assign(List<PathStep> path, JsonText value, boolean isWeak, long position) {
        checkDepth(path.size(), value);
        changes.add(new JsonEffect.Assign(path, value, isWeak, Math.min(position, OrderKey.MOST)));
    }

    private static void checkDepth(int around, JsonText value) {
        if (around + value.depth() > JsonText.DEEPEST) {
            throw new Refusal(
                    "recursion limit exceeded: the document would have %d levels, but at most %d are allowed"
                            .formatted(around + value.depth(), JsonText.DEEPEST));
        }
    }

    private void merge(Target target, JsonText patch) {
        merge(target.path, target.node, position(target), patch.value(), target.node == null);
    }

    /// An object that a patch creates gives way to concurrent ones, so that all members stay.
    private void merge(
            List<PathStep> path,
            @Nullable JsonNode old,
            long position,
            TextValue patch,
            boolean keepsNulls) {
        if (patch.kind() != Kind.OBJECT) {
            assign(path, JsonText.of(patch), false, position);
            return;
        }
        var object = old != null && old.value().isObject() ? old : null;
        if (object == null && hasPatches) {
            checkDepth(path.size(), EMPTY_OBJECT);
            changes.add(JsonEffect.Assign.patch(path, Math.min(position, OrderKey.MOST)));
        } else if (object == null) {
            assign(path, EMPTY_OBJECT, old == null, position);
        }
        var free = object == null ? 0 : nextPosition(object);
        for (var each = patch.children(); each.next(); free++) {
            var step = new PathStep.Member(each.escapedName());
            var spot = object == null ? null : object.find(step);
            var member = spot == null ? null : spot.node();
            var inner = new ArrayList<>(path);
            inner.add(step);
            if (keepsNulls || each.value().kind() != Kind.NULL) {
                var at = member == null ? free : member.value().position();
                merge(inner, member, at, each.value(), keepsNulls);
            } else if (member != null) {
                changes.add(new JsonEffect.Remove(inner));
            }
        }
    }

    private void remove(JsonPlace place) {
        if (place.isRoot()) {
            if (!content.isEmpty()) {
                changes.add(new JsonEffect.Remove(List.of()));
            }
            return;
        }
        var target = find(place);
        if (target.node != null) {
            changes.add(new JsonEffect.Remove(target.path));
        }
    }

    private void clear(Target target) {
        if (target.node != null && new NodeValue(target.node).kind().isNumber()) {
            assign(target, ZERO, false);
        } else if (target.node != null && !target.node.children.isEmpty()) {
            changes.add(new JsonEffect.Clear(target.path));
        }
    }

    private void calculate(Target target, Arithmetic arithmetic, Number operand) {
        var node = require(target, Kind.NUMBER);
        var value = new NodeValue(node).exactNumber();
        if (!(operand instanceof Long) && !Double.isFinite(operand.doubleValue())
                || arithmetic.apply(value, operand) == null) {
            throw refusal(
                    target.place,
                    "is %s, and with %s the result is not a number of 64 bits"
                            .formatted(value, operand));
        }
        var number =
                operand instanceof Long
                        ? operand
                        : JsonNumbers.exact(
                                operand.doubleValue(), () -> JsonNumbers.print(operand));
        var isExact =
                JsonNumbers.isInteger(number)
                        && (isExtended
                                || value instanceof BigInteger
                                || number instanceof BigInteger);
        edit(target, node, new JsonEdit.Calculate(arithmetic, number, isExact));
    }

    private void append(Target target, JsonText string) {
        var node = require(target, Kind.STRING);
        var text = string.bytes();
        if (string.value().kind() != Kind.STRING) {
            throw new Refusal("only a JSON string can be appended, not " + Excerpt.of(text.text()));
        }
        edit(target, node, new JsonEdit.Append(text.slice(1, text.length() - 1)));
    }

    private void edit(Target target, JsonNode node, JsonEdit edit) {
        changes.add(new JsonEffect.Edited(target.path, node.nextRank(), edit));
    }

    private void insert(Target target, int index, List<JsonText> values) {
        var elements = require(target, Kind.ARRAY).children;
        var at = index == JsonOperation.Insert.END ? elements.count() : index;
        if (at < 0 || at > elements.count()) {
            throw refusal(
                    target.place,
                    "has %d elements, so the index %d is out of bounds"
                            .formatted(elements.count(), index));
        }
        values.forEach(value -> checkDepth(target.path.size() + 1, value));
        if (!values.isEmpty()) {
            var left = at == 0 ? null : elements.key(at - 1);
            var right = at == elements.count() ? null : elements.key(at);
            var gap = Gap.between(left, right, self, elements.count());
            changes.add(new JsonEffect.Insert(target.path, gap, List.copyOf(values)));
            var longKey = gap.parent();
            if (longKey != null
                    && gap.isLong(elements.count())
                    && (wanted == null || wanted.longKey().depth < longKey.depth)) {
                wanted = new KeyMapping(target.path, longKey);
            }
        }
    }

    private void trim(Target target, int from, int to) {
        var array = require(target, Kind.ARRAY);
        var count = array.children.count();
        var start = Math.clamp(from, 0, count);
        removeElements(target.path, array, 0, start);
        removeElements(target.path, array, Math.clamp(to, start, count), count);
    }

    private void removeElements(List<PathStep> path, JsonNode array, int from, int to) {
        var dot = array.value().dot();
        if (to - from == 1) {
            var key = array.children.key(from);
            var inner = new ArrayList<>(path);
            inner.add(new PathStep.Element(key, key.dot(dot)));
            changes.add(new JsonEffect.Remove(inner));
        } else if (from < to) {
            changes.add(
                    new JsonEffect.RemoveRange(
                            path, array.children.key(from), array.children.key(to - 1), dot));
        }
    }
}
