package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.system.CatchUp;
import io.minidote.benchmark.system.Latencies;
import io.minidote.benchmark.system.NodesAtSites;
import io.minidote.benchmark.system.Started;
import io.minidote.client.RespConnection;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The bytes between three sites, with one node at each and with three. Relays count the TCP
/// payload in all directions. Values are random hexadecimal digits, which compress to about half.
public record Traffic() implements Measurement {

    private static final int SITES = 3;
    private static final int KEYS = 100_000;
    private static final int PIPELINE = 100;

    @Override
    public String name() {
        return "traffic";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var rows = new ArrayList<Row>();
        for (var perSite : bench.scale().isQuick() ? List.of(1) : List.of(1, 3)) {
            try (var links = new SlowLinks(bench.choice().roundTrip().dividedBy(2));
                    var group =
                            Group.start(
                                    bench,
                                    List.of(new NodesAtSites(links, perSite)),
                                    SITES * perSite);
                    var trial = new Trial(bench, group.systems().getFirst(), links, perSite)) {
                rows.addAll(
                        bench.takeTurns(
                                this,
                                quantities(perSite),
                                Duration.ZERO,
                                1,
                                group.systems(),
                                _ -> trial.run()));
            }
        }
        return rows;
    }

    private static List<Quantity> quantities(int perSite) {
        return Stream.of(
                        Map.entry("idle", "bytes/s"),
                        Map.entry("SET of 100 bytes, 5 a second at one node", "bytes each"),
                        Map.entry("SET of 100 bytes, 90 a second over all nodes", "bytes each"),
                        Map.entry("pipelined SET of 1,000 bytes", "bytes each"),
                        Map.entry("until another site shows a write, median", "ms"))
                .map(each ->
                        new Quantity(
                                "%d at each site: %s".formatted(perSite, each.getKey()),
                                each.getValue(),
                                Map.of()))
                .toList();
    }

    /// Returns the number by which its bytes are divided: writes, or seconds.
    private interface Load {
        double run() throws IOException, InterruptedException;
    }

    private static final class Trial implements AutoCloseable {
        private final SlowLinks links;
        private final int perSite;
        private final Duration steady;
        private final Duration settling;
        private final int pipelines;
        private final CatchUp replication;
        private final List<RespConnection> nodes = new ArrayList<>();
        private final SplittableRandom random = new SplittableRandom(1);

        Trial(Workbench bench, Started system, SlowLinks links, int perSite) throws IOException {
            this.links = links;
            this.perSite = perSite;
            steady = bench.scale().load().multipliedBy(2);
            settling = bench.scale().iteration();
            pipelines = bench.scale().requests() / PIPELINE / 10;
            replication = new CatchUp(system, 1);
            for (var i = 0; i < system.ports().size(); i++) {
                nodes.add(system.connect(i));
            }
        }

        List<Double> run() throws IOException, InterruptedException {
            replication.await();
            var _ = paced(30, nodes);
            return List.of(
                    bytes(this::idle),
                    bytes(() -> paced(5, nodes.subList(0, 1))),
                    bytes(() -> paced(90, nodes)),
                    bytes(this::pipelined),
                    visibleMillis());
        }

        private double bytes(Load load) throws IOException, InterruptedException {
            Thread.sleep(settling.multipliedBy(3));
            var before = links.carried();
            var divisor = load.run();
            Thread.sleep(settling); // for the last reports
            return (links.carried() - before) / divisor;
        }

        private double idle() throws InterruptedException {
            Thread.sleep(steady);
            return steady.plus(settling).toMillis() / 1e3;
        }

        private double paced(int perSecond, List<RespConnection> writers)
                throws IOException, InterruptedException {
            var writes = perSecond * steady.toMillis() / 1_000;
            var began = System.nanoTime();
            for (var i = 0; i < writes; i++) {
                TimeUnit.NANOSECONDS.sleep(
                        began + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
                writers.get(i % writers.size()).call(set(100)).orFail();
            }
            return (double) writes;
        }

        private double pipelined() throws IOException {
            var writer = nodes.getFirst();
            for (var i = 0; i < pipelines; i++) {
                for (var j = 0; j < PIPELINE; j++) {
                    writer.send(set(1_000));
                }
                writer.flush();
                for (var j = 0; j < PIPELINE; j++) {
                    writer.receive().orFail();
                }
            }
            replication.await();
            return pipelines * PIPELINE;
        }

        private String[] set(int length) {
            var value = new byte[length / 2];
            random.nextBytes(value);
            return new String[] {
                "SET", "k:" + random.nextInt(KEYS), HexFormat.of().formatHex(value)
            };
        }

        private double visibleMillis() throws IOException, InterruptedException {
            var nanos = new long[21];
            for (var i = 0; i < nanos.length; i++) {
                Thread.sleep(settling.dividedBy(5));
                var began = System.nanoTime();
                nodes.getFirst().call("SET", "seen:" + i, "1").orFail();
                for (var reader : nodes.subList(nodes.size() - perSite, nodes.size())) {
                    while (reader.call("EXISTS", "seen:" + i).number() == 0) {
                        if (System.nanoTime() - began > Started.PATIENCE.toNanos()) {
                            throw new IOException("a write does not reach another site");
                        }
                        Thread.sleep(1);
                    }
                }
                nanos[i] = System.nanoTime() - began;
            }
            return new Latencies(nanos).millis(50);
        }

        @Override
        public void close() {
            replication.close();
            nodes.forEach(RespConnection::close);
        }
    }
}
