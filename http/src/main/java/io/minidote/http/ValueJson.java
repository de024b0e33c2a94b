package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Field;
import java.math.BigInteger;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Converts values of data types to JSON.
final class ValueJson {

    /// The limit of exact integers in JavaScript and other languages that only have floating-point
    /// numbers.
    private static final BigInteger EXACT = BigInteger.ONE.shiftLeft(53);

    /// No limit to the number of elements.
    static final int ALL = Integer.MAX_VALUE;

    private ValueJson() {}

    /// The value as JSON; null for a string that does not exist.
    static JsonNode of(DataType<?, ?, ?> type, Crdt<?, ?, ?> state) {
        RequestMemory.takeForReply(Price.REPLY_OBJECT, 1, Extent.ofValue(state));
        var value = state.value();
        return value instanceof Bytes && !state.exists()
                ? Json.MAPPER.getNodeFactory().nullNode()
                : value instanceof Bytes text && type.hasJsonValues()
                        ? Json.raw(text)
                        : of(value, ALL);
    }

    /// @param most the maximum number of elements of each object in a field of a map
    static JsonNode of(Object value, int most) {
        var nodes = Json.MAPPER.getNodeFactory();
        return switch (value) {
            case Bytes bytes -> Json.forWriting(bytes);
            case Boolean truth -> nodes.booleanNode(truth);
            case Long number -> of(BigInteger.valueOf(number));
            case BigInteger number -> of(number);
            case Double number ->
                    Double.isFinite(number)
                            ? nodes.numberNode(number)
                            : nodes.stringNode(number > 0 ? "inf" : "-inf");
            case Map<?, ?> map -> of(map, most);
            case Collection<?> elements -> {
                var array = Json.array();
                elements.forEach(element -> array.add(of(element, most)));
                yield array;
            }
            default ->
                    throw new IllegalStateException(
                            "a data type's value is a " + value.getClass().getName());
        };
    }

    static JsonNode of(BigInteger number) {
        return number.abs().compareTo(EXACT) < 0
                ? Json.MAPPER.getNodeFactory().numberNode(number.longValueExact())
                : Json.MAPPER.getNodeFactory().stringNode(number.toString());
    }

    /// The fields of a map are sorted by name; the members of a sorted set, by score.
    private static JsonNode of(Map<?, ?> map, int most) {
        RequestMemory.takeForReply(Price.REPLY_OBJECT, map.size(), 0);
        return map instanceof SortedMap<?, ?> ? fields(map, most) : members(map, most);
    }

    /// Grouped by name and then by type, because a name may have objects of several types.
    private static JsonNode fields(Map<?, ?> map, int most) {
        var fields = Json.object();
        map.forEach((field, value) -> {
            if (field instanceof Field<?, ?, ?>(var key, var type)) {
                fields.withObjectProperty(name(key)).set(type.name(), of(first(value, most), most));
            }
        });
        return fields;
    }

    private static Object first(Object value, int most) {
        return switch (value) {
            case Collection<?> all when all.size() > most -> all.stream().limit(most).toList();
            case Map<?, ?> all when all.size() > most -> {
                Map<Object, Object> some =
                        all instanceof SortedMap<?, ?> ? new TreeMap<>() : new LinkedHashMap<>();
                all.entrySet().stream()
                        .limit(most)
                        .forEach(each -> some.put(each.getKey(), each.getValue()));
                yield some;
            }
            default -> value;
        };
    }

    /// A list, because the members of a JSON object have no order.
    private static JsonNode members(Map<?, ?> map, int most) {
        var members = Json.array();
        map.forEach((name, score) -> {
            var member = members.addObject();
            member.set("member", of(name, most));
            member.set("score", of(score, most));
        });
        return members;
    }

    /// The name as text, because JSON allows no other names.
    static String name(Bytes key) {
        var node = Json.of(key);
        return node.isString() ? node.stringValue() : "base64:" + node.path("base64").stringValue();
    }
}
