package io.minidote.cli;

import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A node with its doors, as `minidote serve` opens them, in the JVM of the test.
record NodeInTest(Server server) implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /// The setting with which a node takes part in a group of near hubs, as it does by default.
    static final Map<String, String> NEAR =
            Map.of(Setting.PEER_NEAR.key(), Configuration.defaults().text(Setting.PEER_NEAR));

    /// Starts a node, and waits until it serves. By default it has free ports and no HTTP door.
    static NodeInTest serving(Path data, Map<String, String> settings) throws IOException {
        var all = new TreeMap<>(settings);
        all.put("data.dir", data.toString());
        all.putIfAbsent("peer.host", NodePlace.HOST);
        all.putIfAbsent("peer.port", FreePorts.find(1).getFirst().toString());
        all.putIfAbsent("redis.port", "0");
        all.putIfAbsent("http.port", "off");
        var node = new NodeInTest(Server.open(configuration(data.getParent(), all)));
        try (var connection = node.connect()) {
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(PATIENCE)
                    .until(() -> connection.call("MINIDOTE.CLOCK") instanceof Reply.Text);
            return node;
        } catch (IOException | RuntimeException failed) {
            node.close();
            throw failed;
        }
    }

    /// The settings of a test's node. Unless they name a size, its log has small segments: a start
    /// fills two with zeros, and at the default size that is most of its work. Unless they have
    /// [#NEAR], it runs the commands of its own clients, as at a distant site.
    static Configuration configuration(Path folder, Map<String, String> settings)
            throws IOException {
        var all = new TreeMap<>(settings);
        all.putIfAbsent("log.segment.bytes", "17MiB");
        all.putIfAbsent("peer.near", "off");
        return Configuration.load(folder, Optional.empty(), Map.of(), all);
    }

    int port() {
        return server.redis().getPort();
    }

    RespConnection connect() throws IOException {
        return RespConnection.open(NodePlace.HOST, port(), PATIENCE);
    }

    @Override
    public void close() {
        server.close();
    }
}
