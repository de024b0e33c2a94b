package io.minidote.benchmark.measurement;

import io.minidote.base.Bytes;
import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.ProcessorTime;
import io.minidote.benchmark.workload.Steps;
import io.minidote.benchmark.workload.Workload;
import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The cost of shards for one node: processor time for a request, and memory and traffic as the
/// database grows.
public record Shards() implements Measurement {

    private static final int SHARDS = 4;
    private static final int CONNECTIONS = 50;
    private static final int DEPTH = 16;
    private static final int LEAST_ROUNDS = 9;
    private static final String VALUE = "v".repeat(64);
    private static final Target FLAT = new Target.AtMost(1.05);

    /// A database, of which the first node is measured.
    record Database(String name, LocalCluster cluster) implements Named, AutoCloseable {

        /// @param shards 0 for a cluster without shards
        /// @param replicas of the first shard; the others have one
        static Database start(String name, Workbench bench, int shards, int replicas)
                throws IOException {
            var nodes = replicas + Math.max(0, shards - 1);
            var ports = FreePorts.find(2 * nodes);
            var places =
                    LocalCluster.places(
                            bench.freshFolder(),
                            ports.subList(0, nodes),
                            ports.subList(nodes, 2 * nodes));
            var groups = new ArrayList<>(List.of(places.subList(0, replicas)));
            places.subList(replicas, nodes).forEach(place -> groups.add(List.of(place)));
            return new Database(
                    name,
                    shards == 0
                            ? LocalCluster.start(places, List.of(NodeProcess.NOT_NEAR), () -> {})
                            : LocalCluster.startShards(
                                    groups, List.of(NodeProcess.NOT_NEAR), () -> {}));
        }

        int port(int node) {
            return cluster.node(node).place().redisPort();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    @Override
    public String name() {
        return "shards";
    }

    @Override
    public Optional<String> missing() {
        return ProcessorTime.missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<>(requests(bench));
        var several = grow(bench, SHARDS);
        var one = grow(bench, 1);
        var targets = Map.of("one shard", FLAT);
        var quantities =
                List.of(
                        new Quantity("memory of a node's data", "MiB", targets),
                        new Quantity(
                                "traffic of a node while all shards are filled", "MiB", targets));
        for (var i = 0; i < quantities.size(); i++) {
            rows.add(
                    new Row(
                            name(),
                            quantities.get(i),
                            List.of(
                                    new Figure(
                                            "four shards, four times the data",
                                            List.of(several.get(i))),
                                    new Figure("one shard", List.of(one.get(i))))));
        }
        return rows;
    }

    /// The cheapest requests show the checks most. The shard owns all slots, so that both nodes
    /// have the same heap and no neighbours. It makes the same checks as one of many.
    private List<Row> requests(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        try (var shard = Database.start("a shard", bench, 1, 1);
                var plain = Database.start("without shards", bench, 0, 1)) {
            var both = List.of(shard, plain);
            for (var workload : List.of(Workload.GET, Workload.SET)) {
                var size = bench.scale().keys() / 5;
                for (var each : both) {
                    each.cluster.awaitServing();
                    ClosedLoop.fill(each.port(0), workload.data(size));
                }
                var steps = workload.steps(size);
                var quantity =
                        new Quantity(
                                "%s, depth %d: processor time".formatted(workload, DEPTH),
                                "µs/request",
                                Map.of(plain.name, FLAT));
                rows.addAll(
                        bench.takeTurns(
                                this,
                                List.of(quantity),
                                bench.scale().warmUp(),
                                bench.roundsAtLeast(LEAST_ROUNDS),
                                both,
                                each -> List.of(micros(each, steps, bench.scale().iteration()))));
            }
        }
        return rows;
    }

    private static double micros(Database database, Steps steps, Duration time) throws IOException {
        var processor = new ProcessorTime(List.of(database.cluster.node(0).pid()));
        try (var clients = new ClosedLoop(database.port(0), CONNECTIONS)) {
            var _ = processor.lap();
            var requests = clients.run(steps, DEPTH, time);
            return processor.lap() / 1e3 / requests;
        }
    }

    /// Fills shards with keys in proportion to their number. The first has two replicas.
    ///
    /// @return the first node's memory, and its traffic with clients, its peer and other shards, in
    ///   MiB
    private static List<Double> grow(Workbench bench, int shards)
            throws IOException, InterruptedException {
        var keys =
                IntStream.range(0, shards * bench.scale().keys() / 20)
                        .mapToObj("key:%08d"::formatted)
                        .collect(
                                Collectors.groupingBy(
                                        key -> Slots.of(Bytes.of(key)) * shards / Slots.COUNT));
        try (var database = Database.start("filled", bench, shards, 2)) {
            database.cluster.awaitServing();
            for (var shard : keys.entrySet()) {
                var own = shard.getValue();
                ClosedLoop.fill(
                        database.port(shard.getKey() == 0 ? 0 : shard.getKey() + 1),
                        Steps.of(own.size(), i -> "SET " + own.get(i) + " " + VALUE));
            }
            try (var node = database.cluster.node(0).connect();
                    var peer = database.cluster.node(1).connect()) {
                var _ =
                        peer.call("MINIDOTE.AFTER", node.call("MINIDOTE.CLOCK", "NODE").text())
                                .text();
                Thread.sleep(bench.scale().load()); // INFO lags behind
                var traffic = 0.0;
                for (var kind : List.of("input", "output", "repl_input", "repl_output")) {
                    traffic += mebibytes(node, "stats", "total_net_" + kind + "_bytes");
                }
                return List.of(mebibytes(node, "memory", "used_memory"), traffic);
            }
        }
    }

    private static double mebibytes(RespConnection node, String section, String field)
            throws IOException {
        return InfoFields.ask(node, section).mebibytes(field);
    }
}
