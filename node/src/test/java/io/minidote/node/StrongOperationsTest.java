package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.link.MemoryNetwork;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.state.StrongRule;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/// The group of strong keys in running nodes, by the words of an operator.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StrongOperationsTest extends ClusterScenario {
    private static final List<StrongRule> RULES = Setting.STRONG_KEYS.parse("bucket/se*", "a test");

    @Test
    void patternsAreAddedListedAndRemovedAndWrongWordsRefused() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var a = nodes.get("a");
            Map.of(
                            "add",
                            "strong takes add PATTERN",
                            "add a*b",
                            "at its end",
                            "add a --database 99999",
                            "not '99999'",
                            "add a --timeout soon",
                            "such as 30s",
                            "add a --force",
                            "strong takes add PATTERN",
                            "add a --database",
                            "strong takes add PATTERN",
                            "list all",
                            "not 'list all'",
                            "remove a",
                            "0/a is no pattern",
                            "restart --force",
                            "no group to restart")
                    .forEach((words, why) ->
                            assertThat(ask(a, ("strong " + words).split(" ")))
                                    .isInstanceOf(Administration.Answer.Refused.class)
                                    .asString()
                                    .contains(why));
            assertThat(a.storage().log().list()).doesNotContain("strong.raft");

            assertThat(told(a, "strong", "add", "lock:*", "--database", "2"))
                    .startsWith("2/lock:* is strong");
            assertThat(told(a, "strong", "list")).containsPattern("2 +lock:\\* +in force");
            assertThat(told(a, "status")).contains("2/lock:*; a leads; 1 of 1 voters reachable");
            assertThat(a.storage().log().list()).contains("strong.raft");

            told(a, "strong", "remove", "lock:*", "--database", "2");
            assertThat(told(a, "strong", "list")).isEqualTo("no key is strong");
            await().atMost(LONG).until(() -> !strong(a).has("voters"));
        }
    }

    @Test
    void nodeInMemoryTakesItsPatternsFromTheSetting() throws IOException {
        try (var node =
                Node.inMemory(
                        Configuration.defaults().with(Setting.STRONG_KEYS, RULES),
                        new MemoryNetwork())) {
            awaitVoters(node);
            write(node, "x");
            assertThat(strong(node).get("done").longValue()).isPositive();
        }
    }

    @Test
    void votersFollowALostDiskForgetAndLeave() throws IOException {
        try (var nodes =
                new Nodes(folder, "a", "b", "c").with(Setting.STRONG_KEYS, RULES).openAll()) {
            var a = nodes.get("a");
            var b = nodes.get("b");
            awaitVoters(a, b, nodes.get("c"));
            write(nodes.get("c"), "1");

            nodes.close("c");
            Files.move(nodes.data("c"), folder.resolve("lost"));
            awaitVoters(a, b, nodes.open("c"));
            write(nodes.get("c"), "2");

            nodes.close("c");
            await().atMost(LONG).untilAsserted(() -> told(a, "forget", "c"));
            awaitVoters(a, b);

            var leads = strong(a).path("leader").asString().startsWith("a#");
            told(leads ? a : b, "leave");
            var last = leads ? b : a;
            awaitVoters(last);
            write(last, "3");
            assertThat(elements(last)).containsExactly("1", "2", "3");
        }
    }

    @Test
    void oneOfTwoMembersContinuesAfterARestartOfTheGroup() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").with(Setting.STRONG_KEYS, RULES).openAll()) {
            var a = nodes.get("a");
            awaitVoters(a, nodes.get("b"));
            write(a, "1");

            nodes.close("b");
            await().atMost(LONG)
                    .until(() ->
                            told(a, "status")
                                    .contains("NO QUORUM, strong writes are refused; 1 of 2"));
            assertThat(Nodes.update(a, VectorClock.EMPTY, Nodes.add("refused")))
                    .isInstanceOf(Response.NoQuorum.class);
            assertThat(ask(a, "strong", "restart")).asString().contains("with --force");
            assertThat(told(a, "strong", "restart", "--force")).contains("a leads; 1 of 1");
            write(a, "2");

            var b = nodes.open("b");
            awaitVoters(a, b);
            write(b, "3");
            assertThat(elements(b)).containsExactly("1", "2", "3");
        }
    }

    @Test
    void followerWritesThroughAThirdNodeWhileItsLinkToTheLeaderIsCut() throws IOException {
        try (var nodes =
                new Nodes(folder, "a", "b", "c").with(Setting.STRONG_KEYS, RULES).openAll()) {
            awaitVoters(nodes.get("a"), nodes.get("b"), nodes.get("c"));
            var names = new ArrayList<>(List.of("a", "b", "c"));
            var first = strong(nodes.get("a")).path("leader").asString("a").substring(0, 1);
            names.remove(first);
            var leader = nodes.get(first);
            var follower = nodes.get(names.getFirst());
            told(leader, "cut", names.getFirst());
            var route = first + " is reached through " + names.getLast();
            await().atMost(LONG).until(() -> told(follower, "status").contains(route));

            write(follower, "1");
            write(leader, "2");
            write(follower, "3");
            assertThat(elements(follower)).containsExactly("1", "2", "3");
            assertThat(told(follower, "strong", "list")).contains("leads; 3 of 3 voters");
            told(leader, "heal", "all");
            await().atMost(LONG).until(() -> strong(follower).path("relays").isEmpty());
        }
    }

    @Test
    void copiedDataDirectoryAsksForARestartOfTheGroup() throws IOException {
        try (var nodes = new Nodes(folder, "a").with(Setting.STRONG_KEYS, RULES).openAll()) {
            write(nodes.get("a"), "1");
            nodes.close("a");
            var copy = folder.resolve("copy");
            try (var files = Files.walk(nodes.data("a"))) {
                for (var file : files.toList()) {
                    Files.copy(file, copy.resolve(nodes.data("a").relativize(file)));
                }
            }
            var moved =
                    nodes.configuration("a")
                            .with(Setting.DATA_DIR, copy)
                            .with(Setting.STRONG_VOTERS, List.of("A"));
            try (var a = Node.open(moved, new MemoryNetwork())) {
                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertThat(told(a, "status"))
                                        .contains("forgotten voters a#", "strong restart --force"));
                assertThat(Nodes.update(a, VectorClock.EMPTY, Nodes.add("refused")))
                        .isInstanceOf(Response.NoQuorum.class)
                        .asString()
                        .contains("0 of 1 voters reachable", "minidote strong restart --force");
                assertThat(strong(a).path("advice").asString()).contains("strong restart");

                assertThat(told(a, "strong", "restart", "--force")).contains("a leads; 1 of 1");
                write(a, "2");
                assertThat(elements(a)).containsExactly("1", "2");
                assertThat(told(a, "status")).doesNotContain("strong restart");
            }
        }
    }

    @Test
    void statusReportsVotersThatAreNoMembers() throws IOException {
        var settings =
                Configuration.defaults()
                        .with(Setting.NODE_NAME, "n1")
                        .with(Setting.STRONG_VOTERS, List.of("N1", "n9"));
        try (var node = Node.inMemory(settings, new MemoryNetwork())) {
            Nodes.awaitServing(node);
            var warnings =
                    List.of(
                            "strong.voters names N1, which is no member (did you mean n1?)",
                            "strong.voters names n9, which is no member");
            assertThat(told(node, "status")).contains(warnings);
            assertThat(told(node, "strong", "add", "lock")).contains(warnings);
            assertThat(told(node, "status")).contains(warnings);
            assertThat(strong(node).path("warnings").valueStream().map(JsonNode::asString))
                    .isEqualTo(warnings);
        }
    }

    /// A script needs that thread's stack, and must not hold up a link or a door.
    @Test
    void strongRequestsRunOnTheThreadOfTheLoop() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").with(Setting.STRONG_KEYS, RULES).openAll()) {
            awaitVoters(nodes.get("a"), nodes.get("b"));
            var threads = new ConcurrentSkipListSet<String>();
            for (var i = 0; i < 20; i++) {
                Nodes.run(
                        nodes.get(i % 2 == 0 ? "a" : "b"),
                        VectorClock.EMPTY,
                        writing -> {
                            if (writing.conditions().isStrong()) {
                                threads.add(Thread.currentThread().getName());
                            }
                            return Change.all(List.of(Nodes.add("x"))).on(writing);
                        });
            }
            assertThat(threads).containsExactly("minidote-a", "minidote-b");
        }
    }

    /// Repeats the write, because a busy machine can cause an election.
    private static void write(Node node, String element) {
        await().atMost(LONG).untilAsserted(() -> Nodes.added(node, element));
    }

    private static JsonNode strong(Node node) {
        return JSON.readTree(told(node, "status", "--json")).get("strong");
    }

    private static void awaitVoters(Node... voters) {
        var ids = Stream.of(voters).map(node -> node.storage().replica().toString()).toList();
        await().atMost(LONG)
                .untilAsserted(() -> {
                    for (var node : voters) {
                        var strong = strong(node);
                        assertThat(strong.path("voters").valueStream().map(JsonNode::asString))
                                .isEqualTo(ids);
                        assertThat(strong.toString())
                                .contains("\"quorum\":true", "\"in_force\":true");
                    }
                });
    }
}
