package io.minidote.benchmark.system;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Three nodes of Minidote with strong keys.
public final class StrongCluster implements Arbiter {
    private final LocalCluster cluster;
    private final SlowLinks links;

    private StrongCluster(LocalCluster cluster, SlowLinks links) {
        this.cluster = cluster;
        this.links = links;
    }

    /// @param roundTrip is added to the links between the nodes
    public static StrongCluster start(Path folder, Duration roundTrip)
            throws IOException, InterruptedException {
        var ports = FreePorts.find(2 * SERVERS);
        var places =
                LocalCluster.places(
                        folder, ports.subList(0, SERVERS), ports.subList(SERVERS, ports.size()));
        var links = new SlowLinks(roundTrip.dividedBy(2));
        var peers = new ArrayList<String>();
        for (var place : places) {
            var port = roundTrip.isZero() ? place.peerPort() : links.to(place.peerPort());
            peers.add("%s@%s:%d".formatted(place.name(), place.host(), port));
        }
        var started =
                new StrongCluster(
                        LocalCluster.start(places, peers, List.of(NodeProcess.NOT_NEAR), () -> {}),
                        links);
        try {
            started.cluster.awaitServing();
            started.administer(0, "add", PREFIX + "*");
            return started;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            started.close();
            throw failed;
        }
    }

    @Override
    public String name() {
        return new Minidote().name();
    }

    @Override
    public boolean leads(int server) throws IOException {
        return administer(server, "list", "--json")
                .contains("\"leader\":\"" + cluster.node(server).place().name() + "#");
    }

    private String administer(int server, String verb, String argument) throws IOException {
        try (var connection = cluster.node(server).connect(Started.PATIENCE)) {
            return connection.call("MINIDOTE.ADMIN", "strong", verb, argument).text();
        }
    }

    @Override
    public Client connect(int server) throws IOException {
        return new RedisClient(cluster.node(server).connect(Started.PATIENCE));
    }

    private record RedisClient(RespConnection connection) implements Client {
        @Override
        public void claim(List<String> keys) throws IOException {
            for (var key : keys) {
                connection.send("SET", key, VALUE, "NX");
            }
            connection.flush();
            for (var key : keys) {
                var reply = connection.receive();
                if (!(reply instanceof Reply.Text)) {
                    throw new IOException("SET %s NX is answered by %s".formatted(key, reply));
                }
            }
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        links.close();
    }
}
