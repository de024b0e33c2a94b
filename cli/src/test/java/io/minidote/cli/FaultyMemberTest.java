package io.minidote.cli;

import static io.minidote.cli.LivingCluster.SOON;
import static io.minidote.cli.Operator.replica;
import static io.minidote.cli.Operator.says;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.benchmark.system.SnapshotDamage;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three processes: one gets wrong data and is rebuilt, and another is expelled, while clients
/// write.
@Timeout(300)
@Tag("slow")
class FaultyMemberTest {
    private static final String VALUE = "balance of 100";

    @TempDir Path folder;

    @Test
    void wrongDataIsNamedAndRepairedAndALiveMemberIsExpelled() throws Exception {
        var ports = FreePorts.find(7);
        var places =
                new ArrayList<>(
                        LocalCluster.places(folder, ports.subList(0, 3), ports.subList(3, 6)));
        places.set(2, places.get(2).withHttp(ports.get(6)));
        try (var cluster =
                LocalCluster.start(
                        places,
                        List.of(
                                "--log-segment-bytes",
                                "17MiB",
                                "--compare-every",
                                "1s",
                                NodeProcess.NOT_NEAR),
                        () -> {})) {
            cluster.awaitServing();
            var first = cluster.node(0);
            try (var load = Load.on("all the time", List.of(first))) {
                var damaged = damage(cluster);
                demandNoticed(first, damaged);
                rebuild(damaged, cluster);
                expel(cluster.node(1), List.of(first, damaged));
                load.awaitMore(20);
                assertThat(load.stop()).containsOnly(0);
                List.of(first, damaged).forEach(load::demandWholeAt);
            }
        }
    }

    private static NodeProcess damage(LocalCluster cluster) throws Exception {
        var node = cluster.node(2);
        assertThat(node.probe("SET", "account", VALUE).text()).isEqualTo("OK");
        await().atMost(SOON).until(() -> says(node, "verify").exitCode() == 0);
        node.stop(SOON);
        SnapshotDamage.flipBitOf(VALUE, node.place());
        return cluster.restart(2);
    }

    private static void demandNoticed(NodeProcess other, NodeProcess damaged) throws Exception {
        await("a comparison in the background")
                .atMost(SOON)
                .until(() ->
                        damaged.probe("GET", "account") instanceof Reply.Failure(var error)
                                && error.matches("LOADING .*contradicts.*minidote rebuild.*"));
        assertThat(damaged.probe("INCR", "visits")).isInstanceOf(Reply.Failure.class);
        assertThat(get(damaged, "/v1/objects/0/string/account").statusCode()).isEqualTo(503);
        assertThat(says(damaged, "status").out()).contains("does not serve: the majority");
        assertThat(get(damaged, "/readyz").body()).contains("minidote rebuild");
        assertThat(get(damaged, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(damaged, "/metrics").body())
                .contains("minidote_contradicted 1", "minidote_comparison_differing_keys 1");
        var verified = says(other, "verify");
        assertThat(verified.exitCode()).as(verified.toString()).isEqualTo(ExitCode.FAILED.number());
        assertThat(verified.out())
                .contains("at 1 key;")
                .containsPattern("account +at " + replica(damaged));
        assertThat(says(other, "status").out()).contains("the majority contradicts n3");
    }

    private static void rebuild(NodeProcess damaged, LocalCluster cluster) throws Exception {
        try (var load = Load.despiteRefusals("during the rebuild", List.of(damaged))) {
            var rebuilt = says(damaged, "rebuild");
            assertThat(rebuilt.exitCode()).as(rebuilt.toString()).isZero();
            assertThat(damaged.probe("GET", "account").text()).isEqualTo(VALUE);
            load.awaitMore(20);
            load.stop();
            cluster.nodes().forEach(load::demandWholeAt);
        }
        await().atMost(SOON).until(() -> get(damaged, "/readyz").statusCode() == 200);
        await().atMost(SOON).until(() -> says(damaged, "verify", "--json").exitCode() == 0);
    }

    /// Its clients leave first, as the manual demands.
    private static void expel(NodeProcess node, List<NodeProcess> others) throws Exception {
        var replica = replica(node);
        try (var load = Load.on("before the ban", List.of(node))) {
            load.awaitMore(20);
            load.stop();
            load.demandWholeAt(others.getFirst());
            var expelled = says(others.getFirst(), "expel", node.place().name());
            assertThat(expelled.exitCode()).as(expelled.toString()).isZero();
            others.forEach(other -> LivingCluster.awaitForgotten(other, replica));
            others.forEach(load::demandWholeAt);
        }
        await().atMost(SOON)
                .until(() -> node.probe("SET", "account", "stolen") instanceof Reply.Failure);
        assertThat(node.ended()).isNotDone();
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(says(others.getFirst(), "status").out())
                                .containsPattern("n2 +expelled")
                                .doesNotContain("unknown"));
        assertThat(get(others.getLast(), "/metrics").body())
                .contains("minidote_link_up{member=\"n1\"}")
                .doesNotContain("minidote_link_up{member=\"n2\"}");
        assertThat(says(others.getFirst(), "verify").out()).startsWith("all members agree");
        assertThat(others.getFirst().probe("GET", "account").text()).isEqualTo(VALUE);
    }

    private static HttpResponse<String> get(NodeProcess node, String path) throws Exception {
        var address =
                URI.create(
                        "http://%s:%d%s"
                                .formatted(
                                        NodePlace.HOST,
                                        node.place().httpPort().orElseThrow(),
                                        path));
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        }
    }
}
