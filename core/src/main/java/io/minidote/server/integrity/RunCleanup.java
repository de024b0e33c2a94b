package io.minidote.server.integrity;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Work;
import io.minidote.server.time.Times;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes some records of runs that no member needs, if there are many.
public final class RunCleanup implements Duty {

    private final ReplicaId self;
    private final Times time;
    private final Known knowledge;
    private final Contents data;
    private final OwnHistory history;
    private final IdentityCheck identityCheck;

    private Instant nextLook = Instant.EPOCH;

    /// The stable own events at the latest search that found no record to remove.
    private long keptAt = -1;

    public RunCleanup(
            ReplicaId self,
            Times time,
            Known knowledge,
            Contents data,
            OwnHistory history,
            IdentityCheck identityCheck) {
        this.self = self;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.history = history;
        this.identityCheck = identityCheck;
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean look() {
        if (time.steady().isBefore(nextLook)) {
            return false;
        }
        nextLook = time.steady().plus(time.greetings(1));
        return knowledge.stable().get(self) != keptAt
                && data.get(RunRecords.key(self)).size() > RunHistory.MOST
                && !identityCheck.isRunUnannounced();
    }

    @Override
    public @Nullable Due next() {
        var stable = knowledge.stable().get(self);
        var superseded = history.runRecords().superseded(stable);
        if (superseded.isEmpty()) {
            keptAt = stable;
            return null;
        }
        var remove = new AddWinsSet.Operation.Remove(superseded);
        return new Due(
                new Transaction.Changes(List.of(new Effect<>(0, RunRecords.key(self), remove))));
    }
}
