package io.minidote.doors.redis.client;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.state.Bucket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The objects at some keys at one point of a transaction, for a command that runs later.
final class KeptObjects implements ReadContext {

    private final Map<Bytes, KeptKey> kept = new HashMap<>();
    private final long now;
    private final int level;

    KeptObjects(ReadContext context, Bytes bucket, List<Bytes> keys) {
        now = context.now();
        level = context.level();
        for (var key : keys) {
            kept.put(key, new KeptKey(context, bucket, key));
        }
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        var objects = kept.get(key.key());
        return objects == null ? key.type().empty() : objects.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        var objects = kept.get(key);
        return objects == null ? List.of() : objects.types(bucket, key);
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
        throw new IllegalStateException("only some objects are kept");
    }
}
