package io.minidote.doors.redis.client;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.state.Bucket;
import java.util.List;

/// The objects at one key at one point of a transaction, for a command that runs later.
public final class KeptKey implements ReadContext {
    private final List<DataType<?, ?, ?>> types;
    private final Object[] objects;
    private final long now;
    private final int level;

    public KeptKey(ReadContext context, Bytes bucket, Bytes key) {
        now = context.now();
        level = context.level();
        types = context.types(bucket, key);
        objects = new Object[types.size()];
        for (var i = 0; i < objects.length; i++) {
            objects[i] = context.read(new Key<>(bucket, key, types.get(i)));
        }
    }

    @Override
    @SuppressWarnings("unchecked") // each object has the type with the same index
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        var index = types.indexOf(key.type());
        return index < 0 ? key.type().empty() : (S) objects[index];
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return types;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        throw new IllegalStateException("only one key is kept");
    }
}
