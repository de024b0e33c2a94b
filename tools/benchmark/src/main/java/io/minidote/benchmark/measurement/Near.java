package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Latencies;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.NodeProgram;
import io.minidote.benchmark.system.Programs.Program;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Steps;
import io.minidote.benchmark.workload.Workload;
import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Three near nodes as one Redis: the cost of the relay and of the second copy, and failovers.
public record Near() implements Measurement {

    static final int SERVERS = 3;

    private static final Minidote GROUP = new Minidote("Minidote", List.of("--peer-near=5ms"));
    private static final Minidote APART =
            new Minidote("peer.near = off", List.of("--peer-near=off"));
    private static final int CONNECTIONS = 50;
    private static final int DEPTH = 16;

    @Override
    public String name() {
        return "near";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var systems =
                bench.besidePeers(GROUP).stream()
                        .filter(system -> !(system instanceof Redis redis && redis.isKeyDb()))
                        .toList();
        var rows = new ArrayList<>(pipelines(bench));
        try (var group = Group.start(bench, systems, SERVERS)) {
            rows.addAll(loneWrites(bench, group.systems()));
            rows.addAll(jobs(bench, group.systems()));
        }
        rows.addAll(Failovers.measure(this, bench, systems));
        return rows;
    }

    /// The port of the server that runs the commands, once the others follow it.
    static int primary(Started system) throws IOException, InterruptedException {
        if (system.writers() == 1 || system.name().equals(APART.name())) {
            return system.port();
        }
        for (var until = Instant.now().plus(Started.PATIENCE); Instant.now().isBefore(until); ) {
            var roles = new ArrayList<String>();
            for (var i = 0; i < SERVERS; i++) {
                try (var node = system.connect(i)) {
                    roles.add(InfoFields.ask(node, "minidote").text("near_role"));
                }
            }
            if (Collections.frequency(roles, "follower") == SERVERS - 1
                    && roles.contains("primary")) {
                return system.ports().get(roles.indexOf("primary"));
            }
            Thread.sleep(Duration.ofMillis(50));
        }
        throw new IOException("the nodes form no near group");
    }

    /// A peer takes writes only at its primary.
    private static int follower(Started system) throws IOException, InterruptedException {
        var primary = primary(system);
        return system.ports().get((system.ports().indexOf(primary) + 1) % system.writers());
    }

    private List<Row> pipelines(Workbench bench) throws IOException, InterruptedException {
        var steps = Workload.SET.steps(bench.scale().keys() / 10);
        var work = "SET, %d clients, depth %d, at ".formatted(CONNECTIONS, DEPTH);
        var unit = "thousand requests/s";
        var quantities =
                List.of(
                        new Quantity(
                                work + "the primary",
                                unit,
                                Map.of(APART.name(), new Target.AtLeast(0.85))),
                        new Quantity(work + "a follower", unit, Map.of()));
        var time = bench.scale().iteration();
        try (var group = Group.start(bench, List.<Contender>of(GROUP, APART), SERVERS)) {
            return bench.takeTurns(
                    this,
                    quantities,
                    bench.scale().warmUp().multipliedBy(4),
                    group.systems(),
                    system ->
                            List.of(
                                    rate(primary(system), steps, time),
                                    rate(follower(system), steps, time)));
        }
    }

    private static double rate(int port, Steps steps, Duration time) throws IOException {
        try (var clients = new ClosedLoop(port, CONNECTIONS)) {
            var began = System.nanoTime();
            return 1e6 * clients.run(steps, DEPTH, time) / (System.nanoTime() - began);
        }
    }

    private List<Row> loneWrites(Workbench bench, List<Started> systems)
            throws IOException, InterruptedException {
        var work = "SET with a second copy, 1 client at %s, median";
        var quantities =
                List.of(
                        new Quantity(
                                work.formatted("the primary"),
                                "ms",
                                bench.targets(new Target.AtMost(1))),
                        new Quantity(work.formatted("a follower"), "ms", Map.of()));
        var time = bench.scale().iteration();
        return bench.takeTurns(
                this,
                quantities,
                bench.scale().warmUp().multipliedBy(4),
                systems,
                system ->
                        List.of(
                                latency(system, primary(system), time),
                                latency(system, follower(system), time)));
    }

    /// A peer needs `WAIT 1` for the copy, which is sent together with the write.
    private static double latency(Started system, int port, Duration time) throws IOException {
        var waits = system.writers() == 1;
        var nanos = LongStream.builder();
        try (var client = RespConnection.open(NodePlace.HOST, port, Started.PATIENCE)) {
            var end = System.nanoTime() + time.toNanos();
            do {
                var began = System.nanoTime();
                client.send("SET", "lone", Long.toString(began));
                if (waits) {
                    client.send("WAIT", "1", "0");
                }
                client.flush();
                client.receive().orFail();
                if (waits) {
                    client.receive().orFail();
                }
                nanos.add(System.nanoTime() - began);
            } while (System.nanoTime() - end < 0);
        }
        return new Latencies(nanos.build().toArray()).millis(50);
    }

    private List<Row> jobs(Workbench bench, List<Started> systems)
            throws IOException, InterruptedException {
        var work = "BullMQ, three instances at ";
        var unit = "thousand jobs/s";
        var quantities =
                List.of(
                        new Quantity(
                                work + "all nodes", unit, bench.targets(new Target.AtLeast(0.6))),
                        new Quantity(work + "the primary", unit, Map.of()));
        var jobs = 2 * bench.scale().iteration().toMillis();
        try (var program = NodeProgram.start("bullmq", "instances.js", bench.freshFolder())) {
            Workbench.Trial<Started> round =
                    system -> {
                        var atPrimary = Collections.nCopies(SERVERS, primary(system));
                        var spread = system.writers() == 1 ? atPrimary : system.ports();
                        return List.of(rate(program, jobs, spread), rate(program, jobs, atPrimary));
                    };
            var until = Instant.now().plus(bench.scale().warmUp().multipliedBy(10));
            while (Instant.now().isBefore(until)) {
                round.run(systems.getFirst());
            }
            return bench.takeTurns(this, quantities, bench.scale().iteration(), systems, round);
        }
    }

    private static double rate(Program program, long jobs, List<Integer> ports) throws IOException {
        program.tell(
                ports.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ", jobs + " ", "")));
        return Double.parseDouble(program.answer("rate").getLast());
    }
}
