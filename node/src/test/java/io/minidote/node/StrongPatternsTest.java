package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Patterns of strong keys, as operators write them in commands and settings.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StrongPatternsTest extends ClusterScenario {
    private static final List<String> DOUBTFUL =
            List.of(
                    "lock:?",
                    "lock:[ab]*",
                    "lock\\*",
                    "^lock:*",
                    " lock:*",
                    "lock ",
                    "lock\r",
                    "\uFEFFlock:*",
                    "lock\u00A0*",
                    "'lock",
                    "lock,jobs");

    @Test
    void patternMayBeginWithItsDatabase() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var a = nodes.get("a");
            Map.of(
                            "0/lock:*", "0/lock:*",
                            "2/jobs", "2/jobs",
                            "2/mail --database 2", "2/mail",
                            "0/0/x*", "0/0/x*",
                            "3/y* --database 2 --literal", "2/3/y*",
                            "2024/z* --database 2", "2/2024/z*",
                            "1/a? --literal", "1/a?",
                            "/path/*", "0//path/*",
                            "app/lock", "0/app/lock",
                            "se* --database shop", "shop/se*")
                    .forEach((words, rule) -> {
                        assertThat(told(a, ("strong add " + words).split(" ")))
                                .startsWith(rule + " is strong");
                        assertThat(told(a, "strong", "remove", rule))
                                .isEqualTo(rule + " is removed");
                    });
            Nodes.added(a, "x");
            Map.of(
                            "16/lock:*", "from 0 to 15",
                            "00/lock:*", "write 0/00/lock:*",
                            "0/", "1 to 256 bytes",
                            "0/lock:* --database 2", "name it once",
                            "bucket/se* --database bucket", "name it once",
                            "bucket/se*", "'se*' --database bucket")
                    .forEach((words, why) -> refuses(a, why, ("strong add " + words).split(" ")));
            for (var text : DOUBTFUL) {
                refuses(a, "--literal", "strong", "add", text);
                refuses(a, "--literal", "strong", "add", "0/" + text);
            }
            refuses(a, "from 0 to 15", "strong", "add", " 0/lock:*", "--database", " 0");
            assertThat(told(a, "strong", "list")).isEqualTo("no key is strong");
            assertThat(told(a, "strong", "add", " lock:?", "--literal"))
                    .startsWith("0/ lock:? is strong");
            assertThat(told(a, "strong", "remove", " lock:?")).endsWith("is removed");
        }
    }

    private static void refuses(Node node, String why, String... words) {
        assertThat(ask(node, words))
                .as(String.join(" ", words))
                .isInstanceOf(Administration.Answer.Refused.class)
                .asString()
                .contains(why);
    }

    @Test
    void settingIsRefusedIfAPatternWouldProtectNothing() throws IOException {
        Map.of(
                        "0/lock:?",
                        "glob",
                        "lock:[ab]*",
                        "--literal",
                        "'0/lock:*",
                        "quote",
                        "16/lock:*",
                        "from 0 to 15",
                        "/lock:*",
                        "write 0//lock:*",
                        patterns(300),
                        "has 300 patterns, but a cluster has at most 256")
                .forEach((text, why) ->
                        assertThatThrownBy(() -> load(text))
                                .isInstanceOf(WrongConfiguration.class)
                                .hasMessageContainingAll("strong.keys", why));
        assertThat(load(patterns(256) + ",0/k0:*").get(Setting.STRONG_KEYS)).hasSize(257);
    }

    private static String patterns(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "k" + i + ":*")
                .collect(Collectors.joining(","));
    }

    private Configuration load(String patterns) throws IOException {
        return Configuration.load(
                folder, Optional.empty(), Map.of(), Map.of("strong.keys", patterns));
    }

    @Test
    void nodeWithoutAQuorumNeitherRemovesAPatternNorIgnoresANewOne() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            told(nodes.get("a"), "strong", "add", "s:*");
            await().atMost(LONG)
                    .until(() -> told(nodes.get("a"), "status").contains("2 of 2 voters"));
            nodes.close("a");
            nodes.close("b");

            var rules = Setting.STRONG_KEYS.parse("bucket/set", "a test");
            var a = nodes.with(Setting.STRONG_KEYS, rules).open("a");
            Nodes.awaitServing(a);
            assertThat(Nodes.update(a, VectorClock.EMPTY, Nodes.add("causal")))
                    .isInstanceOf(Response.NoQuorum.class);
            refuses(a, "--force", "strong", "remove", "s:*");
            assertThat(told(a, "strong", "list")).contains("s:*");
            assertThat(told(a, "strong", "remove", "s:*", "--force")).isEqualTo("0/s:* is removed");

            nodes.open("b");
            await().atMost(LONG).untilAsserted(() -> Nodes.added(a, "strong"));
            assertThat(Nodes.elements(a)).containsExactly("strong");
        }
    }
}
