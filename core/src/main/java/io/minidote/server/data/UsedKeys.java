package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;

/// The keys that the requests of a [SharedTransaction] have used. A key that is _closed_ must not
/// change again in that transaction. Keys with the same [place][PersistentMap#place] count as one.
///
/// Nearly every key is new, and one bit tells that. A hash table would have to probe, and the
/// processor can't predict how often.
final class UsedKeys {

    private static final int BITS = 1 << 16;

    /// A bit for the lower half of each closed place.
    private final long[] bits = new long[BITS / Long.SIZE];

    private final int[] places;
    private int count;

    /// The number of closed [#places].
    private int closed;

    UsedKeys(int most) {
        places = new int[most];
    }

    boolean isFull() {
        return count == places.length;
    }

    /// Closes all keys so far.
    void close() {
        for (; closed < count; closed++) {
            bits[word(places[closed])] |= 1L << places[closed];
        }
    }

    boolean isClosed(Bytes key) {
        if (closed == 0) {
            return false;
        }
        var place = place(key);
        if ((bits[word(place)] & 1L << place) != 0) {
            for (var i = 0; i < closed; i++) {
                if (places[i] == place) {
                    return true;
                }
            }
        }
        return false;
    }

    /// It must not be [full][#isFull].
    void add(Bytes key) {
        places[count++] = place(key);
    }

    void clear() {
        count = 0;
        while (closed > 0) {
            bits[word(places[--closed])] = 0;
        }
    }

    private static int place(Bytes key) {
        return (int) PersistentMap.place(key);
    }

    private static int word(int place) {
        return (place & BITS - 1) / Long.SIZE;
    }
}
