package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.replica.Writing;
import java.util.List;

/// A local transaction that ends at its first use of a strong key.
final class Probe extends Attempt {

    /// Ends the intent. Scripts can't catch it.
    static final class Diverted extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Diverted() {
            super("it uses a strong key", null, false, false);
        }
    }

    Probe(Writing writing) {
        super(writing);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        check(key.bucket(), key.key());
        return super.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        check(bucket, key);
        return super.types(bucket, key);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        check(key.bucket(), key.key());
        return super.update(key, operation);
    }

    private void check(Bytes bucket, Bytes key) {
        if (strong().covers(bucket, key)) {
            throw new Diverted();
        }
    }
}
