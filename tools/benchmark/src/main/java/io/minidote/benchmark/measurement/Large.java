package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.client.Reply;
import io.minidote.local.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One server with 7 GiB: its filling, starts, snapshot and backup, and the join of a second one.
/// The systems run one after the other, once each.
public record Large() implements Measurement {

    /// The data as a multiple of that of a [Day].
    private static final int DAYS = 5;

    @Override
    public String name() {
        return "large";
    }

    @Override
    public Optional<String> missing() {
        return new Day().missing();
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var quantities =
                List.of(
                        new Quantity("filling", "s", Map.of()),
                        new Quantity(
                                "start after writes", "s", bench.targets(new Target.AtMost(1))),
                        new Quantity("snapshot", "s", Map.of()),
                        new Quantity(
                                "start from a snapshot",
                                "s",
                                bench.targets(new Target.AtMost(0.8))),
                        new Quantity("backup", "s", Map.of()),
                        new Quantity("join of a second server", "s", Map.of()),
                        new Quantity("data", "MiB", Map.of()),
                        new Quantity("peak of the largest server", "MiB resident", Map.of()));
        var ours =
                new Minidote(
                        "Minidote",
                        bench.scale().isQuick() ? List.of() : List.of("--memory-max", "8 GiB"));
        return bench.takeTurns(
                this,
                quantities,
                Duration.ZERO,
                1,
                bench.besidePeers(ours),
                contender -> measure(bench, contender));
    }

    private static List<Double> measure(Workbench bench, Contender contender)
            throws IOException, InterruptedException {
        var folder = bench.freshFolder();
        var system = bench.start(contender, folder, 1);
        try {
            system.awaitServing();
            return new Trial(bench, system).run(folder.resolve("backup"));
        } finally {
            system.kill();
            Folders.delete(folder);
        }
    }

    private static final class Trial {

        private final Workbench bench;
        private final Started system;
        private final List<Double> figures = new ArrayList<>();
        private double peak;

        Trial(Workbench bench, Started system) {
            this.bench = bench;
            this.system = system;
        }

        List<Double> run(Path backup) throws IOException, InterruptedException {
            time("filling", () -> Day.fill(system, DAYS * bench.scale().keys()));
            var data = system.liveMebibytes();
            Reply keys;
            try (var connection = system.connect(0)) {
                keys = connection.call("DBSIZE").orFail();
            }
            Day.Event restart =
                    () -> {
                        system.crashLast(false);
                        Day.await(system, 0, keys::equals, "DBSIZE");
                    };
            time("start after writes", restart);
            system.awaitQuiet();
            time("snapshot", system::snapshot);
            time("start from a snapshot", restart);
            time("backup", () -> system.backUp(backup));
            Files.delete(backup);
            time(
                    "join",
                    () -> {
                        system.addServer();
                        Day.await(system, 1, keys::equals, "DBSIZE");
                    });
            figures.addAll(List.of(data, peak));
            return figures;
        }

        private void time(String name, Day.Event event) throws IOException, InterruptedException {
            var began = System.nanoTime();
            event.happen();
            figures.add((System.nanoTime() - began) / 1e9);
            bench.say("large, %s: %s took %.1f s", system.name(), name, figures.getLast());
            for (var pid : system.pids()) {
                peak = Math.max(peak, Host.peakMebibytes(pid));
            }
        }
    }
}
