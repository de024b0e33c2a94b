package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodeProcess;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.ClientGates;
import io.minidote.torture.environment.Nodes;
import io.minidote.torture.verdict.SearchComparison;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A Redis client that changes indexed hashes at all node processes, and searches them. It runs
/// until it is interrupted.
record SearchLoad(Nodes nodes, ClientGates gates, Chance chance, SearchComparison comparison)
        implements Runnable {

    /// A search may wait ten seconds for its index.
    private static final Duration PATIENCE = Duration.ofSeconds(12);

    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final int SEARCHES_OF_A_VISIT = 10;
    private static final List<String> TAGS = List.of("red", "green", "blue");

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(PAUSE);
                var running = nodes.running();
                if (!running.isEmpty()) {
                    visit(chance.oneOf(running));
                }
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private void visit(NodeProcess node) throws InterruptedException {
        var name = node.place().name();
        try (var connection = node.connect(PATIENCE)) {
            // The index may not have reached this node yet.
            var isServed =
                    write(
                            name,
                            connection,
                            "FT._CREATEIFNX %s PREFIX 1 %s SCHEMA t TAG n NUMERIC"
                                    .formatted(SearchComparison.INDEX, SearchComparison.PREFIX));
            for (var i = 0; i < SEARCHES_OF_A_VISIT && isServed; i++) {
                isServed = write(name, connection, change());
                search(name, connection);
                Thread.sleep(PAUSE);
            }
        } catch (IOException _) {
            // A fault has ended the connection.
        }
    }

    private boolean write(String node, RespConnection connection, String command)
            throws IOException {
        if (!gates.enter(node)) {
            return false;
        }
        try {
            return !(connection.call(command.split(" ", -1)) instanceof Reply.Failure);
        } finally {
            gates.leave(node);
        }
    }

    private String change() {
        var key = SearchComparison.PREFIX + chance.below(SearchComparison.KEYS);
        return switch (chance.below(8)) {
            case 0 -> "DEL " + key;
            case 1 -> "HDEL %s t".formatted(key);
            case 2 -> "PEXPIRE %s %d".formatted(key, 1 + chance.below(500));
            case 3 -> "HINCRBY %s n 1".formatted(key);
            default -> "HSET %s t %s n %d".formatted(key, chance.oneOf(TAGS), chance.below(10));
        };
    }

    private void search(String node, RespConnection connection) throws IOException {
        var tag = chance.oneOf(TAGS);
        var least = chance.below(5);
        connection.call("MULTI");
        for (var request : SearchComparison.requests(tag, least)) {
            connection.call(request);
        }
        if (connection.call("EXEC") instanceof Reply.Many(var replies)) {
            comparison.compare(node, tag, least, replies);
        }
    }
}
