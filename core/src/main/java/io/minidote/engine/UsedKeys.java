package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;

/// The keys that the updates of a [SharedTransaction] have used. Keys with the same
/// [place][PersistentMap#place] count as one.
///
/// Nearly every key is new, and one bit tells that. A hash table would have to probe, and the
/// processor can't predict how often.
final class UsedKeys {

    private static final int BITS = 1 << 16;

    /// A bit for the lower half of each place.
    private final long[] bits = new long[BITS / Long.SIZE];

    private final int[] places;
    private int count;

    /// The number of [#places] whose requests have a reply.
    private int answered;

    UsedKeys(int most) {
        places = new int[most];
    }

    boolean isFull() {
        return count == places.length;
    }

    /// The requests of all keys so far have a reply.
    void answered() {
        answered = count;
    }

    boolean isAnswered(Bytes key) {
        return contains(key, answered);
    }

    boolean contains(Bytes key) {
        return contains(key, count);
    }

    private boolean contains(Bytes key, int first) {
        var place = place(key);
        if ((bits[word(place)] & 1L << place) != 0) {
            for (var i = 0; i < first; i++) {
                if (places[i] == place) {
                    return true;
                }
            }
        }
        return false;
    }

    /// It must not be [full][#isFull].
    void add(Bytes key) {
        var place = place(key);
        places[count++] = place;
        bits[word(place)] |= 1L << place;
    }

    void clear() {
        answered = 0;
        while (count > 0) {
            bits[word(places[--count])] = 0;
        }
    }

    private static int place(Bytes key) {
        return (int) PersistentMap.place(key);
    }

    private static int word(int place) {
        return (place & BITS - 1) / Long.SIZE;
    }
}
