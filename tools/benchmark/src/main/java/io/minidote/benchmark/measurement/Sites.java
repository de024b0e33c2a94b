package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Efficiency;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Workload;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/// The everyday workloads at three distant sites: three nodes that all take writes, beside a
/// primary with two replicas, or three active replicas of KeyDB. It counts the processor time of
/// all three servers, compilers and garbage collection included, until each has every write.
public record Sites() implements Measurement {

    static final int SERVERS = 3;
    static final Target LOWEST = new Target.AtLeast(0.45);
    private static final Target MEAN = new Target.AtLeast(0.7);

    /// The targets if all servers of each peer take writes, too.
    private static final Target LOWEST_OF_EQUALS = new Target.AtLeast(0.85);

    private static final Target MEAN_OF_EQUALS = new Target.AtLeast(1.1);

    private static final List<Integer> USUAL_DEPTHS = List.of(16);

    @Override
    public String name() {
        return "sites";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var costs = new LinkedHashMap<Integer, List<Row>>();
        try (var links = new SlowLinks(bench.choice().roundTrip().dividedBy(2));
                var group =
                        Group.start(bench, bench.besidePeers(new Minidote()), SERVERS, links::to)) {
            var areEqual = group.systems().stream().allMatch(each -> each.writers() == SERVERS);
            var mean = areEqual ? MEAN_OF_EQUALS : MEAN;
            var lowest = areEqual ? LOWEST_OF_EQUALS : LOWEST;
            for (var workload : workloads(bench)) {
                // The first workload also compiles the code that all have in common.
                var warmUp =
                        bench.scale().warmUp().multipliedBy(SERVERS * (rows.isEmpty() ? 3L : 1L));
                try (var trial = new Trial(bench, group, workload)) {
                    for (var depth : bench.choice().depths(USUAL_DEPTHS)) {
                        var measured = trial.measure(this, depth, warmUp);
                        warmUp = bench.scale().warmUp();
                        costs.computeIfAbsent(depth, _ -> new ArrayList<>())
                                .add(measured.getFirst());
                        Efficiency.of(measured.getFirst(), lowest).ifPresent(rows::add);
                        rows.addAll(measured);
                    }
                }
            }
            costs.forEach((depth, ofDepth) ->
                    rows.addAll(
                            Efficiency.summary(
                                    "%d ms apart, depth %d"
                                            .formatted(
                                                    bench.choice().roundTrip().toMillis(), depth),
                                    ofDepth,
                                    mean,
                                    lowest)));
        }
        return rows;
    }

    /// Unless they are named, without plain reads and without a second kind of `SET`.
    private static List<Workload> workloads(Workbench bench) {
        var chosen = new ArrayList<>(bench.choice().everyday());
        if (bench.choice().workloads().isEmpty()) {
            chosen.removeAll(List.of(Workload.GET, Workload.SET_BESIDE_BLPOP));
        }
        return chosen;
    }

    /// One workload at all systems.
    private static final class Trial implements AutoCloseable {
        private final Workbench bench;
        private final List<Started> systems;
        private final Workload workload;
        private final Map<String, SiteClients> clients = new LinkedHashMap<>();

        Trial(Workbench bench, Group group, Workload workload) throws IOException {
            this.bench = bench;
            this.workload = workload;
            systems = group.systems();
            var size = bench.scale().keys();
            var data = workload.data(size, SERVERS);
            var steps =
                    IntStream.range(0, SERVERS)
                            .mapToObj(site -> workload.steps(size, site))
                            .toList();
            for (var system : systems) {
                clients.put(system.name(), new SiteClients(system, workload, data, steps));
            }
        }

        /// @return the processor time first
        List<Row> measure(Sites sites, int depth, Duration warmUp)
                throws IOException, InterruptedException {
            var round = bench.scale().iteration().multipliedBy(2);
            for (var system : systems) {
                clients(system).run(depth, system.equals(systems.getFirst()) ? warmUp : round);
            }
            var work = workload + ", depth " + depth;
            var quantities = new ArrayList<>(List.of(new Quantity(work, "µs a step", Map.of())));
            if (Host.showsResidentMemory()) {
                quantities.add(new Quantity(work + ", largest server", "MiB resident", Map.of()));
            }
            return bench.takeTurns(
                    sites,
                    quantities,
                    Duration.ZERO,
                    systems,
                    system -> round(system, depth, round));
        }

        private SiteClients clients(Started system) {
            return Objects.requireNonNull(clients.get(system.name()));
        }

        private List<Double> round(Started system, int depth, Duration time)
                throws IOException, InterruptedException {
            var nanos = system.processorNanos();
            double steps = clients(system).run(depth, time);
            // The time has a resolution of 10 ms, so a quick round may show none.
            var figures =
                    new ArrayList<>(
                            List.of(Math.max(1, system.processorNanos() - nanos) / 1e3 / steps));
            if (Host.showsResidentMemory()) {
                var largest = 0.0;
                for (var pid : system.pids()) {
                    largest = Math.max(largest, Host.residentMebibytes(pid));
                }
                figures.add(largest);
            }
            return figures;
        }

        @Override
        public void close() throws IOException {
            for (var each : clients.values()) {
                each.close();
            }
        }
    }
}
