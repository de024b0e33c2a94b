package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.replica.Writing;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Texts by name: replicated data in a bucket of their own, so that they exist at every replica and
/// after a restart.
record TextBucket(Bytes bucket) {

    private Key<LastWriterWinsRegister, Operation, Operation> key(Bytes name) {
        return new Key<>(bucket, name, LastWriterWinsRegister.TYPE);
    }

    Optional<Bytes> find(ReadContext context, Bytes name) {
        var register = context.read(key(name));
        return register.exists() ? Optional.of((Bytes) register.value()) : Optional.empty();
    }

    void put(Writing writing, Bytes name, Bytes text) {
        var _ = writing.update(key(name), new Operation.Assign(text));
    }

    void remove(Writing writing, Bytes name) {
        var _ = writing.update(key(name), new Operation.Reset());
    }

    SortedMap<Bytes, Bytes> all(ReadContext context) {
        var all = new TreeMap<Bytes, Bytes>();
        context.bucket(bucket)
                .forEach(
                        _ -> true,
                        (name, _) -> find(context, name).ifPresent(text -> all.put(name, text)));
        return Collections.unmodifiableSortedMap(all);
    }
}
