package io.minidote.cli.demo;

import io.minidote.client.Reply;
import io.minidote.local.Folders;

/// One replica's disk is wiped. The node returns as a new replica, and has all data before it
/// serves clients.
final class WipedComesBackWhole implements Finding {

    private static final int VICTIM = 2;

    @Override
    public String claim() {
        return "a wiped replica returns as a new one, and serves once it has all data";
    }

    @Override
    public String show(Stage stage) throws Exception {
        stage.call(VICTIM, "SET", "last words", "remember me");
        var clock = stage.awaitEqualClocks();
        var before = stage.replica(VICTIM);
        stage.node(VICTIM).kill();
        Folders.delete(stage.node(VICTIM).place().data());

        var returned =
                Stage.awaitFirstReply(stage.cluster().restart(VICTIM), "last words", "remember me");
        var replica = stage.replica(VICTIM);
        DoesNotHold.unless(
                !replica.equals(before),
                "%s is still the replica %s, on an empty disk",
                stage.name(VICTIM),
                before);
        stage.demandHas(VICTIM, clock);
        stage.awaitEqualClocks();
        stage.demandEqualDigests();
        stage.call(VICTIM, "SET", "last words", "and now");
        stage.awaitEqualClocks();
        stage.demandEverywhere(
                "the write of the new replica", new Reply.Text("and now"), "GET", "last words");
        return "%s is now %s; %s and %,d refused requests later it had all %,d events"
                .formatted(
                        before,
                        replica,
                        Times.of(returned.time()),
                        returned.refusals(),
                        clock.total());
    }
}
