package io.minidote.sim;

import java.util.Optional;

/// The result of a run.
///
/// @param failure the broken promise or the error, if there was one
/// @param traceHash equal for equal runs
/// @param events number of events until the end
public record SimulationResult(
        SimulationOptions options,
        Tally tally,
        Optional<Failure> failure,
        long traceHash,
        long events) {

    /// @param promise its number and name; `no promise` for an error that no checker has found
    /// @param why the object, its value, and the correct value
    /// @param lastSteps the last steps of the replicas
    /// @param cause the exception that ended the run
    public record Failure(String promise, String why, String lastSteps, RuntimeException cause) {}

    /// The report for people.
    public String report() {
        return failure.map(broken ->
                        "seed %d broke %s%n%s%n%sthe run had %s%nsee it again: %s%n"
                                .formatted(
                                        options.seed(),
                                        broken.promise(),
                                        broken.why(),
                                        broken.lastSteps(),
                                        Setup.of(options).features(),
                                        options.command()))
                .orElseGet(() -> "seed %d held%n".formatted(options.seed()));
    }
}
