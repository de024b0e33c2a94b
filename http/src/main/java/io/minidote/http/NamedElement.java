package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import java.util.Optional;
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
        var value = state.valueOf(name, NamedElement::reserve);
        if (value.isEmpty()) {
            throw Problem.malformed(
                    "a %s has no named elements: %s is for sets, sorted sets and maps",
                    key.type().name(), ELEMENT);
        }
        return ObjectName.json(key).set("value", ValueJson.of(value.get(), ValueJson.ALL));
    }

    private static void reserve(Crdt<?, ?, ?> nested) {
        RequestMemory.takeForReply(Price.REPLY_OBJECT, 1, Extent.ofValue(nested));
    }
}
