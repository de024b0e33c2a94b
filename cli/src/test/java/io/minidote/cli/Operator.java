package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.local.NodeProcess;
import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// An operator that runs nodes and asks them with the `minidote` command.
final class Operator {

    private Operator() {}

    /// Says something about a running node.
    static Said says(NodeProcess node, String... words) {
        var args = new ArrayList<>(List.of(words));
        args.addAll(List.of("--at", Integer.toString(node.place().redisPort())));
        return Said.by(args.toArray(String[]::new));
    }

    static JsonNode status(NodeProcess node) {
        return json(node, "status");
    }

    static String replica(NodeProcess node) {
        return status(node).get("replica").stringValue();
    }

    /// What a node says of the replicas of this name.
    static List<JsonNode> members(NodeProcess node, String name) {
        var found = new ArrayList<JsonNode>();
        for (var member : json(node, "members").get("members")) {
            if (member.get("name").stringValue().equals(name)) {
                found.add(member);
            }
        }
        return found;
    }

    /// What a node says of a replica, which it must know.
    static JsonNode member(NodeProcess node, String replica) {
        for (var member : json(node, "members").get("members")) {
            if (member.has("replica") && member.get("replica").stringValue().equals(replica)) {
                return member;
            }
        }
        throw new AssertionError(node.place().name() + " does not know " + replica);
    }

    /// Asks the node directly: tests poll this, and parsing a command line costs more than the
    /// request.
    private static JsonNode json(NodeProcess node, String command) {
        var reply = node.probe("MINIDOTE.ADMIN", command, "--json");
        assertThat(reply).isInstanceOf(Reply.Text.class);
        return JsonMapper.shared().readTree(reply.text());
    }

    /// Returns after `STOP` only when the node stands still. On a busy machine its threads run on
    /// until one of them has taken the signal.
    static void signal(String name, NodeProcess node) throws Exception {
        run("sh", "-c", "kill -%s %d".formatted(name, node.pid()));
        var threads = Path.of("/proc/%d/task".formatted(node.pid()));
        for (var i = 0; name.equals("STOP") && Files.exists(threads) && !areStopped(threads); i++) {
            assertThat(i).as("looks at a node that should stop").isLessThan(6_000);
            Thread.sleep(10);
        }
    }

    private static boolean areStopped(Path threads) {
        try (var each = Files.newDirectoryStream(threads)) {
            for (var thread : each) {
                if (!Files.readString(thread.resolve("stat")).contains(") T ")) {
                    return false;
                }
            }
            return true;
        } catch (IOException _) {
            return false; // a thread has ended
        }
    }

    static void run(String... command) throws Exception {
        Child.of(command).expect(0);
    }
}
