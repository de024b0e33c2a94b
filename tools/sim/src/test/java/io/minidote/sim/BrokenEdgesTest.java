package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportState;
import io.minidote.broadcast.Role;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.EdgeSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults in the duties of edges.
@Tag("slow")
class BrokenEdgesTest {

    /// Hubs stay as they are.
    private static Subject.Maker breakingEdges(UnaryOperator<Subject> how) {
        return (self, settings, saved) -> {
            var real = Subject.real(self, settings, saved);
            return settings.isEdge() ? how.apply(real) : real;
        };
    }

    private static Subject.Maker edgesJoinAs(Role role) {
        return (self, settings, saved) -> Subject.real(self, withRole(settings, role), saved);
    }

    private static Settings withRole(Settings settings, Role role) {
        return settings.isEdge()
                ? settings.with(new EdgeSettings(role, settings.edges().forgetAfter()))
                : settings;
    }

    @Test
    void edgeThatCountsAsAHubIsNoticed() {
        checker("hubs ignore edges").in(with(Feature.EDGES)).notices(edgesJoinAs(Role.HUB));
    }

    @Test
    void removalThatWaitsForAllEdgesIsNoticed() {
        checker("removals end")
                .in(with(Feature.EDGES))
                .from(1)
                .notices(edgesJoinAs(Role.edge("s")));
    }

    /// Its clock is hours behind at each such start.
    @Test
    void edgeThatStartsWithoutItsFloorIsNoticed() {
        checker("right time")
                .withOnly(Feature.EDGES, Feature.CRASHES, Feature.CUTS, Feature.MANY_SESSIONS)
                .notices(
                        breakingEdges(real ->
                                new Broken(real) {
                                    private Duration behind = Duration.ZERO;

                                    @Override
                                    public List<Action> step(List<Input> inputs) {
                                        if (inputs.stream()
                                                .anyMatch(Input.TimeFloorFound.class::isInstance)) {
                                            behind = Duration.ofHours(5);
                                        }
                                        return super.step(inputs);
                                    }

                                    @Override
                                    Input input(Input input) {
                                        return switch (input) {
                                            case Input.TimeFloorFound _ -> new Input.Capture();
                                            case Input.Tick(var now, var clock) ->
                                                    new Input.Tick(now, clock.minus(behind));
                                            default -> input;
                                        };
                                    }
                                }));
    }

    /// That is the rule of a hub after a power loss with `log.sync = everysec`.
    @Test
    void edgeThatRestartsAsANewReplicaIsNoticed() {
        checker("P8 available")
                .in(with(Feature.EDGES, Feature.CRASHES))
                .from(4)
                .notices(
                        breakingEdges(real ->
                                new Broken(real) {
                                    private boolean hasStarted;

                                    @Override
                                    Input input(Input input) {
                                        hasStarted |= input instanceof Input.TimeFloorFound;
                                        return input;
                                    }

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return hasStarted
                                                ? List.of(new Action.Renew("it has restarted"))
                                                : actions;
                                    }
                                }));
    }

    @Test
    void edgeThatSendsBeforeItsSyncIsNoticed() {
        checker("one dot, one payload")
                .in(with(Feature.EDGES))
                .notices(
                        edgesSendBeforeTheSync(frame ->
                                new PeerMessage.Updates(
                                        frame.first().replica(), List.of(frame), false)));
    }

    @Test
    void edgeThatReportsBeforeItsSyncIsNoticed() {
        checker("one dot, one payload")
                .in(with(Feature.EDGES))
                .notices(edgesSendBeforeTheSync(BrokenEdgesTest::reportOf));
    }

    private static PeerMessage reportOf(Frame frame) {
        var clock = VectorClock.EMPTY.with(frame.first().replica(), frame.last());
        var state = new ReportState(clock, VectorClock.EMPTY, new TreeSet<>(), Optional.empty());
        return new PeerMessage.Report(
                1,
                0,
                0,
                HybridTime.ZERO,
                Optional.empty(),
                Optional.empty(),
                state.changesSince(ReportState.EMPTY));
    }

    private static Subject.Maker edgesSendBeforeTheSync(Function<Frame, PeerMessage> message) {
        return (self, settings, saved) ->
                new Broken(Subject.real(self, settings, saved)) {
                    @Override
                    List<Action> actions(List<Action> actions) {
                        var all = new ArrayList<>(actions);
                        for (var action : actions) {
                            if (settings.isEdge()
                                    && action instanceof Action.Append(var frame)
                                    && frame.first().replica().equals(self)) {
                                var early = new Envelope(self, 0, message.apply(frame));
                                all.add(new Action.Send("a", early));
                            }
                        }
                        return all;
                    }
                };
    }
}
