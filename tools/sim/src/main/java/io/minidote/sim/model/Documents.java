package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The meaning of a JSON document.
///
/// After an update that has seen all others, it is the document that its client saw, changed as at
/// one server. Otherwise it is a [DocumentTree].
final class Documents {

    private Documents() {}

    static Expected of(History history) {
        var resets = history.of(JsonOperation.RESET::equals);
        if (history.of(it -> !it.equals(JsonOperation.RESET)).unseenBy(resets).isEmpty()) {
            return Expected.exactly(Bytes.EMPTY, false);
        }
        var last = history.updates().getLast();
        var own = history.where(it -> it.sharesCommit(last) && it.after() != null).updates();
        if (!own.isEmpty()
                && own.getLast().after() instanceof Bytes text
                && history.stream().allMatch(other -> last.commit().saw(other.commit()))) {
            return Expected.exactly(text, text.length() > 0);
        }
        return DocumentTree.of(history);
    }

    /// A document as maps, lists and the texts of other values; null if there is none.
    static @Nullable Object tree(Bytes text) {
        return text.length() == 0 ? null : tree(JsonText.of(text.text()).value());
    }

    static Object tree(JsonValue value) {
        var members = new LinkedHashMap<Bytes, Object>();
        var elements = new ArrayList<Object>();
        for (var each = value.children(); each.next(); ) {
            if (value.kind() == JsonValue.Kind.OBJECT) {
                members.put(each.name(), tree(each.value()));
            } else {
                elements.add(tree(each.value()));
            }
        }
        return switch (value.kind()) {
            case OBJECT -> members;
            case ARRAY -> elements;
            case INTEGER, NUMBER -> value.number();
            case NULL, BOOLEAN, STRING -> value.text().text();
        };
    }

    /// The result of an operation at one server.
    static @Nullable Object after(@Nullable Object root, JsonOperation operation) {
        return switch (operation) {
            case JsonOperation.Assign(var place, var value) ->
                    at(root, place, _ -> tree(value.value()));
            case JsonOperation.Create(var place, var value) ->
                    at(root, place, old -> old == null ? tree(value.value()) : old);
            case JsonOperation.Merge(var place, var patch) ->
                    at(
                            root,
                            place,
                            old ->
                                    old == null
                                            ? tree(patch.value())
                                            : merged(old, tree(patch.value())));
            case JsonOperation.Remove(var place) -> at(root, place, _ -> null);
            case JsonOperation.Clear(var place) -> at(root, place, Documents::cleared);
            case JsonOperation.Calculate(var place, var arithmetic, var operand) ->
                    at(
                            root,
                            place,
                            old -> old instanceof Number n ? arithmetic.apply(n, operand) : old);
            case JsonOperation.Append(var place, var more) ->
                    at(
                            root,
                            place,
                            old ->
                                    String.valueOf(old).replaceFirst("\"$", "")
                                            + more.toString().substring(1));
            case JsonOperation.Toggle(var place) ->
                    at(root, place, old -> String.valueOf(!"true".equals(old)));
            case JsonOperation.Insert(var place, var index, var values) ->
                    at(root, place, old -> inserted(old, index, values));
            case JsonOperation.Trim(var place, var from, var to) ->
                    at(
                            root,
                            place,
                            old ->
                                    old instanceof List<?> list
                                            ? list.stream().limit(to).skip(from).toList()
                                            : old);
            case JsonOperation.All _, JsonOperation.Derived _ ->
                    throw new IllegalArgumentException("the model lacks " + operation);
        };
    }

    /// Changes a value. Null stands for a missing one.
    private interface Edit {
        @Nullable Object of(@Nullable Object old);
    }

    private static @Nullable Object at(@Nullable Object root, JsonPlace place, Edit edit) {
        return place.parent().isEmpty()
                ? edit.of(root)
                : at(root, place.parent().get(), parent -> inside(parent, place, edit));
    }

    private static @Nullable Object inside(@Nullable Object parent, JsonPlace place, Edit edit) {
        if (parent instanceof Map<?, ?> members && place.name().isPresent()) {
            var changed = new LinkedHashMap<Object, Object>(members);
            changed.compute(place.name().get(), (_, old) -> edit.of(old));
            return changed;
        } else if (parent instanceof List<?> list
                && place.name().isEmpty()
                && place.index() < list.size()) {
            var changed = new ArrayList<Object>(list);
            var element = edit.of(changed.remove(place.index()));
            if (element != null) {
                changed.add(place.index(), element);
            }
            return changed;
        }
        return parent;
    }

    private static Object merged(@Nullable Object old, Object patch) {
        if (!(patch instanceof Map<?, ?> changes)) {
            return patch;
        }
        var members = new LinkedHashMap<Object, Object>();
        if (old instanceof Map<?, ?> object) {
            members.putAll(object);
        }
        changes.forEach((name, change) ->
                members.compute(
                        name, (_, value) -> change.equals("null") ? null : merged(value, change)));
        return members;
    }

    private static @Nullable Object cleared(@Nullable Object old) {
        return switch (old) {
            case Map<?, ?> _ -> Collections.emptyMap();
            case List<?> _ -> List.of();
            case Number _ -> 0L;
            case null, default -> old;
        };
    }

    private static Object inserted(@Nullable Object array, int index, List<JsonText> values) {
        var elements = new ArrayList<Object>((List<?>) Objects.requireNonNull(array));
        elements.addAll(
                index == JsonOperation.Insert.END ? elements.size() : index,
                values.stream().map(value -> tree(value.value())).toList());
        return elements;
    }
}
