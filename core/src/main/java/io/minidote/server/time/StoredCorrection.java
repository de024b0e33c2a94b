package io.minidote.server.time;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.List;

/// The amount by which a majority has found a node's clock ahead, as a negative duration.
///
/// It is stored with the data, so it outlasts a restart without a link. Otherwise the node would
/// then take live keys for expired, and its writes would replace them at all replicas. A clock that
/// is behind needs no record, because it ends no life. A node with a right clock stores nothing.
public final class StoredCorrection {

    private StoredCorrection() {}

    public static Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            key(String node) {
        return new Key<>(Upgrade.BUCKET, Bytes.of("clock of " + node), LastWriterWinsRegister.TYPE);
    }

    /// Zero if there is none.
    public static Duration read(Recorded state, String node) {
        var millis = state.get(key(node)).value().text();
        return millis.matches("-[0-9]{1,15}")
                ? Duration.ofMillis(Long.parseLong(millis))
                : Duration.ZERO;
    }

    public static Transaction assignment(String node, Duration correction) {
        var millis = Bytes.of(Long.toString(correction.toMillis()));
        return new Transaction.Changes(
                List.of(
                        new Effect<>(
                                0,
                                key(node),
                                new LastWriterWinsRegister.Operation.Assign(millis))));
    }
}
