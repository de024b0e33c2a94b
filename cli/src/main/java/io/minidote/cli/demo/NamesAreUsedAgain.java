package io.minidote.cli.demo;

import io.minidote.local.Folders;
import java.io.IOException;
import java.util.List;

/// A node starts under a used name with an empty disk. The updates of the earlier replica remain,
/// none of the new one is mistaken for them, and at the end the earlier replica is forgotten.
///
/// Both replicas begin with the same updates. If the second one reused the dots of the first, its
/// updates would be treated as repetitions and be lost.
final class NamesAreUsedAgain implements Finding {

    private static final int VICTIM = 1;
    private static final int TIMES = 100;

    private static final String[] COUNT = {"MINIDOTE.READ", "names", "counter_pn", "count"};
    private static final String[] SET = {"MINIDOTE.READ", "names", "set_aw", "who"};

    @Override
    public String claim() {
        return "a name is used again on an empty disk: old updates stay, the old replica is forgotten";
    }

    @Override
    public String show(Stage stage) throws Exception {
        count(stage, "the old one");
        stage.awaitEqualClocks();
        var old = stage.replica(VICTIM);
        stage.node(VICTIM).kill();
        Folders.delete(stage.node(VICTIM).place().data());
        stage.cluster().restart(VICTIM).awaitServing(Stage.PATIENCE);
        var fresh = stage.replica(VICTIM);
        DoesNotHold.unless(
                !fresh.equals(old), "%s is still the replica %s", stage.name(VICTIM), old);
        count(stage, "the new one");
        stage.awaitEqualClocks();
        demand(stage);

        for (var i = 0; i < stage.size(); i++) {
            var index = i;
            Stage.await(
                    "%s has forgotten %s".formatted(stage.name(i), old),
                    () -> stage.hasForgotten(index, old));
        }
        stage.awaitEqualClocks();
        demand(stage);
        stage.demandEqualDigests();
        return "%s follows %s; the %d updates of each count".formatted(fresh, old, TIMES);
    }

    private static void count(Stage stage, String who) throws IOException {
        try (var connection = stage.connect(VICTIM)) {
            Stage.count(connection, "names", TIMES);
            Stage.ok(connection.call("MINIDOTE.UPDATE", "names", "set_aw", "who", "add", who));
        }
    }

    private static void demand(Stage stage) throws IOException {
        stage.demandEverywhere("the counter", Stage.value(2 * TIMES), COUNT);
        stage.demandEverywhere("the set", Stage.value(List.of("the new one", "the old one")), SET);
    }
}
