package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BrokenUplinksTest {

    /// A replica that misses the report of a connection greets in each round.
    @Test
    void aReplicaThatKeepsTheFastPace() {
        checker("quiet when idle")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_EDGES))
                .within(5)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.Connected(var peer)
                                                ? new Input.Arriving(peer)
                                                : input;
                                    }
                                }));
    }

    @Test
    void anEdgeThatKeepsItsUpdates() {
        checker("P5 deliver")
                .in(with(Feature.EDGES))
                .within(5)
                .notices((self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            @Override
                            List<Action> actions(List<Action> actions) {
                                return actions.stream()
                                        .filter(it -> !settings.isEdge() || !hasData(it))
                                        .toList();
                            }
                        });
    }

    private static boolean hasData(Action action) {
        return action instanceof Action.Send(_, Envelope(_, _, var message))
                && (message instanceof PeerMessage.Updates
                        || message instanceof PeerMessage.Brief
                        || message instanceof PeerMessage.State);
    }
}
