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

    private final ReplicaContext context;
    private final Writer writer;

    private Instant nextLook = Instant.EPOCH;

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
        if (MachineClocks.isFar(wanted.minus(StoredCorrection.read(context.state, node)))) {
            var _ = writer.issue(StoredCorrection.assignment(node, wanted)); // or at the next look
        }
    }
}
