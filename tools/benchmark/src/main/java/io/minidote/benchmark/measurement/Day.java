package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.CatchUp;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Host;
import io.minidote.benchmark.system.Latencies;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.DayWork;
import io.minidote.client.Reply;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// An ordinary day at three distant sites: much data and a modest rate of single commands, through
/// a snapshot, a crash and a lost disk. The systems run one after the other, once each.
public record Day() implements Measurement {

    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
    private static final int PIPELINE = 5_000;

    interface Event {
        void happen() throws IOException, InterruptedException;
    }

    @Override
    public String name() {
        return "day";
    }

    @Override
    public Optional<String> missing() {
        return Host.showsResidentMemory()
                ? Optional.empty()
                : Optional.of("it needs the /proc of Linux");
    }

    @Override
    public List<Row> measure(Workbench bench) throws IOException, InterruptedException {
        var quantities =
                List.of(
                        quantity(bench, "three servers, calm", "% of a processor", 1.8),
                        quantity(bench, "99th percentile, calm", "ms", 1.5),
                        quantity(bench, "longest wait", "ms", 1),
                        quantity(bench, "peak of the largest server", "MiB resident", 1.4),
                        quantity(bench, "from kill -9 to current data", "s", 0.8),
                        quantity(bench, "the same from an empty disk", "s", 1.25));
        return bench.takeTurns(
                this,
                quantities,
                Duration.ZERO,
                1,
                bench.besidePeers(new Minidote()),
                contender -> day(bench, contender));
    }

    private static Quantity quantity(Workbench bench, String work, String unit, double ratio) {
        return new Quantity(work, unit, bench.targets(new Target.AtMost(ratio)));
    }

    private static List<Double> day(Workbench bench, Contender contender)
            throws IOException, InterruptedException {
        try (var links = new SlowLinks(bench.choice().roundTrip().dividedBy(2));
                var group = Group.start(bench, List.of(contender), Sites.SERVERS, links::to)) {
            return new Trial(bench, group.systems().getFirst()).run();
        }
    }

    static void fill(Started system, int users) throws IOException {

        var work = new DayWork(users, 0);
        try (var connection = system.connect(0);
                var catchUp = new CatchUp(system, 1)) {
            var commands = new ArrayList<String>();
            for (var user = 0; user < users; user++) {
                commands.addAll(work.data(user));
                if (commands.size() >= PIPELINE || user == users - 1) {
                    DayClients.call(connection, commands);
                    commands.clear();
                }
            }
            catchUp.await();
        }
    }

    static void await(Started system, int server, Predicate<Reply> isDone, String... command)
            throws IOException, InterruptedException {
        for (var until = Instant.now().plus(PATIENCE); Instant.now().isBefore(until); ) {
            try (var connection = system.connect(server)) {
                if (isDone.test(connection.call(command))) {
                    return;
                }
            } catch (IOException _) {
                // The server is starting.
            }
            Thread.sleep(LOOK_AGAIN);
        }
        throw new IOException(
                "%s has no new reply to %s after %d min"
                        .formatted(system.name(), command[0], PATIENCE.toMinutes()));
    }

    /// The day of one system.
    private static final class Trial {

        private record Phase(double seconds, List<Latencies> clients) {
            double worstMillis(double percent) {
                return clients.stream()
                        .mapToDouble(each -> each.millis(percent))
                        .max()
                        .orElseThrow();
            }
        }

        private final Workbench bench;
        private final Started system;
        private final int users;
        private int phases;
        private double longestWait;
        private double peak;

        Trial(Workbench bench, Started system) {
            this.bench = bench;
            this.system = system;
            users = bench.scale().keys();
        }

        List<Double> run() throws IOException, InterruptedException {
            bench.say("day, %s: loading %,d keys", system.name(), 4 * users);
            fill(system, users);
            Event nothing = () -> Thread.sleep(bench.scale().minute());
            phase("warm-up", nothing);
            var before = system.processorNanos();
            var calm = phase("calm", nothing);
            var percent = Math.max(1, system.processorNanos() - before) / 1e7 / calm.seconds();

            phase("snapshot", this::snapshot);
            var crash = phase("crash", () -> crash(false));
            var lostDisk = phase("lost disk", () -> crash(true));
            return List.of(
                    percent,
                    calm.worstMillis(99),
                    longestWait,
                    peak,
                    crash.seconds(),
                    lostDisk.seconds());
        }

        private Phase phase(String name, Event event) throws IOException, InterruptedException {
            bench.say("day, %s: %s", system.name(), name);
            try (var clients = new DayClients(system, users, ++phases)) {
                var began = System.nanoTime();
                event.happen();
                var phase = new Phase((System.nanoTime() - began) / 1e9, clients.finish());
                longestWait = Math.max(longestWait, phase.worstMillis(100));
                for (var pid : system.pids()) {
                    peak = Math.max(peak, Host.peakMebibytes(pid));
                }
                return phase;
            }
        }

        private void snapshot() throws IOException, InterruptedException {
            try (var connection = system.connect(0)) {
                var before = connection.call("LASTSAVE");
                Thread.sleep(Duration.ofSeconds(1)); // LASTSAVE counts seconds
                connection.call("BGSAVE", "SCHEDULE");
                await(system, 0, reply -> !reply.equals(before), "LASTSAVE");
            }
        }

        private void crash(boolean losesDisk) throws IOException, InterruptedException {
            system.crashLast(losesDisk);
            var mark = Integer.toString(phases);
            try (var connection = system.connect(0)) {
                connection.call("SET", "mark", mark);
            }
            await(system, Sites.SERVERS - 1, new Reply.Text(mark)::equals, "GET", "mark");
        }
    }
}
