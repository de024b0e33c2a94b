package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.Key;

/// Objects that a watch is about, of any type.
public sealed interface Watched {

    Bytes bucket();

    boolean has(Key<?, ?, ?> object);

    /// Everything in a bucket.
    record OfBucket(Bytes bucket) implements Watched {
        public OfBucket {
            NullCheck.of(bucket, "bucket");
        }

        @Override
        public boolean has(Key<?, ?, ?> object) {
            return object.bucket().equals(bucket);
        }
    }

    /// Everything in a bucket whose key begins like this.
    record OfPrefix(Bytes bucket, Bytes prefix) implements Watched {
        public OfPrefix {
            NullCheck.of(bucket, "bucket");
            NullCheck.of(prefix, "prefix");
        }

        @Override
        public boolean has(Key<?, ?, ?> object) {
            return object.bucket().equals(bucket) && object.key().startsWith(prefix);
        }
    }

    /// Everything under one key.
    record OfKey(Bytes bucket, Bytes key) implements Watched {
        public OfKey {
            NullCheck.of(bucket, "bucket");
            NullCheck.of(key, "key");
        }

        @Override
        public boolean has(Key<?, ?, ?> object) {
            return object.bucket().equals(bucket) && object.key().equals(key);
        }
    }
}
