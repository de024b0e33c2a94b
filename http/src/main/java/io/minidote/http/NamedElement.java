package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.TwoPhaseSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/// The one member of a set, or field of a map, that a request reads. No other element is read.
record NamedElement(Bytes name) {

    private static final String ELEMENT = "element";

    /// The route with the parameter that [#of] reads.
    static Route offeredBy(Route route) {
        return route.with(ELEMENT, "string", "Only this member of a set, or this field of a map.");
    }

    /// Empty if the request names no element.
    static Optional<NamedElement> of(Call call) {
        var names = call.bytes(ELEMENT);
        if (names.isEmpty()) {
            return Optional.empty();
        }
        if (names.size() > 1 || !ElementChoice.of(call).equals(ElementChoice.ALL)) {
            throw Problem.malformed(
                    "%s names one element: give it once, and without elements, offset and contains",
                    ELEMENT);
        }
        return Optional.of(new NamedElement(names.getFirst()));
    }

    /// The object with a value that has only this element, or none.
    ObjectNode json(Key<?, ?, ?> key, Crdt<?, ?, ?> state) {
        Object value =
                switch (state) {
                    case AddWinsSet set -> memberIf(set.contains(name));
                    case RemoveWinsSet set -> memberIf(set.contains(name));
                    case TwoPhaseSet set -> memberIf(set.contains(name));
                    case GrowOnlySet set -> memberIf(set.contains(name));
                    case ScoredSet set -> scored(set);
                    case RecursiveResetMap map -> values(map.named(name));
                    case GrowOnlyMap map -> values(map.named(name));
                    default ->
                            throw Problem.malformed(
                                    "a %s has no named elements: %s is for sets, sorted sets and maps",
                                    key.type().name(), ELEMENT);
                };
        return ObjectName.json(key).set("value", ValueJson.of(value, ValueJson.ALL));
    }

    private List<Bytes> memberIf(boolean isMember) {
        return isMember ? List.of(name) : List.of();
    }

    private Map<Bytes, Double> scored(ScoredSet set) {
        var score = set.score(name);
        return score.isPresent() ? Map.of(name, score.getAsDouble()) : Map.of();
    }

    private static SortedMap<Field<?, ?, ?>, Object> values(
            SortedMap<Field<?, ?, ?>, Crdt<?, ?, ?>> objects) {
        var values = new TreeMap<Field<?, ?, ?>, Object>();
        objects.forEach((field, object) -> {
            RequestMemory.takeForReply(Price.REPLY_OBJECT, 1, Extent.ofValue(object));
            values.put(field, object.value());
        });
        return values;
    }
}
