package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The elements of a collection that a request reads: a page of those that contain a text.
///
/// Without a text, a page of a list, a sorted set or a stream costs only its own elements. Sets and
/// maps are stored in the order of hashes, so a sorted page needs a pass over the whole value.
///
/// @param offset the number of matching elements before the page
/// @param most the maximum number of elements
/// @param text with one character for each byte; empty for all elements
record ElementChoice(int offset, int most, String text) {

    static final ElementChoice ALL = new ElementChoice(0, ValueJson.ALL, "");

    private static final String ELEMENTS = "elements";
    private static final String OFFSET = "offset";
    private static final String CONTAINS = "contains";

    /// The route with the parameters that [#of] reads.
    static Route offeredBy(Route route) {
        return route.with(ELEMENTS, "integer", "Maximum number of elements of a collection.")
                .with(OFFSET, "integer", "The number of elements to skip.")
                .with(CONTAINS, "string", "Only elements that contain this.");
    }

    static ElementChoice of(Call call) {
        return new ElementChoice(
                call.number(OFFSET, 0, 0, ValueJson.ALL),
                call.number(ELEMENTS, ValueJson.ALL, 0, ValueJson.ALL),
                Latin1.text(call.firstBytes(CONTAINS)));
    }

    /// The object with the chosen elements as its value.
    ObjectNode json(Key<?, ?, ?> key, Crdt<?, ?, ?> state) {
        if (equals(ALL)) {
            return ObjectName.json(key, state);
        }
        var size = Extent.elements(state);
        var json = ObjectName.json(key).putNull("value").put("size", size);
        var slicer = text.isEmpty() ? slicer(state) : null;
        if (size == 0 || key.type().hasJsonValues()) {
            json.set("value", ValueJson.of(key.type(), state));
        } else if (slicer == null && most == 0 && text.isEmpty() && !state.mayRepeatNames()) {
            json.set("value", ValueJson.of(key.type(), key.type().empty()));
        } else if (slicer == null) {
            scan(state, json);
        } else {
            var from = (int) Math.min(offset, size);
            var to = (int) Math.min((long) from + most, size);
            RequestMemory.takeForReply(
                    Price.REPLY_OBJECT, 1, Extent.ofValue(state) / size * (to - from));
            json.set("value", ValueJson.of(slicer.slice(from, to), most));
        }
        return json;
    }

    /// Reads the elements with indexes from `from` up to `to`, in the form of [Crdt#value()].
    private interface Slicer {
        Object slice(int from, int to);
    }

    /// Null if the type has no access by index.
    private static @Nullable Slicer slicer(Crdt<?, ?, ?> state) {
        return switch (state) {
            case Sequence list -> list::slice;
            case EntryStream stream -> stream::slice;
            case ScoredSet set -> (from, to) -> scores(set, from, to);
            default -> null;
        };
    }

    private static Map<Bytes, Double> scores(ScoredSet set, int from, int to) {
        var scores = new LinkedHashMap<Bytes, Double>();
        set.ranking().slice(from, to).forEach(each -> scores.put(each.member(), each.score()));
        return scores;
    }

    private void scan(Crdt<?, ?, ?> state, ObjectNode json) {
        var scan = new Scan();
        var value =
                switch (read(state)) {
                    case SortedMap<?, ?> fields -> scan.fields(fields);
                    case Map<?, ?> scores -> scan.members(scores);
                    case Collection<?> elements -> scan.elements(elements);
                    case Object whole -> whole;
                };
        json.set("value", ValueJson.of(value, most));
        if (value instanceof SortedMap<?, ?>) {
            json.put("size", scan.seen);
        }
        if (!text.isEmpty()) {
            json.put("matches", scan.matches);
        }
        if (state instanceof Sequence) {
            scan.indexes.forEach(json.putArray("indexes")::add);
        }
    }

    private Object read(Crdt<?, ?, ?> state) {
        if (state instanceof Sequence list) {
            RequestMemory.takeForReply(Price.REPLY_OBJECT, 1, Extent.ofValue(state, most));
            return list.view();
        }
        var needed =
                text.isEmpty()
                        ? (int) Math.min((long) offset + most, ValueJson.ALL)
                        : ValueJson.ALL;
        RequestMemory.takeForReply(Price.REPLY_OBJECT, 1, Extent.ofValue(state, needed));
        return state.value(needed);
    }

    private boolean contains(Object part) {
        return text.isEmpty()
                || switch (part) {
                    case Bytes bytes -> Latin1.text(bytes).contains(text);
                    case Field<?, ?, ?> field -> contains(field.key());
                    case Map<?, ?> map -> contains(map.keySet()) || contains(map.values());
                    case Collection<?> parts -> parts.stream().anyMatch(this::contains);
                    default -> false;
                };
    }

    /// One pass over the elements of a value.
    private final class Scan {

        int seen;
        int matches;

        /// The places of the chosen elements in the whole value.
        final List<Integer> indexes = new ArrayList<>();

        private boolean takes(Object element) {
            var index = seen++;
            if (!contains(element) || matches++ < offset || indexes.size() >= most) {
                return false;
            }
            return indexes.add(index);
        }

        List<Object> elements(Collection<?> all) {
            var chosen = new ArrayList<>();
            for (var element : all) {
                if (takes(element)) {
                    chosen.add(element);
                }
            }
            return chosen;
        }

        Map<Object, Object> members(Map<?, ?> all) {
            var chosen = new LinkedHashMap<>();
            all.forEach((member, score) -> {
                if (takes(member)) {
                    chosen.put(member, score);
                }
            });
            return chosen;
        }

        /// The objects of one name are one element, so a field and its expiry share a page.
        SortedMap<Field<?, ?, ?>, Object> fields(SortedMap<?, ?> all) {
            var chosen = new TreeMap<Field<?, ?, ?>, Object>();
            var named = new TreeMap<Field<?, ?, ?>, Object>();
            Runnable finishName =
                    () -> {
                        if (!named.isEmpty() && takes(named)) {
                            chosen.putAll(named);
                        }
                        named.clear();
                    };
            all.forEach((key, value) -> {
                var field = (Field<?, ?, ?>) key;
                if (!named.isEmpty() && !named.firstKey().key().equals(field.key())) {
                    finishName.run();
                }
                named.put(field, value);
            });
            finishName.run();
            return chosen;
        }
    }
}
