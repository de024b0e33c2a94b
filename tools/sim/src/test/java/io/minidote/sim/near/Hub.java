package io.minidote.sim.near;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.near.NearRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The machine of a hub, which outlives its processes.
final class Hub {

    final String name;
    final Group group;
    private final World world;

    /// A message takes the difference of two places, in microseconds.
    long place;

    ReplicaId replica;
    VectorClock disk = VectorClock.EMPTY;
    List<String> storedNear = List.of();
    @Nullable HubProcess process;

    /// Without power it refuses no connection.
    boolean hasPower = true;

    /// The further delay of the data that it gets, in microseconds.
    long lag;

    boolean getsData = true;
    boolean isTroubled;

    /// Whether its writer is in a turn that does not end.
    boolean isBusy;

    Hub(World world, String name, Group group, long place) {
        this.world = world;
        this.name = name;
        this.group = group;
        this.place = place;
        replica = new ReplicaId(name, 1);
    }

    void start() {
        hasPower = true;
        process = new HubProcess(world, this);
        process.begin();
    }

    void kill() {
        process = null;
        group.clients.disconnect(this);
    }

    void loseDisk() {
        replica = new ReplicaId(name, replica.incarnation() + 1);
        disk = VectorClock.EMPTY;
        storedNear = List.of();
    }

    NearRole role() {
        return process == null ? NearRole.SEEKING : process.role();
    }

    @Override
    public String toString() {
        return name;
    }
}
