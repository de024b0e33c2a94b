package io.minidote.sim.options;

import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.random.Chance;
import java.util.List;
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

    /// Parts the random numbers of the size from those of the run.
    private static final long SALT = 21;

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

    /// The run of a seed for which no size is given. Of the seeds from [#DRAWN_FROM] on, two in
    /// five have another number of replicas, and two in five another length.
    public static SimulationOptions drawn(long seed) {
        if (seed < DRAWN_FROM) {
            return of(seed);
        }
        var chance = new Chance(seed + SALT).split();
        return new SimulationOptions(
                seed,
                chance.percent(60) ? REPLICAS : chance.pick(List.of(2, 2, 2, 4, 4, 5, 7)),
                chance.percent(60)
                        ? STEPS
                        : chance.pick(List.of(800, 2_000, 2_000, 10_000, 20_000)));
    }

    /// The command that repeats this run.
    public String command() {
        var command = new StringBuilder("minidote simulate --seed " + seed);
        var drawn = drawn(seed);
        if (replicas != drawn.replicas || faulty.isPresent()) {
            command.append(" --replicas ").append(replicas);
        }
        if (steps != drawn.steps || faulty.isPresent()) {
            command.append(" --steps ").append(steps);
        }
        faulty.ifPresent(fault -> command.append(" --faulty ").append(fault));
        return command.toString();
    }
}
