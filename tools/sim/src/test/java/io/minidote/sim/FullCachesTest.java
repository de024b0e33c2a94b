package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.eviction.Eviction;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.options.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes whose memory is full keep the promises under faults.
@Tag("slow")
class FullCachesTest {

    private static SimulationOptions caches(long number) {
        return SimulationOptions.of(Setup.PACED_FROM + (number + 1) * Setup.CACHE_EVERY - 1);
    }

    @Test
    void allPromisesHold() {
        var evictions = new ArrayList<Eviction>();
        var runs = SimulationTest.SEEDS / 2;
        for (var i = 0; i < runs; i++) {
            var result =
                    Simulation.run(
                            caches(i),
                            (self, settings, saved) -> {
                                evictions.add(settings.eviction());
                                return Subject.real(self, settings, saved);
                            },
                            Checkers.all());
            assertThat(result.failure()).as(result.report()).isEmpty();
        }
        assertThat(evictions.stream().mapToLong(Eviction::evicted).sum()).isGreaterThan(25L * runs);
    }

    @Test
    void aReplicaEvictsOnlyForItsClients() {
        BrokenReplicas.checker("P5 deliver")
                .from(6)
                .in(FullCachesTest::caches)
                .notices((self, settings, saved) ->
                        new BrokenReplicas.Broken(Subject.real(self, settings, saved)) {
                            @Override
                            public List<Action> step(List<Input> inputs) {
                                settings.eviction()
                                        .policy(
                                                inputs.stream()
                                                                .anyMatch(
                                                                        Input.Update.class
                                                                                ::isInstance)
                                                        ? EvictionPolicy.ALLKEYS_RANDOM
                                                        : EvictionPolicy.NOEVICTION);
                                return super.step(inputs);
                            }
                        });
    }

    @Test
    void aReplicaFindsNoKeyToEvict() {
        BrokenReplicas.checker("P8 available")
                .in(FullCachesTest::caches)
                .notices((self, settings, saved) -> {
                    settings.eviction().cover(_ -> false);
                    return Subject.real(self, settings, saved);
                });
    }
}
