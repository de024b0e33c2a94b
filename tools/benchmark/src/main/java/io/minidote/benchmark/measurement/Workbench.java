package io.minidote.benchmark.measurement;

import io.minidote.benchmark.report.Figure;
import io.minidote.benchmark.report.Numbers;
import io.minidote.benchmark.report.Quantity;
import io.minidote.benchmark.report.Row;
import io.minidote.benchmark.report.Scale;
import io.minidote.benchmark.report.Target;
import io.minidote.benchmark.system.Contender;
import io.minidote.benchmark.system.Minidote;
import io.minidote.benchmark.system.Named;
import io.minidote.benchmark.system.Redis;
import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Choice;
import io.minidote.local.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tools of measurements: systems that are started for them, and turns for these to take.
///
/// When this process is ended, all that was started is stopped, and its data deleted.
public final class Workbench implements AutoCloseable {

    /// Has one system do some work once.
    interface Trial<S extends Named> {
        /// @return a number for each quantity that is measured, in their order
        List<Double> run(S system) throws IOException, InterruptedException;
    }

    private final int rounds;
    private final Scale scale;
    private final Choice choice;
    private final List<Contender> peers;
    private final Path folder;
    private final PrintWriter out;
    private final Instant began = Instant.now();
    private final Map<String, String> leftOut = new TreeMap<>();
    private final List<Started> started = new CopyOnWriteArrayList<>();
    private final Thread last = new Thread(this::clear, "clear-bench");
    private int folders;

    /// @param rounds how often each system does each piece of work
    /// @param folder where the systems have their data
    public Workbench(int rounds, Scale scale, Choice choice, Path folder, PrintWriter out)
            throws IOException, InterruptedException {
        this.choice = choice;
        peers = Redis.find(choice.programs());
        this.rounds = rounds;
        this.scale = scale;
        this.folder = folder;
        this.out = out;
        Runtime.getRuntime().addShutdownHook(last);
    }

    int rounds() {
        return rounds;
    }

    /// The number of rounds for work at which two rounds of one system differ more than the
    /// systems. A quick run has no minimum.
    int roundsAtLeast(int least) {
        return scale.isQuick() ? rounds : Math.max(rounds, least);
    }

    Scale scale() {
        return scale;
    }

    Choice choice() {
        return choice;
    }

    /// The servers of Valkey, Redis and KeyDB that were named or found.
    public List<Contender> peers() {
        return peers;
    }

    /// Ours first, then the peers.
    List<Contender> besidePeers(Minidote ours) {
        if (peers.isEmpty()) {
            leaveOut(
                    "Valkey and Redis",
                    "none is on the PATH (apt install redis-server), or named by --beside");
        }
        return Stream.concat(Stream.of(ours), peers.stream()).toList();
    }

    /// The same target beside each peer.
    Map<String, Target> targets(Target target) {
        return peers.stream().collect(Collectors.toMap(Contender::name, _ -> target));
    }

    /// Those of the systems that can be run here; the others are left out.
    List<Contender> present(Contender... contenders) {
        var present = new ArrayList<Contender>();
        for (var contender : contenders) {
            contender
                    .missing()
                    .ifPresentOrElse(
                            why -> leaveOut(contender.name(), why), () -> present.add(contender));
        }
        return present;
    }

    /// Says once that something is not measured.
    public void leaveOut(String what, String why) {
        if (leftOut.put(what, why) == null) {
            say("left out: %s: %s", what, why);
        }
    }

    /// What was not measured, and why.
    public Map<String, String> leftOut() {
        return leftOut;
    }

    /// An unused folder.
    Path freshFolder() throws IOException {
        return Files.createDirectories(folder.resolve("run" + ++folders));
    }

    /// Starts a system, which may not serve yet.
    ///
    /// @param servers how many processes that hold the same data
    Started start(Contender contender, Path folder, int servers) throws IOException {
        return start(contender, folder, servers, Contender.Route.DIRECT);
    }

