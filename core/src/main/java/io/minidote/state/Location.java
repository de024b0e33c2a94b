package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;

/// The bucket and key of objects. There is at most one object of each type, and all expire
/// together.
public record Location(Bytes bucket, Bytes key) {

    private static final Bytes RESERVED = Bytes.of("minidote:");

    public static Location of(Key<?, ?, ?> key) {
        return new Location(key.bucket(), key.key());
    }

    public boolean is(Bytes bucket, Bytes key) {
        return this.key.equals(key) && this.bucket.equals(bucket);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Location that && is(that.bucket, that.key);
    }

    @Override
    public int hashCode() {
        return 31 * bucket.hashCode() + key.hashCode();
    }

    public <S extends Crdt<S, O, E>, O, E> Key<S, O, E> object(DataType<S, O, E> type) {
        return new Key<>(bucket, key, type);
    }

    /// Whether its bucket is one of the database itself, such as that of the users.
    public boolean isReserved() {
        return bucket.startsWith(RESERVED);
    }

    /// The object with the time to live.
    public Key<Expiry, Expiry.Operation, Expiry.Operation> expiry() {
        return new Key<>(bucket, key, Expiry.TYPE);
    }

    /// The string that decides which life counts: see [Expiry].
    public Key<StringValue, StringValue.Operation, StringValue.Effect> string() {
        return new Key<>(bucket, key, StringValue.TYPE);
    }

    /// The map, whose fields may expire by themselves.
    public Key<RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect> map() {
        return new Key<>(bucket, key, RecursiveResetMap.TYPE);
    }
}
