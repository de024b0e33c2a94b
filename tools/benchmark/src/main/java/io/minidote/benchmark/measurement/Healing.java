package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Fill;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The time from the end of a partition until two nodes show the updates that each has missed.
///
/// Both nodes increment the same counters during the partition, so each update meets a concurrent
/// one. A node applies a peer's updates in order, so the last counter stands for all.
public record Healing() implements Measurement {

    private static final Minidote CUTTABLE = new Minidote("Minidote", List.of("--test-faults"));

    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    @Override
    public String name() {
        return "healing";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var work = Numbers.count(bench.scale().keys()) + " missed increments on each side";
        var quantity = new Quantity(work, "s", Map.of(CUTTABLE.name(), new Target.UpTo(8)));
        return bench.takeTurns(
                this,
                List.of(quantity),
                Duration.ZERO,
                bench.present(CUTTABLE),
                contender -> List.of(seconds(bench, contender)));
    }

    private static double seconds(Workbench bench, Contender contender)
            throws IOException, InterruptedException {
        var counters = bench.scale().keys();
        try (var group = Group.start(bench, List.of(contender), 2);
                var one = group.systems().getFirst().connect(0);
                var other = group.systems().getFirst().connect(1)) {
            var _ = one.call("MINIDOTE.ADMIN", "cut", "n2").text();
            var sides = List.of(one, other);
            for (var side : sides) {
                Fill.COUNTERS.into(side, counters);
            }
            for (var side : sides) {
                if (lastCounter(side, counters) != counters) {
                    throw new IOException("an update has crossed the partition");
                }
            }

            var began = System.nanoTime();
            var _ = one.call("MINIDOTE.ADMIN", "heal", "n2", "--timeout", "0s").text();
            for (var side : sides) {
                awaitBothIncrements(side, counters);
            }
            return (System.nanoTime() - began) / 1e9;
        }
    }

    private static void awaitBothIncrements(RespConnection side, int counters)
            throws IOException, InterruptedException {
        var until = Instant.now().plus(Started.PATIENCE);
        while (lastCounter(side, counters) != 2L * counters) {
            if (Instant.now().isAfter(until)) {
                throw new IOException(
                        "a node lacks updates %d s after the partition"
                                .formatted(Started.PATIENCE.toSeconds()));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// Each side has added the number of counters to it.
    private static long lastCounter(RespConnection side, int counters) throws IOException {
        return Long.parseLong(side.call("GET", Fill.counter(counters - 1)).text());
    }
}
