package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.tally.Count;
import io.minidote.sim.tally.Tally;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {

    static final int SEEDS = Integer.getInteger("minidote.seeds", 40);

    private static final int SPARE_SEEDS = 1_000;

    @Test
    @Tag("slow")
    void allPromisesHoldOverManySeeds() {
        var runs = new ArrayList<SimulationOptions>();
        remembered().stream()
                .filter(it -> it.stillBreaks().isEmpty())
                .forEach(it -> runs.add(it.options()));
        for (var seed = 1_000L; seed < 1_000 + SEEDS; seed++) {
            var replicas = seed % 8 == 0 ? 5 : seed % 4 == 0 ? 4 : 3;
            runs.add(new SimulationOptions(seed, replicas, 1_600 * replicas));
        }

        for (var i = 0; i < SEEDS / 4; i++) {
            runs.add(SimulationOptions.of(Setup.PACED_FROM + i));
        }
        for (var i = 0; i < SEEDS / 6; i++) {
            runs.add(SimulationOptions.of(Setup.STRONG_FROM + i));
        }
        for (var i = 0; i < SEEDS / 10; i++) {
            runs.add(SimulationOptions.of(Setup.SLOW_FROM + i));
            runs.add(SimulationOptions.of(Setup.SITES_FROM + i));
            runs.add(SimulationOptions.of(Setup.DOCUMENTS_FROM + i));
        }
        for (var i = 0; i < SEEDS / 4; i++) {
            runs.add(new SimulationOptions(Setup.SCRIPTS_FROM + i, 3, 3_000));
        }
        for (var i = 0; i < SEEDS / 40; i++) {
            runs.add(SimulationOptions.of(Setup.DOCUMENTS_AND_STRONG_FROM + i));
        }

        for (var i = 0; i < SEEDS; i++) {
            runs.add(SimulationOptions.drawn(SimulationOptions.DRAWN_FROM + i));
        }
        var results = results(runs);
        assertThat(
                        results.stream()
                                .filter(it -> it.failure().isPresent())
                                .map(SimulationResult::report))
                .isEmpty();
        var tally = new Tally();
        results.forEach(result -> tally.add(result.tally()));

        // These runs are slow, so they end with the first one that hides traces.
        for (var i = 9; i < 40 && tally.of(Count.TRACES_HIDDEN) == 0; i++) {
            var result = Simulation.run(SimulationOptions.of(Setup.LARGE_KEYS_FROM + i));
            assertThat(result.failure()).as(result.report()).isEmpty();
            tally.add(result.tally());
        }

        // A change of the replicas changes each run, so a remembered seed may lose its rare event.
        for (var seed = 2_000L; seed < 2_000 + SPARE_SEEDS && !tally.zeros().isEmpty(); seed++) {
            var result = Simulation.run(SimulationOptions.of(seed));
            assertThat(result.failure()).as(result.report()).isEmpty();
            var missing = tally.zeros();
            tally.add(result.tally());
            if (!tally.zeros().equals(missing)) {
                System.out.printf("seed %d in seeds.txt saves a search for %s%n", seed, missing);
            }
        }

        var counts = new StringBuilder();
        print(tally, counts);
        System.out.println(counts);
        assertThat(tally.zeros()).as("what never happened:%n%s", counts).isEmpty();
    }

    @Test
    @Tag("slow")
    void knownFaultsStillShow() {
        for (var seed : remembered()) {
            seed.stillBreaks()
                    .ifPresent(promise ->
                            assertThat(
                                            Simulation.run(seed.options())
                                                    .failure()
                                                    .map(SimulationResult.Failure::promise))
                                    .as(
                                            "%s: if the fault is fixed, remove its mark in seeds.txt; otherwise find another seed",
                                            seed.options().command())
                                    .contains(promise));
        }
    }

    @Test
    void aLineMayMarkAKnownFault() {
        assertThat(Remembered.of("7 3 500 STILL BREAKS P5 deliver: an edge waits"))
                .isEqualTo(
                        new Remembered(
                                new SimulationOptions(7, 3, 500), Optional.of("P5 deliver")));
        assertThat(Remembered.of("7 3 500 an edge waited").stillBreaks()).isEmpty();
    }

    @Test
    void aReplicaAloneKeepsItsPromises() {
        for (var seed = 0L; seed < 10; seed++) {
            var result = Simulation.run(new SimulationOptions(seed, 1, 1_000));
            assertThat(result.failure()).as(result.report()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void equalSeedsGiveEqualTraces() {
        for (var seed = 0L; seed < 5; seed++) {
            var one = Simulation.run(SimulationOptions.of(seed));
            var again = Simulation.run(SimulationOptions.of(seed));
            assertThat(again.traceHash()).isEqualTo(one.traceHash());
            assertThat(again.events()).isEqualTo(one.events());
        }
    }

    @Test
    void differentSeedsGiveDifferentTraces() {
        assertThat(Simulation.run(SimulationOptions.of(1)).traceHash())
                .isNotEqualTo(Simulation.run(SimulationOptions.of(2)).traceHash());
    }

    /// A run stands alone, so as many go at once as there are processors.
    private static List<SimulationResult> results(Collection<SimulationOptions> runs) {
        return runs.parallelStream().map(Simulation::run).toList();
    }

    private static void print(Tally tally, Appendable out) {
        try {
            tally.print(out);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static List<Remembered> remembered() {
        try (var in =
                Objects.requireNonNull(
                        SimulationTest.class.getResourceAsStream("seeds.txt"), "seeds.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(Remembered::of)
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// A line of `seeds.txt`: a seed, its replicas, its steps, and what it has found.
    ///
    /// @param stillBreaks the promise, if the fault is not fixed yet
    private record Remembered(SimulationOptions options, Optional<String> stillBreaks) {
        private static final Pattern KNOWN = Pattern.compile("STILL BREAKS ([^:]+):");

        static Remembered of(String line) {
            var words = line.split(" +", 4);
            return new Remembered(
                    new SimulationOptions(
                            Long.parseLong(words[0]),
                            Integer.parseInt(words[1]),
                            Integer.parseInt(words[2])),
                    KNOWN.matcher(line).results().map(found -> found.group(1)).findFirst());
        }
    }
}
