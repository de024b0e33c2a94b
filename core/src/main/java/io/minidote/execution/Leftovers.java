package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.LongMap;
import io.minidote.base.PersistentMap;
import io.minidote.clock.VectorClock;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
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

    /// Offers the earliest keys that are empty at every replica with the events in `stable` to
    /// `accepts`, which must not change objects.
    ///
    /// A refused key gets a new number. A lock that is taken and released in one transaction stays
    /// empty here, and would be read at every call, ahead of all other keys.
    public void offerStable(VectorClock stable, int most, BiPredicate<Location, Slot> accepts) {
        var refused = new ArrayList<Location>();
        for (var name : fetchStable(stable, most)) {
            objects.get()
                    .forEachAt(
                            name.bucket(),
                            (int) name.hash(),
                            (key, slot) -> {
                                var location = new Location(name.bucket(), key);
                                if (name(name.bucket(), key) == name.hash()
                                        && ExpiryIndex.isLeftOver(slot)
                                        && !accepts.test(location, slot)) {
                                    refused.add(location);
                                }
                            });
        }
        for (var location : refused) {
            remove(location);
            put(location);
        }
    }

    private record Name(Bytes bucket, long hash) {}

    /// The earliest names whose spans are stable. Loads their records.
    private List<Name> fetchStable(VectorClock stable, int most) {
        var names = new ArrayList<Name>();
        var end = 0L;
        for (var span : spans.entrySet()) {
            if (!stable.covers(span.getValue())) {
                break;
            }
            end = span.getKey();
        }
        for (var each : pages.entrySet()) {
            if (each.getKey() >= end || names.size() == most) {
                break;
            }
            var page = each.getValue();
            for (var i = 0; i < Math.min(PAGE, end - each.getKey()) && names.size() < most; i++) {
                var bucket = page.buckets[i];
                if (bucket != null) {
                    names.add(new Name(bucket, page.names[i]));
                    objects.get().expect(bucket, (int) page.names[i]);
                }
            }
        }
        objects.get().fetch();
        return names;
    }

    private boolean isKnown(long number, VectorClock stable) {
        var end = spans.higherEntry(number);
        return end != null && stable.covers(end.getValue());
    }
}
