package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.BrokenReplicas.Search;
import io.minidote.sim.options.Feature;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members that mishandle simultaneous requests to leave are noticed.
@Tag("slow")
class BrokenLeavesTest {

    private static Search search() {
        return checker("one member stays")
                .in(DrawnFeaturesTest.with(Feature.SIMULTANEOUS_COMMANDS));
    }

    @Test
    void theLastMemberLeavesToo() {
        search().from(3)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(BrokenLeavesTest::leavingLast)
                                                .toList();
                                    }
                                }));
    }

    private static Action leavingLast(Action action) {
        return action instanceof Action.Reply(var id, Response.Refused(var why))
                        && why.contains("is the last member")
                ? new Action.Reply(id, new Response.Left())
                : action;
    }

    @Test
    void leavingMembersWaitForEachOther() {
        search().from(1).notices(breaking(Deaf::new));
    }

    /// Accepts no updates of peers while it leaves.
    private static final class Deaf extends Broken {
        private final Set<CallId> leaves = new HashSet<>();

        Deaf(Subject real) {
            super(real);
        }

        @Override
        public List<Action> step(List<Input> inputs) {
            for (var input : inputs) {
                if (input instanceof Input.Leave(var id, _)) {
                    leaves.add(id);
                }
            }
            var actions = super.step(inputs.stream().filter(this::hears).toList());
            for (var action : actions) {
                if (action instanceof Action.Reply(var id, _)) {
                    leaves.remove(id);
                }
            }
            return actions;
        }

        private boolean hears(Input input) {
            return leaves.isEmpty()
                    || !(input instanceof Input.Received(var envelope)
                            && (envelope.message() instanceof PeerMessage.Updates
                                    || envelope.message() instanceof PeerMessage.Brief));
        }
    }
}
