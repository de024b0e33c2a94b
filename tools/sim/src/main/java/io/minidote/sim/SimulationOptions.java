package io.minidote.sim;

import io.minidote.sim.checker.MemberFault;
import java.util.Optional;

/// The options that determine a run: equal options give equal runs.
///
/// @param replicas number of nodes
/// @param steps number of events before the faults stop
/// @param faulty the way in which a member turns faulty at the end, if one does
public record SimulationOptions(long seed, int replicas, int steps, Optional<MemberFault> faulty) {

    public static final int MAX_REPLICAS = 16;

    /// From this seed on, each one draws its features and its kinds of faults.
    public static final long DRAWN_FROM = 100_000_000;

    private static final int REPLICAS = 3;
    private static final int STEPS = 5_000;

    public SimulationOptions {
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "a simulation has from 1 to %d replicas, not %d"
                            .formatted(MAX_REPLICAS, replicas));
        }
        if (faulty.isPresent() && replicas < REPLICAS) {
            throw new IllegalArgumentException(
                    "a simulation with a faulty member has at least %d replicas, not %d"
                            .formatted(REPLICAS, replicas));
        }
        if (steps < 1) {
            throw new IllegalArgumentException(
                    "a simulation has at least one step, not %d".formatted(steps));
        }
    }

    /// A run in which all members are honest.
    public SimulationOptions(long seed, int replicas, int steps) {
        this(seed, replicas, steps, Optional.empty());
    }

    public static SimulationOptions of(long seed) {
        return new SimulationOptions(seed, REPLICAS, STEPS);
    }

    /// The command that repeats this run.
    public String command() {
        var command = new StringBuilder("minidote simulate --seed " + seed);
        if (replicas != REPLICAS) {
            command.append(" --replicas ").append(replicas);
        }
        if (steps != STEPS) {
            command.append(" --steps ").append(steps);
        }
        faulty.ifPresent(fault -> command.append(" --faulty ").append(fault));
        return command.toString();
    }
}
