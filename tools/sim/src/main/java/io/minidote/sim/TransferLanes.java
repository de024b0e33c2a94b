package io.minidote.sim;

import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.View;
import io.minidote.storage.StateFiles;
import java.util.EnumMap;
import java.util.Map;

/// Runs the file work of a node's state transfers, each piece after a delay. With
/// [Feature#TRANSFER_FAULTS], donors are slow at times, and receivers are cut off or crash.
final class TransferLanes implements StateFiles.Host {

    /// Ten times the interval between two requests.
    private static final int LONGEST_MICROS = 1_500_000;

    private final SimulatedNode node;
    private final RunningNode life;
    private final Run run;
    private final Chance chance;

    /// The time of the latest work in each lane.
    private final Map<StateFiles.Lane, Long> busyUntil = new EnumMap<>(StateFiles.Lane.class);

    private String donor = "";

    TransferLanes(SimulatedNode node, RunningNode life, Chance chance) {
        this.node = node;
        this.life = life;
        this.chance = chance;
        run = node.run();
    }

    private boolean strikes(int percent) {
        return run.has(Feature.TRANSFER_FAULTS) && !run.isCalm && chance.percent(percent);
    }

    /// Sees each action before it is carried out.
    void disturb(Action.OfTransfer action) {
        if (action instanceof Action.OpenState open) {
            donor = open.donor().name();
            run.tally.add(Count.TRANSFER_RESUMED, open.resumes() ? 1 : 0);
        } else if (action instanceof Action.StoreState && strikes(4)) {
            run.tally.add(Count.TRANSFER_INTERRUPTED);
            if (run.has(Feature.CRASHES) && chance.percent(50)) {
                life.failIn(chance.between(50, 3_000));
            } else {
                node.network().interrupt(node.name(), donor, chance.between(0, LONGEST_MICROS));
            }
        }
    }

    /// Another program may fill the disk just before a merged state is written, once in a run.
    void disturbMerge() {
        if (run.has(Feature.FULL_DISKS)
                && !run.isCalm
                && run.tally.of(Count.RELOADED_WITHOUT_ROOM) == 0
                && chance.percent(15)) {
            var disk = node.disk();
            disk.limitTo(disk.used());
            run.agenda.in(chance.between(0, 300_000), () -> disk.limitTo(Long.MAX_VALUE));
        }
    }

    @Override
    public void run(StateFiles.Lane lane, Runnable work) {
        long delay = chance.between(10, 500);
        if (lane == StateFiles.Lane.WRITE && strikes(25)
                || lane == StateFiles.Lane.READ && strikes(3)) {
            run.tally.add(Count.DONOR_SLOW);
            delay += chance.between(0, LONGEST_MICROS);
        }
        var now = run.agenda.micros();
        var at = Math.max(now, busyUntil.getOrDefault(lane, now)) + delay;
        busyUntil.put(lane, at);
        node.later(
                at - now,
                () -> {
                    if (node.isRunning(life)) {
                        work.run();
                        life.checkPower();
                    }
                });
    }

    @Override
    public void tell(Input input) {
        if (input instanceof Input.FetchFailed || input instanceof Input.StateLoaded) {
            run.tell(new Event.StateFileEnded(node.self()));
        }
        if (input instanceof Input.FetchFailed failed
                && failed.cause() == Input.FetchFailed.Cause.DISK_FULL) {
            run.tally.add(Count.NO_ROOM_FOR_STATE);
        }
        life.take(input);
    }

    @Override
    public View published() {
        return life.published();
    }
}
