package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.ReservedBuckets;

/// The data of the Spring starter. Its instances turn it into objects, so clients may read and
/// delete it, but only a restore may write it.
public final class StarterData {

    /// The name of the signing keys in a backup. No release lets a client store anything in this
    /// bucket.
    public static final Location SIGNING_KEYS_IN_BACKUP =
            new Location(Upgrade.BUCKET, ReservedBuckets.SIGNING_KEYS.key());

    private static final Bytes SESSIONS = Bytes.of("spring-sessions");
    private static final Bytes REVOCATIONS = Bytes.of("spring-sessions-revoked");
    private static final Bytes CACHES = Bytes.of("spring-cache:");
    private static final Bytes CLEARS = Bytes.of("spring-cache-clears");

    private StarterData() {}

    public static boolean isIn(Bytes bucket) {
        return bucket.equals(SESSIONS)
                || bucket.equals(REVOCATIONS)
                || bucket.startsWith(CACHES)
                || bucket.equals(CLEARS);
    }

    /// The place in the data of an entry of a backup.
    public static Location ofBackup(Bytes bucket, Bytes key) {
        var entry = new Location(bucket, key);
        return entry.equals(SIGNING_KEYS_IN_BACKUP) ? ReservedBuckets.SIGNING_KEYS : entry;
    }

    public static String refusal(Bytes bucket) {
        return "the bucket %s belongs to the Spring starter; only a restore by a user with all rights may write it"
                .formatted(bucket);
    }
}
