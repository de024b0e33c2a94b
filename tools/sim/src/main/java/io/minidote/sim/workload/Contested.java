package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import java.util.List;

/// Two keys at which some writes win over others. Every value and every element is written once.
public final class Contested {

    private static final Bytes BUCKET = Bytes.of("contested");

    /// Clients add to it and delete it, so that the deletion wins.
    public static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    public static final Key<Deletions, Deletions.Operation, Deletions.Operation> DELETIONS =
            new Key<>(BUCKET, SET.key(), Deletions.TYPE);

    /// Clients assign to it, and the newest value wins.
    public static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Key<>(BUCKET, Bytes.of("string"), StringValue.TYPE);

    private Contested() {}

    public static Change<?, ?, ?> add(Bytes element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(element)));
    }

    public static Change<?, ?, ?> delete() {
        return new Change<>(DELETIONS, Deletions.Operation.DELETE);
    }

    public static Change<?, ?, ?> assign(Bytes value) {
        return new Change<>(STRING, new StringValue.Operation.Assign(value));
    }
}
