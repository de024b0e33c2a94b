package io.minidote.base;

import java.util.Arrays;
import java.util.function.LongConsumer;

/// A set of evenly distributed numbers, such as hashes, in 11 to 22 bytes each.
///
/// Numbers are in one array, each as near behind its own place as there was room.
public final class LongSet {

    private static final long[] NOTHING = new long[0];
    private static final int SMALLEST = 8;
    private static final double GOLDEN_SECTION = 0.6180339887;

    /// Arrays up to this length are used again after [#clear].
    private static final int LONGEST_KEPT = 1 << 10;

    /// The numbers; 0 in free places. The number 0 itself is kept beside them.
    private long[] places = NOTHING;

    private int inPlaces;
    private boolean hasZero;

    public int size() {
        return inPlaces + (hasZero ? 1 : 0);
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    public boolean contains(long number) {
        return number == 0 ? hasZero : inPlaces > 0 && places[find(number)] != 0;
    }

    /// The place of a number, or the free one where it would be.
    private int find(long number) {
        var place = home(number);
        while (places[place] != 0 && places[place] != number) {
            place = after(place);
        }
        return place;
    }

    private int home(long number) {
        return (int) number & places.length - 1;
    }

    private int after(int place) {
        return place + 1 & places.length - 1;
    }

    public void add(long number) {
        if (number == 0) {
            hasZero = true;
            return;
        }
        if (4L * (inPlaces + 1) > 3L * places.length) {
            resize(Math.max(SMALLEST, 2 * places.length));
        }
        var place = find(number);
        if (places[place] == 0) {
            places[place] = number;
            inPlaces++;
        }
    }

    private void resize(int length) {
        var old = places;
        places = new long[length];
        for (var number : old) {
            if (number != 0) {
                places[find(number)] = number;
            }
        }
    }

    /// @return whether it was there
    public boolean remove(long number) {
        if (!contains(number)) {
            return false;
        }
        if (number == 0) {
            hasZero = false;
            return true;
        }
        var free = find(number);
        inPlaces--;
        // What stands behind moves up, unless that is before its own place.
        for (var place = after(free); places[place] != 0; place = after(place)) {
            var distance = place - home(places[place]) & places.length - 1;
            if (distance >= (place - free & places.length - 1)) {
                places[free] = places[place];
                free = place;
            }
        }
        places[free] = 0;
        return true;
    }

    public void clear() {
        if (places.length > LONGEST_KEPT) {
            places = NOTHING;
        } else if (inPlaces > 0) {
            Arrays.fill(places, 0);
        }
        inPlaces = 0;
        hasZero = false;
    }

    /// In an order that follows from the additions and removals. It jumps across the array: numbers
    /// in the order of their places would pile up in another set, so a copy would take quadratic
    /// time.
    public void forEach(LongConsumer action) {
        if (hasZero) {
            action.accept(0);
        }
        var stride = (int) (places.length * GOLDEN_SECTION) | 1;
        for (var i = 0; i < places.length; i++) {
            var number = places[i * stride & places.length - 1];
            if (number != 0) {
                action.accept(number);
            }
        }
    }

    public void addAll(LongSet others) {
        others.forEach(this::add);
    }
}
