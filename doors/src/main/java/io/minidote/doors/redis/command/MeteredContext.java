package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.HeapMeter;
import io.minidote.state.Bucket;
import java.util.List;

/// A context for a command that reads many keys. Each read may copy an object to the heap.
record MeteredContext(ReadContext context, HeapMeter meter) implements ReadContext {

    /// Requests with up to this number of words are not measured.
    static final int FEW = 32;

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        meter.step();
        return context.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return context.types(bucket, key);
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> keys) {
        context.fetch(bucket, keys);
    }

    @Override
    public long now() {
        return context.now();
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        return context.bucket(bucket);
    }
}
