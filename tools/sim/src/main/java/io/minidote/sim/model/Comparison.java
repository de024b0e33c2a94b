package io.minidote.sim.model;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.state.View;
import java.util.LinkedHashSet;

/// Compares the objects of a key in a view with the model.
record Comparison(ReplicaId at, View view, Reader reader, Removals removals) {

    private static final Expected HIDDEN =
            new Expected("nothing: it has expired", _ -> true, false, false, true);

    void of(Place key) {
        var types = new LinkedHashSet<>(key.types());
        types.addAll(view.types(key.location.bucket(), key.location.key()));
        key.wholeValues.judgeDocuments(key, reader, removals);
        var hasEnded = reader.hasEnded(key);
        if (hasEnded) {
            key.wholeValues.judgeEnd(key, reader, removals);
        }
        for (var type : types) {
            compare(key, type, view.read(key.location.object(type)), hasEnded && key.expires(type));
        }
        compareLife(key, view.read(key.location.expiry()), hasEnded);
    }

    private void compare(
            Place place, DataType<?, ?, ?> type, Crdt<?, ?, ?> found, boolean isHidden) {
        if (Fields.isMap(type) && !isHidden) {
            compareFields(place, type, found);
            return;
        }
        var expected = isHidden ? HIDDEN : reader.value(place, type);
        if (!expected.isMetBy(found)) {
            throw mismatch(
                    place,
                    type,
                    (expected.mayExist() ? "" : "no object, ") + expected.value(),
                    (found.exists() ? "" : "no object, ") + found.value());
        }
    }

    private void compareFields(Place place, DataType<?, ?, ?> map, Crdt<?, ?, ?> found) {
        for (var field : place.fields(map).values()) {
            var hasEnded = reader.hasEnded(field);
            for (var type : field.types()) {
                var object = Fields.read(found, new Field<>(field.name(), type));
                compare(field, type, object, hasEnded && field.expires(type));
            }
            if (!field.updates(Expiry.TYPE).isEmpty() && !hasEnded) {
                compareLife(
                        field, Fields.read(found, new Field<>(field.name(), Expiry.TYPE)), false);
            }
        }
        for (var name : Fields.names(found)) {
            var field = place.fields(map).get(name.key());
            if (field == null || !field.knows(name.type())) {
                var object = Fields.read(found, name);
                if (object.exists()) {
                    throw mismatch(
                            place.field(map, name.key()), name.type(), "no object", object.value());
                }
            }
        }
        if (found.exists()
                ? !reader.has(place, map, Expected::mayExist)
                : reader.has(place, map, Expected::mustExist)) {
            throw mismatch(place, map, found.exists() ? "no object" : "an object", found.value());
        }
    }

    /// Clients see a life only beside content.
    private void compareLife(Place place, Crdt<?, ?, ?> found, boolean hasEnded) {
        var end = hasEnded ? Lives.NEVER : reader.end(place);
        var shown = found.exists() ? (long) found.value() : Lives.NEVER;
        if (shown != end && reader.hasContent(place, Expected::mayExist)) {
            throw mismatch(place, Expiry.TYPE, Lives.text(end), Lives.text(shown));
        }
    }

    private Mismatch mismatch(Place place, DataType<?, ?, ?> type, Object expected, Object found) {
        return new Mismatch(
                "%s shows a wrong %s at %s, with the clock %s at the time %d%n  expected: %s%n  found:    %s%n%s",
                at,
                type.name(),
                place,
                view.clock(),
                reader.now(),
                Reader.brief(expected),
                Reader.brief(found),
                reader.describe(place, type));
    }
}
