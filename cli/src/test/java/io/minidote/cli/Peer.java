package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A connection to a node or to a Redis, for tests that compare their data.
record Peer(int port, RespConnection connection) implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    static Peer at(int port) throws IOException {
        return new Peer(port, RespConnection.open(NodePlace.HOST, port, PATIENCE).inBytes());
    }

    /// Starts a server that sends snapshots without delay.
    static RedisServer source(Program program, Path folder, String... options) throws IOException {
        var all = Stream.concat(Stream.of("--repl-diskless-sync-delay", "0"), Stream.of(options));
        return new RedisServer(program, folder, all.toArray(String[]::new));
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .until(condition);
    }

    String url() {
        return "redis://" + NodePlace.HOST + ":" + port;
    }

    /// Sends commands that must succeed, separated by semicolons. Returns the last reply.
    Reply run(String commands) throws IOException {
        var replies = Transcript.send(List.of(commands.split(";", -1)), connection);
        assertThat(replies).noneMatch(Reply.Failure.class::isInstance);
        return replies.getLast();
    }

    /// Runs a command for each `#` from 1 to `count`.
    void repeat(int count, String command) throws IOException {
        run(
                IntStream.rangeClosed(1, count)
                        .mapToObj(i -> command.replace("#", "" + i))
                        .collect(Collectors.joining(";")));
    }

    /// Runs `minidote import` at this node.
    Said imports(Object... arguments) {
        return Said.by(
                Stream.concat(Stream.of("import", "--at", port), Stream.of(arguments))
                        .map(String::valueOf)
                        .toArray(String[]::new));
    }

    /// Value and expiry of each key in the first three databases. HyperLogLogs begin with `hll`.
    Map<String, Object> contents() throws IOException {
        var contents = new TreeMap<String, Object>();
        for (var database = 2; database >= 0; database--) {
            if (connection.call("SELECT", "" + database).failsWith("ERR")) {
                continue; // a Redis Cluster has one database
            }
            for (var key : run("KEYS *").texts()) {
                contents.put(
                        database + "/" + key,
                        List.of(value(key), connection.call("PEXPIRETIME", key)));
            }
        }
        return contents;
    }

    private Object value(String key) throws IOException {
        return switch (connection.call("TYPE", key).text()) {
            case "list" -> run("LRANGE " + key + " 0 -1");
            case "set" -> new TreeSet<>(run("SMEMBERS " + key).texts());
            case "zset" -> run("ZRANGE " + key + " 0 -1 WITHSCORES");
            case "hash" -> fields(key);
            case "stream" -> stream(key);
            default -> connection.call(key.startsWith("hll") ? "PFCOUNT" : "GET", key);
        };
    }

    private Object fields(String key) throws IOException {
        var names = new TreeSet<>(run("HKEYS " + key).texts());
        var listed = String.join(" ", names);
        var expiries =
                key.startsWith("expiring")
                        ? run("HPEXPIRETIME %s FIELDS %d %s".formatted(key, names.size(), listed))
                        : "";
        return List.of(names, run("HMGET " + key + " " + listed), expiries);
    }

    private Object stream(String key) throws IOException {
        var parts = new ArrayList<Object>(run("XRANGE " + key + " - +").many());
        for (var group : run("XINFO GROUPS " + key).many()) {
            parts.add(group.many().subList(0, 8));
            for (var pending :
                    run("XPENDING %s %s - + 9999".formatted(key, group.many().get(1).text()))
                            .many()) {
                parts.add(List.of(pending.many().subList(0, 2), pending.many().get(3)));
            }
        }
        return parts;
    }

    @Override
    public void close() {
        connection.close();
    }
}
