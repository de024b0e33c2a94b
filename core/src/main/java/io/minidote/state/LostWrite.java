package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import java.util.Optional;

/// A write of this replica that lost against a concurrent one.
///
/// @param field the field or member that it was for; empty for the whole object
/// @param value the written value, or the value of the object when a deletion won; abbreviated
/// @param written the time of the write, if it is known
/// @param by the replica whose write won; named `unknown` if a document does not tell it
/// @param since the time of that write; zero if it is not known
public record LostWrite(
        Key<?, ?, ?> key,
        Bytes field,
        String value,
        Optional<HybridTime> written,
        ReplicaId by,
        HybridTime since) {}
