package io.minidote.crdt;

import io.minidote.base.Bytes;

/// An assignment of a string, which the writer can apply without decoding the earlier value.
public record PlainUpdate(
        Key<StringValue, StringValue.Operation, StringValue.Effect> key, Bytes value) {

    public static PlainUpdate assign(Bytes bucket, Bytes key, Bytes string) {
        return new PlainUpdate(new Key<>(bucket, key, StringValue.TYPE), string);
    }

    /// The length of its key and value.
    public long length() {
        return (long) key.key().length() + value.length();
    }
}
