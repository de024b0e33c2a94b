package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.publishing;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Again;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.workload.Mark;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The identity of a replica, its leave and its return, broken on purpose: the checker of the
/// promise notices.
@Tag("slow")
class BrokenMembersTest {

    @Test
    void aForgottenReplicaDoesNotListen() {
        checker("P5 deliver")
                .withOnly(Feature.FORGETTING)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.Received(var envelope)
                                                        && envelope.message()
                                                                instanceof
                                                                PeerMessage.YouAreForgotten
                                                ? new Input.FoundCluster()
                                                : input;
                                    }
                                }));
    }

    @Test
    void whatAForgottenReplicaDidIsDoneAgainTwice() {
        checker("P7 once")
                .from(7)
                .notices(
                        breaking(real ->
                                new Broken(forgettingC(real)) {
                                    @Override
                                    public List<Action> step(List<Input> inputs) {
                                        var doubled = new ArrayList<Input>();
                                        for (var input : inputs) {
                                            doubled.add(input);
                                            if (input instanceof Input.Reissue request) {
                                                request.updates().stream()
                                                        .filter(unsent -> isMarked(unsent.update()))
                                                        .map(unsent ->
                                                                changed(
                                                                        unsent,
                                                                        later(unsent.update())))
                                                        .forEach(twin ->
                                                                doubled.add(
                                                                        new Input.Reissue(
                                                                                Again.AGAIN,
                                                                                List.of(twin),
                                                                                request.dots(),
                                                                                request.keys(),
                                                                                request.runs())));
                                            }
                                        }
                                        return super.step(doubled).stream()
                                                .filter(action ->
                                                        !(action instanceof Action.Reply(var to, _)
                                                                && to == Again.AGAIN))
                                                .toList();
                                    }
                                }));
    }

    @Test
    void aTransactionOfAForgottenReplicaIsReissuedInPart() {
        checker("whole or listed")
                .from(6)
                .within(15)
                .notices(
                        breaking(real ->
                                new Broken(forgettingC(real)) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .filter(action ->
                                                        !(action instanceof Action.Reply(var to, _)
                                                                && to == Again.AGAIN))
                                                .toList();
                                    }

                                    @Override
                                    Input input(Input input) {
                                        if (input
                                                instanceof
                                                Input.Reissue(
                                                        var id,
                                                        var updates,
                                                        var dots,
                                                        var keys,
                                                        var runs)) {
                                            var parts =
                                                    updates.stream()
                                                            .map(BrokenMembersTest::withoutMark)
                                                            .toList();
                                            return new Input.Reissue(id, parts, dots, keys, runs);
                                        }
                                        return input;
                                    }
                                }));
    }

    /// Ignores the first member c and forgets it, so that it has updates to reissue.
    private static Subject forgettingC(Subject real) {
        return new Broken(real) {
            private View own = View.EMPTY;

            @Override
            List<Action> actions(List<Action> actions) {
                return publishing(
                        actions,
                        view -> {
                            own = view;
                            return view;
                        });
            }

            @Override
            Input input(Input input) {
                return input instanceof Input.Received(Envelope(var from, _, _))
                                && from.name().equals("c")
                                && own.membership().retired().isEmpty()
                                && own.membership().remains(from)
                                && own.clock().get(from) > 0
                        ? new Input.Forget(Again.AGAIN, from.toString(), false)
                        : input;
            }
        };
    }

    private static UnsentUpdate changed(UnsentUpdate unsent, Tagged<Transaction> update) {
        return new UnsentUpdate(update, unsent.archived(), unsent.since());
    }

    private static UnsentUpdate withoutMark(UnsentUpdate unsent) {
        var update = unsent.update();
        var part = update.payload().only(effect -> !effect.key().equals(Mark.counter()));
        return unsent.isOpen() && isMarked(update) ? changed(unsent, update.with(part)) : unsent;
    }

    /// The second name of an update would hide the next update, so only marked ones get one.
    private static boolean isMarked(Tagged<Transaction> update) {
        return update.payload().effects().stream()
                .anyMatch(effect -> effect.key().equals(Mark.counter()));
    }

    /// The same changes under an unused name, and without their request id.
    private static Tagged<Transaction> later(Tagged<Transaction> update) {
        var first = update.first().plus(update.dots());
        return new Tagged<>(
                first,
                update.dots(),
                update.after().with(first.replica(), first.counter() - 1),
                update.seen(),
                update.time(),
                new Transaction.Changes(update.payload().effects()));
    }

    @Test
    void whatAForgottenReplicaDidIsSaidToBeDoneAgainAndIsNot() {
        checker("P10 identity")
                .withOnly(Feature.FORGETTING, Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    public List<Action> step(List<Input> inputs) {
                                        var answers = new ArrayList<Action>();
                                        var others = new ArrayList<Input>();
                                        for (var input : inputs) {
                                            if (input
                                                    instanceof
                                                    Input.Reissue(var id, var updates, _, _, _)) {
                                                answers.add(
                                                        new Action.Reply(
                                                                id,
                                                                new Response.Updated(
                                                                        VectorClock.EMPTY,
                                                                        new ReissueResult(
                                                                                updates.size(),
                                                                                List.of()))));
                                            } else {
                                                others.add(input);
                                            }
                                        }
                                        answers.addAll(super.step(others));
                                        return answers;
                                    }
                                }));
    }

    /// It is rare that no other node has an update at that moment, so most messages with updates
    /// are lost here. A real leave would wait for them.
    @Test
    void aLeavingMemberDoesNotWaitUntilOthersHaveItsUpdates() {
        checker("P10 identity")
                .in(seed -> new SimulationOptions(seed, 5, 5_000))
                .from(17)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private int sent;

                                    private boolean isLost(Action action) {
                                        return action instanceof Action.Send(_, var envelope)
                                                && (envelope.message()
                                                                instanceof PeerMessage.Updates
                                                        || envelope.message()
                                                                instanceof PeerMessage.Brief)
                                                && ++sent % 4 != 0;
                                    }

                                    @Override
                                    public List<Action> step(List<Input> inputs) {
                                        var answers = new ArrayList<>(super.step(inputs));
                                        answers.removeIf(this::isLost);
                                        for (var input : inputs) {
                                            if (input instanceof Input.Leave(var id, _)) {
                                                answers.add(
                                                        new Action.Reply(id, new Response.Left()));
                                            }
                                        }
                                        return answers;
                                    }
                                }));
    }

    @Test
    void aWipedNodeKeepsItsIdentity() {
        checker("P10 identity")
                .from(7)
                .notices(
                        new Subject.Maker() {
                            @Override
                            public Subject make(
                                    ReplicaId self, Settings settings, SavedState saved) {
                                return Subject.real(self, settings, saved);
                            }

                            @Override
                            public ReplicaId identity(String name, long random) {
                                return new ReplicaId(name, 1);
                            }
                        });
    }
}
