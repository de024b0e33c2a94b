package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.View;
import java.util.LinkedHashSet;
import java.util.Set;

/// Index of all that expires in the working state: keys, and fields of maps.
public final class ExpiryIndex {

    private final KeyExpiryIndex keys = new KeyExpiryIndex();
    private final MapExpiryIndex maps = new MapExpiryIndex();
    private final Leftovers leftovers = new Leftovers();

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

    /// True if neither a key nor any of its fields has an expiry.
    boolean isLasting(Bytes bucket, Bytes key) {
        if (isEmpty()) {
            return true;
        }
        var location = new Location(bucket, key);
        return !keys.has(location) && !maps.has(location);
    }

    /// Updates the index after the change of an object.
    ///
    /// @param objects all objects after the change
    void changed(Key<?, ?, ?> key, Crdt<?, ?, ?> state, ObjectsBuilder objects) {
        if (!keys.isEmpty() || key.type() == Expiry.TYPE) {
            setDeadline(key, objects);
        }
        if (state instanceof RecursiveResetMap map && (map.expires() || !maps.isEmpty())) {
            maps.put(Location.of(key), map);
        }
    }

    /// Updates the time of a key. An expiry without any other object at its key is left over from
    /// removed content, and is due at once.
    private void setDeadline(Key<?, ?, ?> changed, ObjectsBuilder objects) {
        var location = Location.of(changed);
        if (changed.type() != Expiry.TYPE && !keys.has(location)) {
            return;
        }
        var expiry = objects.get(location.expiry());
        if (expiry.lives().isEmpty()) {
            keys.remove(location);
            leftovers.remove(location);
        } else if (objects.types(location, false, HybridTime.ZERO).isEmpty()) {
            keys.put(location, 0);
            leftovers.put(location);
        } else {
            leftovers.remove(location);
            var string = objects.get(location.string());
            keys.put(location, expiry.beside(string).due().orElse(Long.MAX_VALUE));
        }
    }

    /// The keys that look different to readers at `time` than at `before`, because content has
    /// expired.
    Set<Location> expiredBetween(HybridTime before, HybridTime time) {
        var expired = new LinkedHashSet<>(keys.between(before.millis(), time.millis()));
        expired.addAll(maps.hiddenBy(time.millis()));
        return expired;
    }

    /// A lower bound of the next expiry after `time`: see [View#nextExpiry].
    long next(HybridTime time) {
        return Math.min(
                keys.after(time.millis()).orElse(View.NEVER), maps.next().orElse(View.NEVER));
    }

    void clear() {
        keys.clear();
        maps.clear();
        leftovers.clear();
    }
}
