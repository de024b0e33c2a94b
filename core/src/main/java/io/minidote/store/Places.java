package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/// The newest record of each place: a hash table that grows without a pause.
///
/// The first bits of a place select one of many segments, and each segment grows alone. The further
/// bits select the place's own slot in the segment. If that is taken, the place uses the next empty
/// slot. So a walk in the order of places has to sort only the places between two empty slots.
///
/// One thread writes. Readers take no lock: a slot is written after its record, and never moves
/// within an array; a segment that grows gets another array, and readers of the old one find there
/// all that their versions cover.
final class Places {

    private static final int BITS = 9;

    static final int SEGMENTS = 1 << BITS;

    /// Marks a place that has no record any more.
    static final int DEAD = -1;

    /// Number of extra slots at the end of each array, for places whose own slot is taken.
    private static final int OVERFLOW = 16;

    /// Number of places that a walk collects before it passes them on.
    private static final int TOGETHER = 32;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);
    private static final VarHandle SEGMENT = MethodHandles.arrayElementVarHandle(long[][].class);

    private static final long[] EMPTY = {1, 0};

    /// Each array begins with the number of slots that places select. The slots follow: place and
    /// record, 32 bits each, or 0 if the slot is empty. The last slot stays empty.
    private final long[][] segments = new long[SEGMENTS][];

    private final int[] filled = new int[SEGMENTS];

    /// Number of [#DEAD] places in each segment.
    private final int[] dead = new int[SEGMENTS];

    /// The slot that [#locate] has found.
    private int segment;

    private int index;

    Places() {
        Arrays.fill(segments, EMPTY);
    }

    static int place(Bytes key) {
        return (int) PersistentMap.place(key);
    }

    private static int segment(int place) {
        return place >>> Integer.SIZE - BITS;
    }

    /// The index of a place's own slot in an array.
    private static int home(int place, long[] slots) {
        return 1 + (int) (Integer.toUnsignedLong(place << BITS) * slots[0] >>> Integer.SIZE);
    }

    private long[] slots(int segment) {
        return (long[]) SEGMENT.getAcquire(segments, segment);
    }

    private static long slot(long[] slots, int index) {
        return (long) SLOT.getAcquire(slots, index);
    }

    private static int placeOf(long slot) {
        return (int) (slot >>> 32);
    }

    /// For readers: the newest record of a place, or 0.
    int find(int place) {
        var slots = slots(segment(place));
        for (var i = home(place, slots); ; i++) {
            var slot = slot(slots, i);
            if (slot == 0 || placeOf(slot) == place) {
                return (int) slot == DEAD ? 0 : (int) slot;
            }
        }
    }

    /// Loads a place's own slot. Unlike [#find] it decides nothing by its content, so the processor
    /// loads many slots at the same time.
    long load(int place) {
        var slots = slots(segment(place));
        return slots[home(place, slots)];
    }

    /// For the writer: the newest record of a place, or 0. Remembers the slot for [#set].
    int locate(int place) {
        segment = segment(place);
        var slots = segments[segment];
        index = home(place, slots);
        while (slots[index] != 0 && placeOf(slots[index]) != place) {
            index++;
        }
        return (int) slots[index] == DEAD ? 0 : (int) slots[index];
    }

    /// Sets the newest record of the place that was located last.
    void set(int place, int record) {
        var slots = segments[segment];
        if (slots[index] == 0) {
            if (filled[segment] >= slots[0] * 4 / 5 || index == slots.length - 1) {
                grow(segment);
                locate(place);
                slots = segments[segment];
            }
            filled[segment]++;
        } else if ((int) slots[index] == DEAD) {
            dead[segment]--;
        }
        SLOT.setRelease(slots, index, (long) place << 32 | Integer.toUnsignedLong(record));
    }

    /// Replaces the newest records of one segment.
    ///
    /// @return the number of its slots
    int replaceAll(int segment, IntUnaryOperator replacement) {
        var slots = segments[segment];
        for (var i = 1; i < slots.length; i++) {
            var old = (int) slots[i];
            var record = old == 0 || old == DEAD ? old : replacement.applyAsInt(old);
            if (record != old) {
                SLOT.setRelease(
                        slots, i, (long) placeOf(slots[i]) << 32 | Integer.toUnsignedLong(record));
            }
        }
        return slots.length;
    }

    /// Removes a place that has a record.
    void remove(int place) {
        locate(place);
        SLOT.setRelease(segments[segment], index, (long) place << 32 | 0xFFFF_FFFFL);
        dead[segment]++;
        if (dead[segment] > 16 && dead[segment] > filled[segment] / 2) {
            grow(segment);
        }
    }

    /// Replaces the array of a segment by one with room for half as many more places, without dead
    /// ones.
    private void grow(int segment) {
        var old = segments[segment];
        var living = filled[segment] - dead[segment];
        var overflow = OVERFLOW;
        var expected = dead[segment] == 0 ? Math.max(living, usual(segment)) : living;
        var length = expected + expected / 2 + 8;
        var slots = copy(old, length, overflow);
        while (slots.length == 0) { // only if keys were chosen for adjacent places
            overflow *= 2;
            slots = copy(old, length, overflow);
        }
        filled[segment] = living;
        dead[segment] = 0;
        SEGMENT.setRelease(segments, segment, slots);
    }

    /// The number of places that a segment will probably get, judged by the segment before it.
    ///
    /// A snapshot has its keys in the order of places. In an array that grew with them, they would
    /// all select the first slots, and each would have to pass the others.
    private int usual(int segment) {
        return segment == 0 ? 0 : filled[segment - 1] - dead[segment - 1];
    }

    /// @return empty if the places don't fit
    private static long[] copy(long[] old, int length, int overflow) {
        var slots = new long[1 + length + overflow + 1];
        slots[0] = length;
        for (var i = 1; i < old.length; i++) {
            if (old[i] != 0 && (int) old[i] != DEAD) {
                var at = home(placeOf(old[i]), slots);
                while (slots[at] != 0) {
                    at++;
                }
                if (at >= slots.length - 2) {
                    return new long[0];
                }
                slots[at] = old[i];
            }
        }
        return slots;
    }

    /// Visits places in their order.
    interface Visitor {

        /// @return whether to continue
        boolean visit(int place);

        /// The same with the record that was the newest one of the place during the walk.
        default boolean visit(int place, int record) {
            return visit(place);
        }

        /// Announces records that will probably be read next, a few dozen at a time.
        ///
        /// @param slots the first `count` end with a record: see [Places#records]
        default void expect(long[] slots, int count) {}
    }

    static int[] records(long[] slots, int count) {
        var records = new int[count];
        for (var i = 0; i < count; i++) {
            records[i] = (int) slots[i];
        }
        return records;
    }

    /// Visits places from `from` on: all that had a record when the walk began, and possibly
    /// others.
    void walk(int from, Visitor visitor) {
        var found = new long[2 * TOGETHER];
        for (var segment = segment(from); segment < SEGMENTS; segment++) {
            var slots = slots(segment);
            var i = segment == segment(from) ? home(from, slots) : 1;
            var count = 0;
            // An extra slot is used only if all slots before it are, from the last selected one on.
            var selected = (int) slots[0];
            while (i <= selected) {
                var begin = count;
                for (var slot = slot(slots, i); slot != 0; slot = slot(slots, ++i)) {
                    if ((int) slot != DEAD && Integer.compareUnsigned(placeOf(slot), from) >= 0) {
                        if (count == found.length) {
                            found = Arrays.copyOf(found, count * 2);
                        }
                        found[count++] = slot ^ Long.MIN_VALUE; // sorts as unsigned
                    }
                }
                i++;
                if (count - begin > 1) {
                    Arrays.sort(found, begin, count);
                }
                if (count >= TOGETHER || i > selected && count > 0) {
                    if (!show(found, count, visitor)) {
                        return;
                    }
                    count = 0;
                }
            }
        }
    }

    private static boolean show(long[] found, int count, Visitor visitor) {
        visitor.expect(found, count);
        for (var i = 0; i < count; i++) {
            if (!visitor.visit(placeOf(found[i] ^ Long.MIN_VALUE), (int) found[i])) {
                return false;
            }
        }
        return true;
    }
}
