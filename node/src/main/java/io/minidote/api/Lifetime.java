package io.minidote.api;

import io.minidote.base.NullCheck;
import io.minidote.crdt.Expiry;
import java.time.Instant;
import java.util.Optional;

/// An `expiry`: of several lives given at the same time, the longest. What has expired is as if it
/// had never been; where nothing is, nothing expires.
public final class Lifetime {

    private static final Instant LATEST = Instant.ofEpochMilli(Expiry.LATEST).plusNanos(999_999);

    private final ObjectPlace<Expiry, Expiry.Operation> place;

    Lifetime(ObjectPlace<Expiry, Expiry.Operation> place) {
        this.place = place;
    }

    /// In place of what was said before.
    ///
    /// @param time to the millisecond, not before 1970
    public void expireAt(Instant time) {
        if (NullCheck.of(time, "time").isBefore(Instant.EPOCH) || time.isAfter(LATEST)) {
            throw new IllegalArgumentException(
                    "time must be from %s to %s, not %s".formatted(Instant.EPOCH, LATEST, time));
        }
        place.update(new Expiry.Operation.ExpireAt(time.toEpochMilli()));
    }

    /// Removes the expiry, also against a concurrent one.
    public void persist() {
        place.update(new Expiry.Operation.Persist());
    }

    /// Nothing where it does not expire, or nothing is there.
    public Optional<Instant> expires() {
        var due = place.read().due();
        return due.isPresent()
                ? Optional.of(Instant.ofEpochMilli(due.getAsLong()))
                : Optional.empty();
    }
}
