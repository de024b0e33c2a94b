package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.transaction.Effect;
import java.util.List;

/// A change of keys, as clients of this replica see it.
public sealed interface KeyChange {

    /// A change of one key.
    sealed interface OfKey extends KeyChange {
        Bytes bucket();

        Bytes key();
    }

    /// A transaction has changed it.
    ///
    /// @param first the name of the transaction's first effect
    /// @param before whether there was anything to see before the transaction
    /// @param after whether there is after it
    /// @param effects what it did there, in its order
    /// @param isEvicted whether this replica has evicted the key
    record Changed(
            Dot first,
            Bytes bucket,
            Bytes key,
            boolean before,
            boolean after,
            List<Effect<?, ?, ?>> effects,
            boolean isEvicted)
            implements OfKey {
        public Changed {
            effects = List.copyOf(effects);
        }
    }

    /// The key has expired and no longer exists.
    record Expired(Bytes bucket, Bytes key) implements OfKey {}

    /// Fields of the map at the key have expired.
    ///
    /// @param after whether there is still anything to see at the key
    record FieldsExpired(Bytes bucket, Bytes key, boolean after) implements OfKey {}

    /// The key, or fields of its map, had expired and are visible again: the time has gone back.
    record Returned(Bytes bucket, Bytes key) implements OfKey {}

    /// Any key may have changed. The state of another replica was merged, or more keys have
    /// returned than one step reports.
    record AnyKey() implements KeyChange {}
}
