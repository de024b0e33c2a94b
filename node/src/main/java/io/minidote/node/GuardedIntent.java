package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant.InvariantBroken;
import io.minidote.base.NullCheck;
import io.minidote.budget.HeapFull;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An intent that can throw without harm to the replica: then nothing has happened. It is refused
/// if it uses a key of another shard.
record GuardedIntent(Intent intent, @Nullable ShardMap shards) implements Intent {

    /// The intent of a forwarded command, or a refusal if the command can't be read.
    static Intent decode(Function<Bytes, Intent> intents, Bytes command) {
        try {
            return NullCheck.of(intents.apply(command), "its intent");
        } catch (Exception | AssertionError | LinkageError thrown) {
            LOG.error("a forwarded command can't be read", thrown);
            return _ -> new Outcome.Refused("the leader can't read the command: " + thrown);
        }
    }

    @Override
    public Outcome on(Writing writing) {
        try {
            var outcome = NullCheck.of(intent.on(writing), "its outcome");
            if (shards != null) {
                for (var key = ((TransactionBuilder) writing).firstKey();
                        key != null;
                        key = key.next()) {
                    var slot = Slots.of(key.location().bucket(), key.location().key());
                    if (!shards.serves(slot)) {
                        return new Outcome.Refused(shards.refusal(slot));
                    }
                }
            }
            return outcome instanceof Outcome.Expects expects
                    ? expects.with(again -> new GuardedIntent(again, shards))
                    : outcome;
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (HeapFull _) {
            return new Outcome.Refused(HeapFull.WHY);
        } catch (RuntimeException thrown) {
            return refusal(thrown);
        }
    }

    static Outcome refusal(RuntimeException thrown) {
        LOG.error("an update threw, and has not happened", thrown);
        return new Outcome.Refused("the update threw " + thrown);
    }

    @Override
    public Facts facts() {
        return intent.facts();
    }
}
