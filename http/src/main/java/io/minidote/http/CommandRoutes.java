package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.budget.Price;
import io.minidote.doors.redis.InnerClient;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.QuotedWords;
import io.minidote.http.Route.Right;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/// Runs Redis commands, for the console's command line.
///
/// Each request opens a connection to the Redis door, and logs in with the request's credentials.
/// So that door alone decides on rights.
final class CommandRoutes {

    private static final String COMMANDS = "commands";
    private static final String DATABASE = "database";
    private static final int MOST = 1_000;
    private static final Duration USUAL_WAIT = Duration.ofSeconds(10);
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    /// Commands that only make sense on a connection that lasts, or that don't have one reply.
    private static final Set<String> LASTING =
            Set.of(
                    "AUTH",
                    "CLIENT REPLY",
                    "CLIENT TRACKING",
                    "HELLO",
                    "MINIDOTE.BEGIN",
                    "MINIDOTE.RDB",
                    "MINIDOTE.RELAY",
                    "MINIDOTE.WATCH",
                    "MONITOR",
                    "PSUBSCRIBE",
                    "PSYNC",
                    "PUNSUBSCRIBE",
                    "QUIT",
                    "REPLCONF",
                    "RESET",
                    "SSUBSCRIBE",
                    "SUBSCRIBE",
                    "SUNSUBSCRIBE",
                    "SYNC",
                    "UNSUBSCRIBE",
                    "WATCH");

    /// After an error of these, later commands would have another meaning.
    private static final Set<String> PRECONDITIONS = Set.of("MULTI", "SELECT", "MINIDOTE.AFTER");

    private final HttpBackend backend;

    CommandRoutes(HttpBackend backend) {
        this.backend = backend;
    }

    List<Route> routes() {
        return List.of(
                Route.post(
                        "/v1/commands",
                        "runCommands",
                        "Commands",
                        "Replies",
                        Right.ADMINISTER,
                        "Runs Redis commands on one connection, with the user's rights.",
                        this::run));
    }

    private Reply run(Call call) {
        if (call.requestId().isPresent() || !call.clock().isEmpty()) {
            throw Problem.malformed(
                    "commands take no header %s or %s: use MINIDOTE.ONCE and MINIDOTE.AFTER",
                    Call.REQUEST_ID, Call.CLOCK);
        }
        var request = call.json();
        Json.demandOnly(request, "the body", COMMANDS, DATABASE);
        var commands = commands(request.path(COMMANDS));
        var wait = call.patience(USUAL_WAIT);
        var deadline = System.nanoTime() + Math.min(wait.toNanos(), LONGEST_WAIT.toNanos());
        var door =
                backend.redisDoor()
                        .orElseThrow(() ->
                                new Problem(ProblemType.NOT_FOUND, "this node has no Redis port"));
        try (var client = door.connect(call.address())) {
            if (commands.stream().anyMatch(client::mayChange)) {
                call.demandRecent();
            }
            Gate.credentials(call)
                    .ifPresent(login ->
                            prepare(
                                    client,
                                    ProblemType.UNKNOWN_USER,
                                    List.of(Bytes.of("AUTH"), login.user(), login.password())));
            var database =
                    request.has(DATABASE)
                            ? Json.bytes(request.path(DATABASE), DATABASE)
                            : Bytes.of(0);
            if (!database.equals(Bytes.of(0))) {
                prepare(client, ProblemType.REFUSED, List.of(Bytes.of("SELECT"), database));
            }
            var body = Json.object();
            run(client, commands, deadline, body.putArray("replies"));
            return Reply.json(body.put(DATABASE, client.database()));
        }
    }

    /// Runs a command without which no other one may run.
    private static void prepare(InnerClient client, ProblemType otherwise, List<Bytes> words) {
        try {
            if (client.call(words, LONGEST_WAIT) instanceof Answer.Failure(var error)) {
                throw new Problem(otherwise, "%s failed: %s", name(words), error);
            }
        } catch (IOException failed) {
            throw new Problem(
                    ProblemType.BUSY, "%s failed: %s", name(words), "" + failed.getMessage());
        }
    }

