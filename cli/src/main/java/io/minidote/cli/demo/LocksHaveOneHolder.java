package io.minidote.cli.demo;

import io.minidote.client.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/// Clients of all replicas compete for the same locks, which are strong keys.
record LocksHaveOneHolder() implements Finding {

    private static final int LOCKS = 100;

    @Override
    public String claim() {
        return "a lock on a strong key has one holder among all replicas";
    }

    @Override
    public String show(Stage stage) throws Exception {
        stage.call(0, "MINIDOTE.ADMIN", "strong", "add", "lock:*");
        return compete(stage);
    }

    /// Demands that each lock is granted once.
    static String compete(Stage stage) throws Exception {
        var rivals = new ArrayList<Callable<List<Integer>>>();
        for (var i = 0; i < stage.size(); i++) {
            var index = i;
            rivals.add(() -> take(stage, index));
        }
        var granted = Together.run(rivals).stream().flatMap(List::stream).sorted().toList();
        DoesNotHold.unlessEqual(
                "the granted locks", IntStream.range(0, LOCKS).boxed().toList(), granted);
        return "clients of %d replicas asked for the same %d locks at once; each was granted once"
                .formatted(stage.size(), LOCKS);
    }

    /// Returns the numbers of the locks that a client of this node gets.
    private static List<Integer> take(Stage stage, int index) throws IOException {
        var held = new ArrayList<Integer>();
        try (var connection = stage.connect(index)) {
            for (var lock = 0; lock < LOCKS; lock++) {
                if (Stage.ok(connection.call("SET", "lock:" + lock, stage.name(index), "NX"))
                        instanceof Reply.Text) {
                    held.add(lock);
                }
            }
        }
        return held;
    }
}
