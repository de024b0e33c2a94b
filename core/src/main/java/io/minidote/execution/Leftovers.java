package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.LongMap;
import io.minidote.base.PersistentMap;
import io.minidote.clock.VectorClock;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys that have an expiry and no content, by the time since which they are empty.
///
/// Such an expiry may be removed only when every member has seen the key empty. Example: a key with
/// the fields f1 and f2 expires. b removes f1, and c removes f2 at the same time. a has both
/// removals, and the expiry is left over. If a removed it at once, and d, which still sees f2,
/// added f3, then f3 would lose the expiry that its client saw. When all members have both
/// removals, added content is new.
///
/// Keys are numbered as they become empty. A span of numbers ends with the clock of this replica at
/// that moment. Keys are kept as hashes of 64 bits: as objects, they would live just long enough to
/// be copied by several collections.
public final class Leftovers {

    /// Maximum spans. Beyond it, every second one is joined to the next, which only delays
    /// removals.
    private static final int MOST_SPANS = 32;

    private static final int PAGE = 32;

    /// The keys with some consecutive numbers.
    private static final class Page {
        private final long[] names = new long[PAGE];

        /// Null for a key that has left.
        private final @Nullable Bytes[] buckets = new Bytes[PAGE];

        private int size;
    }

    private final Supplier<ObjectsBuilder> objects;

    /// The number of each key, by its name.
    private final LongMap numbers = new LongMap();

    /// By their first numbers, the earliest first.
    private final SequencedMap<Long, Page> pages = new LinkedHashMap<>();

    /// The clock at the end of each span, by the first number behind it.
    private final TreeMap<Long, VectorClock> spans = new TreeMap<>();

    private long next = 1;

    Leftovers(Supplier<ObjectsBuilder> objects) {
        this.objects = objects;
    }

    /// The lower half is the place of the key.
    private static long name(Bytes bucket, Bytes key) {
        return key.hash(bucket.hash(0)) << Integer.SIZE | PersistentMap.place(key);
    }

    void put(Location location) {
        var name = name(location.bucket(), location.key());
        if (numbers.putIfAbsent(name, next)) {
            var index = (int) (next % PAGE);
            var page = pages.computeIfAbsent(next++ - index, _ -> new Page());
            page.names[index] = name;
            page.buckets[index] = location.bucket();
            page.size++;
        }
    }

    void remove(Location location) {
        var number = numbers.remove(name(location.bucket(), location.key()));
        if (number != LongMap.NONE) {
            var index = (int) (number % PAGE);
            var page = Objects.requireNonNull(pages.get(number - index));
            page.buckets[index] = null;
            if (--page.size == 0) {
                pages.remove(number - index);
            }
        }
    }

    /// Begins a span.
    ///
    /// @param delivered the clock of this replica
    public void begin(VectorClock delivered) {
        if (pages.isEmpty()) {
            spans.clear();
            return;
        }
        spans.headMap(pages.firstEntry().getKey(), true).clear();
        spans.putIfAbsent(next, delivered);
        if (spans.size() > MOST_SPANS) {
            var ends = List.copyOf(spans.keySet());
            for (var i = 1; i < ends.size() - 1; i += 2) {
                spans.remove(ends.get(i));
            }
        }
    }

    /// Whether a key has content, or is empty at every replica with the events in `stable`.
    public boolean isStable(Location location, VectorClock stable) {
        if (numbers.isEmpty()) {
            return true;
        }
        var number = numbers.get(name(location.bucket(), location.key()));
        return number == LongMap.NONE || isKnown(number, stable);
    }

    /// Passes the earliest keys that are empty at every replica with the events in `stable` to
    /// `action`, which must not change objects.
    public void forEachStable(VectorClock stable, int most, BiConsumer<Location, Slot> action) {
        var left = most;
        for (var each : pages.entrySet()) {
            var page = each.getValue();
            for (var i = 0; i < PAGE; i++) {
                var bucket = page.buckets[i];
                if (bucket == null) {
                    continue;
                }
                if (left-- == 0 || !isKnown(each.getKey() + i, stable)) {
                    return;
                }
                show(bucket, page.names[i], action);
            }
        }
    }

    private void show(Bytes bucket, long name, BiConsumer<Location, Slot> action) {
        objects.get()
                .forEachAt(
                        bucket,
                        (int) name,
                        (key, slot) -> {
                            if (name(bucket, key) == name && ExpiryIndex.isLeftOver(slot)) {
                                action.accept(new Location(bucket, key), slot);
                            }
                        });
    }

    private boolean isKnown(long number, VectorClock stable) {
        var end = spans.higherEntry(number);
        return end != null && stable.covers(end.getValue());
    }
}
