package io.minidote.execution;

import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// Keys in the order of a time that each of them has.
final class LocationsByTime {

    private final NavigableMap<Long, Set<Location>> locations = new TreeMap<>();

    /// The time of each key in [#locations].
    private final Map<Location, Long> times = new HashMap<>(); // never iterated

    /// Expired keys that can't be removed while a member is silent; they are not in [#locations].
    private final Set<Location> deferred = new LinkedHashSet<>();

    boolean isEmpty() {
        return times.isEmpty();
    }

    /// @param millis since 1970
    void put(Location location, long millis) {
        var before = Optional.ofNullable(times.put(location, millis));
        if (!before.equals(Optional.of(millis))) {
            before.ifPresent(old -> remove(location, old));
            locations.computeIfAbsent(millis, _ -> new LinkedHashSet<>(2)).add(location);
        }
    }

    void remove(Location location) {
        Optional.ofNullable(times.remove(location)).ifPresent(old -> remove(location, old));
    }

    /// Ignores an expired key until its time changes, or until [#resume].
    void defer(Location location) {
        Optional.ofNullable(times.get(location)).ifPresent(millis -> remove(location, millis));
        deferred.add(location);
    }

    void resume() {
        deferred.forEach(this::restore);
        deferred.clear();
    }

    private void restore(Location location) {
        locations.computeIfAbsent(times.get(location), _ -> new LinkedHashSet<>(2)).add(location);
    }

    private void remove(Location location, long millis) {
        if (!deferred.isEmpty() && deferred.remove(location)) {
            return;
        }
        locations.computeIfPresent(
                millis,
                (_, here) -> {
                    here.remove(location);
                    return here.isEmpty() ? null : here;
                });
    }

    void clear() {
        locations.clear();
        times.clear();
        deferred.clear();
    }

    /// The next expiry after `millis`.
    OptionalLong after(long millis) {
        var next = Optional.ofNullable(locations.higherKey(millis));
        return next.map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    /// The keys that expire up to `millis`, the earliest first, at most `most`.
    List<Location> upTo(long millis, int most) {
        var found = new ArrayList<Location>();
        for (var here : locations.headMap(millis, true).values()) {
            for (var location : here) {
                if (found.size() == most) {
                    return found;
                }
                found.add(location);
            }
        }
        return found;
    }
}
