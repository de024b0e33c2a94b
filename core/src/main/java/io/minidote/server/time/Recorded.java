package io.minidote.server.time;

import io.minidote.broadcast.Head;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.membership.Membership;
import java.util.NavigableMap;

/// The facts that [Time] reads from the working state.
public interface Recorded {

    Membership membership();

    /// The last delivered transaction of each origin.
    NavigableMap<ReplicaId, Head> heads();

    <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key);
}