    private static void run(
            InnerClient client, List<List<Bytes>> commands, long deadline, ArrayNode replies) {
        var isQueueing = false;
        var hasQueuedChange = false;
        var hasChanged = false;
        try {
            for (var words : commands) {
                var wasQueueing = isQueueing;
                isQueueing = isQueueing(isQueueing, words);
                if (isQueueing) {
                    hasQueuedChange = wasQueueing && (hasQueuedChange || client.mayChange(words));
                } else if (wasQueueing) {
                    hasChanged |= hasQueuedChange && !name(words).equals("DISCARD");
                } else {
                    hasChanged |= client.mayChange(words);
                }
                if (hasChanged) {
                    RequestMemory.noteDone(
                            "the commands up to number " + (replies.size() + 1) + " have run");
                }
                var reply = client.call(words, Duration.ofNanos(deadline - System.nanoTime()));
                replies.add(json(reply));
                if (reply instanceof Answer.Failure && PRECONDITIONS.contains(name(words))) {
                    return;
                }
            }
        } catch (IOException failed) {
            var error = "UNKNOWN %s; the command may have run".formatted(failed.getMessage());
            replies.add(json(new Answer.Failure(error)));
        }
    }

    private static List<List<Bytes>> commands(JsonNode list) {
        if (!list.isArray() || list.isEmpty() || list.size() > MOST) {
            throw Problem.malformed(
                    "commands must be a list of 1 to %d commands, such as [\"GET a\", [\"GET\", \"b\"]]",
                    MOST);
        }
        var commands = new ArrayList<List<Bytes>>();
        var isQueueing = false;
        for (var each : list) {
            var words = words(each);
            demandBrief(words);
            isQueueing = isQueueing(isQueueing, words);
            commands.add(words);
        }
        if (isQueueing) {
            throw Problem.malformed("MULTI needs its EXEC in the same request");
        }
        return commands;
    }

    /// Whether a MULTI is open after a command.
    private static boolean isQueueing(boolean before, List<Bytes> words) {
        return switch (name(words)) {
            case "MULTI" -> true;
            case "EXEC", "DISCARD" -> false;
            case "MINIDOTE.ONCE" -> before && !keyword(words.getLast()).equals("EXEC");
            default -> before;
        };
    }

    /// @param command a list of words, or a line as `redis-cli` takes it
    private static List<Bytes> words(JsonNode command) {
        var words =
                command.isArray()
                        ? command.valueStream().map(word -> Json.bytes(word, "a word")).toList()
                        : split(Json.bytes(command, "a command"));
        if (words.isEmpty()) {
            throw Problem.malformed("a command has no words");
        }
        RequestMemory.takeForRequest(
                Price.COPY, 0, words.stream().mapToLong(word -> 2 * word.weight()).sum());
        return words;
    }

    private static List<Bytes> split(Bytes line) {
        var spaces = 0L;
        for (var i = 0; i < line.length(); i++) {
            spaces += line.at(i) >= 0 && line.at(i) <= ' ' ? 1 : 0;
        }
        RequestMemory.takeForRequest(Price.OPERATION, spaces, line.length());
        return QuotedWords.split(line.toArray())
                .orElseThrow(() ->
                        Problem.malformed(
                                "each quote must close at the end of a word: %s",
                                Excerpt.of(line.text())));
    }

    private static void demandBrief(List<Bytes> words) {
        var name = name(words);
        if (name.equals("CLIENT") && words.size() > 1) {
            name += " " + keyword(words.get(1));
        }
        if (LASTING.contains(name)) {
            throw new Problem(
                    ProblemType.REFUSED,
                    "%s needs a connection that lasts: use the Redis port",
                    name);
        }
    }

    private static String name(List<Bytes> words) {
        return keyword(words.getFirst());
    }

    private static String keyword(Bytes word) {
        return word.slice(0, Math.min(word.length(), 32)).text().toUpperCase(Locale.ROOT);
    }

    private static JsonNode json(Answer reply) {
        RequestMemory.takeForReply(Price.LIST, 1, 0);
        return switch (reply) {
            case Answer.Status(var word) -> Json.object().put("status", word);
            case Answer.Failure(var error) -> Json.object().put("error", error);
            case Answer.Whole(var number) ->
                    Json.object().set("integer", ValueJson.of(BigInteger.valueOf(number)));
            case Answer.Bulk(var bytes) -> Json.of(bytes);
            case Answer.Many(var elements) ->
                    Json.array().addAll(elements.stream().map(CommandRoutes::json).toList());
            default -> Json.MAPPER.nullNode();
        };
    }
}
