package io.minidote.cli.demo;

import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

/// A client without a clock leaves a node that stops, and returns as soon as it serves again.
final class RestartsGoUnnoticed implements Finding {
    private static final int HOME = 2;
    private static final int WRITES = 200;
    private static final String KEY = "moves";

    /// The number of acknowledged increments.
    private long count;

    @Override
    public String claim() {
        return "a client without a clock changes nodes at a restart and misses none of its writes";
    }

    @Override
    public String show(Stage stage) throws Exception {
        try (var connection = stage.connect(HOME)) {
            increment(connection);
            Together.run(
                    List.<Callable<Boolean>>of(
                            () -> moveWhenClosed(stage, connection),
                            () -> {
                                stage.node(HOME).stop(Stage.PATIENCE);
                                return true;
                            }));
        }
        var start = Stage.awaitFirstReply(stage.cluster().restart(HOME), KEY, Long.toString(count));
        return "%,d increments at %s and %s counted once each; %s refused %d reads until it had them all"
                .formatted(
                        count, stage.name(HOME), stage.name(0), stage.name(HOME), start.refusals());
    }

    /// Repeats the unanswered increment at another node, as a library would.
    private boolean moveWhenClosed(Stage stage, RespConnection connection) throws IOException {
        try {
            while (true) { // the node is killed if it does not stop in time
                increment(connection);
            }
        } catch (IOException _) {
            try (var other = stage.connect(0)) {
                increment(other);
            }
            return true;
        }
    }

    private void increment(RespConnection connection) throws IOException {
        for (var i = 0; i < WRITES; i++) {
            var reply = Stage.ok(connection.call("INCR", KEY)).number();
            DoesNotHold.unlessEqual("the counter", ++count, reply);
        }
    }
}
