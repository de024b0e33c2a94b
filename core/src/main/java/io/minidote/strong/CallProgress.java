package io.minidote.strong;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Effect;

/// The calls of one node that the group has run. Each entry stores it in a hidden register, so a
/// repeated call runs once, at any leader.
///
/// A node numbers its calls anew after each start. The calls of another process are accepted only
/// if that process has delivered the counter `since`. So a late message of an earlier process is
/// never run.
///
/// @param process the random name of the node's process
/// @param done the number of its last call that has run
/// @param since the first counter of the entry with the first call of this process
record CallProgress(long process, long done, long since) {
    static CallProgress of(WorkingState state, ReplicaId group, ReplicaId asker) {
        var stored = state.get(key(group, asker));
        if (!stored.exists()) {
            return new CallProgress(0, 0, 0);
        }
        var in = new ByteReader(stored.value());
        return new CallProgress(in.readLong(), in.readVarint(), in.readVarint());
    }

    static Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            key(ReplicaId group, ReplicaId asker) {
        return new Key<>(
                Upgrade.BUCKET,
                Bytes.of(group + " calls of " + asker.name()),
                LastWriterWinsRegister.TYPE);
    }

    long doneOf(long asking) {
        return asking == process ? done : 0;
    }

    /// @param known the last counter of the group that the asking process has
    boolean accepts(long asking, long known) {
        return asking == process || known >= since;
    }

    Effect<?, ?, ?> effect(int offset, ReplicaId group, ReplicaId asker) {
        var out = new ByteWriter();
        out.writeLong(process);
        out.writeVarint(done);
        out.writeVarint(since);
        return new Effect<>(
                offset,
                key(group, asker),
                new LastWriterWinsRegister.Operation.Assign(out.toBytes()));
    }
}
