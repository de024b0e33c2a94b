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

/// An index of the keys that expire, in the order of their times, so that a search for expired keys
/// does not visit the others. Keys without an expiry are absent.
public final class KeyExpiryIndex {

    private final NavigableMap<Long, Set<Location>> locations = new TreeMap<>();

    /// The time of each key in [#locations].
    private final Map<Location, Long> times = new HashMap<>(); // never iterated

    /// Expired keys that can't be removed while a member is silent; they are not in [#locations].
    private final Set<Location> deferred = new LinkedHashSet<>();

    /// Those of [#deferred] that are deferred only until a time, by that time.
    private final NavigableMap<Long, List<Location>> deferredUntil = new TreeMap<>();

    public boolean isEmpty() {
        return times.isEmpty();
    }

    boolean has(Location location) {
        return !times.isEmpty() && times.containsKey(location);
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
        if (deferred.isEmpty()) {
            deferredUntil.clear();
        }
    }

    /// Ignores an expired key until its time changes, or until [#resume].
    public void defer(Location location) {
        Optional.ofNullable(times.get(location)).ifPresent(millis -> remove(location, millis));
        deferred.add(location);
    }

    /// Like [#defer(Location)], and [#resumeUpTo] resumes the key at `millis`.
    public void defer(Location location, long millis) {
        defer(location);
        deferredUntil.computeIfAbsent(millis, _ -> new ArrayList<>(1)).add(location);
    }

    public void resume() {
        deferred.forEach(this::restore);
        deferred.clear();
        deferredUntil.clear();
    }

    /// Resumes the keys that were deferred until `millis` or earlier.
    public void resumeUpTo(long millis) {
        var due = deferredUntil.headMap(millis, true);
        for (var here : due.values()) {
            for (var location : here) {
                if (deferred.remove(location)) {
                    restore(location);
                }
            }
        }
        due.clear();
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
        deferredUntil.clear();
    }

    /// Whether a key expires up to `millis`, or is deferred only until then.
    public boolean isAnyDue(long millis) {
        return locations.floorKey(millis) != null || deferredUntil.floorKey(millis) != null;
    }

    /// The next expiry after `millis`.
    public OptionalLong after(long millis) {
        var next = Optional.ofNullable(locations.higherKey(millis));
        return next.map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    /// The keys that expire after `from` and up to `upTo`, the earliest first.
    public List<Location> between(long from, long upTo) {
        return from >= upTo
                ? List.of()
                : locations.subMap(from, false, upTo, true).values().stream()
                        .flatMap(Set::stream)
                        .toList();
    }

    /// The keys that expire up to `millis`, the earliest first, at most `most`.
    public List<Location> upTo(long millis, int most) {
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
