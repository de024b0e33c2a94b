package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.publishing;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.state.View;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults that show only if members visit a hub in turns.
@Tag("slow")
class BrokenVisitsTest {

    private static SimulationOptions calmVisits(long number) {
        return LongStream.iterate(0, next -> next + 1)
                .mapToObj(with(Feature.YEARS))
                .filter(options -> Years.hasCalmVisits(Setup.of(options)))
                .skip(number)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aCutBelowTheEventsOfAMemberIsNoticed() {
        checker("removals end")
                .in(BrokenVisitsTest::calmVisits)
                .from(1)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(actions, BrokenVisitsTest::withLowerCuts);
                                    }
                                }));
    }

    private static View withLowerCuts(View view) {
        var membership = view.membership();
        for (var each : view.membership().retired().entrySet()) {
            var retirement = each.getValue();
            membership = membership.retired(each.getKey(), retirement.at() - 1, retirement.by());
        }
        return new View(
                view.clock(),
                view.stable(),
                view.time(),
                view.objects(),
                membership,
                view.answers());
    }

    @Test
    void aReplicaThatStartsWithoutItsReportsIsNoticed() {
        checker("stability advances")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_VISITS))
                .within(10)
                .notices(ignoring(Input.ReportsFound.class::isInstance));
    }

    @Test
    void aVisitorThatIgnoresRelayedReportsIsNoticed() {
        checker("stability advances")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_VISITS))
                .within(10)
                .from(1)
                .notices(
                        ignoring(input ->
                                input instanceof Input.Received(var envelope)
                                        && envelope.message() instanceof PeerMessage.Relayed));
    }

    private static Subject.Maker ignoring(Predicate<Input> isIgnored) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return isIgnored.test(input) ? new Input.Unwatch(-1) : input;
                    }
                });
    }
}
