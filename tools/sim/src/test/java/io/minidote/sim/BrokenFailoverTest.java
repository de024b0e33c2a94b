package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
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

    private static void isNoticed(UnaryOperator<Input> fault) {
        checker("P15 failover")
                .in(BrokenFailoverTest::withMovingClients)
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
        isNoticed(input ->
                input instanceof Input.Drain drain ? new Input.Inspect(drain.id()) : input);
    }

    @Test
    void aNodeServesWithoutCatchingUp() {
        isNoticed(input ->
                input instanceof Input.CatchUp(var settings)
                        ? new Input.CatchUp(
                                new FailoverSettings(Duration.ZERO, settings.barrier(), false))
                        : input);
    }

    @Test
    void aBarrierAsksNoMember() {
        isNoticed(input ->
                input instanceof Input.Barrier(var id)
                        ? new Input.Await(id, VectorClock.EMPTY, Instant.MAX)
                        : input);
    }

    private static SimulationOptions withRestarts(long index) {
        return new SimulationOptions(Setup.RESTARTS_FROM + index, index % 3 == 2 ? 3 : 2, 3_000);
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
        checker("P15 failover")
                .in(BrokenFailoverTest::withRestarts)
                .from(9)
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
