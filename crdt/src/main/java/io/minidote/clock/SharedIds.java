package io.minidote.clock;

import org.jspecify.annotations.Nullable;

/// One object for each replica id in use. States keep the ids that effects bring, and equal objects
/// compare without a look at their names.
///
/// It is only a cache: threads may race, and an id may be displaced. No result depends on it.
public final class SharedIds {

    private static final int PLACES = 1 << 10;
    private static final int PROBES = 4;

    private static final @Nullable ReplicaId[] KNOWN = new ReplicaId[PLACES];

    private SharedIds() {}

    /// An id that equals `id`.
    public static ReplicaId of(ReplicaId id) {
        var home = id.hashCode();
        for (var probe = 0; probe < PROBES; probe++) {
            var place = home + probe & PLACES - 1;
            var known = KNOWN[place];
            if (known == null) {
                KNOWN[place] = id;
                return id;
            }
            if (known.equals(id)) {
                return known;
            }
        }
        KNOWN[home & PLACES - 1] = id;
        return id;
    }
}
