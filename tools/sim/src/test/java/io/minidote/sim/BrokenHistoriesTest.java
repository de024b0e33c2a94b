package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.membership.Release;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.BrokenReplicas.Search;
import io.minidote.sim.Forks.Script;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.options.SimulationOptions;
import java.util.HashMap;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each rule against false histories is left out once.
@Tag("slow")
class BrokenHistoriesTest {

    private static final int STEPS = 1_000;

    private static SimulationOptions run(Script script, long number) {
        var seed =
                Setup.FORKS_FROM
                        + number * Script.values().length
                        + List.of(Script.values()).indexOf(script);
        return new SimulationOptions(seed, 3, STEPS);
    }

    private static Search in(Script script) {
        return checker("no false history").within(20).in(number -> run(script, number));
    }

    private static Subject.Maker receiving(UnaryOperator<PeerMessage> change) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return input
                                        instanceof
                                        Input.Received(Envelope(var from, var cluster, var message))
                                ? new Input.Received(
                                        new Envelope(from, cluster, change.apply(message)))
                                : input;
                    }
                });
    }

    private static PeerMessage withoutLastRuns(PeerMessage message) {
        return message instanceof PeerMessage.LastRuns ? new PeerMessage.Echo(0) : message;
    }

    @ParameterizedTest
    @EnumSource
    void theRealReplicaHolds(Script script) {
        var result = Simulation.run(run(script, 0));
        assertThat(result.failure()).as(result.report()).isEmpty();
    }

    /// That release takes any transaction whose dependencies it has.
    @Test
    void aReplicaThatAcceptsUpdatesWithoutItsStableEventsIsNoticed() {
        in(Script.ADMITS)
                .from(7)
                .notices((self, settings, saved) ->
                        Subject.real(self, settings.with(Release.LEVEL_SEVEN), saved));
    }

    @Test
    void aReplicaThatComparesNoRunsIsNoticed() {
        in(Script.NEIGHBOUR)
                .notices(
                        receiving(message ->
                                switch (message) {
                                    case PeerMessage.Updates(
                                                    var origin,
                                                    var frames,
                                                    var end,
                                                    var isForwarded,
                                                    _) ->
                                            new PeerMessage.Updates(
                                                    origin, frames, end, isForwarded);
                                    case PeerMessage.Brief(var origin, var frames, _) ->
                                            new PeerMessage.Brief(origin, frames);
                                    default -> withoutLastRuns(message);
                                }));
    }

    /// A comparison arrives only after its sender has long stood still. The conflict may need it
    /// for its end: no batch answers a request that begins inside a transaction.
    @Test
    void theRunsOfBatchesSufficeToKeepReusedDotsOut() {
        var repeats = new HashMap<PeerMessage, Integer>();
        var result =
                Simulation.run(
                        run(Script.NEIGHBOUR, 0),
                        receiving(message ->
                                message instanceof PeerMessage.LastRuns
                                                && repeats.merge(message, 1, Integer::sum) < 100
                                        ? withoutLastRuns(message)
                                        : message),
                        Checkers.all().stream().filter(Checker::judgesForks).toList());
        assertThat(result.failure()).as(result.report()).isEmpty();
    }

    @Test
    void anEdgeThatNeverYieldsIsNoticed() {
        in(Script.NEIGHBOUR)
                .notices(
                        receiving(message ->
                                message instanceof PeerMessage.Diverged
                                        ? new PeerMessage.Echo(0)
                                        : message));
    }
}
