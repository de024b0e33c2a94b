package io.minidote.base;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Lets two versions of a large object share their equal leaves while they are read. It keeps no
/// array alive. Not thread-safe.
public final class SharedBytes {

    /// A shorter array is not worth its entry.
    private static final int SHORTEST = 192;

    /// The arrays that have come once, by their hashes.
    private final Map<Integer, WeakReference<byte[]>> single = new HashMap<>(); // never iterated

    /// Returns an earlier array with these bytes, if there is one.
    public Bytes share(Bytes bytes) {
        if (bytes.length() < SHORTEST) {
            return bytes;
        }
        var known = single.remove(bytes.hashCode());
        var earlier = known == null ? null : known.get();
        if (earlier != null && Arrays.equals(earlier, bytes.array())) {
            return Bytes.owning(earlier);
        }
        single.put(bytes.hashCode(), new WeakReference<>(bytes.array()));
        return bytes;
    }
}
