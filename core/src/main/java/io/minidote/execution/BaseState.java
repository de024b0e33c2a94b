package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.membership.Membership;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import java.util.List;
import java.util.SortedSet;

/// The objects before a transaction.
interface BaseState {

    <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key);

    /// The types of the objects that clients see at this key.
    ///
    /// @param over whether the key has expired
    /// @param time the time that decides which fields of a map have expired
    List<DataType<?, ?, ?>> types(Location location, boolean over, HybridTime time);

    /// The keys of a bucket, as clients see them at a time.
    Bucket bucket(Bytes bucket, HybridTime time);

    /// Whether a key has an expiry.
    boolean lives(Location location);

    /// Whether a field of the map at this key has an expiry.
    boolean fieldsLive(Location location);

    boolean isOver(Location location, HybridTime time);

    /// The types of the objects at a key that expire.
    List<DataType<?, ?, ?>> expiring(Location location);

    Membership membership();

    /// The members that an operation may name.
    default SortedSet<ReplicaId> remaining() {
        return membership().remaining();
    }

    /// The highest format level that every member accepts. A transaction writes no effect above it.
    int level();

    /// Whether every member accepts format level 1.
    default boolean isUpgraded() {
        return level() > 0;
    }
}
