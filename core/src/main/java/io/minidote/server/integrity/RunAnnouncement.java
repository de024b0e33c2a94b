package io.minidote.server.integrity;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.life.Work;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;

/// Announces that this replica has begun a run, before its first update in that run.
public final class RunAnnouncement implements Duty {

    private final ReplicaId self;
    private final Settings settings;
    private final Contents data;
    private final OwnHistory history;
    private final IdentityCheck identityCheck;

    public RunAnnouncement(
            ReplicaId self,
            Settings settings,
            Contents data,
            OwnHistory history,
            IdentityCheck identityCheck) {
        this.self = self;
        this.settings = settings;
        this.data = data;
        this.history = history;
        this.identityCheck = identityCheck;
    }

    @Override
    public Work needs() {
        return Work.SERVE;
    }

    @Override
    public boolean look() {
        return identityCheck.isRunUnannounced() && data.membership().remains(self);
    }

    @Override
    public Due next() {
        var run = new RunHistory.Run(settings.freshCluster(), data.delivered().get(self));
        var assign = new LastWriterWinsRegister.Operation.Assign(history.runs().with(run).text());
        var add =
                new AddWinsSet.Operation.Add(
                        List.of(RunRecords.element(run, data.delivered().total())));
        var announcement =
                new Transaction.Changes(
                        List.of(
                                new Effect<>(0, RunHistory.key(self), assign),
                                new Effect<>(1, RunRecords.key(self), add)));
        return new Due(announcement, RunHistory.DOTS, identityCheck::runAnnounced);
    }
}
