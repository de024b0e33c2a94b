package io.minidote.migration.exporting;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Target;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Makes a Redis that follows a node the primary, with every write that any node has answered.
final class SwitchBack implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /// The wait for a node that reads all its data.
    private static final Duration SEARCH = Duration.ofSeconds(70);

    /// The followed node first, the follower last.
    private final List<RespConnection> connections = new ArrayList<>();

    private final boolean allowsSkipped;
    private final PrintWriter err;

    /// @param allowsSkipped whether the follower may lack data that it can't hold
    SwitchBack(boolean allowsSkipped, PrintWriter err) {
        this.allowsSkipped = allowsSkipped;
        this.err = err;
    }

    /// @param others the addresses of the other members
    /// @return the time during which no server took writes
    Duration run(Target followed, List<String> others, Target follower)
            throws InterruptedException {
        connections.add(followed.connect());
        others.forEach(address -> connections.add(followed.atMember(address).connect()));
        var nodes = List.copyOf(connections);
        var redis = follower.connect();
        connections.add(redis);
        try {
            requireAllMembers(nodes);
            catchUp(nodes, redis);
            requireAllData(nodes.getFirst().waiting(SEARCH), redis);
            nodes.getFirst().waiting(PATIENCE.multipliedBy(2));
        } catch (IOException failed) {
            throw failure(failed, "nothing was changed");
        }
        var began = System.nanoTime();
        try {
            for (var node : nodes) {
                call(node, "MINIDOTE.WRITES", "OFF");
            }
            catchUp(nodes, redis);
            requireAllData(nodes.getFirst(), redis);
            requireAllMembers(nodes); // one may have joined meanwhile
        } catch (IOException failed) {
            throw failure(failed, resume(nodes));
        }
        try {
            if (redis.call("REPLICAOF", "NO", "ONE") instanceof Reply.Failure(var error)) {
                throw failure(new IOException("REPLICAOF was answered: " + error), resume(nodes));
            }
        } catch (IOException lost) {
            throw failure(
                    lost,
                    "the nodes refuse writes. Send REPLICAOF NO ONE to the follower, or"
                            + " MINIDOTE.WRITES ON to each node");
        }
        var held = Duration.ofNanos(System.nanoTime() - began);
        keepPrimary(redis);
        return held;
    }

    /// The file of settings may name a primary, as it does after `import --switch`. A restart would
    /// then make the server a replica again.
    private void keepPrimary(RespConnection redis) {
        try {
            call(redis, "CONFIG", "REWRITE");
        } catch (IOException failed) {
            if (!String.valueOf(failed.getMessage()).contains("without a config file")) {
                err.println(
                        "remove any replicaof from the settings of the new primary before it restarts: "
                                + failed.getMessage());
            }
        }
    }

    private void requireAllData(RespConnection followed, RespConnection redis) throws IOException {
        if (allowsSkipped) {
            return;
        }
        var id = replication(redis).text("master_replid");
        var omitted = call(followed, "MINIDOTE.OFFSET", id, "OMITTED").texts();
        if (!omitted.isEmpty()) {
            omitted.forEach(line -> err.println("left out of " + line));
            throw new IOException(
                    "the follower can't hold the listed data, and --allow-skipped switches without it");
        }
    }

    /// A member that continued to take writes would lose them.
    private static void requireAllMembers(List<RespConnection> nodes) throws IOException {
        var missing = new TreeSet<String>();
        for (var node : nodes) {
            missing.addAll(members(node, "state", "member"));
            missing.addAll(members(node, "state", "joining"));
        }
        for (var node : nodes) {
            members(node, "self", "true").forEach(missing::remove);
        }
        if (!missing.isEmpty()) {
            throw new IOException(
                    "--also lacks the Redis ports of these members: " + String.join(", ", missing));
        }
    }

    private static List<String> members(RespConnection node, String property, String value)
            throws IOException {
        return replication(node).members().stream()
                .filter(member -> member.is(property, value))
                .map(member -> member.text("replica"))
                .toList();
    }

    /// Waits until the follower has applied everything that the nodes have now.
    private static void catchUp(List<RespConnection> nodes, RespConnection redis)
            throws IOException, InterruptedException {
        var state = replication(redis);
        if (!state.is("master_link_status", "up")) {
            throw new IOException(
                    "the server at --switch does not follow yet: send it REPLICAOF, and wait for"
                            + " master_link_status:up in its INFO");
        }
        var followed = nodes.getFirst();
        for (var node : nodes) {
            call(
                    followed,
                    "MINIDOTE.AFTER",
                    call(node, "MINIDOTE.CLOCK").text(),
                    Long.toString(PATIENCE.toMillis()));
        }
        var id = state.text("master_replid");
        var offset = call(followed, "MINIDOTE.OFFSET", id).number();
        var deadline = Instant.now().plus(PATIENCE);
        while (Instant.now().isBefore(deadline)) {
            state = replication(redis);
            if (state.is("master_replid", id) && state.number("slave_repl_offset", -1) >= offset) {
                return;
            }
            Thread.sleep(1);
        }
        throw new IOException(
                "the follower has not caught up within %d s".formatted(PATIENCE.toSeconds()));
    }

    /// @return the state of the nodes, in words
    private static String resume(List<RespConnection> nodes) {
        var result = "the nodes take writes again";
        for (var node : nodes) {
            try {
                call(node, "MINIDOTE.WRITES", "ON");
            } catch (IOException _) {
                result = "a node may still refuse writes: send MINIDOTE.WRITES ON to each";
            }
        }
        return result;
    }

    private static InfoFields replication(RespConnection server) throws IOException {
        return InfoFields.of(call(server, "INFO", "replication").text());
    }

    private static Reply call(RespConnection server, String... words) throws IOException {
        var reply = server.call(words);
        if (reply instanceof Reply.Failure(var error)) {
            throw new IOException("%s was answered: %s".formatted(words[0], error));
        }
        return reply;
    }

    private static CommandFailed failure(IOException cause, String result) {
        return new CommandFailed(
                ExitCode.FAILED, "%s; %s".formatted(cause.getMessage(), result), cause);
    }

    @Override
    public void close() {
        connections.forEach(RespConnection::close);
    }
}
