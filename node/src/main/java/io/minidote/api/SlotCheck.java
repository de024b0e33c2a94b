package io.minidote.api;

import io.minidote.crdt.Key;
import io.minidote.replica.Watched;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Refuses keys of other shards, and keys that don't share a slot.
///
/// @param shards null without shards
record SlotCheck(@Nullable ShardMap shards) {

    void demand(Key<?, ?, ?> key) {
        var _ = add(Slots.NONE, key);
    }

    /// The slot of a request after one more key.
    ///
    /// @throws NotDone.Refused if this shard does not serve it
    int add(int slot, Key<?, ?, ?> key) {
        if (shards == null) {
            return slot;
        }
        var common = Slots.common(slot, Slots.of(key.bucket(), key.key()));
        if (!shards.serves(common)) {
            throw new NotDone.Refused(key + ": " + shards.refusal(common));
        }
        return common;
    }

    <T> void demand(List<T> request, Function<T, Key<?, ?, ?>> key) {
        if (shards != null) {
            var slot = Slots.NONE;
            for (var each : request) {
                slot = add(slot, key.apply(each));
            }
        }
    }

    /// Watches of prefixes and buckets report the keys of this shard.
    void demand(Watched watched) {
        if (shards != null
                && watched instanceof Watched.OfKey(var bucket, var key)
                && !shards.serves(Slots.of(bucket, key))) {
            throw new NotDone.Refused(key + ": " + shards.refusal(Slots.of(key)));
        }
    }
}
