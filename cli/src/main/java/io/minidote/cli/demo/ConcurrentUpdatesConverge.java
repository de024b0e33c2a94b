package io.minidote.cli.demo;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/// Concurrent updates of one counter, one add-wins set, one multi-value register, one flag and one
/// JSON document at all replicas converge.
///
/// At first all replicas write at the same time. Then conflicting updates follow while all links
/// are cut, so that they are certainly concurrent.
final class ConcurrentUpdatesConverge implements Finding {

    private static final int ROUNDS = 500;

    private static final String[] COUNTER = {"MINIDOTE.READ", "demo", "counter_pn", "visits"};
    private static final String[] SET = {"MINIDOTE.READ", "demo", "set_aw", "cart"};
    private static final String[] REGISTER = {"MINIDOTE.READ", "demo", "register_mv", "title"};
    private static final String[] FLAG = {"MINIDOTE.READ", "demo", "flag_ew", "open"};
    private static final String ORDER = "demo:order";

    @Override
    public String claim() {
        return "concurrent updates of a counter, a set, a register, a flag and a document converge";
    }

    @Override
    public String show(Stage stage) throws Exception {
        Together.run(
                IntStream.range(0, stage.size())
                        .<Callable<Boolean>>mapToObj(i -> () -> write(stage, i))
                        .toList());
        stage.awaitEqualClocks();
        var total = ROUNDS * stage.size() * (stage.size() + 1) / 2;
        var members = new TreeSet<String>();
        for (var i = 0; i < stage.size(); i++) {
            for (var round = 0; round < ROUNDS; round++) {
                members.add(member(stage, i, round));
            }
        }
        stage.demandEverywhere("the counter", Stage.value(total), COUNTER);
        stage.demandEverywhere("the set", Stage.value(members), SET);

        apart(stage);
        stage.awaitEqualClocks();
        // 10 + 20 + 30 were added while all links were cut.
        stage.demandEverywhere("the counter", Stage.value(total + 60), COUNTER);
        members.add("milk"); // the add at the second replica wins
        members.remove(member(stage, 0, 0)); // removed by two replicas, added again by none
        stage.demandEverywhere("the set", Stage.value(members), SET);
        var titles = IntStream.range(0, stage.size()).mapToObj(i -> "title of " + stage.name(i));
        stage.demandEverywhere(
                "the register", Stage.value(new TreeSet<>(titles.toList())), REGISTER);
        stage.demandEverywhere("the flag", Stage.value(1), FLAG);
        var count = new Reply.Text(Integer.toString(stage.size()));
        stage.demandEverywhere("the document's count", count, "JSON.GET", ORDER, ".count");
        for (var i = 0; i < stage.size(); i++) {
            var item = '"' + stage.name(i) + '"';
            stage.demandEverywhere(
                    "the document's item of " + stage.name(i),
                    new Reply.Text("[" + item + "]"),
                    "JSON.GET",
                    ORDER,
                    "$.items[?(@ == " + item + ")]");
        }
        stage.demandEqualDigests();
        return "%,d concurrent updates, then conflicts while all links were cut; counter %,d, set of %,d, %d titles, flag on, document with the items of all %d"
                .formatted(
                        ROUNDS * 2 * stage.size(),
                        total + 60,
                        members.size(),
                        stage.size(),
                        stage.size());
    }

    private static boolean write(Stage stage, int index) throws IOException {
        try (var connection = stage.connect(index)) {
            for (var round = 0; round < ROUNDS; round++) {
                connection.send(
                        update("counter_pn", "visits", "increment", Integer.toString(index + 1)));
                connection.send(update("set_aw", "cart", "add", member(stage, index, round)));
            }
            connection.flush();
            for (var i = 0; i < 2 * ROUNDS; i++) {
                Stage.ok(connection.receive());
            }
            return true;
        }
    }

    /// Makes conflicting updates at all replicas. The links are repaired only after all of them.
    private static void apart(Stage stage) throws IOException, InterruptedException {
        try (var first = stage.connect(0)) {
            apply(first, "set_aw", "cart", "add", "milk");
            apply(first, "flag_ew", "open", "enable");
            apply(first, "register_mv", "title", "assign", "no title");
        }
        stage.awaitEqualClocks();
        for (var i = 0; i < stage.size(); i++) {
            stage.cutOff(i);
        }
        for (var i = 0; i < stage.size(); i++) {
            try (var connection = stage.connect(i)) {
                apply(
                        connection,
                        "counter_pn",
                        "visits",
                        "increment",
                        Integer.toString(10 * (i + 1)));
                var title = "title of " + stage.name(i);
                apply(connection, "register_mv", "title", "assign", title);
                // Each creates the document unless it exists, and adds an item to it.
                Stage.ok(
                        connection.call(
                                "JSON.SET", ORDER, "$", "{\"items\":[],\"count\":0}", "NX"));
                Stage.ok(
                        connection.call(
                                "JSON.ARRAPPEND", ORDER, "$.items", '"' + stage.name(i) + '"'));
                Stage.ok(connection.call("JSON.NUMINCRBY", ORDER, "$.count", "1"));
                // One replica adds and enables again, while all others remove and disable.
                var again = i == 1;
                apply(connection, "set_aw", "cart", again ? "add" : "remove", "milk");
                apply(connection, "flag_ew", "open", again ? "enable" : "disable");
                if (!again) {
                    apply(connection, "set_aw", "cart", "remove", member(stage, 0, 0));
                }
            }
            stage.demandAt(
                    i,
                    "the register, while cut off,",
                    Stage.value(List.of("title of " + stage.name(i))),
                    REGISTER);
        }
        stage.healAll();
    }

    private static String member(Stage stage, int index, int round) {
        return "%s:%d".formatted(stage.name(index), round);
    }

    private static void apply(RespConnection connection, String... change) throws IOException {
        Stage.ok(connection.call(update(change)));
    }

    /// @param change type, key, operation and its arguments
    private static List<String> update(String... change) {
        var words = new ArrayList<>(List.of("MINIDOTE.UPDATE", "demo"));
        words.addAll(List.of(change));
        return words;
    }
}
