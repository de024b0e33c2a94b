package io.minidote.store;

import java.util.Arrays;
import java.util.Optional;

/// The places of a [Table] that ever had a value without a [mark][Form#mark], while they are few.
///
/// A start looks for such values. Every large table has some, because a few hundred of a million
/// keys share their places. With this list the start need not read all other records.
///
/// One thread adds, and any thread may read.
final class UnmarkedPlaces {
    /// Enough for the shared places and the large collections of ten million keys.
    static final int MOST = 1 << 17;

    private volatile int[] places = new int[8];
    private volatile int count;

    void add(int place) {
        var index = count;
        if (index == MOST || index > 0 && places[index - 1] == place) {
            return;
        }
        if (index == places.length) {
            places = Arrays.copyOf(places, 2 * index);
        }
        places[index] = place;
        count = index + 1;
    }

    /// Each place once, in their order; empty if there were too many.
    Optional<long[]> all() {
        var known = count;
        return known == MOST
                ? Optional.empty()
                : Optional.of(
                        Arrays.stream(places, 0, known)
                                .mapToLong(Integer::toUnsignedLong)
                                .sorted()
                                .distinct()
                                .toArray());
    }
}
