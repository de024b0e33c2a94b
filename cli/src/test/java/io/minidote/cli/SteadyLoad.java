package io.minidote.cli;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A light load that uses most features of a node, and keeps the amount of data constant.
final class SteadyLoad implements AutoCloseable {

    /// The requests of one client, which then disconnects. `#` stands for a number that never
    /// repeats, and `%` for one of 16.
    private static final List<String> VISIT =
            """
            CLIENT SETNAME c#
            SET plain:% value-#
            GET plain:%
            SET brief:# # EX 5
            INCR count:%
            MINIDOTE.ONCE id-# INCR once:%
            HSET doc:% title word% rank #
            HINCRBY job:# tries 1
            DEL job:#
            HSET fields f# #
            HEXPIRE fields 5 FIELDS 1 f#
            LPUSH timeline #
            LTRIM timeline 0 19
            RPUSH queue #
            BLPOP queue 0.01
            BLPOP empty:# 0.01
            SADD present #
            SREM present #
            ZADD schedule # task#
            ZPOPMIN schedule
            XADD events MAXLEN 20 * n #
            SETRANGE text:% 3 #
            PFADD visitors %
            JSON.SET json:% $ {"n":#,"list":[1,2]}
            JSON.ARRAPPEND json:% $.list #
            EVAL return(redis.call('incr',KEYS[1])) 1 scripted:%
            WATCH plain:%
            MULTI
            SET plain:% again-#
            EXEC
            SET lock:# # NX PX 2000
            DEL lock:#
            FT.SEARCH docs word%
            PUBLISH news #
            SCAN 0
            INFO
            MINIDOTE.ADMIN status --json
            CLIENT TRACKING ON
            GET missing:#
            SUBSCRIBE channel:#
            """
                    .lines()
                    .toList();

    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);

    /// The requests that have succeeded at least once.
    private final Set<String> succeeded = ConcurrentHashMap.newKeySet();

    private final Map<String, String> errors = new ConcurrentHashMap<>();

    /// Begins visits at a node. They go on when it is down or refuses requests.
    void add(NodePlace place) {
        var _ =
                threads.scheduleWithFixedDelay(
                        () -> visit(place), 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }

    void visit(NodePlace place) {
        var number = System.nanoTime() / 1_000;
        try (var connection = RespConnection.open(place.host(), place.redisPort(), PATIENCE)) {
            for (var request : VISIT) {
                var words =
                        request.replace("#", Long.toString(number))
                                .replace("%", Long.toString(number % 16))
                                .split(" ", -1);
                if (connection.call(words) instanceof Reply.Failure(var error)) {
                    errors.put(request, error);
                } else {
                    succeeded.add(request);
                }
            }
            if (place.httpPort().isPresent()) {
                var base = "http://%s:%d".formatted(place.host(), place.httpPort().get());
                http(base + "/metrics", "");
                http(base + "/v1/objects/0/counter_pn/web", "{\"increment\": 1}");
                http(base + "/v1/transactions", "{}");
            }
        } catch (IOException failed) {
            errors.put("connection", failed.toString());
        }
    }

    private static void http(String address, String body) throws IOException {
        var connection = (HttpURLConnection) URI.create(address).toURL().openConnection();
        connection.setReadTimeout((int) PATIENCE.toMillis());
        if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        try (var reply = connection.getInputStream()) {
            reply.readAllBytes();
        }
    }

    /// The requests that never succeeded, each with its last error.
    Set<String> neverServed() {
        var never = new TreeSet<String>();
        for (var request : VISIT) {
            if (!succeeded.contains(request)) {
                never.add(request + ": " + errors.getOrDefault(request, errors.get("connection")));
            }
        }
        return never;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
