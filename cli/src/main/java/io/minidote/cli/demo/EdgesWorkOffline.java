package io.minidote.cli.demo;

import io.minidote.client.Reply;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// An edge joins, loses its link, and sells while it is offline. A hub grants a lock meanwhile, and
/// has all sales after the edge's return.
final class EdgesWorkOffline implements Finding {

    private static final int SALES = 100;

    @Override
    public String claim() {
        return "an edge sells while it is offline, no hub waits for it, and its sales arrive later";
    }

    @Override
    public String show(Stage stage) throws Exception {
        var edge = stage.size();
        stage.call(0, "SET", "stock", "1000");
        Stage.awaitFirstReply(stage.startEdge("shop"), "stock", "1000");
        stage.cutOff(edge);
        Stage.await("the edge is offline", () -> stage.info(edge, "online").equals("false"));

        try (var till = stage.connect(edge)) {
            for (var i = 0; i < SALES; i++) {
                Stage.ok(till.call("DECR", "stock"));
            }
            DoesNotHold.unlessEqual(
                    "the hubs with its sales", new Reply.Number(0), till.call("WAIT", "1", "50"));
            stage.call(0, "INCRBY", "stock", "50");
            demandLock(stage);

            var healed = Instant.now();
            stage.call(edge, "MINIDOTE.ADMIN", "heal", "all", "--timeout", "0s");
            Stage.await("a hub has its sales", () -> till.call("WAIT", "1", "1000").number() > 0);
            var took = Duration.between(healed, Instant.now());
            stage.awaitEqualClocks();
            stage.demandEverywhere("the stock", new Reply.Text("950"), "GET", "stock");
            return "%d sales offline and a delivery at a hub; %s had the sales %s after the link returned"
                    .formatted(SALES, stage.info(edge, "uplink"), Times.of(took));
        }
    }

    private static void demandLock(Stage stage) throws IOException {
        stage.demandAt(0, "a lock", new Reply.Text("OK"), "SET", "lock:delivery", "hub", "NX");
    }
}
