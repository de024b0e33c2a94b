package io.minidote.cli;

import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Three processes with strong keys, and faults for them.
record StrongCluster(LocalCluster nodes) implements AutoCloseable {

    static final List<Integer> ALL = List.of(0, 1, 2);

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern COMPLETE = Pattern.compile("n(\\d) leads; 3 of 3 voters");

    static StrongCluster start(Path folder) throws IOException {
        var ports = FreePorts.find(6);
        return new StrongCluster(
                LocalCluster.start(
                        LocalCluster.places(folder, ports.subList(0, 3), ports.subList(3, 6)),
                        List.of("--test-faults", NodeProcess.NOT_NEAR),
                        () -> {}));
    }

    RespConnection connect(int node) throws IOException {
        return nodes.node(node).connect(PATIENCE);
    }

    private String call(int node, String... words) throws IOException {
        try (var connection = connect(node)) {
            return connection.call(words).text();
        }
    }

    void add(String pattern) throws IOException {
        call(0, "MINIDOTE.ADMIN", "strong", "add", pattern);
    }

    /// Waits until all nodes vote and follow the leader, and returns the leader.
    int awaitLeader() {
        ALL.forEach(this::awaitQuorum);
        var group =
                await().pollInterval(Duration.ofMillis(20))
                        .atMost(PATIENCE)
                        .until(() -> COMPLETE.matcher(group(0)), Matcher::find);
        return Integer.parseInt(group.group(1)) - 1;
    }

    private String group(int node) throws IOException {
        return call(node, "MINIDOTE.ADMIN", "strong", "list");
    }

    void awaitQuorum(int node) {
        until(() -> nodes.node(node).probe("MINIDOTE.AFTER", "NOW") instanceof Reply.Text);
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20)).atMost(PATIENCE).until(condition);
    }

    /// Returns when both sides have noticed the cut.
    void cutOff(int node) throws IOException {
        var others = ALL.stream().filter(other -> other != node).toList();
        for (var other : others) {
            call(node, "MINIDOTE.ADMIN", "cut", "n" + (other + 1));
        }
        until(() -> group(node).contains("1 of 3 voters"));
        others.forEach(this::awaitQuorum);
    }

    void heal(int node) throws IOException {
        call(node, "MINIDOTE.ADMIN", "heal", "all");
        awaitQuorum(node);
    }

    void killAndRestart(int node) throws IOException, InterruptedException {
        nodes.node(node).kill();
        nodes.restart(node).awaitServing(PATIENCE);
    }

    /// Waits until each node shows everything that any node shows now.
    void awaitExchange() throws IOException {
        for (var from : ALL) {
            try (var connection = connect(from)) {
                connection.call("EXISTS", "any");
                var clock = connection.call("MINIDOTE.CLOCK").text();
                for (var to : ALL) {
                    call(to, "MINIDOTE.AFTER", clock, Long.toString(PATIENCE.toMillis()));
                }
            }
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
