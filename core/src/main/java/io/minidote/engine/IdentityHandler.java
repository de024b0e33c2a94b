package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.membership.RunHistory;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Compares this replica's data with what the members know of it, so that two copies of a disk
/// never continue as the same replica. [IdentityCheck] knows how far that is.
final class IdentityHandler {

    private final ReplicaContext context;
    private final Writer writer;
    private final Accusations accusations;

    IdentityHandler(ReplicaContext context, Writer writer, Accusations accusations) {
        this.context = context;
        this.writer = writer;
        this.accusations = accusations;
    }

    /// Begins the comparison of a replica that starts with data.
    ///
    /// @param atMost how long the members are waited for if none is reachable
    void begin(Duration atMost) {
        if (context.lifecycle.isComplete()) {
            var others = new TreeSet<>(context.membership().remaining());
            others.remove(context.self);
            context.identityCheck.begin(others, atMost, context.time.steady());
        }
    }

    /// Announces that this replica has begun a run, before its first update in that run.
    void announceRun() {
        if (!context.identityCheck.isRunUnannounced()
                || !context.lifecycle.serves()
                || !context.state.isUpgraded()
                || !context.membership().remains(context.self)) {
            return;
        }
        writer.endShared();
        var before = context.delivered().get(context.self);
        var runs = context.runs().with(new RunHistory.Run(context.settings.freshCluster(), before));
        var assign = new LastWriterWinsRegister.Operation.Assign(runs.text());
        var announcement =
                new Transaction.Changes(
                        List.of(new Effect<>(0, RunHistory.key(context.self), assign)));
        if (writer.issue(announcement).isEmpty()) {
            context.identityCheck.runAnnounced();
        }
    }

    /// Compares the runs of this replica with those that a member knows. If both have continued
    /// differently after the same run, one of them is a copy, and this replica starts over.
    void compare(ReplicaId member, PeerMessage.RunsKnown theirs) {
        if (!theirs.of().equals(context.self)
                || context.lifecycle.hasEnded()
                || !context.identityCheck.isUncompared(member) && accusations.isEmpty()) {
            return;
        }
        var own = context.delivered().get(context.self);
        var common = context.runs().common(RunHistory.read(theirs.runs()));
        if (own > common && theirs.count() > common) {
            var why =
                    "%s knows other updates of %s behind the first %d: this data is a copy, or was copied, and both have gone on"
                            .formatted(member, context.self, common);
            context.identityCheck.unreachable(member);
            if (accusations.isUpheld(
                    member,
                    "it knows other updates of this replica",
                    witness -> follows(witness, common))) {
                context.lifecycle.startOver(why, OptionalLong.of(common));
            }
        } else {
            context.identityCheck.passed(member, context.time.steady());
            context.meet(member, VectorClock.EMPTY.with(context.self, theirs.count()));
        }
    }

    /// Whether a member has compared, and has events of this replica beyond the common ones or of
    /// its present run.
    private boolean follows(ReplicaId member, long common) {
        var runs = context.runs().runs();
        var before = runs.isEmpty() ? 0 : runs.getLast().from();
        var has = context.antiEntropy().known(member.name()).get(context.self);
        return !context.identityCheck.isUncompared(member)
                && (has > common || has > before && !context.identityCheck.isRunUnannounced());
    }
}
