package io.minidote.cli.demo;

import io.minidote.clock.CausalOrder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/// One replica is cut off, and both sides continue to write. After the repair, everything arrives,
/// and clocks and states are equal.
///
/// @param updates the number of updates on each side during the cut
record CutsHeal(int updates) implements Finding {

    private static final int AHEAD = 500;

    /// The number of sets over which the elements are distributed.
    private static final int SETS = 64;

    private static final String[] TOTAL = {"MINIDOTE.READ", "cuts", "counter_pn", "total"};

    @Override
    public String claim() {
        return "both sides of a cut accept writes, and all arrive when the cut heals";
    }

    @Override
    public String show(Stage stage) throws Exception {
        var cutOff = stage.size() - 1;
        stage.cutOff(cutOff);
        var began = Instant.now();
        Together.run(
                List.<Callable<Boolean>>of(
                        () -> write(stage, 0, "majority"), () -> write(stage, cutOff, "cut")));
        var writing = Duration.between(began, Instant.now());
        DoesNotHold.unlessEqual(
                "the order of the clocks on both sides of the cut",
                CausalOrder.CONCURRENT,
                stage.clock(0).compare(stage.clock(cutOff)));
        stage.demandAt(cutOff, "the counter, while cut off,", Stage.value(updates), TOTAL);

        var healed = Instant.now();
        stage.heal(cutOff);
        stage.awaitEqualClocks();
        var healing = Duration.between(healed, Instant.now());

        stage.demandEverywhere("the counter", Stage.value(2L * updates), TOTAL);
        for (var i = 0; i < stage.size(); i++) {
            DoesNotHold.unlessEqual(
                    "the number of elements in all sets at " + stage.name(i),
                    2L * updates,
                    elements(stage, i));
        }
        var buckets = stage.demandEqualDigests();
        return "%,d updates on each side in %s, healed in %s; clocks and the digests of %d buckets are equal"
                .formatted(updates, Times.of(writing), Times.of(healing), buckets);
    }

    private boolean write(Stage stage, int index, String side) throws IOException {
        try (var connection = stage.connect(index)) {
            for (var i = 0; i < updates + AHEAD; i++) {
                if (i < updates) {
                    // Two objects in one transaction, which counts as one update.
                    connection.send("MULTI");
                    connection.send(
                            "MINIDOTE.UPDATE", "cuts", "counter_pn", "total", "increment", "1");
                    connection.send(
                            "MINIDOTE.UPDATE",
                            "cuts",
                            "set_aw",
                            "elements:" + i % SETS,
                            "add",
                            side + ":" + i);
                    connection.send("EXEC");
                    if (i % AHEAD == AHEAD - 1 || i == updates - 1) {
                        connection.flush();
                    }
                }
                if (i >= AHEAD) {
                    Stage.receiveTransaction(connection, 2);
                }
            }
        }
        return true;
    }

    private static long elements(Stage stage, int index) throws IOException {
        var elements = 0L;
        try (var connection = stage.connect(index)) {
            for (var i = 0; i < SETS; i++) {
                elements +=
                        connection
                                .call("MINIDOTE.READ", "cuts", "set_aw", "elements:" + i)
                                .many()
                                .getFirst()
                                .many()
                                .size();
            }
        }
        return elements;
    }
}
