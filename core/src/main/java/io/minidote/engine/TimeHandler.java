package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.MachineClocks;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.context.StoredCorrection;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.replica.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Passes the clocks of hubs to the [MachineClocks], and updates the [StoredCorrection]. At an edge
/// it also lets the node store the [floor][MachineClocks#floor] of the time.
final class TimeHandler {

    /// A correction is stored when this number of looks in a row has found it. If all clocks are
    /// set together, each is outvoted until the next reports.
    private static final int LOOKS = 3;

    /// The floor is stored when it has moved by the time of this number of greetings.
    private static final int STORE_AFTER = 30;

    private final ReplicaContext context;
    private final Writer writer;

    private Instant nextLook = Instant.EPOCH;
    private int differingLooks;
    private Instant storedFloor = Instant.EPOCH;

    TimeHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
    }

    void received(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        context.unconfirmedExpiries.heard(from, theirs);
        if (context.peers.isEdge() && context.life.phase() == Phase.EMPTY) {
            // A new edge knows no members. Only a hub answers its request to join with the time.
            if (context.peers.roleOf(from.name()).equals(Optional.of(Role.HUB))) {
                context.time.machines().heard(from, theirs);
            }
        } else if (context.peers.isHub(from)) {
            context.time.machines().heard(from, theirs);
            if (!context.antiEntropy().reported(from).isEmpty()) {
                context.unconfirmedExpiries.wrongTime().ifPresent(this::startOver);
            }
        }
    }

    void floorFound(Instant floor) {
        storedFloor = floor;
        context.time.floorFound(floor);
    }

    /// @param step the least difference to the stored floor that is worth a write
    void storeFloor(Duration step) {
        var floor = context.time.machines().floor().orElse(null);
        if (floor != null && Duration.between(storedFloor, floor).abs().compareTo(step) >= 0) {
            storedFloor = floor;
            context.outbox.emit(new Action.StoreTimeFloor(floor));
        }
    }

    /// Follows the report of a hub, which shows that a donor is there. A successor serves only when
    /// all members have retired this replica. While one is absent, this one serves, and sends
    /// nothing.
    private void startOver(Instant wrongTime) {
        if (context.peers.isEdge()
                ? context.peers.uplink().isPresent()
                : context.membership().remaining().stream()
                        .allMatch(member ->
                                member.equals(context.self) || context.peers.isAlive(member))) {
            context.life.startOver(
                    ("its clock showed %s too early, and it has overwritten keys that only looked"
                                    + " expired")
                            .formatted(wrongTime));
        }
    }

    void step() {
        if (context.time.steady().isBefore(nextLook)) {
            return;
        }
        nextLook = context.time.steady().plus(context.time.greetings(1));
        storeFloor(context.time.greetings(STORE_AFTER));
        var clocks = context.time.machines();
        var isAhead = clocks.correction().plus(context.settings.maxDrift()).isNegative();
        if (isAhead && !clocks.isAgreed() || !context.may(Work.MAINTAIN)) {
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
