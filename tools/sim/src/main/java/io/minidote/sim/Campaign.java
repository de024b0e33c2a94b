package io.minidote.sim;

import java.io.IOException;
import java.util.stream.LongStream;

/// Many runs, one for each seed. Runs are independent, so there are as many at a time as
/// processors.
public final class Campaign {

    private static final int TOLD_EVERY = 1_000;

    private Campaign() {}

    /// Runs the seeds from `first` to `last`, and reports the progress. Stops at a failure, and
    /// ends with the number of each event, and of the runs in which two features met.
    ///
    /// @param like the options of each run, except for the seed
    /// @return whether all promises held
    public static boolean run(SimulationOptions like, long first, long last, Appendable out)
            throws IOException {
        var tally = new Tally();
        var pairs = new Pairs();
        var events = 0L;
        for (var from = first; from <= last; from += TOLD_EVERY) {
            var to = Math.min(from + TOLD_EVERY - 1, last);
            var results =
                    LongStream.rangeClosed(from, to)
                            .parallel()
                            .mapToObj(seed ->
                                    Simulation.run(
                                            new SimulationOptions(
                                                    seed,
                                                    like.replicas(),
                                                    like.steps(),
                                                    like.faulty())))
                            .toList();
            for (var result : results) {
                tally.add(result.tally());
                pairs.add(result);
                events += result.events();
                if (result.failure().isPresent()) {
                    out.append(result.report());
                    for (var other : results) {
                        if (other.options().seed() > result.options().seed()
                                && other.failure().isPresent()) {
                            out.append(
                                    "seed %d also broke %s%n"
                                            .formatted(
                                                    other.options().seed(),
                                                    other.failure().get().promise()));
                        }
                    }
                    return false;
                }
            }
            if (to < last) {
                out.append("%,d seeds held, %,d events%n".formatted(to - first + 1, events));
            }
        }
        tally.print(out);
        if (first < last) {
            pairs.print(out);
        }
        var seeds = last - first + 1;
        out.append(
                "%,d %s held, %,d events%n"
                        .formatted(seeds, seeds == 1 ? "seed" : "seeds", events));
        return true;
    }
}
