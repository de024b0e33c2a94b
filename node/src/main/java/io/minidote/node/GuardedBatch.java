package io.minidote.node;

import io.minidote.base.Invariant.InvariantBroken;
import io.minidote.base.NullCheck;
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
        try {
            return new GuardedIntent(NullCheck.of(batch.intent(index), "its intent"), shards);
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException thrown) {
            return _ -> GuardedIntent.refusal(thrown);
        }
    }

    @Override
    public void pause() {
        batch.pause();
    }
}
