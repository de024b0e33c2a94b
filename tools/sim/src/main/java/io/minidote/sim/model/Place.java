package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A key, or a field of a map: the updates of its objects, one of each type, and the fields of its
/// maps.
final class Place {

    final Location location;

    /// The place and the type of its map; null for a key.
    final @Nullable Place parent;

    private final @Nullable DataType<?, ?, ?> map;
    private final Bytes name;

    private final Map<DataType<?, ?, ?>, List<Update>> updates = new LinkedHashMap<>();
    private final Map<DataType<?, ?, ?>, Map<Bytes, Place>> fields = new LinkedHashMap<>();

    /// The numbers of the commits that change it or its fields.
    final BitSet commits = new BitSet();

    /// Used only at a key.
    final WholeValues wholeValues = new WholeValues();

    Place(Location location) {
        this(location, null, null, location.key());
    }

    private Place(
            Location location,
            @Nullable Place parent,
            @Nullable DataType<?, ?, ?> map,
            Bytes name) {
        this.location = location;
        this.parent = parent;
        this.map = map;
        this.name = name;
    }

    Place key() {
        return parent == null ? this : parent.key();
    }

    /// The type of the object at the key that contains an object here.
    DataType<?, ?, ?> outermost(DataType<?, ?, ?> type) {
        return parent == null || map == null ? type : parent.outermost(map);
    }

    /// Whether its life ends such an object. In a map only the strings of the first level expire.
    boolean expires(DataType<?, ?, ?> type) {
        return isDeletable(type)
                && (parent == null || parent.parent == null && map == RecursiveResetMap.TYPE);
    }

    /// Whether a deletion here removes such an object.
    boolean isDeletable(DataType<?, ?, ?> type) {
        return parent == null
                ? Meanings.expires(type)
                : type == StringValue.TYPE || type == Expiry.TYPE;
    }

    Place field(DataType<?, ?, ?> type, Bytes field) {
        updates.computeIfAbsent(type, _ -> new ArrayList<>());
        return fields.computeIfAbsent(type, _ -> new LinkedHashMap<>())
                .computeIfAbsent(field, _ -> new Place(location, this, type, field));
    }

    Map<Bytes, Place> fields(DataType<?, ?, ?> type) {
        return fields.getOrDefault(type, Collections.emptyMap());
    }

    /// The types of its content, without lives and deletions.
    List<DataType<?, ?, ?>> types() {
        var types = new ArrayList<>(updates.keySet());
        types.removeIf(type -> type == Expiry.TYPE || type == Deletions.TYPE);
        return types;
    }

    boolean knows(DataType<?, ?, ?> type) {
        return updates.containsKey(type);
    }

    List<Update> updates(DataType<?, ?, ?> type) {
        return updates.getOrDefault(type, List.of());
    }

    void add(DataType<?, ?, ?> type, Update update) {
        updates.computeIfAbsent(type, _ -> new ArrayList<>()).add(update);
        update.commit().changes.add(new Commit.Change(this, type, update));
        for (var place = this; place != null; place = place.parent) {
            place.commits.set(update.commit().number);
        }
    }

    /// Resets an object, and in a map all objects. Their lives stay.
    void reset(DataType<?, ?, ?> type, Commit commit) {
        if (Fields.isMap(type)) {
            fields(type)
                    .values()
                    .forEach(field -> field.types().forEach(it -> field.reset(it, commit)));
        } else if (!updates(type).isEmpty()) {
            add(type, commit.update(type.reset().orElseThrow(), null));
        }
    }

    Bytes name() {
        return name;
    }

    @Override
    public String toString() {
        return parent == null || map == null
                ? location.bucket() + "/" + name
                : "%s %s, field %s".formatted(parent, map.name(), Excerpt.of(name.toString()));
    }
}
