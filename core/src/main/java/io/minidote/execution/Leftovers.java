package io.minidote.execution;

import io.minidote.clock.VectorClock;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The keys that have an expiry and no content, by the time since which they are empty.
///
/// Such an expiry may be removed only when every member has seen the key empty. Example: a key with
/// the fields f1 and f2 expires. b removes f1, and c removes f2 at the same time. a has both
/// removals, and the expiry is left over. If a removed it at once, and d, which still sees f2,
/// added f3, then f3 would lose the expiry that its client saw. When all members have both
/// removals, added content is new.
///
/// Times are spans. Each begins with the clock of this replica at that moment.
public final class Leftovers {

    /// Maximum spans. Beyond it, every second one is joined to the one before, which only delays
    /// removals.
    private static final int MOST_SPANS = 32;

    /// The span in which each key became empty, the earliest first.
    private final Map<Location, Long> since = new LinkedHashMap<>();

    private final TreeMap<Long, VectorClock> spans = new TreeMap<>();
    private long span;

    void put(Location location) {
        since.putIfAbsent(location, span);
    }

    void remove(Location location) {
        if (!since.isEmpty()) {
            since.remove(location);
        }
    }

    /// Begins a span.
    ///
    /// @param delivered the clock of this replica
    public void begin(VectorClock delivered) {
        if (since.isEmpty()) {
            spans.clear();
        } else if (spans.isEmpty() || !spans.lastEntry().getValue().equals(delivered)) {
            spans.put(++span, delivered);
            if (spans.size() > MOST_SPANS) {
                spans.keySet().removeIf(number -> number % 2 == 1 && number != span);
            }
        }
    }

    /// Whether a key has content, or is empty at every replica with the events in `stable`.
    public boolean isStable(Location location, VectorClock stable) {
        var emptied = since.get(location);
        return emptied == null || isKnown(emptied, stable);
    }

    /// The earliest keys that are empty at every replica with the events in `stable`.
    public List<Location> stableOnes(VectorClock stable, int most) {
        var keys = new ArrayList<Location>();
        for (var each : since.entrySet()) {
            if (keys.size() == most || !isKnown(each.getValue(), stable)) {
                break;
            }
            keys.add(each.getKey());
        }
        return keys;
    }

    private boolean isKnown(long emptied, VectorClock stable) {
        var next = spans.higherEntry(emptied);
        return next != null && stable.covers(next.getValue());
    }
}
