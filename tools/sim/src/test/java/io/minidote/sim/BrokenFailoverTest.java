package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.replica.StepLimit;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.state.SavedState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each wait for clients without a clock is cut short.
@Tag("slow")
class BrokenFailoverTest {
    /// The seeds that have such clients, in their order.
    private static SimulationOptions withMovingClients(long index) {
        return SimulationOptions.of(
                LongStream.iterate(SimulationOptions.DRAWN_FROM, seed -> seed + 1)
                        .filter(Feature.FAILOVER::isDrawnBy)
                        .skip(index)
                        .findFirst()
                        .orElseThrow());
    }

    private static void isNoticed(int first, UnaryOperator<Input> fault) {
        checker("P15 failover")
                .in(BrokenFailoverTest::withMovingClients)
                .from(first)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return fault.apply(input);
                                    }
                                }));
    }

    @Test
    void aNodeStopsWithoutHandingOver() {
        isNoticed(
                3,
                input ->
                        input instanceof Input.Drain drain ? new Input.Inspect(drain.id()) : input);
    }

    @Test
    void aNodeServesWithoutCatchingUp() {
        isNoticed(
                73,
                input ->
                        input instanceof Input.CatchUp(var settings)
                                ? new Input.CatchUp(
                                        new FailoverSettings(
                                                Duration.ZERO, settings.barrier(), false))
                                : input);
    }

    @Test
    void aBarrierAsksNoMember() {
        isNoticed(
                11,
                input ->
                        input instanceof Input.Barrier(var id)
                                ? new Input.Await(id, VectorClock.EMPTY, Instant.MAX)
                                : input);
    }

    @Test
    void aMergeInPlaceCutsItsDrainShort() {
        checker("P15 failover")
                .withOnly(
                        Feature.FAILOVER,
                        Feature.MERGES_IN_PLACE,
                        Feature.CUTS,
                        Feature.MANY_SESSIONS)
                .from(9)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.ClientsHeld
                                                ? new Input.ClientsHeld(Instant.MIN)
                                                : input;
                                    }
                                }));
    }

    private static SimulationOptions withRestarts(long index) {
        return new SimulationOptions(Setup.RESTARTS_FROM + index, index % 3 == 2 ? 3 : 2, 3_000);
    }

    private static SimulationOptions withBusyWriter(long index) {
        return new SimulationOptions(Setup.BUSY_RESTARTS_FROM + index, 3, 5_000);
    }

    /// The id of a drain that the line takes for a request like any other.
    private record Disguised(Input.Drain drain) implements CallId {}

    @Test
    void aDrainPassesAcceptedRequests() {
        checker("P15 failover")
                .in(BrokenFailoverTest::withBusyWriter)
                .from(1)
                .notices(
                        new Subject.Maker() {
                            @Override
                            public Input.Request queued(Input.Request request) {
                                return request instanceof Input.Drain drain
                                        ? new Input.Inspect(new Disguised(drain))
                                        : request;
                            }

                            @Override
                            public Subject make(
                                    ReplicaId self, Settings settings, SavedState saved) {
                                return undisguising(Subject.real(self, settings, saved));
                            }
                        });
    }

    private static Subject undisguising(Subject real) {
        return new Broken(real) {
            @Override
            Input input(Input input) {
                return input instanceof Input.Inspect(Disguised(var drain)) ? drain : input;
            }

            @Override
            public List<Action> step(List<Input> inputs, StepLimit limit) {
                return real.step(inputs.stream().map(this::input).toList(), limit);
            }
        };
    }

    @Test
    void noWaitExpiresAtRealReplicas() {
        for (var index = 0; index < 4; index++) {
            var result = Simulation.run(withRestarts(index));
            assertThat(result.failure()).as(result::report).isEmpty();
        }
    }

    @Test
    void aMemberThatKnowsNoStartOfAnotherStaysSilent() {
        checker("no wait expires")
                .in(BrokenFailoverTest::withRestarts)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .filter(it -> !reportsNoRuns(it))
                                                .toList();
                                    }
                                }));
    }

    private static boolean reportsNoRuns(Action action) {
        return action instanceof Action.Send(_, var envelope)
                && envelope.message() instanceof PeerMessage.RunsKnown known
                && known.runs().length() == 0;
    }
}
