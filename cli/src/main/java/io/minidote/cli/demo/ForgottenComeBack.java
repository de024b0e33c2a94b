package io.minidote.cli.demo;

import io.minidote.client.Reply;
import java.io.IOException;

/// A dead member is forgotten, so that the others no longer wait for it. Then it returns after all,
/// and brings back the updates that only it had.
final class ForgottenComeBack implements Finding {

    private static final int TIMES = 100;

    private static final String[] COUNT = {"MINIDOTE.READ", "gone", "counter_pn", "count"};

    @Override
    public String claim() {
        return "a dead member is forgotten, so nothing waits for it; it returns with the updates that only it had";
    }

    @Override
    public String show(Stage stage) throws Exception {
        var gone = stage.size() - 1;
        var old = stage.replica(gone);
        stage.awaitEqualClocks();
        stage.cutOff(gone);
        count(stage, gone); // no other replica receives these
        stage.node(gone).kill();
        count(stage, 0);
        var without = stage.others(gone);
        for (var i : without) {
            Stage.await(
                    "%s says that it waits for %s".formatted(stage.name(i), old),
                    () -> stage.info(i, "stability_waits_for").contains(old));
        }

        var refusals = forget(stage, gone);
        for (var i : without) {
            Stage.await(
                    "everything is stable at " + stage.name(i),
                    () -> stage.info(i, "unstable_updates").equals("0"));
            Stage.await(
                    "%s has forgotten %s".formatted(stage.name(i), old),
                    () -> stage.hasForgotten(i, old));
            stage.demandAt(i, "the counter, without the lost updates,", Stage.value(TIMES), COUNT);
        }

        stage.cluster().restart(gone).awaitServing(Stage.PATIENCE);
        Stage.await(
                "the updates that only %s had are visible".formatted(old),
                () -> {
                    try (var connection = stage.connect(0)) {
                        return connection.call(COUNT).equals(Stage.value(2 * TIMES));
                    }
                });
        var fresh = stage.replica(gone);
        DoesNotHold.unless(!fresh.equals(old), "%s is still the replica %s", stage.name(gone), old);
        stage.awaitEqualClocks();
        stage.demandEverywhere(
                "the counter, with the recovered updates,", Stage.value(2 * TIMES), COUNT);
        stage.demandEqualDigests();
        return "%s was forgotten once it was unreachable (%,d refusals before), returned as %s, and its %d updates count after all"
                .formatted(old, refusals, fresh, TIMES);
    }

    /// Repeats the request until it is granted. It is refused while the others can still reach the
    /// member.
    private static int forget(Stage stage, int gone) throws Exception {
        var refusals = new int[1];
        try (var connection = stage.connect(0)) {
            Stage.await(
                    "%s may be forgotten".formatted(stage.name(gone)),
                    () -> {
                        var reply = connection.call("MINIDOTE.ADMIN", "forget", stage.name(gone));
                        refusals[0] += reply instanceof Reply.Failure ? 1 : 0;
                        return reply instanceof Reply.Text;
                    });
        }
        return refusals[0];
    }

    private static void count(Stage stage, int index) throws IOException {
        try (var connection = stage.connect(index)) {
            Stage.count(connection, "gone", TIMES);
        }
    }
}
