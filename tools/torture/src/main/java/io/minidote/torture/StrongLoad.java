package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodeProcess;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.Nodes;
import io.minidote.torture.verdict.StrongHistory;
import io.minidote.torture.verdict.StrongHistory.Verb;
import io.minidote.torture.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Redis clients that compete for a strong lock, counter and job at all node processes.
final class StrongLoad {
    private static final String PREFIX = "strong:";
    private static final Duration PATIENCE = Duration.ofSeconds(7);
    private static final Duration PAUSE = Duration.ofMillis(15);
    private static final int COMMANDS_OF_A_VISIT = 30;

    /// Lock and job get new keys after this number of answers, which keeps the search short. The
    /// counter stays for the whole run.
    private static final int ANSWERS_OF_A_KEY = 200;

    private final Nodes nodes;
    private final Supplier<Duration> clock;
    private final StrongHistory history = new StrongHistory();
    private final AtomicLong tokens = new AtomicLong();

    StrongLoad(Nodes nodes, Supplier<Duration> clock) {
        this.nodes = nodes;
        this.clock = clock;
    }

    static void makeKeysStrong(Nodes nodes, String hub, Duration patience) throws IOException {
        try (var connection = nodes.running(hub).orElseThrow().connect(patience)) {
            if (connection.call("MINIDOTE.ADMIN", "strong", "add", PREFIX + "*")
                    instanceof Reply.Failure(var why)) {
                throw new IOException(why);
            }
        }
    }

    /// A client that runs until it is interrupted.
    Runnable client(Chance chance) {
        return () -> {
            try {
                while (!Thread.interrupted()) {
                    Thread.sleep(PAUSE);
                    var running = nodes.running();
                    if (!running.isEmpty()) {
                        visit(chance.oneOf(running), chance, COMMANDS_OF_A_VISIT);
                    }
                }
            } catch (InterruptedException _) {
                // The run is over.
            }
        };
    }

    /// Returns whether all commands were answered.
    private boolean visit(NodeProcess node, Chance chance, int commands)
            throws InterruptedException {
        try (var connection = node.connect(PATIENCE)) {
            for (var i = 0; i < commands; i++) {
                if (!send(
                        node.place().name(),
                        connection,
                        i == 0 ? Verb.COUNT : chance.oneOf(List.of(Verb.values())))) {
                    return false;
                }
                Thread.sleep(chance.between(Duration.ZERO, PAUSE));
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// A refused command is left out of the history, so it is a finding if it has happened.
    private boolean send(String node, RespConnection connection, Verb verb) {
        var age = history.answered() / ANSWERS_OF_A_KEY;
        var key =
                PREFIX
                        + switch (verb) {
                            case COUNT -> "counter";
                            case LOCK, UNLOCK, SWAP -> "lock:" + age;
                            case OFFER, TAKE -> "jobs:" + age;
                        };
        var value = verb == Verb.LOCK || verb == Verb.SWAP ? "t" + tokens.incrementAndGet() : "job";
        var begin = clock.get();
        var reply = call(connection, verb.words(key, value));
        if (reply.failsWith("LOADING")) {
            return false;
        }
        var answer = Optional.of(reply).filter(it -> !(it instanceof Reply.Failure));
        history.add(node, key, new StrongHistory.Command(verb, value, answer), begin, clock.get());
        return answer.isPresent();
    }

    private static Reply call(RespConnection connection, List<String> words) {
        try {
            return connection.call(words);
        } catch (IOException broken) {
            return new Reply.Failure(broken.toString());
        }
    }

    /// Writes once more at each node after the faults are repaired, and judges the history.
    List<Verdict> finish(Path folder, Duration patience) throws IOException, InterruptedException {
        var until = clock.get().plus(patience);
        var waiting = new ArrayDeque<>(nodes.running());
        var all = waiting.size();
        while (!waiting.isEmpty() && clock.get().compareTo(until) < 0) {
            var node = waiting.remove();
            if (!visit(node, new Chance(0), 1)) {
                waiting.add(node);
                Thread.sleep(PAUSE);
            }
        }
        history.write(folder.resolve("strong.txt"));
        var findings =
                waiting.stream()
                        .map(node ->
                                "%s takes none: %s"
                                        .formatted(
                                                node.place().name(),
                                                node.probe("MINIDOTE.ADMIN", "strong", "list")))
                        .toList();
        return List.of(
                history.judge(),
                new Verdict(
                        StrongHistory.CONTINUES,
                        "at the end, every node takes them without an operator",
                        all,
                        findings));
    }
}
