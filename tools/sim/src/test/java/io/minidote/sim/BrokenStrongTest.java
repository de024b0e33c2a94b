package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.workload.Decision;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.strong.GroupEntry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Strong keys without one of their rules, over the [LateLog].
@Tag("slow")
class BrokenStrongTest {
    private static final BrokenReplicas.Search SEARCH =
            BrokenReplicas.checker("P14 linearizable")
                    .in(seed -> new SimulationOptions(Setup.STRONG_FROM + 2 * seed + 1, 3, 3_000));

    @Test
    void anAdditionRemovesTheContentThatHasExpiredAtItsReplica() {
        BrokenReplicas.checker("only the group ends lives")
                .in(SEARCH.options())
                .withOnly(Feature.STRONG_KEYS, Feature.CUTS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input
                                                        instanceof
                                                        Input.Update(
                                                                var id,
                                                                var clock,
                                                                var end,
                                                                var intent)
                                                ? new Input.Update(
                                                        id, clock, end, removingExpired(intent))
                                                : input;
                                    }
                                }));
    }

    private static Intent removingExpired(Intent intent) {
        return intent.instead(writing -> {
            intent.facts()
                    .firstKey()
                    .filter(key -> writing.conditions().strong().covers(key.bucket(), key.key()))
                    .ifPresent(((TransactionBuilder) writing)::endLife);
            return intent.on(writing);
        });
    }

    @Test
    void everyCommittedEntryCounts() {
        SEARCH.withOnly(Feature.STRONG_KEYS)
                .notices(
                        new Subject.Maker() {
                            @Override
                            public Subject make(
                                    ReplicaId self, Settings settings, SavedState saved) {
                                return Subject.real(self, settings, saved);
                            }

                            @Override
                            public long fence(long last, Bytes entry) {
                                return GroupEntry.fence(new ByteReader(entry).readVarint(), entry);
                            }
                        });
    }

    @Test
    void lockIsRefusedWithoutAnEntry() {
        SEARCH.withOnly(Feature.STRONG_KEYS, Feature.CUTS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private View view = View.EMPTY;

                                    @Override
                                    Input input(Input input) {
                                        if (input
                                                        instanceof
                                                        Input.Strong(
                                                                var id,
                                                                var atLeast,
                                                                var deadline,
                                                                var commands)
                                                && commands.getFirst()
                                                        .text()
                                                        .startsWith("ACQUIRE")) {
                                            var trial =
                                                    new InteractiveTransaction(
                                                            new ReplicaId("trial", 0),
                                                            view,
                                                            view.time(),
                                                            _ -> true);
                                            var outcome =
                                                    Decision.read(commands.getFirst())
                                                            .intent(_ -> "0")
                                                            .on(trial);
                                            return trial.isEmpty()
                                                    ? new Input.Update(
                                                            id, atLeast, deadline, _ -> outcome)
                                                    : input;
                                        }
                                        return input;
                                    }

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return BrokenReplicas.publishing(
                                                actions, newest -> view = newest);
                                    }
                                }));
    }

    @Test
    void commandWithoutResultIsSaidNotToHaveHappened() {
        SEARCH.from(8)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.StrongTimeout
                                                ? new Input.StrongTimeout(Duration.ofMillis(30))
                                                : input;
                                    }

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(action ->
                                                        action
                                                                                instanceof
                                                                                Action.Reply(
                                                                                        var to,
                                                                                        Response
                                                                                                .UpdatedEach(
                                                                                                _,
                                                                                                var
                                                                                                        results))
                                                                        && results.getFirst()
                                                                                instanceof
                                                                                Response.Unknown(
                                                                                        var why)
                                                                ? new Action.Reply(
                                                                        to,
                                                                        new Response.NoQuorum(why))
                                                                : action)
                                                .toList();
                                    }
                                }));
    }
}
