package io.minidote.sim.model;

import io.minidote.crdt.Crdt;
import java.util.Collection;
import java.util.function.Predicate;

/// The values that an object may show.
///
/// @param value the right one, or a description of several
/// @param mustExist whether clients must see an object
/// @param isExact whether only one value is right
record Expected(
        Object value,
        Predicate<Object> allows,
        boolean mustExist,
        boolean mayExist,
        boolean isExact) {

    static Expected exactly(Object value, boolean exists) {
        return new Expected(value, value::equals, exists, exists, true);
    }

    static Expected elements(Collection<?> elements) {
        return exactly(elements, !elements.isEmpty());
    }

    boolean isMetBy(Crdt<?, ?, ?> object) {
        return (object.exists() ? mayExist : !mustExist) && allows.test(object.value());
    }
}
