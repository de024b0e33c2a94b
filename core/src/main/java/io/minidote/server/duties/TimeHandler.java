package io.minidote.server.duties;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.UnconfirmedExpiries;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.Life;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.MachineClocks;
import io.minidote.server.time.StoredCorrection;
import io.minidote.server.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Passes the clocks of hubs to the [MachineClocks], and updates the [StoredCorrection]. At an edge
/// it also lets the node store the [floor][MachineClocks#floor] of the time.
public final class TimeHandler implements Duty {

    /// A correction is stored when this number of looks in a row has found it. If all clocks are
    /// set together, each is outvoted until the next reports.
    private static final int LOOKS = 3;

    /// The floor is stored when it has moved by the time of this number of greetings.
    private static final int STORE_AFTER = 30;

    private final ReplicaId self;
    private final Settings settings;
    private final Life life;
    private final Presence peers;
    private final Time time;
    private final Known knowledge;
    private final Contents data;
    private final ReplicaOutput output;
    private final UnconfirmedExpiries unconfirmed;

    private Instant nextLook = Instant.EPOCH;
    private int differingLooks;
    private Instant storedFloor = Instant.EPOCH;

    public TimeHandler(
            ReplicaId self,
            Settings settings,
            Life life,
            Presence peers,
            Time time,
            Known knowledge,
            Contents data,
            ReplicaOutput output,
            UnconfirmedExpiries unconfirmed) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.output = output;
        this.unconfirmed = unconfirmed;
    }

    public void received(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        unconfirmed.heard(from, theirs);
        if (peers.isEdge() && life.phase() == Phase.EMPTY) {
            // A new edge knows no members. Only a hub answers its request to join with the time.
            if (peers.roleOf(from.name()).equals(Optional.of(Role.HUB))) {
                time.heard(from, theirs);
            }
        } else if (peers.isHub(from)) {
            time.heard(from, theirs);
            if (!knowledge.reported(from).isEmpty()) {
                unconfirmed.wrongTime().ifPresent(this::startOver);
            }
        }
    }

    public void floorFound(Instant floor) {
        storedFloor = floor;
        time.floorFound(floor);
    }

    /// @param step the least difference to the stored floor that is worth a write
    public void storeFloor(Duration step) {
        var floor = time.floor().orElse(null);
        if (floor != null && Duration.between(storedFloor, floor).abs().compareTo(step) >= 0) {
            storedFloor = floor;
            output.emit(new Action.StoreTimeFloor(floor));
        }
    }

    /// Follows the report of a hub, which shows that a donor is there. A successor serves only when
    /// all members have retired this replica. While one is absent, this one serves, and sends
    /// nothing.
    private void startOver(Instant wrongTime) {
        if (peers.isEdge()
                ? peers.uplink().isPresent()
                : data.membership().remaining().stream()
                        .allMatch(member -> member.equals(self) || peers.isAlive(member))) {
            life.startOver(
                    ("its clock showed %s too early, and it has overwritten keys that only looked"
                                    + " expired")
                            .formatted(wrongTime));
        }
    }

    // --- the stored correction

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
        storeFloor(time.greetings(STORE_AFTER));
        return !isAhead() || time.isAgreed();
    }

    private boolean isAhead() {
        return time.correction().plus(settings.maxDrift()).isNegative();
    }

    @Override
    public @Nullable Due next() {
        var wanted = isAhead() ? time.correction() : Duration.ZERO;
        var node = self.name();
        var differs = MachineClocks.isFar(wanted.minus(StoredCorrection.read(data, node)));
        differingLooks = differs ? differingLooks + 1 : 0;
        return differingLooks < LOOKS ? null : new Due(StoredCorrection.assignment(node, wanted));
    }
}
