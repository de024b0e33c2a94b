package io.minidote.spring.session;

import io.minidote.base.Bytes;
import io.minidote.spring.values.StoredValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One request's attributes of a session. Each is decoded at its first use.
///
/// In a servlet container a program may change an attribute's object without setting it again. So a
/// save compares the content of each used object with that at its first use.
final class SessionAttributes {

    /// The attributes to save.
    ///
    /// @param values an empty value removes its attribute
    /// @param repeated the names of those that were set again without a change
    /// @param contents the content of each used object
    record Changes(
            Map<String, Optional<Bytes>> values,
            Set<String> repeated,
            Map<String, Bytes> contents) {}

    private final StoredValues values;

    /// The session as it was read.
    private final StoredSession stored;

    /// The names that were looked up in [#stored].
    private final Set<String> used = new HashSet<>();

    private final Map<String, Object> objects = new HashMap<>();

    /// The contents of the objects as they are stored.
    private final Map<String, Bytes> contents = new HashMap<>();

    /// The names that were set or removed.
    private final Set<String> touched = new HashSet<>();

    SessionAttributes(StoredValues values, StoredSession stored) {
        this.values = values;
        this.stored = stored;
    }

    @Nullable Object get(String name) {
        var bytes = unused(name).orElse(null);
        if (bytes != null) {
            values.at(StoredSession.place(stored.id(), name))
                    .decode(bytes, stored.seal(name), "the session's attribute " + name)
                    .ifPresent(object -> {
                        objects.put(name, object);
                        contents.put(name, values.content(object));
                    });
            used.add(name);
        }
        return objects.get(name);
    }

    private Optional<Bytes> unused(String name) {
        return used.contains(name) ? Optional.empty() : stored.attribute(name);
    }

    Set<String> names() {
        stored.attributes().keySet().forEach(this::get);
        return new HashSet<>(objects.keySet());
    }

    /// @param value null removes the attribute
    /// @return the previous value
    @Nullable Object set(String name, @Nullable Object value) {
        var isStored = unused(name).isPresent() || contents.containsKey(name);
        var previous = get(name);
        if (value != null) {
            objects.put(name, value);
            touched.add(name);
        } else if (objects.remove(name) != null || isStored) {
            touched.add(name);
        }
        return previous;
    }

    /// @param id under which they will be stored
    /// @throws IllegalArgumentException if a value can't be stored
    Changes changes(String id) {
        var changes = new Changes(new HashMap<>(), new HashSet<>(), new HashMap<>());
        touched.forEach(name -> changes.values().put(name, Optional.empty()));
        objects.forEach((name, object) -> {
            var content = values.content(object);
            changes.contents().put(name, content);
            var isSame = Objects.equals(content, contents.get(name));
            if (!isSame || touched.contains(name)) {
                changes.values()
                        .put(
                                name,
                                Optional.of(
                                        values.at(StoredSession.place(id, name)).encode(object)));
                if (isSame) {
                    changes.repeated().add(name);
                }
            }
        });
        return changes;
    }

    void markSaved(Changes changes) {
        touched.clear();
        contents.clear();
        contents.putAll(changes.contents());
    }
}
