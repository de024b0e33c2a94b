package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodeProcess;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.FaultTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A Redis client that keeps the data at 85 to 90 % of `memory.max`. It deletes its own keys as
/// those of the other clients grow, and otherwise rewrites them slowly.
final class FillLoad implements Runnable {

    private static final Duration FILLING = Duration.ofMinutes(2);
    private static final Duration PATIENCE = Duration.ofSeconds(7);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final int LEAST_PERCENT = 85;
    private static final int MOST_PERCENT = 90;

    /// Keys in one step. A key has about 8 kB on average.
    private static final int BATCH = 32;

    /// Far more than a node can hold.
    private static final int MOST_KEYS = 100_000;

    private final FaultTarget target;
    private final Chance chance;
    private int keys;

    private record Memory(long used, long max) {
        static Memory at(RespConnection connection) throws IOException {
            var info = connection.call("INFO", "memory").toString();
            return new Memory(field(info, "used_memory"), field(info, "maxmemory"));
        }

        private static long field(String info, String name) throws IOException {
            var match = Pattern.compile("\n" + name + ":([1-9][0-9]*)").matcher(info);
            if (!match.find()) {
                throw new IOException("INFO has no " + name);
            }
            return Long.parseLong(match.group(1));
        }

        long percent() {
            return 100 * used / max;
        }
    }

    FillLoad(FaultTarget target, Chance chance) {
        this.target = target;
        this.chance = chance;
    }

    /// Fills all nodes before the faults begin.
    ///
    /// @return the bytes of data
    long fill() throws IOException, InterruptedException {
        var peers = Integer.toString(target.cast().hubs().size() - 1);
        try (var connection = target.nodes().running().getFirst().connect(FILLING)) {
            do {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                write(connection, keys, BATCH);
                connection.call("WAIT", peers, "0");
            } while (keys < MOST_KEYS && Memory.at(connection).percent() <= LEAST_PERCENT);
            return Memory.at(connection).used();
        }
    }

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(PAUSE);
                target.nodes()
                        .running(chance.oneOf(target.cast().processes()))
                        .ifPresent(this::visit);
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private void visit(NodeProcess node) {
        var name = node.place().name();
        if (!target.turnstiles().enter(name)) {
            return;
        }
        try (var connection = node.connect(PATIENCE)) {
            var percent = Memory.at(connection).percent();
            if (percent < LEAST_PERCENT) {
                write(connection, keys, BATCH);
            } else if (percent < MOST_PERCENT) {
                write(connection, chance.below(keys + 1), 1);
            } else {
                for (var i = 0; i < BATCH && keys > 0; i++) {
                    demandSuccess(connection.call("DEL", key(keys - 1)));
                    keys--;
                }
            }
        } catch (IOException _) {
            // A fault has hit the node.
        } finally {
            target.turnstiles().leave(name);
        }
    }

    private void write(RespConnection connection, int first, int count) throws IOException {
        for (var i = 0; i < count; i++) {
            connection.send(request(first + i));
        }
        connection.flush();
        for (var i = 0; i < count; i++) {
            demandSuccess(connection.receive());
        }
        keys = Math.max(keys, first + count);
    }

    private static void demandSuccess(Reply reply) throws IOException {
        if (reply instanceof Reply.Failure(var why)) {
            throw new IOException("the nodes cannot be filled: " + why);
        }
    }

    private static String key(int number) {
        return "fill:" + number;
    }

    /// Short and long strings, hashes and sorted sets: some lie in tables, and others in the heap.
    private List<String> request(int number) {
        var kind = number % 4;
        if (kind < 2) {
            return List.of("SET", key(number), value(kind == 0 ? 500 : 16_000));
        }
        var words = new ArrayList<>(List.of(kind == 2 ? "HSET" : "ZADD", key(number)));
        for (var i = 0; i < 40; i++) {
            words.addAll(
                    kind == 2
                            ? List.of("f" + i, value(250))
                            : List.of("" + chance.below(1_000), "m".repeat(60) + i));
        }
        return words;
    }

    private String value(int length) {
        return Integer.toString(10_000 + chance.below(90_000)).repeat(length / 5);
    }
}
