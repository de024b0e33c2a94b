package io.minidote.cli;

import io.minidote.client.CommandFailed;
import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.doors.sockets.PortProbe;
import io.minidote.link.Bandwidth;
import io.minidote.link.tcp.Hellos;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.Folders;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.SlowLinks;
import io.minidote.node.Setting;
import io.minidote.scope.FirstGrants;
import io.minidote.storage.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `minidote cluster`: runs several replicas on this machine, until Ctrl-C.
@Command(
        name = "cluster",
        description = {
            "Runs a cluster on this machine until Ctrl-C. Each node is a process with its own ports, data"
                    + " folder and log file.",
            "",
            "Examples:",
            "  minidote cluster",
            "  minidote cluster --nodes 5 --redis-port 7001",
            "  minidote cluster --shards 3                   three shards of three nodes",
            "  minidote cluster --round-trip 80ms --bandwidth 10mbit",
            "  minidote cluster --nodes 6 --sites 3 --round-trip 80ms",
            "  minidote cluster --edges 2                    two edges that the console takes offline",
            "  minidote cluster --data-dir ./my-cluster      keeps its data"
        })
final class ClusterCommand implements Callable<Integer> {

    private static final int MOST_NODES = 16;
    private static final int MOST_PORT = 65_535;
    private static final int USUAL_HTTP_PORT = 8081;
    private static final Duration LONGEST_ROUND_TRIP = Duration.ofSeconds(1);

