package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.minidote.execution.TransactionBuilder;
import io.minidote.move.MoveIntent;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.tally.Count;
import io.minidote.sim.tally.Tally;
import io.minidote.sim.workload.Decision;
import io.minidote.state.Location;
import io.minidote.state.StablePoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The seeds that draw their features.
class DrawnFeaturesTest {

    private static final long FIRST = SimulationOptions.DRAWN_FROM;

    @Test
    void featuresAreIndependentAndOverAThirdOfTheSeedsHaveStrongKeys() {
        var setups =
                LongStream.range(FIRST, FIRST + 2_000)
                        .mapToObj(seed -> Setup.of(SimulationOptions.of(seed)))
                        .toList();
        assertThat(share(setups, Feature.STRONG_KEYS)).isGreaterThan(0.4);
        for (var one : Feature.values()) {
            var with = setups.stream().filter(it -> it.has(one)).toList();
            for (var other : Feature.values()) {
                assertThat(share(with, other))
                        .as("%s with %s", one, other)
                        .isPositive()
                        .isCloseTo(one == other ? 1 : share(setups, other), within(0.13));
            }
        }
    }

    private static double share(List<Setup> setups, Feature feature) {
        return setups.stream().filter(it -> it.has(feature)).count() / (double) setups.size();
    }

    @Test
    void aPairMeetsOnlyIfBothFeaturesHaveOccurred() throws IOException {
        var options = with(Feature.STRONG_KEYS, Feature.EVICTION, Feature.JOINS).apply(0);
        var tally = new Tally();
        tally.add(Count.STRONG_DECIDED, 7);
        tally.add(Count.EVICTED);
        var pairs = new Campaign.Pairs();
        pairs.add(new SimulationResult(options, tally, Optional.empty(), 0, 0));
        var report = new StringBuilder();
        pairs.print(report);

        assertThat(pairs.of(Feature.EVICTION, Feature.STRONG_KEYS)).isOne();
        assertThat(pairs.of(Feature.JOINS, Feature.STRONG_KEYS)).isZero();
        assertThat(report).containsPattern("eviction +1( +0)+ +1\n").contains("\n1 of ");
    }

    @Test
    @Tag("slow")
    void equalSeedsGiveEqualTraces() {
        var options = with(Feature.STRONG_KEYS, Feature.EVICTION, Feature.MOVE_HOLD).apply(0);
        assertThat(Simulation.run(options).traceHash())
                .isEqualTo(Simulation.run(options).traceHash());
    }

    @Test
    @Tag("slow")
    void writesThatPassAHoldAreNoticed() {
        checker("a hold stops writes")
                .in(with(Feature.MOVE_HOLD))
                .notices(changing(MoveIntent::new));
    }

    @Test
    @Tag("slow")
    void aMemberThatRemovesAStrongKeyIsNoticed() {
        var key = Location.of(Decision.counter("0"));
        checker("only the group removes")
                .from(1)
                .in(with(Feature.STRONG_KEYS))
                .notices(
                        changing(intent ->
                                intent.instead(writing -> {
                                    ((TransactionBuilder) writing).evict(key);
                                    return intent.on(writing);
                                })));
    }

    static Subject.Maker changing(UnaryOperator<Intent> change) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return input instanceof Input.Update it
                                ? new Input.Update(
                                        it.id(),
                                        it.atLeast(),
                                        it.deadline(),
                                        change.apply(it.intent()))
                                : input;
                    }
                });
    }

    /// The runs that draw all of these features, by their numbers.
    static LongFunction<SimulationOptions> with(Feature... features) {
        return number ->
                LongStream.iterate(FIRST, seed -> seed + 1)
                        .mapToObj(SimulationOptions::of)
                        .filter(options ->
                                Setup.of(options).features().containsAll(List.of(features)))
                        .skip(number)
                        .findFirst()
                        .orElseThrow();
    }

    @Test
    @Tag("slow")
    void aReplayThatDropsUnstableMetadataIsNoticed() {
        checker("P4 converge")
                .withOnly(Feature.STABLE_POINTS, Feature.CRASHES, Feature.CUTS, Feature.FEW_OBJECTS)
                .notices(
                        BrokenReplicas.refusingNothing(
                                BrokenReplicas.breaking(real ->
                                        new BrokenReplicas.Broken(real) {
                                            @Override
                                            public void restore(StablePoint point) {
                                                super.restore(
                                                        new StablePoint(
                                                                point.appends(),
                                                                point.delivered(),
                                                                point.delivered(),
                                                                point.group(),
                                                                point.knownInGroup()));
                                            }
                                        })));
    }
}
