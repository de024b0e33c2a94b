package io.minidote.torture;

import io.minidote.api.Minidote;
import io.minidote.client.Reply;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.NodeProcess;
import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import io.minidote.torture.client.Endpoint;
import io.minidote.torture.client.JavaConversation;
import io.minidote.torture.client.RedisConversation;
import io.minidote.torture.environment.Ability;
import io.minidote.torture.environment.AdminCuts;
import io.minidote.torture.environment.ClientGates;
import io.minidote.torture.environment.Clocks;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.Links;
import io.minidote.torture.environment.LostVoters;
import io.minidote.torture.environment.Namespaces;
import io.minidote.torture.environment.Network;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.Nodes;
import io.minidote.torture.environment.SmallDisks;
import io.minidote.torture.environment.Tracers;
import io.minidote.torture.fault.Machine;
import io.minidote.torture.verdict.Agreement;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// The test environment of a run on this machine: networks, disks, node processes, and the node
/// inside this process. Closing it removes all of them, however the run ends.
final class TestEnvironment implements AutoCloseable {

    /// Edges have the database of the clients, and no other.
    private static final String GRANTS = "* write 0/* channel * index *";

    /// For a digest, a node reads all its data.
    private static final Duration ASKING = Duration.ofSeconds(90);

    /// Maximum wait of a client for one reply.
    private static final Duration CLIENT_PATIENCE = Duration.ofSeconds(7);

    private final Network network;
    private final FaultTarget arena;
    private final Path folder;
    private final PrintStream errors = System.err;
    private Optional<Minidote> embedded = Optional.empty();
    private boolean closed;

    private TestEnvironment(Network network, FaultTarget arena, Path folder) {
        this.network = network;
        this.arena = arena;
        this.folder = folder;
    }

    /// The addresses of nodes on this machine, for clients and for peers.
    String addresses(List<String> nodes) {
        return nodes.stream()
                .map(node -> {
                    var ports = network.ports(node);
                    return "%s at %s:%d and %d"
                            .formatted(node, network.host(node), ports.redis(), ports.peers());
                })
                .collect(Collectors.joining(", "));
    }

    /// Makes the network and the disks; starts no nodes.
    ///
    /// @param slows whether the run has slow links
    static TestEnvironment make(
            NodeNames cast, Machine machine, Path folder, TortureOptions options, boolean slows)
            throws IOException, InterruptedException {
        var settings = new TreeMap<String, String>();
        if (options.tls()) {
            settings.putAll(ClusterCertificate.make(folder.resolve("certificates")).settings());
        }
        if (!options.near()) {
            settings.put("peer.near", "off");
        } else if (options.roundTrip().isPositive()) {
            // Neighbours pass the relays too, which takes milliseconds on a busy machine.
            settings.put("peer.near", options.roundTrip().toMillis() / 2 + "ms");
        }
        var network =
                machine.can(Ability.NETWORKS)
                        ? Namespaces.make(cast.outside(), cast.embedded())
                        : AdminCuts.make(cast, slows, options.roundTrip());
        var disks = new SmallDisks(folder, machine.can(Ability.SMALL_DISKS), options.full());
        var clocks = new Clocks(folder, machine.fakeClock());
        var nodes = new Nodes(network, disks, clocks, folder, settings, options.full());
        var arena =
                new FaultTarget(
                        cast,
                        nodes,
                        new Links(network, cast.everybody()),
                        disks,
                        clocks,
                        new Tracers(nodes),
                        new ClientGates(options.near()),
                        new LostVoters());
        return new TestEnvironment(network, arena, folder);
    }

    FaultTarget arena() {
        return arena;
    }

    /// Starts all nodes except the spare one, and waits until they serve clients.
    void start(Duration patience) throws IOException, InterruptedException {
        var cast = arena.cast();
        var nodes = arena.nodes();
        var all = String.join(",", cast.hubs().stream().map(nodes::peer).toList());
        for (var name : cast.processes()) {
            add(name, "--nodes", all);
            nodes.start(name);
        }
        var there =
                cast.hubs().stream()
                        .map(nodes::peer)
                        .map(peer -> peer.substring(peer.indexOf('@') + 1))
                        .toList();
        var spare = network.host(cast.spare()) + ":" + network.advertisedPort(cast.spare());
        add(cast.spare(), "--join", String.join(",", there), "--peer-advertise", spare);
        var database = open(cast.embedded(), all);
        embedded = Optional.of(database);
        for (var name : cast.processes()) {
            var process = nodes.running(name);
            if (process.isPresent()) {
                process.get().awaitServing(patience);
            }
        }
        database.awaitServing(patience);
    }

