package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.node.metrics.MetricSink;
import io.minidote.node.metrics.NodeMetrics;
import io.minidote.replica.Change;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Members with different values of `maxmemory-policy`.
@Tag("slow")
class EvictionPoliciesTest extends ClusterScenario {

    private static JsonNode memory(Node node) {
        return JSON.readTree(told(node, "status", "--json")).get("memory");
    }

    private static void awaitOthers(Node node, String json) {
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(memory(node).get("other_policies"))
                                .isEqualTo(JSON.readTree(json.replace('\'', '"'))));
    }

    @Test
    void everyNodeShowsADifferenceAndCountsEvictionsAlsoBehindAHub() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var a = nodes.get("a");
            var hub = nodes.get("b");
            var c = nodes.get("c");
            told(a, "cut", "c");
            told(c, "cut", "a");
            for (var i = 0; i < 100; i++) {
                var key = new Key<>(Bytes.of("0"), Bytes.of("k" + i), StringValue.TYPE);
                var value = new StringValue.Operation.Assign(Bytes.of("x".repeat(10_000)));
                Nodes.update(a, VectorClock.EMPTY, new Change<>(key, value));
            }
            assertThat(told(a, "status")).doesNotContain("maxmemory-policy");

            c.eviction().policy(EvictionPolicy.VOLATILE_TTL);
            awaitOthers(a, "{'c':'volatile-ttl'}");
            awaitOthers(hub, "{'c':'volatile-ttl'}");
            awaitOthers(c, "{'a':'noeviction','b':'noeviction'}");

            c.eviction().policy(EvictionPolicy.ALLKEYS_LRU);
            c.eviction().lowerLimit(400_000);
            awaitOthers(a, "{'c':'allkeys-lru'}");
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(memory(a).get("keys_evicted_by_peers").asLong())
                                    .isGreaterThan(50)
                                    .isEqualTo(c.eviction().evicted()));
            assertThat(told(a, "status"))
                    .contains("maxmemory-policy is noeviction here, but allkeys-lru at c")
                    .contains(c.eviction().evicted() + " keys evicted by peers");
            awaitMetric(a, "minidote_differing_eviction_policies", 1);
            awaitMetric(a, "minidote_peer_evicted_keys", c.eviction().evicted());

            c.eviction().policy(EvictionPolicy.NOEVICTION);
            List.of(a, hub, c).forEach(node -> awaitOthers(node, "{}"));
            awaitMetric(a, "minidote_differing_eviction_policies", 0);
        }
    }

    @Test
    void aNodeThatEvictsOnlyItsCachesMakesNoDifference() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var withCaches = nodes.get("b").eviction();
            withCaches.cover(bucket -> bucket.startsWith(Bytes.of("cache:")));
            withCaches.policy(EvictionPolicy.ALLKEYS_LRU);
            nodes.get("c").eviction().policy(EvictionPolicy.ALLKEYS_LRU);

            awaitOthers(nodes.get("c"), "{'a':'noeviction','b':'noeviction'}");
        }
    }

    private static void awaitMetric(Node node, String name, long value) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(metrics(node).get(name)).isEqualTo((double) value));
    }

    /// The first value of each gauge and counter.
    private static Map<String, Double> metrics(Node node) {
        var values = new TreeMap<String, Double>();
        new NodeMetrics(node, Optional.of(node), Map.of(), "test")
                .report(
                        new MetricSink() {
                            @Override
                            public void gauges(String name, String help, List<Point> points) {
                                points.forEach(point -> values.putIfAbsent(name, point.value()));
                            }

                            @Override
                            public void counters(String name, String help, List<Point> points) {
                                gauges(name, help, points);
                            }

                            @Override
                            public void info(
                                    String name, String help, Map<String, String> labels) {}

                            @Override
                            public void durations(
                                    String name, String help, NodeStatistics.Latencies latencies) {}
                        });
        return values;
    }
}
