package io.minidote.benchmark.system;

import io.minidote.client.InfoFields;
import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// This very build, with default settings unless stated otherwise; every update is synced before it
/// is answered. Its nodes stand for sites, so each runs the commands of its own clients, unless the
/// settings have `--peer-near`.
///
/// @param settings arguments of `serve`
public record Minidote(String name, List<String> settings) implements Contender {

    public Minidote {
        settings = List.copyOf(settings);
    }

    /// With default settings.
    public Minidote() {
        this("Minidote", List.of());
    }

    @Override
    public String guarantee() {
        return "what is acknowledged is synced and survives a power loss of the server; every"
                + " replica takes writes, concurrent ones are merged; what a reader sees is causal,"
                + " at every replica";
    }

    @Override
    public Optional<String> missing() {
        return Optional.empty();
    }

    @Override
    public Started start(Path folder, int servers, Route route) throws IOException {
        var ports = FreePorts.find(2 * servers);
        var places =
                LocalCluster.places(
                        folder, ports.subList(0, servers), ports.subList(servers, ports.size()));
        var peers = new ArrayList<String>();
        for (var place : places) {
            peers.add("%s@%s:%d".formatted(place.name(), place.host(), route.to(place.peerPort())));
        }
        var all = new ArrayList<>(settings);
        if (settings.stream().noneMatch(it -> it.startsWith("--peer-near"))) {
            all.add(NodeProcess.NOT_NEAR);
        }
        return new Nodes(name(), folder, LocalCluster.start(places, peers, all, () -> {}));
    }

    record Nodes(String name, Path folder, LocalCluster cluster) implements Started {

        private static final Duration LONGEST_SNAPSHOT = Duration.ofMinutes(5);

        @Override
        public List<Integer> ports() {
            return cluster.nodes().stream()
                    .map(NodeProcess::place)
                    .map(NodePlace::redisPort)
                    .toList();
        }

        @Override
        public int writers() {
            return cluster.size();
        }

        @Override
        public List<Long> pids() {
            return cluster.nodes().stream().map(NodeProcess::pid).toList();
        }

        @Override
        public void awaitServing() throws InterruptedException {
            cluster.awaitServing();
        }

        @Override
        public void awaitQuiet() throws IOException, InterruptedException {
            var until = Instant.now().plus(LONGEST_SNAPSHOT);
            for (var i = 0; i < cluster.size(); i++) {
                try (var connection = connect(i)) {
                    while (InfoFields.ask(connection, "persistence")
                            .is("rdb_bgsave_in_progress", "1")) {
                        if (Instant.now().isAfter(until)) {
                            throw new IOException(name + " does not finish its snapshot");
                        }
                        Thread.sleep(Duration.ofMillis(50));
                    }
                }
            }
        }

        /// What the data takes, inside and outside the heap.
        @Override
        public double liveMebibytes() throws IOException {
            try (var connection = connect(0)) {
                return InfoFields.ask(connection, "memory").mebibytes("used_memory");
            }
        }

        @Override
        public void snapshot() throws IOException {
            try (var connection = cluster.node(0).connect(LONGEST_SNAPSHOT)) {
                connection.call("SAVE").orFail();
            }
        }

        @Override
        public void backUp(Path file) throws IOException, InterruptedException {
            BackupTool.run(
                    NodeProcess.program(),
                    "backup",
                    "--at",
                    NodePlace.HOST + ":" + port(),
                    file.toString());
        }

        @Override
        public void addServer() throws IOException {
            var ports = FreePorts.find(2);
            cluster.join(
                    LocalCluster.place(
                            folder, "n" + (cluster.size() + 1), ports.get(0), ports.get(1)),
                    0,
                    cluster.size()); // it needs as much heap as its donor
        }

        /// It writes a snapshot when it stops.
        @Override
        public void prepareNextStart() {}

        @Override
        public void crashLast(boolean losesDisk) throws IOException, InterruptedException {
            var last = cluster.nodes().getLast();
            last.kill();
            if (losesDisk) {
                Folders.delete(last.place().data());
            }
            cluster.restart(cluster.size() - 1);
        }

        @Override
        public void kill() throws InterruptedException {
            for (var node : cluster.nodes()) {
                node.kill();
            }
            cluster.close();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
