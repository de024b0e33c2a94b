package io.minidote.sim;

/// The options that determine a run: equal options give equal runs.
///
/// @param replicas number of nodes
/// @param steps number of events before the faults stop
public record SimulationOptions(long seed, int replicas, int steps) {

    public static final int MAX_REPLICAS = 16;

    private static final int REPLICAS = 3;
    private static final int STEPS = 5_000;

    public SimulationOptions {
        if (replicas < 1 || replicas > MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "a simulation has from 1 to %d replicas, not %d"
                            .formatted(MAX_REPLICAS, replicas));
        }
        if (steps < 1) {
            throw new IllegalArgumentException(
                    "a simulation has at least one step, not %d".formatted(steps));
        }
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
        return command.toString();
    }
}
