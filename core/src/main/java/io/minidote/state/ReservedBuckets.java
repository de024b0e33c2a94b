package io.minidote.state;

import io.minidote.base.Bytes;

/// Buckets whose names begin with `minidote:`, and that several modules use.
///
/// Most such buckets hold the administration of the cluster: users, functions, indexes and imports.
public final class ReservedBuckets {

    public static final Bytes USERS = Bytes.of("minidote:users");

    /// The scripts of `SCRIPT LOAD`. Their names are their hashes, so none replaces another.
    public static final Bytes SCRIPTS = Bytes.of("minidote:scripts");

    /// The texts of the libraries of `FUNCTION LOAD`, and the library of each function.
    public static final Bytes LIBRARIES = Bytes.of("minidote:libraries");

    public static final Bytes FUNCTIONS = Bytes.of("minidote:functions");

    /// The accounts of rate limits.
    public static final Bytes LIMITS = Bytes.of("minidote:limits");

    /// The keys of the Spring starter. The first instance that needs one creates it.
    public static final Location SIGNING_KEYS = new Location(USERS, Bytes.of("signing keys"));

    /// The refusal of administration at an edge.
    public static final String ONLY_AT_HUBS =
            "this node is an edge, and only hubs administer the cluster: send this request to a hub";

    private ReservedBuckets() {}
}
