package io.minidote.engine;

import io.minidote.base.Capability;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.MachineClocks;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.context.StoredCorrection;
import io.minidote.engine.write.Writer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Passes the clocks of members to the [MachineClocks], and updates the [StoredCorrection].
final class TimeHandler {

    /// A correction is stored when this number of looks in a row has found it. If all clocks are
    /// set together, each is outvoted until the next reports.
    private static final int LOOKS = 3;

    private final ReplicaContext context;
    private final Writer writer;

    private Instant nextLook = Instant.EPOCH;
    private int differingLooks;

    TimeHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
    }

    /// A member of an earlier release calls a time agreed that it has from a single peer. So only
    /// its clock counts.
    void received(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        if (context.membership().remains(from)) {
            context.time
                    .machines()
                    .heard(
                            from,
                            context.accepts(from, Capability.MAJORITY_TIME)
                                    ? theirs
                                    : new PeerMessage.TimeOfDay(theirs.clock(), Optional.empty()));
        }
    }

    void step() {
        if (context.time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = context.time.steady().plus(context.time.greetings(1));
        var clocks = context.time.machines();
        var isAhead = clocks.correction().plus(context.settings.maxDrift()).isNegative();
        if (isAhead && !clocks.isAgreed()
                || !context.lifecycle.isActive()
                || !context.state.isUpgraded()) {
            return;
        }
        var wanted = isAhead ? clocks.correction() : Duration.ZERO;
        var node = context.self.name();
        var differs = MachineClocks.isFar(wanted.minus(StoredCorrection.read(context.state, node)));
        differingLooks = differs ? differingLooks + 1 : 0;
        if (differingLooks >= LOOKS) {
            var _ = writer.issue(StoredCorrection.assignment(node, wanted)); // or at the next look
        }
    }
}
