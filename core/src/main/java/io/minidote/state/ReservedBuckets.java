package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.shard.Slots;
import java.util.List;

/// The buckets whose names begin with `minidote:`, and which of them the clients of an edge may
/// change.
///
/// Most hold the administration of the cluster: users, functions, indexes and imports. A bucket
/// that is not named here belongs to the hubs.
public final class ReservedBuckets {

    public static final Bytes USERS = Bytes.of("minidote:users");

    /// The scripts of `SCRIPT LOAD`. Their names are their hashes, so none replaces another.
    public static final Bytes SCRIPTS = Bytes.of("minidote:scripts");

    /// The accounts of rate limits.
    public static final Bytes LIMITS = Bytes.of("minidote:limits");

    /// The keys of the Spring starter. The first instance that needs one creates it.
    public static final Location SIGNING_KEYS = new Location(USERS, Bytes.of("signing keys"));

    /// The refusal of administration at an edge.
    public static final String ONLY_AT_HUBS =
            "this node is an edge, and only hubs administer the cluster: send this request to a hub";

    private static final List<Bytes> OF_ALL_MEMBERS =
            List.of(
                    SCRIPTS,
                    LIMITS,
                    StreamProducers.PRODUCERS,
                    StreamProducers.TOKENS,
                    StreamProducers.FIGURES);

    private ReservedBuckets() {}

    /// Whether only the clients of hubs may change a key.
    public static boolean belongsToHubs(Key<?, ?, ?> key) {
        return !Slots.divide(key.bucket())
                && !OF_ALL_MEMBERS.contains(key.bucket())
                && !Location.of(key).equals(SIGNING_KEYS);
    }
}