    @Spec private CommandSpec spec;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "Number of nodes, in each shard if there are shards (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Divide the keys among this number of shards, for Redis Cluster clients.")
    private @Nullable Integer shards;

    @Option(
            names = "--sites",
            paramLabel = "N",
            description =
                    "Divide the nodes of each shard among this number of sites: a, b, and so on."
                            + " --round-trip and --bandwidth then apply only between sites.")
    private @Nullable Integer sites;

    @Option(
            names = "--edges",
            paramLabel = "N",
            description =
                    "Add this number of edges: e1, e2, and so on. They take the ports after the other"
                            + " nodes. Implies --test-faults, so that the console can take them offline.")
    private int edges;

    @Option(
            names = "--redis-port",
            paramLabel = "PORT",
            defaultValue = "6381",
            description =
                    "Redis port of the first node; the others take the next ports"
                            + " (default: ${DEFAULT-VALUE}).")
    private int redisPort;

    @Option(
            names = "--peer-port",
            paramLabel = "PORT",
            defaultValue = "7801",
            description =
                    "Port for peers of the first node; the others take the next ports"
                            + " (default: ${DEFAULT-VALUE}).")
    private int peerPort;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description =
                    "HTTP port of the first node, with its console; the others take the next ports"
                            + " (default: 8081, or none if one of these is taken).")
    private @Nullable Integer httpPort;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Folder with a data folder for each node (default: a temporary one, deleted at the"
                            + " end).")
    private @Nullable Path data;

    @Option(
            names = "--test-faults",
            description =
                    "Allow cutting and healing the links between nodes: minidote admin cut, heal.")
    private boolean faults;

    @Option(
            names = "--tls",
            description =
                    "Use TLS between the nodes, with a certificate that is made for them and kept beside"
                            + " their folders.")
    private boolean tls;

    @Option(
            names = "--round-trip",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Delay the links between the nodes to this round trip, such as 80ms; at most 1 s.")
    private Duration roundTrip = Duration.ZERO;

    @Option(
            names = "--bandwidth",
            paramLabel = "RATE",
            converter = BandwidthConverter.class,
            description =
                    "Limit each link between two nodes to this rate in each direction, such as 10mbit.")
    private Bandwidth bandwidth = Bandwidth.UNLIMITED;

    @Option(
            names = "--near",
            paramLabel = "TIME",
            description =
                    "peer.near of all nodes: the round trip up to which they act as one Redis, or off"
                            + " (default: 5ms).")
    private @Nullable String near;

    static final class BandwidthConverter implements ITypeConverter<Bandwidth> {
        @Override
        public Bandwidth convert(String text) {
            try {
                return Bandwidth.parse(text);
            } catch (IllegalArgumentException _) {
                throw new TypeConversionException(
                        "'%s' is not %s".formatted(text, Bandwidth.NOTATION));
            }
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        check("--nodes", nodes, MOST_NODES);
        if (shards != null && (shards < 1 || shards > MOST_NODES / nodes)) {
            throw misuse(
                    "--shards is %d, but must be 1 to %d with --nodes %d",
                    shards, MOST_NODES / nodes, nodes);
        }
        if (roundTrip.compareTo(LONGEST_ROUND_TRIP) > 0) {
            throw misuse("--round-trip is %d ms, but must be at most 1 s", roundTrip.toMillis());
        }
        checkNear();
        checkSites();
        checkEdges();
        check("--redis-port", redisPort, MOST_PORT - allNodes() + 1);
        check("--peer-port", peerPort, MOST_PORT - allNodes() + 1);
        if (data != null) {
            demandUnused(data.toAbsolutePath());
        }
        demandFree("--redis-port", redisPort);
        demandFree("--peer-port", peerPort);
        if (httpPort != null) {
            check("--http-port", httpPort, MOST_PORT - allNodes() + 1);
            demandFree("--http-port", httpPort);
        }
        if (data != null) {
            return run(data.toAbsolutePath(), () -> {});
        }
        var temporary = Folders.temporary("minidote-cluster-");
        return run(temporary, () -> delete(temporary));
    }

    /// @param afterwards runs when all nodes have stopped
    private int run(Path folder, Runnable afterwards) throws IOException, InterruptedException {
        var out = spec.commandLine().getOut();
        var places = places(folder);
        var settings = settings(folder);
        if (httpPort != null || areFree(USUAL_HTTP_PORT)) {
            var first = httpPort != null ? httpPort : USUAL_HTTP_PORT;
            places = places.stream().map(place -> place.withHttp(first + index(place))).toList();
            settings.add("--http-consoles");
            settings.add(consoles(ports(first)));
        }
        Runnable stopped =
                () -> {
                    afterwards.run();
                    // An ordered stop succeeds, while the JVM would return 130 or 143 after a
                    // signal.
                    Runtime.getRuntime().halt(ExitCode.OK.number());
                };
        try (var relays = new SlowLinks(roundTrip.dividedBy(2), bandwidth.bytesPerSecond());
                var cluster = start(places, relays, settings, stopped)) {
            cluster.awaitServing();
            print(cluster, out);
            // Continues with the remaining nodes until none is left.
            CompletableFuture.allOf(
                            cluster.nodes().stream()
                                    .map(node -> tell(node, cluster, out))
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
            if (cluster.isEnding()) {
                return ExitCode.OK.number();
            }
        } catch (NodeProcess.NodeFailed failed) {
            throw new CommandFailed(
                    ExitCode.ofFailed(failed.exitStatus()),
                    String.valueOf(failed.getMessage()),
                    failed);
        }
        throw new CommandFailed(
                ExitCode.FAILED, "all nodes have ended; their logs are in " + folder);
    }

    private void checkNear() {
        if (near != null && !Setting.PEER_NEAR.accepts(near)) {
            throw misuse("--near is '%s', but must be %s", near, Setting.PEER_NEAR.values());
        }
    }

    private void checkSites() {
        if (sites == null) {
            return;
        }
        if (sites < 1 || sites > nodes) {
            throw misuse("--sites is %d, but must be 1 to %d with --nodes %d", sites, nodes, nodes);
        }
        if (tls && isSlow()) {
            throw misuse(
                    "--tls hides the site of a connection from the relays for --round-trip and"
                            + " --bandwidth; leave out --tls or --sites");
        }
    }

    private void checkEdges() {
        if (edges != 0 && shards != null) {
            throw misuse("a database with shards has no edges; leave out --edges or --shards");
        }
        if (edges < 0 || edges > MOST_NODES - nodes) {
            throw misuse(
                    "--edges is %d, but must be 0 to %d with --nodes %d",
                    edges, MOST_NODES - nodes, nodes);
        }
    }

    /// The hubs `n1`, `n2`, …, and then the edges `e1`, `e2`, ….
    private List<NodePlace> places(Path folder) {
        var hubs = allNodes() - edges;
        return IntStream.range(0, allNodes())
                .mapToObj(i ->
                        LocalCluster.place(
                                folder,
                                i < hubs ? "n" + (i + 1) : "e" + (i - hubs + 1),
                                redisPort + i,
                                peerPort + i))
                .toList();
    }

    private boolean isEdge(NodePlace place) {
        return index(place) >= allNodes() - edges;
    }

    /// Consecutive hubs share a site. Each edge is alone.
    private Optional<String> site(NodePlace place) {
        return Optional.ofNullable(sites)
                .filter(_ -> !isEdge(place))
                .map(count -> Character.toString('a' + index(place) % nodes * count / nodes));
    }

    private List<String> ownArguments(NodePlace place) {
        return isEdge(place)
                ? List.of("--node-role=edge")
                : site(place).map(site -> "--node-site=" + site).stream().toList();
    }

    /// The names of the nodes at each site.
    private Map<String, List<String>> bySite(List<NodePlace> places) {
        var names = new TreeMap<String, List<String>>();
        for (var place : places) {
            site(place)
                    .ifPresent(site ->
                            names.computeIfAbsent(site, _ -> new ArrayList<>()).add(place.name()));
        }
        return names;
    }

    /// A node has one address for all peers, so its relay recognises neighbours by their hellos.
    private int relay(NodePlace place, List<NodePlace> places, SlowLinks relays)
            throws IOException {
        var near = site(place).map(bySite(places)::get).orElse(List.of());
        return relays.to(
                place.peerPort(),
                connection ->
                        !near.isEmpty()
                                && Hellos.caller(connection).filter(near::contains).isPresent());
    }

    private boolean isSlow() {
        return roundTrip.isPositive() || bandwidth.isLimited();
    }

    private LocalCluster start(
            List<NodePlace> places, SlowLinks relays, List<String> settings, Runnable stopped)
            throws IOException {
        var peers = new HashMap<NodePlace, String>();
        var hubs = places.stream().filter(place -> !isEdge(place)).toList();
        for (var place : hubs) {
            var port = isSlow() ? relay(place, places, relays) : place.peerPort();
            peers.put(place, "%s@%s:%d".formatted(place.name(), place.host(), port));
        }
        Function<NodePlace, String> peer = place -> Objects.requireNonNull(peers.get(place));
        var all = "--nodes=" + hubs.stream().map(peer).collect(Collectors.joining(","));
        IntFunction<List<String>> arguments =
                i -> Stream.concat(Stream.of(all), ownArguments(places.get(i)).stream()).toList();
        return shards == null
                ? LocalCluster.start(places, arguments, settings, stopped)
                : LocalCluster.startShards(
                        places.stream().gather(Gatherers.windowFixed(nodes)).toList(),
                        peer,
                        this::ownArguments,
                        settings,
                        stopped);
    }

    private int index(NodePlace place) {
        return place.redisPort() - redisPort;
    }

    /// The addresses of all consoles, so that each can show the other nodes too.
    private static String consoles(List<Integer> ports) {
        return ports.stream()
                .flatMap(port ->
                        Stream.of(
                                "http://localhost:" + port,
                                "http://" + NodePlace.HOST + ":" + port))
                .collect(Collectors.joining(","));
    }

    /// The settings that all nodes share.
    private List<String> settings(Path folder) throws IOException, InterruptedException {
        var settings = new ArrayList<String>();
        if (faults || edges > 0) {
            settings.add("--test-faults");
        }
        if (edges > 0) {
            settings.add("--edge-grants=" + FirstGrants.OPEN);
        }
        if (near != null) {
            settings.add("--peer-near=" + near);
        }
        if (tls) {
            settings.addAll(ClusterCertificate.make(folder.resolve("certificates")).arguments());
        }
        return settings;
    }

    private void print(LocalCluster cluster, PrintWriter out) {
        out.printf(
                "%-6s %-22s %-28s %-22s %-8s %s%n",
                "node", "redis", "console and HTTP", "peers", "pid", "data");
        for (var node : cluster.nodes()) {
            var place = node.place();
            out.printf(
                    "%-6s %-22s %-28s %-22s %-8d %s%n",
                    place.name(),
                    NodePlace.HOST + ":" + place.redisPort(),
                    place.httpPort()
                            .map(port -> "http://localhost:" + port)
                            .orElse("none: a port is taken"),
                    isEdge(place) ? "none: it dials out" : NodePlace.HOST + ":" + place.peerPort(),
                    node.pid(),
                    place.data());
        }
        for (var i = 0; shards != null && i < shards; i++) {
            var members = cluster.nodes().subList(i * nodes, (i + 1) * nodes);
            out.printf(
                    "Shard s%d is at %s:%d, with the nodes %s.%n",
                    i + 1,
                    NodePlace.HOST,
                    members.getFirst().place().redisPort(),
                    members.stream()
                            .map(node -> node.place().name())
                            .collect(Collectors.joining(", ")));
        }
        bySite(cluster.nodes().stream().map(NodeProcess::place).toList())
                .forEach((site, names) ->
                        out.printf("Site %s has %s.%n", site, String.join(", ", names)));
        if (isSlow()) {
            out.printf(
                    "The links between the %s have a round trip of %d ms%s.%n",
                    sites == null ? "nodes" : "nodes of different sites",
                    roundTrip.toMillis(),
                    bandwidth.isLimited() ? " and carry " + bandwidth : "");
        }
        if (edges > 0) {
            out.println(
                    "The console takes an edge offline. It serves meanwhile, and merges later.");
        }
        var client = shards == null ? "redis-cli" : "redis-cli -c";
        out.printf(
                "Try: %s -p %d set greeting hello, then %s -p %d get greeting%n",
                client,
                cluster.node(0).place().redisPort(),
                client,
                cluster.node(cluster.size() - 1).place().redisPort());
        out.println("The logs are beside the data, as n1.log and so on. Ctrl-C stops all.");
        out.flush();
    }

    private static CompletableFuture<Void> tell(
            NodeProcess node, LocalCluster cluster, PrintWriter out) {
        return node.ended()
                .thenAccept(status -> {
                    if (!cluster.isEnding()) {
                        out.printf(
                                "%s has ended with exit status %d; its log is %s%n",
                                node.place().name(), status, node.place().log());
                        out.flush();
                    }
                });
    }

    private int allNodes() {
        return shards == null ? nodes + edges : shards * nodes;
    }

    private List<Integer> ports(int first) {
        return IntStream.range(first, first + allNodes()).boxed().toList();
    }

    private void check(String option, int value, int most) {
        if (value < 1 || value > most) {
            var context = option.equals("--nodes") ? "" : " with " + allNodes() + " nodes";
            throw misuse("%s is %d, but must be 1 to %d%s", option, value, most, context);
        }
    }

    private ParameterException misuse(String message, Object... values) {
        return new ParameterException(spec.commandLine(), message.formatted(values));
    }

    /// Checks that the nodes could use their data directories, before anything is written. The log
    /// files beside a directory could belong to a running cluster.
    private void demandUnused(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException unusable) {
            throw new CommandFailed(
                    ExitCode.DATA_REFUSED,
                    "--data-dir %s cannot be made: %s".formatted(folder, unusable),
                    unusable);
        }
        for (var place : places(folder)) {
            if (Files.notExists(place.data())) {
                continue;
            }
            try {
                var incarnation = new SecureRandom().nextLong() | 1; // must not be 0
                DataDirectory.open(place.data(), place.name(), incarnation).close();
            } catch (IOException refused) {
                throw new CommandFailed(
                        ExitCode.DATA_REFUSED,
                        "%s cannot start: %s".formatted(place.name(), refused.getMessage()),
                        refused);
            }
        }
    }

    private boolean areFree(int first) throws IOException {
        try {
            demandFree("--http-port", first);
            return true;
        } catch (CommandFailed _) {
            return false;
        }
    }

    private void demandFree(String option, int first) throws IOException {
        for (var port : ports(first)) {
            try (var socket = new ServerSocket()) {
                PortProbe.requireFree(NodePlace.HOST, port);
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(InetAddress.getByName(NodePlace.HOST), port));
            } catch (BindException taken) {
                throw new CommandFailed(
                        ExitCode.PORT_IN_USE,
                        "%s:%d is taken (%s); choose other ports with %s"
                                .formatted(NodePlace.HOST, port, taken.getMessage(), option),
                        taken);
            }
        }
    }

    private void delete(Path folder) {
        try {
            Folders.delete(folder);
        } catch (IOException undeleted) {
            var err = spec.commandLine().getErr();
            err.printf("minidote: %s could not be deleted: %s%n", folder, undeleted.getMessage());
        }
    }
}
