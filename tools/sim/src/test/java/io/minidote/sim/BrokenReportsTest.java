package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage.Delivered;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas that put too much into a report, or read too much into it. That rarely changes a value,
/// and a checker notices it without that.
@Tag("slow")
class BrokenReportsTest {

    @Test
    void aFloorIgnoresOpenTransactions() {
        checker("reports stay true")
                .withOnly(Feature.MANY_SESSIONS)
                .within(10)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(BrokenReportsTest::withoutFloor)
                                                .toList();
                                    }
                                }));
    }

    private static Action withoutFloor(Action action) {
        if (action
                instanceof Action.Send(var peer, Envelope(var from, var cluster, Delivered it))) {
            var report = new Delivered(it.clock(), it.clock(), it.stable(), it.time(), it.hears());
            return new Action.Send(peer, new Envelope(from, cluster, report));
        }
        return action;
    }

    @Test
    void aLeaderTakesItsOwnUpdatesForReported() {
        checker("entries can be delivered")
                .withOnly(Feature.STRONG_KEYS, Feature.MANY_SESSIONS)
                .within(10)
                .notices(
                        reading((it, own) ->
                                new Delivered(
                                        it.clock().join(own),
                                        it.floor(),
                                        it.stable(),
                                        it.time(),
                                        it.hears())));
    }

    @Test
    void expiredContentGoesBeforeAllMembersHaveReachedItsEnd() {
        checker("right values")
                .withOnly(Feature.EXPIRY, Feature.CUTS)
                .within(10)
                .notices(
                        reading((it, _) ->
                                new Delivered(
                                        it.clock(),
                                        it.floor(),
                                        it.stable(),
                                        HybridTime.at(it.time().instant().plusSeconds(3)),
                                        it.hears())));
    }

    /// @param change gets each received report, and the clock of the receiver's view
    private static Subject.Maker reading(BiFunction<Delivered, VectorClock, Delivered> change) {
        return breaking(real ->
                new Broken(real) {
                    private VectorClock own = VectorClock.EMPTY;

                    @Override
                    Input input(Input input) {
                        return input
                                        instanceof
                                        Input.Received(
                                                Envelope(var from, var cluster, Delivered report))
                                ? new Input.Received(
                                        new Envelope(from, cluster, change.apply(report, own)))
                                : input;
                    }

                    @Override
                    List<Action> actions(List<Action> actions) {
                        for (var action : actions) {
                            if (action instanceof Action.Publish(var view)) {
                                own = view.clock();
                            }
                        }
                        return actions;
                    }
                });
    }
}
