package io.minidote.node;

import io.minidote.crdt.PlainUpdate;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.util.Optional;

/// A batch whose intents are [guarded][GuardedIntent].
record GuardedBatch(Batch batch) implements Batch {

    @Override
    public int size() {
        return batch.size();
    }

    @Override
    public boolean isBrief() {
        return batch.isBrief();
    }

    @Override
    public long bytes() {
        return batch.bytes();
    }

    @Override
    public Intent intent(int index) {
        return new GuardedIntent(batch.intent(index));
    }

    @Override
    public Optional<PlainUpdate> plain(int index) {
        return batch.plain(index);
    }

    @Override
    public boolean beginPlain(Writing writing, Object run) {
        return batch.beginPlain(writing, run);
    }

    @Override
    public void endPlain(int from, int to) {
        batch.endPlain(from, to);
    }
}
