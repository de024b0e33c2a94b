package io.minidote.cli.demo;

import io.minidote.client.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

/// A node that knows one address joins the cluster while all others accept writes.
///
/// No other node is configured for it or restarted. Its first reply must contain the data from
/// before its start. At the end it has all later writes too, and the others have its own.
final class NodesJoin implements Finding {

    /// Minimum number of updates during the join.
    private static final int ENOUGH = 300;

    /// The pause of a writer after each update. It leaves the processors to the starting node.
    private static final Duration PAUSE = Duration.ofMillis(10);

    private static final String[] ELEMENTS = {"MINIDOTE.READ", "join", "set_aw", "elements"};

    @Override
    public String claim() {
        return "a node that knows one address joins while the others take writes";
    }

    @Override
    public String show(Stage stage) throws Exception {
        var before = stage.size();
        stage.call(0, "SET", "welcome", "you have everything");
        var clock = stage.awaitEqualClocks();
        var written = new ConcurrentSkipListSet<String>();
        var over = new AtomicBoolean();
        var tasks = new ArrayList<Callable<Duration>>();
        for (var i = 0; i < before; i++) {
            var index = i;
            tasks.add(() -> write(stage, index, written, over));
        }
        tasks.add(() -> {
            try {
                var took =
                        Stage.awaitFirstReply(
                                        stage.startAnother(), "welcome", "you have everything")
                                .time();
                Stage.await(
                        "%d updates are made while it joins".formatted(ENOUGH),
                        () -> written.size() >= ENOUGH);
                return took;
            } finally {
                over.set(true);
            }
        });
        var took = Together.run(tasks).getLast();
        var joined = stage.size() - 1;
        stage.demandHas(joined, clock);
        stage.call(joined, "SET", "welcome", "thank you");
        stage.awaitEqualClocks();
        stage.demandEverywhere("its own updates", new Reply.Text("thank you"), "GET", "welcome");
        for (var i = 0; i < stage.size(); i++) {
            demandAll(stage, i, written);
        }
        stage.demandEqualDigests();
        return "%s was told of %s and served after %s; %,d updates were made meanwhile, and all %d have them"
                .formatted(
                        stage.name(joined),
                        stage.name(0),
                        Times.of(took),
                        written.size(),
                        stage.size());
    }

    private static Duration write(Stage stage, int index, Set<String> written, AtomicBoolean over)
            throws IOException, InterruptedException {
        try (var connection = stage.connect(index)) {
            for (var i = 0; !over.get(); i++) {
                var element = stage.name(index) + ":" + i;
                Stage.ok(
                        connection.call(
                                "MINIDOTE.UPDATE", "join", "set_aw", "elements", "add", element));
                written.add(element);
                Thread.sleep(PAUSE);
            }
        }
        return Duration.ZERO;
    }

    private static void demandAll(Stage stage, int index, Set<String> written) throws IOException {
        var found = stage.call(index, ELEMENTS).many().getFirst().texts();
        DoesNotHold.unlessEqual(
                "the set at " + stage.name(index), new TreeSet<>(written), new TreeSet<>(found));
    }
}
