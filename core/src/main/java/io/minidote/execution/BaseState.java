package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.ReadMark;
import io.minidote.state.Bucket;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import java.util.List;
import java.util.SortedSet;

/// The objects before a transaction.
interface BaseState {

    /// The objects at a key, expired or not.
    Slot slot(Location location);

    /// The keys of a bucket, as clients see them at a time.
    Bucket bucket(Bytes bucket, HybridTime time);

    /// See [io.minidote.replica.Writing#fetch].
    default void fetch(Bytes bucket, List<Bytes> keys) {}

    /// Whether a wrong clock may have hidden content of a key since it was read here.
    default boolean mayHaveReturned(ReadMark read, Slot slot) {
        return false;
    }

    Membership membership();

    StrongKeys strong();

    /// Whether a move fills this database. Its importer is the only writer then, and needs no
    /// group.
    default boolean isFilling() {
        return false;
    }

    /// The members that an operation may name.
    default SortedSet<ReplicaId> remaining() {
        return membership().remaining();
    }

    /// The highest format level that every member accepts. A transaction writes no effect above it.
    int level();
}