    private void add(String name, String... arguments) throws IOException, InterruptedException {
        var all = new ArrayList<>(List.of(arguments));
        arena.cast().site(name).ifPresent(site -> all.add("--node-site=" + site));
        if (arena.cast().edges().contains(name)) {
            all.add("--node-role=edge");
        } else if (!arena.cast().edges().isEmpty()) {
            all.add("--edge-grants=" + GRANTS);
        }
        arena.nodes().add(name, all);
    }

    /// Opens the node in this process. Its log goes to a file, as that of the other nodes does, and
    /// includes the standard error output of this process.
    private Minidote open(String name, String all) throws IOException {
        var log = Files.newOutputStream(folder.resolve(name + ".log"));
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        var ports = network.ports(name);
        var settings = arena.nodes().settings();
        arena.cast().site(name).ifPresent(site -> settings.put("node.site", site));
        settings.put("edge.grants", GRANTS);
        settings.putAll(
                Map.of(
                        "node.name",
                        name,
                        "nodes",
                        all,
                        "peer.host",
                        network.host(name),
                        "unprotected-ports",
                        "allow",
                        "peer.port",
                        Integer.toString(ports.peers()),
                        "data.dir",
                        folder.resolve(name).resolve("data").toString()));
        Files.createDirectories(folder.resolve(name));
        // This folder has no file of settings.
        return Minidote.open(Configuration.load(folder, Optional.empty(), Map.of(), settings));
    }

    Minidote embedded() {
        return embedded.orElseThrow(() -> new IllegalStateException("not started"));
    }

    /// The addresses that clients may use at this moment, whether or not the node replies there.
    List<Endpoint> seats() {
        var seats = new ArrayList<Endpoint>();
        for (var process : arena.nodes().running()) {
            seats.add(seat(process));
        }
        embedded.ifPresent(database ->
                seats.add(
                        new Endpoint(
                                arena.cast().embedded(),
                                () -> new JavaConversation(database, CLIENT_PATIENCE))));
        return seats;
    }

    private static Endpoint seat(NodeProcess process) {
        var place = process.place();
        return new Endpoint(
                place.name(),
                () -> RedisConversation.open(place.host(), place.redisPort(), CLIENT_PATIENCE));
    }

    /// Clients that read the digests of the permanent nodes.
    List<Agreement.Witness> witnesses() {
        var witnesses = new ArrayList<Agreement.Witness>();
        for (var name : arena.cast().processes()) {
            witnesses.add(new Agreement.Witness(name, stable -> digests(name, stable)));
        }
        witnesses.add(new Agreement.Witness(arena.cast().embedded(), this::embeddedDigests));
        return witnesses;
    }

    private String digests(String name, String stable) throws IOException {
        var process =
                arena.nodes()
                        .running(name)
                        .orElseThrow(() -> new IOException(name + " does not run"));
        if (!arena.serves(name)) {
            throw new IOException(
                    "%s does not serve: %s".formatted(name, process.probe("MINIDOTE.CLOCK")));
        }
        try (var connection = process.connect(ASKING)) {
            var reply = connection.call("MINIDOTE.ADMIN", "digest", stable);
            if (reply instanceof Reply.Text(var text)) {
                return text;
            }
            throw new IOException("%s answers %s".formatted(name, reply));
        }
    }

    private String embeddedDigests(String stable) throws IOException {
        var told = new CompletableFuture<Administration.Answer>();
        embedded().node().administration().run(List.of("digest", stable), told::complete);
        try {
            return switch (told.get(ASKING.toSeconds(), TimeUnit.SECONDS)) {
                case Administration.Answer.Told(var text) -> text;
                case Administration.Answer.Refused(var why) -> throw new IOException(why);
            };
        } catch (InterruptedException | ExecutionException | TimeoutException failed) {
            throw new IOException("the node inside this process does not answer", failed);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        close(false);
    }

    /// @param keep whether the contents of the disks stay in the folder
    synchronized void close(boolean keep) throws IOException, InterruptedException {
        if (closed) {
            return;
        }
        closed = true;
        if (keep) {
            arena.disks().keep();
        }
        // A failure to remove one resource does not keep the others from being removed.
        try (var _ = network;
                var _ = arena.disks()) {
            arena.tracers().close();
            for (var node : arena.cast().outside()) {
                // A frozen process does not react to a request to end.
                arena.nodes().signal(node, "CONT");
            }
            arena.nodes().close();
            embedded.ifPresent(Minidote::close);
        } finally {
            System.setErr(errors);
        }
    }
}
