package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The status, INFO and the metrics show the groups of near hubs.
@Tag("slow")
class NearStatusTest {

    @TempDir private Path folder;

    @Test
    void aGroupShowsItsPrimaryAndItsSplit() throws IOException {
        try (var nodes = new ShardsInTest(folder, 1, 2, NodeInTest.NEAR)) {
            start(nodes, Map.of("test.faults", "true"));
            eventually(() ->
                    assertThat(info(nodes, 0) + info(nodes, 1))
                            .containsOnlyOnce("near_role:primary")
                            .containsOnlyOnce("near_role:follower"));
            var primary = info(nodes, 0).contains("near_role:primary") ? 0 : 1;
            var name = ShardsInTest.name(0, primary);
            var follower = ShardsInTest.name(0, 1 - primary);
            eventually(() -> {
                assertThat(info(nodes, 1 - primary))
                        .contains("near_members:s1-a,s1-b\r\n", "near_primary:" + name);
                assertThat(nodes.call(0, 1 - primary, "MINIDOTE.ADMIN", "status").text())
                        .contains(
                                "\nnear      s1-a, s1-b act as one Redis; the primary is "
                                        + name
                                        + "\n");
                assertThat(metrics(nodes, primary))
                        .contains("\nminidote_near_is_primary 1")
                        .containsPattern(
                                "minidote_near_primary\\{.*primary=\"%s\"} 1".formatted(name))
                        .containsPattern(
                                "minidote_near_member_up\\{.*member=\"%s\"} 1".formatted(follower));
            });

            nodes.call(0, primary, "MINIDOTE.ADMIN", "cut", follower).orFail();

            eventually(() -> {
                assertThat(nodes.call(0, 1 - primary, "MINIDOTE.ADMIN", "status").text())
                        .contains(
                                "this node is the primary; NOT HEARD, so the group may have split: "
                                        + name);
                assertThat(nodes.call(0, primary, "MINIDOTE.ADMIN", "status", "--json").text())
                        .contains(
                                "\"near\":{\"role\":\"primary\"",
                                "\"absent\":[\"%s\"]".formatted(follower));
                assertThat(metrics(nodes, primary))
                        .containsPattern("minidote_near_member_up\\{.*} 0");
            });
        }
    }

    @Test
    void aSiteWithTwoGroupsGetsAWarning() throws IOException {
        try (var links = new SlowLinks(Duration.ofMillis(15));
                var nodes = new ShardsInTest(folder, 1, 2, NodeInTest.NEAR)) {
            var peers =
                    "s1-a@127.0.0.1:%d,s1-b@127.0.0.1:%d"
                            .formatted(
                                    links.to(nodes.peerPort(0, 0)), links.to(nodes.peerPort(0, 1)));
            start(nodes, Map.of("nodes", peers, "node.site", "kiel"));

            eventually(() -> {
                assertThat(nodes.call(0, 0, "MINIDOTE.ADMIN", "status").text())
                        .contains("\ndistant   s1-b; WARNING: this site has several groups")
                        .doesNotContain("one Redis");
                assertThat(nodes.call(0, 0, "MINIDOTE.ADMIN", "status", "--json").text())
                        .contains("\"distant\":[{\"members\":[\"s1-b\"],\"primary\":\"s1-b\"}]");
                assertThat(metrics(nodes, 0)).contains("\nminidote_near_distant_at_site 1");
            });
        }
    }

    private static void start(ShardsInTest nodes, Map<String, String> more) throws IOException {
        for (var site = 0; site < 2; site++) {
            var settings = new TreeMap<>(more);
            settings.put("http.port", "" + nodes.httpPort(0, site));
            nodes.start(0, site, settings);
        }
        nodes.awaitServing();
    }

    private static String info(ShardsInTest nodes, int site) throws IOException {
        return nodes.call(0, site, "INFO", "minidote").text();
    }

    private static String metrics(ShardsInTest nodes, int site) throws IOException {
        try (var in =
                URI.create("http://127.0.0.1:%d/metrics".formatted(nodes.httpPort(0, site)))
                        .toURL()
                        .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
