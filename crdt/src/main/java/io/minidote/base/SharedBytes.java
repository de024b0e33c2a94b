package io.minidote.base;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// Lets two versions of a large object share their equal leaves and elements while they are read.
/// It keeps none of them alive. Not thread-safe.
public final class SharedBytes {

    /// A shorter array is not worth its entry.
    private static final int SHORTEST = 192;

    /// Smaller collections are not worth a search for each later element.
    private static final long LARGE = 512 << 10;

    private static final int MOST_COLLECTIONS = 4;

    /// The latest large collections whose elements are objects, the newest first.
    private final Deque<WeakReference<Weighed>> collections = new ArrayDeque<>();

    /// The arrays that have come once, by their hashes. [Bytes#hashCode] is often equal for similar
    /// texts.
    private final Map<Long, WeakReference<byte[]>> single = new HashMap<>(); // never iterated

    /// Returns an earlier array with these bytes, if there is one.
    public Bytes share(Bytes bytes) {
        if (bytes.length() < SHORTEST) {
            return element(bytes);
        }
        var hash = bytes.hash(0);
        var known = single.remove(hash);
        var earlier = known == null ? null : known.get();
        if (earlier != null && Arrays.equals(earlier, bytes.array())) {
            return Bytes.owning(earlier);
        }
        single.put(hash, new WeakReference<>(bytes.array()));
        return bytes;
    }

    /// Offers the elements of a [PersistentMap] or a [PersistentSortedSet] of bytes to later
    /// versions.
    public void offer(Weighed collection) {
        if (collection.weight() >= LARGE) {
            collections.addFirst(new WeakReference<>(collection));
            if (collections.size() > MOST_COLLECTIONS) {
                collections.removeLast();
            }
        }
    }

    /// Returns an equal element of an offered collection, if there is one.
    public Bytes element(Bytes bytes) {
        return entry(bytes, bytes).getKey();
    }

    /// The same with the element's value in a map.
    @SuppressWarnings("unchecked") // the elements are bytes, and equal values have one type
    public <V> Map.Entry<Bytes, V> entry(Bytes element, V value) {
        for (var reference : collections) {
            var collection = reference.get();
            if (collection instanceof PersistentMap<?, ?> map) {
                var known = ((PersistentMap<Bytes, ?>) map).entry(element);
                if (known.isPresent()) {
                    var same = known.get().getValue();
                    return Map.entry(known.get().getKey(), value.equals(same) ? (V) same : value);
                }
            } else if (collection instanceof PersistentSortedSet<?> set) {
                var known = ((PersistentSortedSet<Bytes>) set).find(element);
                if (known.isPresent()) {
                    return Map.entry(known.get(), value);
                }
            }
        }
        return Map.entry(element, value);
    }
}
