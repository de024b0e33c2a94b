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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {

    static final int SEEDS = Integer.getInteger("minidote.seeds", 40);

    private static final int SPARE_SEEDS = 1_000;

    @Test
    @Tag("slow")
    void allPromisesHoldOverManySeeds() {
        var runs = new ArrayList<>(remembered());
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

    private static List<SimulationOptions> remembered() {
        try (var in =
                Objects.requireNonNull(
                        SimulationTest.class.getResourceAsStream("seeds.txt"), "seeds.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(SimulationTest::options)
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// @param line a seed, its replicas, its steps, and what it has found
    private static SimulationOptions options(String line) {
        var words = line.split(" +", 4);
        return new SimulationOptions(
                Long.parseLong(words[0]), Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    }
}
