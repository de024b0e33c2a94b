package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.LinkedHashSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Index of all that expires in the working state: keys, and fields of maps.
public final class ExpiryIndex {

    private final KeyExpiryIndex keys;
    private final MapExpiryIndex maps = new MapExpiryIndex();
    private final Leftovers leftovers = new Leftovers();

    ExpiryIndex(Supplier<ObjectsBuilder> objects) {
        keys = new KeyExpiryIndex(objects);
    }

    public KeyExpiryIndex keys() {
        return keys;
    }

    public MapExpiryIndex maps() {
        return maps;
    }

    public Leftovers leftovers() {
        return leftovers;
    }

    /// True if nothing expires.
    public boolean isEmpty() {
        return keys.isEmpty() && maps.isEmpty();
    }

    /// Updates the index after the change of a key.
    void changed(Location location, Slot before, Slot after) {
        var from = KeyExpiryIndex.time(before);
        var to = KeyExpiryIndex.time(after);
        if (from != to) {
            keys.move(location, from, to);
            if (to == KeyExpiryIndex.LEFT_OVER) {
                leftovers.put(location);
            } else if (from == KeyExpiryIndex.LEFT_OVER) {
                leftovers.remove(location);
            }
        }
        if (before.fieldsLive() || after.fieldsLive()) {
            maps.put(location, after.get(RecursiveResetMap.TYPE));
        }
    }

    /// Passes the keys to `action` that look different to readers at `time` than at `before`,
    /// because content has expired.
    void forEachExpired(
            HybridTime before,
            HybridTime time,
            BaseState state,
            BiConsumer<Location, Slot> action) {
        var withFields = new LinkedHashSet<>(maps.hiddenBy(time.millis()));
        keys.forEachBetween(
                before.millis(),
                time.millis(),
                (location, slot) -> {
                    if (slot.fieldsLive()) {
                        withFields.remove(location);
                    }
                    action.accept(location, slot);
                });
        withFields.forEach(location -> action.accept(location, state.slot(location)));
    }

    /// A lower bound of the next expiry after `time`: see [View#nextExpiry].
    long next(HybridTime time) {
        return Math.min(
                keys.after(time.millis()).orElse(View.NEVER), maps.next().orElse(View.NEVER));
    }
}
