package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.state.Location;
import java.util.Optional;
import java.util.function.Predicate;

/// Expired content whose life can't be extended: all objects at a key, or a string in its map.
public record Expired(Location location, Optional<Bytes> field) {

    /// The removal copies each name several times.
    private static final int MOST_NAME_BYTES = 1 << 20;

    /// A condition that holds until the tested names fill one removal.
    public static Predicate<Expired> whileNamesFit() {
        var bytes = new long[1];
        return each -> {
            var fits = bytes[0] < MOST_NAME_BYTES;
            bytes[0] += each.location.key().length() + each.field.map(Bytes::length).orElse(0);
            return fits;
        };
    }
}
