package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.NodeProgram;
import io.minidote.benchmark.system.Started;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// The rates at which BullMQ adds jobs to a long queue and works them off.
public record BullMq() implements Measurement {

    @Override
    public String name() {
        return "bullmq";
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var waiting = bench.scale().keys() / 50;
        var jobs = 2 * bench.scale().iteration().toMillis();
        var targets = bench.targets(new Target.AtLeast(0.8));
        var quantities =
                Stream.of("add", "addBulk of 500", "work")
                        .map(work -> "%s, %s waiting".formatted(work, Numbers.count(waiting)))
                        .map(work -> new Quantity(work, "thousand jobs/s", targets))
                        .toList();
        try (var group = Group.start(bench, bench.besidePeers(new Minidote()), 1);
                var program = NodeProgram.start(name(), "jobs.js", bench.freshFolder())) {
            Workbench.Trial<Started> round =
                    system -> {
                        program.tell(system.port() + " " + waiting + " " + jobs);
                        return program.answer("rates").stream()
                                .skip(1)
                                .map(Double::valueOf)
                                .toList();
                    };
            var until = Instant.now().plus(bench.scale().warmUp().multipliedBy(10));
            while (Instant.now().isBefore(until)) {
                round.run(group.systems().getFirst());
            }
            return bench.takeTurns(
                    this, quantities, bench.scale().iteration(), group.systems(), round);
        }
    }
}
