package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.replica.Watched;
import io.minidote.scope.EdgeScope;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import io.minidote.state.Move;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Refuses keys of other shards or outside the scope of an edge, keys that don't share a slot, and
/// all keys during and after a move.
///
/// @param shards null without shards
record SlotCheck(@Nullable ShardMap shards, Supplier<Move> move, Supplier<EdgeScope> scope) {

    void demand(Key<?, ?, ?> key) {
        var _ = add(Slots.NONE, key);
    }

    /// The slot of a request after one more key.
    ///
    /// @throws NotDone.Refused if this shard does not serve it
    int add(int slot, Key<?, ?, ?> key) {
        DataTypes.demandListed(NullCheck.of(key, "key").type());
        demandServed(key.key());
        demandInScope(key.bucket(), key.key());
        if (shards == null) {
            return slot;
        }
        var common = Slots.common(slot, Slots.of(key.bucket(), key.key()));
        if (!shards.serves(common)) {
            throw new NotDone.Refused(key + ": " + shards.refusal(common));
        }
        return common;
    }

    /// The Spring starter reads reserved data, of which an edge has only its part.
    private void demandInScope(Bytes bucket, Bytes key) {
        var own = scope.get();
        if (!own.isAll() && !new Location(bucket, key).isReserved()) {
            own.refusalToRead(bucket, key)
                    .ifPresent(why -> {
                        throw new NotDone.Refused(why);
                    });
        }
    }

    private void demandServed(@Nullable Bytes key) {
        var now = move.get();
        if (now.hasMoved()) {
            throw new NotDone.Refused(now.redirection(key == null ? Slots.NONE : Slots.of(key)));
        }
        if (now.isFilling()) {
            throw new NotDone.Loading(Move.FILLING);
        }
    }

    <T> void demand(List<T> request, Function<T, Key<?, ?, ?>> key) {
        if (shards != null || !move.get().takesReads() || !scope.get().isAll()) {
            var slot = Slots.NONE;
            for (var each : request) {
                slot = add(slot, key.apply(each));
            }
        }
    }

    /// Watches of prefixes and buckets report the keys of this shard.
    void demand(Watched watched) {
        demandServed(watched instanceof Watched.OfKey(_, var key) ? key : null);
        if (watched instanceof Watched.OfKey(var bucket, var key)) {
            demandInScope(bucket, key);
        }
        if (shards != null
                && watched instanceof Watched.OfKey(var bucket, var key)
                && !shards.serves(Slots.of(bucket, key))) {
            throw new NotDone.Refused(key + ": " + shards.refusal(Slots.of(key)));
        }
    }
}