    Started start(Contender contender, Path folder, int servers, Contender.Route route)
            throws IOException {
        var system = contender.start(folder, servers, route);
        started.add(system);
        return system;
    }

    /// Stops what still runs, and deletes all data.
    public void tidy() {
        clear();
        started.clear();
    }

    @Override
    public void close() {
        clear();
        try {
            Runtime.getRuntime().removeShutdownHook(last);
        } catch (IllegalStateException _) {
            // This process is ending, and the hook is doing the same as we did.
        }
    }

    private void clear() {
        started.forEach(Started::close);
        try {
            Folders.delete(folder);
        } catch (IOException undeleted) {
            out.printf("%s could not be deleted: %s%n", folder, undeleted.getMessage());
            out.flush();
        }
    }

    /// A line of progress, with the time since the beginning before it.
    void say(String line, Object... values) {
        var time = Duration.between(began, Instant.now());
        out.printf(
                Locale.ROOT,
                "%3d:%02d  %s%n",
                time.toMinutes(),
                time.toSecondsPart(),
                String.format(Locale.ROOT, line, values));
        out.flush();
    }

    /// Lets all systems do the same, one after the other, again and again: A B A B. What is slow
    /// for a while, a disk or a neighbour, so is slow for all of them.
    ///
    /// @param warmUp how long each system works before the first round that counts, a round at
    ///   least: what is compiled while it runs is slower at first; nothing for none
    /// @param systems ours first
    /// @return a row for each of the quantities
    <S extends Named> List<Row> takeTurns(
            Measurement measurement,
            List<Quantity> quantities,
            Duration warmUp,
            List<S> systems,
            Trial<S> trial)
            throws IOException, InterruptedException {
        return takeTurns(measurement, quantities, warmUp, rounds, systems, trial);
    }

    /// The same with a given number of rounds.
    <S extends Named> List<Row> takeTurns(
            Measurement measurement,
            List<Quantity> quantities,
            Duration warmUp,
            int rounds,
            List<S> systems,
            Trial<S> trial)
            throws IOException, InterruptedException {
        for (var system : systems) {
            for (var until = Instant.now().plus(warmUp); Instant.now().isBefore(until); ) {
                var _ = trial.run(system);
            }
        }
        var numbers = new ArrayList<List<List<Double>>>();
        for (var round = 1; round <= rounds; round++) {
            var ofRound = new ArrayList<List<Double>>();
            for (var system : systems) {
                awaitQuiet(systems);
                var measured = trial.run(system);
                ofRound.add(measured);
                say(
                        "%s, %s, round %d of %d: %s",
                        measurement.name(),
                        system.name(),
                        round,
                        rounds,
                        words(quantities, measured));
            }
            numbers.add(ofRound);
        }
        var rows = new ArrayList<Row>();
        for (var q = 0; q < quantities.size(); q++) {
            var figures = new ArrayList<Figure>();
            for (var s = 0; s < systems.size(); s++) {
                var quantity = q;
                var system = s;
                figures.add(
                        new Figure(
                                systems.get(s).name(),
                                numbers.stream()
                                        .map(ofRound -> ofRound.get(system).get(quantity))
                                        .toList()));
            }
            rows.add(new Row(measurement.name(), quantities.get(q), figures));
        }
        return rows;
    }

    /// A snapshot that one round has begun must not take processor time from the next, which may be
    /// that of another system. [SnapshotCost] measures the cost of snapshots.
    private static void awaitQuiet(List<? extends Named> systems)
            throws IOException, InterruptedException {
        for (var system : systems) {
            if (system instanceof Started started) {
                started.awaitQuiet();
            }
        }
    }

    private static String words(List<Quantity> quantities, List<Double> numbers) {
        var words = new ArrayList<String>();
        for (var i = 0; i < numbers.size(); i++) {
            var quantity = quantities.get(i);
            words.add(
                    "%s %s %s"
                            .formatted(
                                    quantity.work(), Numbers.of(numbers.get(i)), quantity.unit()));
        }
        return String.join("; ", words);
    }
}
