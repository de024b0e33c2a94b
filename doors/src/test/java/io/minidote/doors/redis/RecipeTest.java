package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The recipes in `docs/two-sites.md`, as they stand there.
class RecipeTest {

    private static final Path PAGE = Path.of("../docs/two-sites.md");
    private static final String ENDS = "<!-- /recipe -->";

    /// Stands for the first reply of that name, in later requests and replies.
    private static final String CLOCK = "CLOCK";

    @Test
    void whatHappensAtTwoReplicasCountsOnce() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var a = new RespClient(doorA.address());
                var b = new RespClient(doorB.address())) {
            assertThat(say(recipe("two replicas"), replicas, Map.of("a", a, "b", b))).isEqualTo(9);
        }
    }

    @Test
    void aStoredClockOrdersTheRecordsOfTwoClusters() throws IOException {
        var regional = Replicas.running("eu1", "eu2");
        var shared = Replicas.running("s1", "s2");
        try (var doorEu1 = open(regional.node("eu1"));
                var doorEu2 = open(regional.node("eu2"));
                var doorS1 = open(shared.node("s1"));
                var doorS2 = open(shared.node("s2"));
                var eu1 = new RespClient(doorEu1.address());
                var eu2 = new RespClient(doorEu2.address());
                var s1 = new RespClient(doorS1.address());
                var s2 = new RespClient(doorS2.address())) {
            var clients = Map.of("eu1", eu1, "eu2", eu2, "s1", s1, "s2", s2);
            assertThat(say(recipe("two clusters"), regional, clients)).isEqualTo(7);
        }
    }

    /// Sends the requests of a recipe, and checks the replies.
    ///
    /// @param replicas those that the comments cut off and connect again
    /// @return the number of requests
    private static int say(List<String> recipe, Replicas replicas, Map<String, RespClient> clients)
            throws IOException {
        var said = 0;
        var clock = "";
        for (var line : recipe) {
            if (line.startsWith("#")) {
                if (line.contains("cut off")) {
                    replicas.cut();
                } else if (line.contains("reach each other")) {
                    replicas.heal();
                }
                continue;
            }
            var parts = line.split("> | {2,}", -1);
            var request = parts[1].replace(" " + CLOCK, " " + clock);
            var reply = clients.get(parts[0]).ask(request.split(" "));
            var expected = parts[2];
            if (expected.equals(CLOCK) && clock.isEmpty()) {
                clock = reply.replace("\"", "");
            }
            if (expected.endsWith("…")) {
                assertThat(reply).as(line).startsWith(expected.replace("…", ""));
            } else {
                assertThat(reply).as(line).isEqualTo(expected.replace(CLOCK, '"' + clock + '"'));
            }
            said++;
        }
        return said;
    }

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }

    private static List<String> recipe(String where) throws IOException {
        var page = Files.readString(PAGE);
        var begins = "<!-- recipe: a test says this at %s -->\n".formatted(where);
        var start = page.indexOf(begins) + begins.length();
        return page.substring(start, page.indexOf(ENDS, start))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
