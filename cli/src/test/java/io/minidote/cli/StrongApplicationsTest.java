package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Locks, BullMQ and the recipes of `docs/strong.md` at three processes. `-Dminidote.long` runs
/// 10,000 jobs, and more faults.
@Tag("slow")
class StrongApplicationsTest {

    private static final boolean LONG = Boolean.getBoolean("minidote.long");
    private static final int JOBS = LONG ? 10_000 : 200;
    private static final int LOCKS = 300;

    private static final Pattern RULE = Pattern.compile(" {4}\\$ minidote strong add '(.*)'");
    private static final Pattern REQUEST = Pattern.compile(" {4}n([123])> (.*?) {2,}(.*)");

    private static StrongCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = StrongCluster.start(folder);
        cluster.nodes().awaitServing();
        cluster.add("bull:*");
        cluster.add("contested:*");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void eachContestedLockHasOneHolder() throws IOException {
        cluster.awaitLeader();
        try (var a = cluster.connect(0);
                var b = cluster.connect(1);
                var c = cluster.connect(2)) {
            var rivals = List.of(a, b, c);
            for (var lock = 0; lock < LOCKS; lock++) {
                for (var i = 0; i < rivals.size(); i++) {
                    var rival = (lock + i) % rivals.size();
                    rivals.get(rival)
                            .send(
                                    "SET",
                                    "contested:" + lock,
                                    "rival " + rival,
                                    "NX",
                                    "GET",
                                    "EX",
                                    "600");
                    rivals.get(rival).flush();
                }
                var found = List.of(print(a.receive()), print(b.receive()), print(c.receive()));
                var holder = "rival " + found.indexOf("nil");
                assertThat(found).containsExactlyInAnyOrder("nil", holder, holder);
            }
        }
    }

    @Test
    void eachJobOfBullMqRunsOnce() throws Exception {
        runJobs("calm", 0);
    }

    @Test
    void killsAndCutsLoseNoJobAndRepeatOnlyStalledOnes() throws Exception {
        runJobs("troubled", LONG ? 8 : 2);
    }

    private static void runJobs(String queue, int faults) throws Exception {
        Program.NPM.require();
        NpmTest.install();
        var leader = cluster.awaitLeader();
        var command =
                new ArrayList<>(
                        List.of(
                                "node",
                                "src/test/npm/strong-jobs.js",
                                queue,
                                "" + JOBS,
                                "" + faults));
        cluster.nodes().nodes().forEach(node -> command.add("" + node.place().redisPort()));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var lines = process.inputReader()) {
            var output = new StringBuilder();
            var done = 0;
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals("fault")) {
                    disturb(done++, leader);
                    leader = cluster.awaitLeader();
                    process.getOutputStream().write('\n');
                    process.getOutputStream().flush();
                } else {
                    output.append(line).append('\n');
                }
            }
            assertThat(process.waitFor()).as(output::toString).isZero();
            assertThat(done).isEqualTo(faults);
            System.out.print(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /// Kills the leader, cuts off a follower, kills a follower, cuts off the leader, and so on.
    private static void disturb(int number, int leader) throws Exception {
        var node = number % 4 % 3 == 0 ? leader : (leader + 1) % 3;
        if (number % 2 == 0) {
            cluster.killAndRestart(node);
        } else {
            cluster.cutOff(node);
            cluster.heal(node);
        }
    }

    /// All recipes share one cut. The leader plays n1, which saves an election.
    @Test
    void recipesRunAsTheyStand() throws IOException {
        var before = new ArrayList<Matcher>();
        var during = new ArrayList<Matcher>();
        var after = new ArrayList<Matcher>();
        var phase = before;
        var page = Files.readString(Path.of("../docs/strong.md"));
        var start = page.indexOf("\n## Recipes");
        for (var line : page.substring(start, page.indexOf("\n## ", start + 1)).split("\n", -1)) {
            var rule = RULE.matcher(line);
            if (rule.matches()) {
                cluster.add(rule.group(1));
            } else if (line.startsWith("### ")) {
                phase = before;
            } else if (line.equals("    # n3 is cut off")) {
                phase = during;
            } else if (line.equals("    # the cut heals")) {
                phase = after;
            } else if (line.startsWith("    ")) {
                phase.add(REQUEST.matcher(line));
                assertThat(phase.getLast().matches()).as(line).isTrue();
            }
        }
        var leader = cluster.awaitLeader();
        var third = (leader + 2) % 3;
        try (var n1 = cluster.connect(leader);
                var n2 = cluster.connect((leader + 1) % 3);
                var n3 = cluster.connect(third)) {
            var clients = List.of(n1, n2, n3);
            check(before, clients);
            cluster.awaitExchange();
            try {
                cluster.cutOff(third);
                check(during, clients);
            } finally {
                cluster.heal(third);
            }
            cluster.awaitExchange();
            check(after, clients);
        }
    }

    private static void check(List<Matcher> lines, List<RespConnection> clients)
            throws IOException {
        assertThat(lines).isNotEmpty();
        for (var line : lines) {
            var reply =
                    clients.get(Integer.parseInt(line.group(1)) - 1).call(line.group(2).split(" "));
            assertThat(print(reply))
                    .as(line.group())
                    .matches(Pattern.quote(line.group(3)).replace("…", "\\E.*\\Q"));
        }
    }

    private static String print(Reply reply) {
        return switch (reply) {
            case Reply.Text(var text) -> text;
            case Reply.Number(var number) -> Long.toString(number);
            case Reply.Nil() -> "nil";
            case Reply.Failure(var error) -> error;
            case Reply.Many(var replies) ->
                    replies.stream().map(StrongApplicationsTest::print).toList().toString();
        };
    }
}
