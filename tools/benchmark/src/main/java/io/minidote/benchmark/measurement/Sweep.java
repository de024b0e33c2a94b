package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Efficiency;
import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.CatchUp;
import io.minidote.benchmark.system.ClosedLoop;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.ProcessorTime;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Steps;
import io.minidote.benchmark.workload.SweepGroup;
import io.minidote.benchmark.workload.SweepGroup.Size;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// The processor time of every data command beside that of a peer, worst first: on values of three
/// sizes, with and without a time to live.
///
/// @param servers the number of processes of each system. The first gets the requests, and the time
///   of all counts until each has every write
public record Sweep(String name, int servers) implements Measurement {

    public static final Sweep ONE_NODE = new Sweep("sweep", 1);
    public static final Sweep THREE_REPLICAS = new Sweep("sweep-three", Sites.SERVERS);

    private static final Target TARGET = new Target.AtMost(3.0);
    private static final int OTHER_KEYS = 1_000;
    private static final Duration SHORT_BATCH = Duration.ofMillis(3);
    private static final Duration FALLING_ASLEEP = Duration.ofNanos(200_000);

    /// A snapshot would count for the rows that happen to run beside it.
    private static final Minidote WITHOUT_SNAPSHOTS =
            new Minidote("Minidote", List.of("--snapshot-log-bytes", "4 GiB"));

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        var sizes = bench.scale().isQuick() ? Size.ALL.subList(0, 1) : Size.ALL;
        try (var group = Group.start(bench, bench.besidePeers(WITHOUT_SNAPSHOTS), servers)) {
            rehearse(bench, group.systems().getFirst(), sizes.getFirst());
            for (var commands : SweepGroup.all()) {
                var chosen = chosen(bench, commands);
                if (!chosen.isEmpty()) {
                    fill(portsWith(group, commands), commands, sizes);
                }
                for (var row : chosen) {
                    try {
                        rows.addAll(measure(bench, group, row, sizes));
                    } catch (StreamCorruptedException refused) {
                        bench.leaveOut(name + ", " + row, String.valueOf(refused.getMessage()));
                    }
                }
            }
        }
        rows.sort(Comparator.comparingDouble(row -> -row.ratios().sum()));
        rows.addAll(
                servers == 1
                        ? Row.summary(rows, new Target.None(), TARGET)
                        : Efficiency.summary("all steps", rows, Sites.LOWEST, new Target.None()));
        return rows;
    }

    @Override
    public Optional<String> missing() {
        return ProcessorTime.missing();
    }

    private static List<String> chosen(Workbench bench, SweepGroup commands) {
        return bench.choice().has(commands.name())
                ? commands.rows()
                : commands.rows().stream()
                        .filter(row -> bench.choice().has(SweepGroup.command(row)))
                        .toList();
    }

    /// Lets the JVM see all rows, and compile the code that they have in common.
    private void rehearse(Workbench bench, Started ours, Size size) throws IOException {
        var count = SweepGroup.all().stream().mapToInt(each -> chosen(bench, each).size()).sum();
        for (var commands : SweepGroup.all()) {
            fill(List.of(ours.port()), commands, List.of(size));
            for (var row : chosen(bench, commands)) {
                try (var probe = new Probe(ours)) {
                    for (var expires : List.of(false, true)) {
                        probe.prepare(row, size, expires);
                        probe.warmUp(
                                bench.scale().warmUp().multipliedBy(2L * servers).dividedBy(count));
                    }
                }
            }
        }
    }

    private static void fill(List<Integer> ports, SweepGroup commands, List<Size> sizes)
            throws IOException {
        var data = new ArrayList<Steps>();
        data.add(Steps.of(1, _ -> "FLUSHALL"));
        data.add(Steps.of(OTHER_KEYS, i -> "SET other:" + i + " x"));
        sizes.forEach(size -> data.addAll(commands.data(size)));
        for (var port : ports) {
            for (var steps : data) {
                ClosedLoop.fill(port, steps);
            }
        }
    }

    private List<Row> measure(Workbench bench, Group group, String row, List<Size> sizes)
            throws IOException {
        var rows = new ArrayList<Row>();
        var round = bench.scale().iteration().multipliedBy(servers).dividedBy(80);
        var peer = peerFor(group, row);
        try (var ours = new Probe(group.systems().getFirst());
                var theirs = peer.isPresent() ? new Probe(peer.get()) : null) {
            for (var size : sizes) {
                for (var expires : List.of(false, true)) {
                    ours.prepare(row, size, expires);
                    var depth =
                            ours.settle(
                                    bench.scale().warmUp().multipliedBy(servers).dividedBy(150),
                                    rows.isEmpty() ? 30 : 3);
                    var figures =
                            new ArrayList<>(List.of(ours.micros(depth, bench.rounds(), round)));
                    if (theirs != null) {
                        theirs.prepare(row, size, expires);
                        figures.add(theirs.micros(depth, bench.rounds(), round.dividedBy(2)));
                    }
                    var work =
                            "`%s`, n = %s%s"
                                    .formatted(row, size.elements(), expires ? ", expires" : "");
                    rows.add(
                            new Row(
                                    name(),
                                    new Quantity(
                                            work, "µs", size.elements(), bench.targets(TARGET)),
                                    figures));
                }
            }
        }
        bench.say(
                "%s, %s: ratios %s",
                name,
                row,
                rows.stream().flatMapToDouble(Row::ratios).mapToObj(Numbers::of).toList());
        return rows;
    }

    /// The first peer that has the command of a row.
    private static Optional<Started> peerFor(Group group, String row) throws IOException {
        for (var peer : group.systems().subList(1, group.systems().size())) {
            if (has(peer, row)) {
                return Optional.of(peer);
            }
        }
        return Optional.empty();
    }

    /// The ports of the systems that have the type of some commands.
    private static List<Integer> portsWith(Group group, SweepGroup commands) throws IOException {
        var ports = new ArrayList<Integer>();
        for (var system : group.systems()) {
            if (commands.element().isBlank() || has(system, commands.element())) {
                ports.add(system.port());
            }
        }
        return ports;
    }

    private static boolean has(Started system, String row) throws IOException {
        try (var connection = system.connect(0)) {
            return connection.call("COMMAND", "INFO", SweepGroup.command(row)).many().getFirst()
                    instanceof Reply.Many;
        }
    }

    /// One client that repeats the steps of a row at one server.
    private static final class Probe implements AutoCloseable {
        private final String system;
        private final RespConnection control;
        private final ClosedLoop loop;
        private final ProcessorTime time;
        private final CatchUp replication;
        private Steps steps = Steps.of(0, _ -> "");

        Probe(Started server) throws IOException {
            system = server.name();
            control = server.connect(0).inBytes();
            loop = new ClosedLoop(server.port(), 1);
            time = new ProcessorTime(server.pids());
            replication = new CatchUp(server, 1);
        }

        void prepare(String row, Size size, boolean expires) throws IOException {
            for (var i = 0; i < size.keys(); i++) {
                control.send(
                        expires
                                ? List.of("EXPIRE", size.key(i), "3600")
                                : List.of("PERSIST", size.key(i)));
            }
            control.flush();
            for (var i = 0; i < size.keys(); i++) {
                control.receive().number();
            }
            steps =
                    SweepGroup.steps(
                            row,
                            size,
                            row.contains("$dump") ? control.call("DUMP", size.key(0)).text() : "");
        }

        /// Warms up until the compilers rest, for at most `slices` times `slice`.
        ///
        /// @return see [#warmUp]
        int settle(Duration slice, int slices) throws IOException {
            for (var done = 1; ; done++) {
                var depth = warmUp(slice);
                time.lap();
                if (done == slices
                        || done > slices / 6 && time.compiling() < slice.toNanos() / 10) {
                    return depth;
                }
            }
        }

        /// @return the depth of the pipeline: slow steps get a smaller one
        int warmUp(Duration duration) throws IOException {
            var depth = 1;
            var end = System.nanoTime() + duration.toNanos();
            for (var began = System.nanoTime(); began - end < 0; began = System.nanoTime()) {
                loop.run(steps, depth, Duration.ZERO);
                if (System.nanoTime() - began < SHORT_BATCH.toNanos()) {
                    depth = Math.min(4 * depth, SweepGroup.STEPS);
                }
            }
            return depth;
        }

        /// The processor time of a step.
        Figure micros(int depth, int rounds, Duration round) throws IOException {
            var micros = new ArrayList<Double>();
            replication.await();
            time.lap();
            for (var i = 0; i < rounds; i++) {
                var count = loop.run(steps, depth, round) / steps.requests(0, 1);
                replication.await();
                // The kernel adds up the time of a running thread only now and then.
                LockSupport.parkNanos(FALLING_ASLEEP.toNanos());
                micros.add(Math.max(1, time.lap()) / 1e3 / count);
            }
            return new Figure(system, micros);
        }

        @Override
        public void close() throws IOException {
            replication.await(); // the next row must not pay for this one
            replication.close();
            control.close();
            loop.close();
        }
    }
}
