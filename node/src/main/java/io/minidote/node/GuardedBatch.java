package io.minidote.node;

import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.shard.ShardMap;
import org.jspecify.annotations.Nullable;

/// A batch whose intents are [guarded][GuardedIntent].
record GuardedBatch(Batch batch, @Nullable ShardMap shards) implements Batch {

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
        return new GuardedIntent(batch.intent(index), shards);
    }

    @Override
    public void pause() {
        batch.pause();
    }
}
