package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.SlowLinks;
import io.minidote.programs.Child;
import io.minidote.programs.Loopback;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// A secured cluster from `minidote init`, whose nodes are further from each other than from
/// clients. Each node has an address of its own on loopback, which only its own certificate names.
final class ThreeSites implements AutoCloseable {

    static final List<Integer> ALL = List.of(1, 2, 3);

    /// An address is this and the number of a site.
    static final String NETWORK = "127.0.1.";

    private final Path folder;
    private final SlowLinks links = new SlowLinks(Duration.ofMillis(100));
    private final StringJoiner peers = new StringJoiner(",");
    private final Map<Integer, Process> nodes = new TreeMap<>();

    /// For Redis, for the peers of each site, and for HTTP.
    private final List<Integer> ports = FreePorts.find(5);

    ThreeSites(Path folder) throws IOException {
        Program.OPENSSL.require();
        Loopback.require(NETWORK + 1, NETWORK + 2, NETWORK + 3);
        this.folder = folder;
        var machines = new StringJoiner(",");
        for (var site : ALL) {
            machines.add(
                    "n%d@%s:%d:%d:%d"
                            .formatted(
                                    site,
                                    NETWORK + site,
                                    ports.get(site),
                                    redisPort(),
                                    httpPort()));
            peers.add("n%d@%s:%d".formatted(site, NodePlace.HOST, links.to(ports.get(site))));
        }
        var said = Said.by("init", "--nodes", machines.toString(), folder.toString());
        assertThat(said.exitCode()).as(said.err()).isZero();
    }

    int redisPort() {
        return ports.getFirst();
    }

    int httpPort() {
        return ports.getLast();
    }

    void start(int site) throws IOException {
        nodes.put(
                site,
                Child.minidote("serve", NodeProcess.STOP_WITH_PARENT, "--connect-hand-back")
                        .and("--config", "n" + site + "/minidote.toml", "--nodes", peers.toString())
                        .and("--peer-host", NodePlace.HOST, "--peer-port", "" + ports.get(site))
                        .in(folder)
                        .start(log(site)));
    }

    void awaitServing(int site) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() ->
                        assertThat(call(site, "PING"))
                                .as(Files.readString(log(site)))
                                .isNotInstanceOf(Reply.Failure.class));
    }

    /// Waits until all nodes have the present updates of one.
    void awaitUpdatesOf(int origin) throws IOException {
        var clock = call(origin, "MINIDOTE.CLOCK", "NODE").text();
        for (var site : ALL) {
            assertThat(call(site, "MINIDOTE.AFTER", clock, "50000").text()).isEqualTo("OK");
        }
    }

    void restart(int site) throws Exception {
        signal("TERM", site);
        assertThat(nodes.get(site).waitFor(1, TimeUnit.MINUTES)).isTrue();
        start(site);
        awaitServing(site);
    }

    void signal(String name, int site) throws Exception {
        Operator.run("sh", "-c", "kill -%s %d".formatted(name, nodes.get(site).pid()));
    }

    Reply call(int site, String... words) throws IOException {
        var tls =
                Tls.toNodes(
                        "",
                        Optional.of(folder.resolve("ca.pem")),
                        Optional.empty(),
                        Optional.empty());
        try (var node =
                RespConnection.open(
                        NETWORK + site, redisPort(), Peer.PATIENCE, Optional.of(tls), true)) {
            node.call("AUTH", Files.readString(folder.resolve("password")).strip());
            return node.call(words);
        }
    }

    private Path log(int site) {
        return folder.resolve("n" + site + ".log");
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(node -> node.destroyForcibly().onExit().join());
        links.close();
    }
}
