package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;

/// The name of an object. It contains the type, so that objects of different types cannot clash.
public record Key<S extends Crdt<S, O, E>, O, E>(Bytes bucket, Bytes key, DataType<S, O, E> type) {

    public Key {
        NullCheck.of(bucket, "bucket");
        NullCheck.of(key, "key");
        NullCheck.of(type, "type");
    }

    @Override
    public String toString() {
        return type.name() + " " + bucket + "/" + key;
    }
}
