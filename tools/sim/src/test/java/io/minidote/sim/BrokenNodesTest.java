package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.DrawnFeaturesTest.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.membership.RunHistory;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.options.Feature;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults that show only in some conditions of a node: its layout, memory, process and volume.
@Tag("slow")
class BrokenNodesTest {

    private static final Input NOTHING = new Input.Unwatch(-1);

    /// Records of tables are freed while views can still read them.
    @Test
    void aTableThatFreesOldVersionsTooEarlyIsNoticed() {
        var broken =
                breaking(real ->
                        new Broken(real) {
                            @Override
                            List<Action> actions(List<Action> actions) {
                                for (var action : actions) {
                                    if (action instanceof Action.Publish(var view)) {
                                        view.objects().tables().dropOldVersions();
                                    }
                                }
                                return actions;
                            }
                        });
        var result = Simulation.run(with(Feature.TABLES).apply(0), broken, Checkers.all());
        assertThat(result.report()).containsPattern("a record of version \\d+ was freed");
    }

    /// A restart with more memory would hide this fault.
    @Test
    void aReplicaThatNeverRecoversFromFullMemoryIsNoticed() {
        checker("P5 deliver")
                .withOnly(Feature.MEMORY_LIMIT_FOR_PEERS, Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private boolean wasFull;

                                    @Override
                                    Input input(Input input) {
                                        return wasFull && bringsData(input) ? NOTHING : input;
                                    }

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        wasFull |= actions.stream().anyMatch(it -> isFull(it));
                                        return actions;
                                    }
                                }));
    }

    private static boolean isFull(Action action) {
        return action instanceof Action.Note(var text) && text.contains("more than memory.max");
    }

    private static boolean bringsData(Input input) {
        return input instanceof Input.Received(var envelope)
                && (envelope.message() instanceof PeerMessage.Updates
                        || envelope.message() instanceof PeerMessage.Brief
                        || envelope.message() instanceof PeerMessage.State);
    }

    @Test
    void aReplicaThatServesAfterAFreezeWithoutCatchingUpIsNoticed() {
        checker("P15 failover")
                .withOnly(Feature.FREEZES, Feature.FAILOVER)
                .notices(replacing(Input.Stalled.class, new Input.Stalled(false)));
    }

    @Test
    void aReplicaThatTrustsARolledBackVolumeIsNoticed() {
        checker("P10 identity")
                .withOnly(Feature.IDENTITY_CHECKS, Feature.MANY_SESSIONS)
                .notices(replacing(Input.CheckIdentity.class, NOTHING));
    }

    /// The replica finds none of the runs that a member knows, as if it had dropped them.
    @Test
    void aReplicaThatDropsUnstableRunsIsNoticed() {
        checker("P10 identity")
                .in(with(Feature.IDENTITY_CHECKS))
                .notices(
                        changingRuns(known -> {
                            var others =
                                    RunHistory.read(known.runs()).runs().stream()
                                            .map(run -> new RunHistory.Run(~run.name(), run.from()))
                                            .toList();
                            return new PeerMessage.RunsKnown(
                                    known.of(), known.count(), new RunHistory(others).text());
                        }));
    }

    private static Subject.Maker changingRuns(UnaryOperator<PeerMessage.RunsKnown> change) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return input
                                        instanceof
                                        Input.Received(
                                                Envelope(
                                                        var from,
                                                        var cluster,
                                                        PeerMessage.RunsKnown known))
                                ? new Input.Received(
                                        new Envelope(from, cluster, change.apply(known)))
                                : input;
                    }
                });
    }

    private static Subject.Maker replacing(Class<? extends Input> kind, Input other) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return kind.isInstance(input) ? other : input;
                    }
                });
    }
}
