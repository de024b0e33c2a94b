package io.minidote.torture.verdict;

import io.minidote.client.Reply;
import io.minidote.history.judge.Linearizability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The commands that clients have sent for strong keys, judged key by key against one Redis.
public final class StrongHistory {
    static final String LINEARIZABLE = "Linearizable";
    public static final String CONTINUES = "strong writes";

    private static final int MOST_PLACES = 2_000_000;

    /// A command. The model of a key is its value, which is empty if the key does not exist.
    public enum Verb {
        LOCK,
        UNLOCK,
        SWAP,
        COUNT,
        OFFER,
        TAKE;

        public List<String> words(String key, String value) {
            return switch (this) {
                case LOCK -> List.of("SET", key, value, "NX", "GET");
                case UNLOCK -> List.of("GETDEL", key);
                case SWAP -> List.of("SET", key, value, "GET");
                case COUNT -> List.of("INCR", key);
                case OFFER -> List.of("SADD", key, value);
                case TAKE -> List.of("SPOP", key);
            };
        }
    }

    /// @param value the same in all offers of a key
    /// @param reply empty if the client can't know whether the command has happened
    public record Command(Verb verb, String value, Optional<Reply> reply) {
        private Optional<String> apply(String before) {
            var after =
                    switch (verb) {
                        case LOCK -> before.isEmpty() ? value : before;
                        case UNLOCK, TAKE -> "";
                        case SWAP, OFFER -> value;
                        case COUNT -> Long.toString(Long.parseLong("0" + before) + 1);
                    };
            Reply expected =
                    switch (verb) {
                        case LOCK, UNLOCK, SWAP, TAKE ->
                                before.isEmpty() ? new Reply.Nil() : new Reply.Text(before);
                        case COUNT -> new Reply.Number(Long.parseLong(after));
                        case OFFER -> new Reply.Number(before.isEmpty() ? 1 : 0);
                    };
            return reply.orElse(expected).equals(expected) ? Optional.of(after) : Optional.empty();
        }
    }

    private final Map<String, List<Linearizability.Call<Command>>> calls = new TreeMap<>();
    private final List<String> lines = new ArrayList<>();
    private long answered;

    public synchronized void add(
            String node, String key, Command command, Duration begin, Duration end) {
        var isAnswered = command.reply().isPresent();
        answered += isAnswered ? 1 : 0;
        calls.computeIfAbsent(key, _ -> new ArrayList<>())
                .add(
                        new Linearizability.Call<>(
                                command,
                                begin.toNanos(),
                                isAnswered ? end.toNanos() : Linearizability.UNANSWERED));
        lines.add(
                "%d to %d ms at %s: %s"
                        .formatted(begin.toMillis(), end.toMillis(), node, text(key, command)));
    }

    public synchronized long answered() {
        return answered;
    }

    public synchronized void write(Path file) throws IOException {
        Files.write(file, lines);
    }

    public synchronized Verdict judge() {
        var findings = new ArrayList<String>();
        calls.forEach((key, ofKey) -> {
            var finding =
                    Linearizability.check(
                            ofKey,
                            "",
                            (String state, Command command) -> command.apply(state),
                            MOST_PLACES);
            finding.stuck()
                    .ifPresent(call ->
                            findings.add(
                                    "%s explains %s, sent at %d ms; see strong.txt"
                                            .formatted(
                                                    finding.result()
                                                                    == Linearizability.Result.BROKEN
                                                            ? "no order"
                                                            : "no order within the limit of the search",
                                                    text(key, call.operation()),
                                                    Duration.ofNanos(call.begin()).toMillis())));
        });
        return new Verdict(
                LINEARIZABLE,
                "the writes of each strong key have one order (%,d unclear)"
                        .formatted(lines.size() - answered),
                answered,
                findings);
    }

    private static String text(String key, Command command) {
        return String.join(" ", command.verb().words(key, command.value()))
                + " → "
                + command.reply().map(Reply::toString).orElse("unclear");
    }
}
