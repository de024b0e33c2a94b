package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.Location;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/// An index of the maps with fields that expire. Each map has the times of its fields; this index
/// has the next time at which a field must be hidden or removed.
public final class MapExpiryIndex {

    /// The earliest expiry in each map, also of hidden fields, which must be removed.
    private final LocationsByTime first = new LocationsByTime();

    /// The earliest expiry in each map of a field that the newest view shows, and that must be
    /// hidden.
    private final LocationsByTime next = new LocationsByTime();

    /// Maps whose expired fields can't be removed yet, so that [#first] has a later time.
    private final Set<Location> deferred = new LinkedHashSet<>();

    /// The time up to which the newest view hides expired fields.
    private long hidden = HybridTime.ZERO.millis();

    boolean isEmpty() {
        return first.isEmpty();
    }

    void put(Location location, RecursiveResetMap map) {
        if (deferred.remove(location)) {
            first.remove(location);
        }
        set(first, location, map.due());
        set(next, location, map.dueAfter(hidden));
    }

    private static void set(LocationsByTime deadlines, Location location, OptionalLong due) {
        due.ifPresentOrElse(
                millis -> deadlines.put(location, millis), () -> deadlines.remove(location));
    }

    /// Ignores the expired fields of a map until the map changes, or until [#resume].
    ///
    /// @param until the time at which the map is due again, if there is one
    public void defer(Location location, OptionalLong until) {
        deferred.add(location);
        until.ifPresentOrElse(millis -> first.put(location, millis), () -> first.defer(location));
    }

    public void resume(Function<Location, RecursiveResetMap> maps) {
        first.resume();
        deferred.forEach(location -> set(first, location, maps.apply(location).due()));
        deferred.clear();
    }

    /// The time at which the next field must be hidden.
    public OptionalLong next() {
        return next.after(hidden);
    }

    /// The maps with fields that the newest view shows and that expire by `millis`.
    public List<Location> hiddenBy(long millis) {
        return next.upTo(millis, Integer.MAX_VALUE);
    }

    /// A view was made that hides the fields which have expired by `time`.
    public void hide(HybridTime time, Function<Location, RecursiveResetMap> maps) {
        var before = hidden;
        hidden = time.millis();
        var changed =
                hidden < before
                        ? first.upTo(before, Integer.MAX_VALUE) // the clock was corrected
                        : next.upTo(hidden, Integer.MAX_VALUE);
        for (var location : changed) {
            set(next, location, maps.apply(location).dueAfter(hidden));
        }
    }

    /// The maps with fields that expire up to `millis`, at most `most`.
    public List<Location> upTo(long millis, int most) {
        return first.upTo(millis, most);
    }
}
