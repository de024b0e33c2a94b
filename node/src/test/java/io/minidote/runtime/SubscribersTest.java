package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Topic;
import io.minidote.node.Nodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubscribersTest {

    private static final Topic NEWS = new Topic(false, Bytes.of("news"));
    private static final Topic ALL = new Topic(true, Bytes.of("*"));

    /// Two nodes whose messages arrive in their order, or are lost.
    private static final class Pair implements AutoCloseable {
        private final ExecutorService network = Executors.newSingleThreadExecutor();
        private final Map<Topic, Integer> atA = new ConcurrentHashMap<>();
        private volatile boolean lost;
        private final Subscribers a = new Subscribers(1, (_, message) -> toB(message));
        private final Subscribers b = new Subscribers(2, (_, message) -> toA(message));

        Pair() {
            a.listen((topic, by) -> atA.merge(topic, by, Integer::sum));
            a.begin("a", _ -> false);
            b.begin("b", _ -> false);
            a.connected("b");
            b.connected("a");
        }

        private void toB(PeerMessage message) {
            if (!lost && message instanceof PeerMessage.AskForSubscribers) {
                network.execute(() -> b.asked("a"));
            }
        }

        private void toA(PeerMessage message) {
            if (!lost && message instanceof PeerMessage.Subscribers told) {
                network.execute(() -> a.told("b", told));
            }
        }

        void awaitAtA(Map<Topic, Integer> counts) {
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> {
                        var here = new TreeMap<>(atA);
                        here.values().removeIf(count -> count == 0);
                        assertThat(here).isEqualTo(new TreeMap<>(counts));
                    });
        }

        @Override
        public void close() {
            a.close();
            b.close();
            network.close();
        }
    }

    @Test
    void anUplinkCarriesAnUnchangedVersionSeldom() {
        var sent = new ConcurrentHashMap<String, Integer>();
        try (var hub = new Subscribers(1, (peer, _) -> sent.merge(peer, 1, Integer::sum))) {
            hub.subscribed(NEWS, 1);
            hub.begin("a", "edge"::equals);
            hub.connected("edge");
            hub.connected("b");
            for (var round = 0; round < 600; round++) {
                hub.tellVersion();
            }
        }
        assertThat(sent.get("b")).isGreaterThan(600);
        assertThat(sent.get("edge")).as("the question, and three versions").isEqualTo(4);
    }

    @Test
    void changesAreToldSoon() {
        try (var nodes = new Pair()) {
            nodes.b.subscribed(NEWS, 1);
            nodes.b.subscribed(ALL, 1);
            nodes.b.subscribed(NEWS, 2);
            nodes.awaitAtA(Map.of(NEWS, 2, ALL, 1));
            nodes.b.subscribed(ALL, 0);
            nodes.awaitAtA(Map.of(NEWS, 2));
        }
    }

    @Test
    void aPeerThatMissedAChangeAsksForAllOfThem() {
        try (var nodes = new Pair()) {
            nodes.b.subscribed(NEWS, 1);
            nodes.awaitAtA(Map.of(NEWS, 1));
            nodes.lost = true;
            nodes.b.subscribed(NEWS, 0);
            nodes.b.subscribed(ALL, 3);
            await().atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ofMillis(30))
                    .until(() -> true);
            nodes.lost = false;
            nodes.awaitAtA(Map.of(ALL, 3));
        }
    }

    @Test
    void onlyPeersThatCanBeReachedCount() {
        try (var nodes = new Pair()) {
            nodes.b.subscribed(NEWS, 2);
            nodes.awaitAtA(Map.of(NEWS, 2));
            nodes.a.disconnected("b");
            nodes.awaitAtA(Map.of());
            nodes.a.connected("b");
            nodes.awaitAtA(Map.of(NEWS, 2));
        }
    }

    @Test
    void nodesCountTheSubscribersOfEachOther(@TempDir Path folder) throws Exception {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var atA = new ConcurrentHashMap<Topic, Integer>();
            nodes.get("a").listenForSubscribers((topic, by) -> atA.merge(topic, by, Integer::sum));
            nodes.get("b").subscribed(NEWS, 2);
            await().atMost(Nodes.LONG).until(() -> atA.getOrDefault(NEWS, 0) == 2);
            nodes.close("b");
            await().atMost(Nodes.LONG).until(() -> atA.get(NEWS) == 0);
        }
    }

    @Test
    void aRestartedPeerBeginsAnew() {
        try (var nodes = new Pair()) {
            nodes.b.subscribed(NEWS, 2);
            nodes.awaitAtA(Map.of(NEWS, 2));
            nodes.a.told("b", new PeerMessage.Subscribers(3, 0, 1, new TreeMap<>(Map.of(ALL, 1))));
            assertThat(nodes.atA).containsEntry(NEWS, 0).containsEntry(ALL, 1);
        }
    }
}
