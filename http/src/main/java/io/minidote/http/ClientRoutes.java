package io.minidote.http;

import io.minidote.base.Excerpt;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.redis.statistics.SlowLog;
import io.minidote.doors.users.Access;
import io.minidote.http.Route.Right;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/// Requests about the clients of the Redis door, and their slow commands.
final class ClientRoutes {

    private static final String SLOW = "/v1/slow-commands";
    private static final String COUNT = "count";
    private static final int USUAL = 500;

    private final HttpBackend backend;
    private final Gate gate;

    ClientRoutes(HttpBackend backend, Gate gate) {
        this.backend = backend;
        this.gate = gate;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                                "/v1/clients",
                                "listClients",
                                "Clients",
                                Right.ADMINISTER,
                                "Lists the clients of this node's Redis port, the oldest first."
                                        + " A follower marks those at its primary as `relayed`. The primary lists them as `hosted`.",
                                this::clients)
                        .with(COUNT, "integer", "Maximum number of clients; 500 unless set.")
                        .with("offset", "integer", "The number of clients to skip.")
                        .with(
                                "contains",
                                "string",
                                "Only clients whose address, name or user contains this."),
                Route.delete(
                        "/v1/clients/{client}",
                        "disconnectClient",
                        "Nothing",
                        Right.ADMINISTER,
                        "Disconnects the client with this id.",
                        this::disconnect),
                Route.get(
                                SLOW,
                                "listSlowCommands",
                                "SlowCommands",
                                Right.ADMINISTER,
                                "Lists the slow commands of this node's Redis port, the newest first.",
                                this::slowCommands)
                        .with(COUNT, "integer", "Maximum number of commands; 500 unless set."),
                Route.delete(
                        SLOW,
                        "clearSlowCommands",
                        "Nothing",
                        Right.ADMINISTER,
                        "Clears the list of slow commands.",
                        this::clear));
    }

    /// @param command the command to which the user must have the right
    private RedisDoor door(Call call, String command) {
        gate.demand(call, command);
        return backend.redisDoor()
                .orElseThrow(
                        () -> new Problem(ProblemType.NOT_FOUND, "this node has no Redis port"));
    }

    private static int count(Call call) {
        return call.number(COUNT, USUAL, 1, Integer.MAX_VALUE);
    }

    private Reply clients(Call call) {
        var all = door(call, "client|list").clients();
        var text = call.parameter("contains").orElse("");
        var body = Json.object().put("connected", all.size());
        var matches =
                all.stream()
                        .filter(each ->
                                each.remote().contains(text)
                                        || each.name.contains(text)
                                        || each.user.contains(text))
                        .toList();
        var clients = body.put("matches", matches.size()).putArray("clients");
        matches.stream()
                .skip(call.number("offset", 0, 0, Integer.MAX_VALUE))
                .limit(count(call))
                .forEach(each -> clients.add(json(each)));
        return Reply.json(body);
    }

    private static ObjectNode json(ClientInfo client) {
        return Json.object()
                .put("id", client.id)
                .put("address", client.remote())
                .put("name", client.name)
                .put("user", client.user)
                .put("library", (client.libraryName + " " + client.libraryVersion).strip())
                .put("database", client.database)
                .put("age_seconds", client.age())
                .put(
                        "idle_seconds",
                        Duration.ofNanos(System.nanoTime() - client.heardAt).toSeconds())
                .put("command", client.lastCommand())
                .put("blocked", client.waits)
                .put("subscribed", client.hears())
                .put("in_transaction", client.queued != ClientInfo.NO_TRANSACTION)
                .put("relayed", client.isAway)
                .put("hosted", client.isHosted);
    }

    private Reply disconnect(Call call) {
        var id = call.variable("client");
        if (!door(call, "client|kill").disconnect(id.integer().orElse(-1))) {
            throw new Problem(
                    ProblemType.NOT_FOUND, "no client has the id %s", Excerpt.of(id.text()));
        }
        return Reply.json(Json.object());
    }

    private Reply slowCommands(Call call) {
        gate.demand(call, "slowlog|get", Access.READS_ALL_KEYS);
        var log = door(call, "slowlog|get").slowLog();
        var body = Json.object().put("slower_than_microseconds", log.slowerThan());
        var commands = body.putArray("commands");
        log.entries(count(call)).forEach(entry -> commands.add(json(entry)));
        return Reply.json(body);
    }

    private static ObjectNode json(SlowLog.Entry entry) {
        var json =
                Json.object()
                        .put("id", entry.number())
                        .put("at", Instant.ofEpochSecond(entry.at()).toString())
                        .put("microseconds", entry.micros())
                        .put("address", entry.client())
                        .put("name", entry.name());
        entry.words().forEach(json.putArray("words")::add);
        return json;
    }

    private Reply clear(Call call) {
        door(call, "slowlog|reset").slowLog().clear();
        return Reply.json(Json.object());
    }
}
