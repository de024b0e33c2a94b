package io.minidote.sim.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.sim.near.Scenarios.Scenario;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Groups of near hubs keep each [Rule] under the faults of [Scenarios].
class NearGroupsTest {

    private static final boolean IS_LONG = Boolean.getBoolean("minidote.long");

    private static void assertHolds(LongStream seeds, List<Scenario> choice) {
        var failures = new ArrayList<String>();
        seeds.forEach(seed -> {
            var world = Scenarios.run(seed, Flaw.NONE, choice);
            if (!world.breaches.isEmpty()) {
                failures.add(
                        "%nseed %d: %s after %s".formatted(seed, world.breaches, world.faults));
            }
            assertThat(world.groups.getFirst().clients.judged()).isPositive();
        });
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void eachScenarioHolds(Scenario scenario) {
        assertHolds(LongStream.range(0, IS_LONG ? 100 : 3), List.of(scenario));
    }

    /// `-Dminidote.near.from` and `-Dminidote.near.seeds` choose other seeds.
    @Test
    void scenariosHoldAfterEachOther() {
        long from = Long.getLong("minidote.near.from", 0);
        long count = Long.getLong("minidote.near.seeds", IS_LONG ? 2_000 : 20);
        assertHolds(LongStream.range(from, from + count), List.of(Scenario.values()));
    }

    @Test
    void seedsThatOnceFailedHold() {
        var ofThatTime = List.copyOf(EnumSet.range(Scenario.KILL, Scenario.OVERLAPPING_FAULTS));
        assertHolds(LongStream.of(100_075, 100_123, 100_401, 101_323), ofThatTime);
        assertHolds(LongStream.of(730_658), List.of(Scenario.values()));
    }

    @Test
    void aHubThatMovesAwayLeavesItsGroup() {
        for (var seed = 0; seed < (IS_LONG ? 20 : 1); seed++) {
            var world = new World(seed, Flaw.NONE);
            var scenarios = new Scenarios(world);
            world.isLoaded = false;
            scenarios.moveAway();
            assertThat(world.breaches).as("seed %d", seed).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NO_COPY, KILL, UNIQUE_REPLIES",
        "NO_COPY, LOST_DISK, NOTHING_LOST",
        "NO_CLOCKS, KILL, FRESH_READS",
        "NO_LEASE, FREEZE, FRESH_READS",
        "LOCAL_READS, PAUSE, FRESH_READS",
        "NO_FORWARDING, CUT_LINK, PRIMARY_RESTS",
        "NO_FOLLOWERS, PARTITION, PRIMARY_RESTS",
        "RESENDS, KILL, NOTHING_TWICE",
        "NO_DISTANCE, PAUSE, GROUPS_AGREE",
        "NOT_STORED, RESTART_OF_ALL, UNIQUE_REPLIES",
        "NO_HAND_OVER, STOP, STOP_IS_SILENT",
        "ENDLESS_WAIT, LAGGING, BOUNDED_WAITS"
    })
    void aFlawIsNoticed(Flaw flaw, Scenario scenario, Rule rule) {
        var choice = List.of(scenario);
        var seed =
                LongStream.range(0, 100)
                        .filter(it -> Scenarios.run(it, flaw, choice).breaches.containsKey(rule))
                        .findFirst();
        assertThat(seed).isPresent();
        assertThat(Scenarios.run(seed.orElseThrow(), Flaw.NONE, choice).breaches).isEmpty();
    }
}
