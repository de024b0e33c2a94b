package io.minidote.sim;

import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.tally.Tally;
import java.util.Optional;
import java.util.stream.Stream;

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

    /// Stands for the promise of an error that no checker has found.
    static final String NO_PROMISE = "no promise, but";

    /// Stands for the promise of a run that would never end.
    static final String RUN_ENDS = "a run ends";

    /// @param promise its number and name; `no promise` for an error that no checker has found
    /// @param why the object, its value, and the correct value
    /// @param lastSteps the last steps of the replicas
    /// @param cause the exception that ended the run
    public record Failure(String promise, String why, String lastSteps, Throwable cause) {

        private static final int FRAMES = 12;
        private static final int SUMMARY_LENGTH = 240;

        /// The text of an error that no checker has found includes its place in the code.
        static Failure of(String promise, Throwable cause, String lastSteps) {
            var why = new StringBuilder(String.valueOf(cause));
            if (!(cause instanceof PromiseBroken)) {
                Stream.of(cause.getStackTrace())
                        .limit(FRAMES)
                        .forEach(frame -> why.append("\n  at ").append(frame));
            }
            return new Failure(promise, why.toString(), lastSteps, cause);
        }

        /// The begin of the reason, in one line.
        String summary() {
            var text =
                    (cause instanceof PromiseBroken
                                    ? String.valueOf(cause.getMessage()).replace(promise + ": ", "")
                                    : why)
                            .replaceAll("\\s+", " ");
            return text.length() > SUMMARY_LENGTH ? text.substring(0, SUMMARY_LENGTH) + "…" : text;
        }
    }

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
