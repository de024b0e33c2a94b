package io.minidote.torture;

import io.minidote.history.Outcome;
import io.minidote.local.Folders;
import io.minidote.torture.client.Client;
import io.minidote.torture.client.FinalReads;
import io.minidote.torture.client.Keys;
import io.minidote.torture.client.Recorder;
import io.minidote.torture.environment.Chance;
import io.minidote.torture.environment.DeadRuns;
import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.environment.Leftovers;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.environment.Nodes;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import io.minidote.torture.fault.Machine;
import io.minidote.torture.fault.Nemesis;
import io.minidote.torture.fault.Schedule;
import io.minidote.torture.verdict.Agreement;
import io.minidote.torture.verdict.Availability;
import io.minidote.torture.verdict.Judge;
import io.minidote.torture.verdict.OneRedis;
import io.minidote.torture.verdict.Report;
import io.minidote.torture.verdict.ResourceUsage;
import io.minidote.torture.verdict.SearchComparison;
import io.minidote.torture.verdict.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// One run: starts nodes, lets clients write and read under faults, repairs all faults, and judges
/// the recorded history.
public final class Torture {

    private static final Duration STARTING = Duration.ofSeconds(90);
    private static final Duration PROGRESS = Duration.ofSeconds(5);
    private static final Duration ENDING_FAULTS = Duration.ofSeconds(60);
    private static final Duration AGREEING = Duration.ofSeconds(120);
    private static final Duration AGREEING_WHEN_FULL = Duration.ofMinutes(6);

    /// A full node starts more slowly than faults follow each other. Without a wait, no disk would
    /// be wiped.
    private static final Duration RECOVERY_WHEN_FULL = Duration.ofSeconds(30);

    /// The time between single faults. The judge of P17 must not take them for overlapping ones.
    private static final Duration REST = OneRedis.SETTLING.plusSeconds(2);

    private static final int SECONDS_TO_CLEAN_UP = 30;

    private static final int SEEDS_OF_FAR_CLOCKS = 4;

    /// The rule that requires one order of all assignments.
    private static final String ARBITRATION = "CyclicCF";

    private final TortureOptions options;
    private final Judge judge;
    private final PrintWriter out;
    private final NodeNames cast;

    /// Empty if the hubs have `peer.near = off`.
    private final List<HubGroup> groups;

    public Torture(TortureOptions options, Judge judge, PrintWriter out) {
        this.options = options;
        this.judge = judge;
        this.out = out;
        cast = NodeNames.of(options.nodes()).withEdges(options.edges()).atSites(options.sites());
        if (!options.near()) {
            groups = List.of();
        } else if (options.roundTrip().isPositive()) {
            groups = HubGroup.ofSites(cast);
        } else {
            groups = List.of(HubGroup.ofAll(cast));
        }
    }

    /// Runs everything. Removes all resources of the run from this machine, also when it is
    /// interrupted.
    ///
    /// @return whether every promise was kept
    public boolean run() throws IOException, InterruptedException {
        DeadRuns.remove();
        var folder = folder();
        DeadRuns.begin(folder);
        var here = Thread.currentThread();
        var gone = new CountDownLatch(1);
        var hook = new Thread(() -> stop(here, gone), "stop-torture");
        Runtime.getRuntime().addShutdownHook(hook);
        var keep = true;
        try {
            var held = run(folder);
            keep = options.keep() || !held;
            return held;
        } catch (InterruptedException stopped) {
            keep = options.keep();
            throw stopped;
        } finally {
            new Leftovers(folder, out).leave(keep);
            gone.countDown();
            removeHook(hook);
        }
    }

    private Path folder() throws IOException {
        return options.folder().isPresent()
                ? Files.createDirectories(options.folder().get())
                : Folders.temporary(DeadRuns.FOLDER);
    }

    /// Interrupts the thread of the run, which cleans up: only it knows all resources.
    private void stop(Thread runs, CountDownLatch gone) {
        say("stopping: killing the nodes and removing everything that the run made");
        runs.interrupt();
        try {
            var _ = gone.await(SECONDS_TO_CLEAN_UP, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // This process is ending, and waits for this shutdown hook.
        }
    }

    private boolean run(Path folder) throws IOException, InterruptedException {
        var machine = options.privileged() ? Machine.look() : Machine.ofNobodySpecial();
        if (options.roundTrip().isPositive()) {
            machine = machine.withRelays();
        }
        var kinds = able(machine);
        var site =
                TestEnvironment.make(
                        cast,
                        machine.forFaults(kinds),
                        folder,
                        options,
                        kinds.contains(FaultKind.SLOW_LINK));
        var ended = false;
        var keep = true;
        try {
            var began = Instant.now();
            say("ports: %s", site.addresses(cast.everybody()));
            if (cast.sites() > 0) {
                say(
                        "sites: %s",
                        cast.everybody().stream()
                                .map(node -> node + " at " + cast.site(node).orElse("none"))
                                .collect(Collectors.joining(", ")));
            }
            groups.forEach(group -> say("near group: %s", String.join(" ", group.hubs())));
            site.start(STARTING);
            if (options.strong()) {
                StrongLoad.makeKeysStrong(
                        site.arena().nodes(), cast.processes().getFirst(), STARTING);
            }
            say(
                    "%d nodes serve after %.1f s, one of them inside this process%s; seed %d; everything is in %s",
                    cast.steady().size(),
                    Duration.between(began, Instant.now()).toMillis() / 1_000.0,
                    options.tls() ? ", and speak TLS with each other" : "",
                    options.seed(),
                    folder);
            var background = new ArrayList<Runnable>();
            if (options.full()) {
                var filler = new FillLoad(site.arena(), new Chance(options.seed()));
                say("filled the nodes with %d MiB of data", filler.fill() >> 20);
                background.add(filler);
            }
            var held = torture(site, kinds, background, folder);
            ended = true;
            keep = options.keep() || !held;
            return held;
        } catch (InterruptedException stopped) {
            keep = options.keep();
            throw stopped;
        } finally {
            // The interrupt that ended the run must not end the cleanup.
            var interrupted = Thread.interrupted();
            if (!ended) {
                site.arena().nodes().killAll();
            }
            site.close(keep);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// The kinds of faults that this machine can produce. Prints the reason for each of the others.
    private Set<FaultKind> able(Machine machine) {
        var able = EnumSet.noneOf(FaultKind.class);
        for (var kind : options.kinds().stream().sorted().toList()) {
            var lacks = machine.lacks(kind.needs());
            if (lacks.isEmpty()) {
                able.add(kind);
            } else {
                say("left out: %s: %s", kind.word(), lacks.get());
            }
        }
        if (able.contains(FaultKind.CLOCK_JUMP)
                && options.seed() % SEEDS_OF_FAR_CLOCKS != 0
                && able.remove(FaultKind.CLOCK_FAR)) {
            say(
                    "left out: %s: only every %dth seed has it, for %s cannot be judged after it",
                    FaultKind.CLOCK_FAR.word(), SEEDS_OF_FAR_CLOCKS, ARBITRATION);
        }
        return able;
    }

    private boolean torture(
            TestEnvironment site, Set<FaultKind> kinds, List<Runnable> background, Path folder)
            throws IOException, InterruptedException {
        var history = folder.resolve("history.jsonl");
        var about =
                Map.of(
                        "seed", Long.toString(options.seed()),
                        "nodes", String.join(" ", cast.everybody()));
        var report = new Report(cast, kinds);
        try (var recorder = Recorder.create(history, about)) {
            var schedule = Schedule.of(options.seed(), options.time(), cast, kinds);
            var recovery = options.full() ? RECOVERY_WHEN_FULL : Duration.ZERO;
            var nemesis =
                    new Nemesis(schedule, site.arena(), recorder::now, options.time(), recovery);
            var chance = new Chance(~options.seed());
            var clients = new ArrayList<Client>();
            for (var i = 1; i <= options.clients(); i++) {
                clients.add(
                        new Client(
                                "c" + i,
                                site::seats,
                                site.arena().turnstiles(),
                                recorder,
                                chance.split()));
            }
            var strong = new StrongLoad(site.arena().nodes(), recorder::now);
            var all = new ArrayList<Runnable>(clients);
            if (options.strong()) {
                clients.forEach(_ -> all.add(strong.client(chance.split())));
            }
            var searches = new SearchComparison();
            all.add(
                    new SearchLoad(
                            site.arena().nodes(),
                            site.arena().turnstiles(),
                            chance.split(),
                            searches));
            var usage =
                    new ResourceUsage(
                            options.time(),
                            options.full() ? Nodes.MEMORY / 10 * 9 : Long.MAX_VALUE);
            all.add(
                    new ResourceSampler(
                            site.arena(), site.embedded().node(), recorder::now, usage));
            var numbers = new OneRedis(groups);
            for (var group : groups) {
                for (var hub : group.hubs()) {
                    all.add(new NearLoad(site.arena(), group, hub, recorder::now, numbers));
                }
            }
            if (!cast.edges().isEmpty()) {
                all.add(new ForeignLoad(site.arena()));
            }
            all.addAll(background);
            live(all, nemesis, recorder);
            report.add(usage);
            report.struck(nemesis.struck());
            report.add(
                    Availability.judge(
                            cast, nemesis.struck(), recorder.asked(), options.full(), groups));
            if (options.near()) {
                report.add(numbers.judge(nemesis.struck()));
            }
            report.add(durable(nemesis));
            report.add(searches.judge());
            heal(site, recorder, report);
            if (options.strong()) {
                report.add(strong.finish(folder, ENDING_FAULTS));
            }
            compare(site, clients, recorder, report);
            report.time(recorder.now());
        }
        report.add(arbitrated(judge.judge(history), report));
        report.write(folder);
        out.print(report.text());
        out.flush();
        return report.held();
    }

    /// Nodes do not follow a clock that is too far ahead. During such a fault their timestamps give
    /// no single order of assignments.
    private static List<Verdict> arbitrated(List<Verdict> verdicts, Report report) {
        return report.happened(FaultKind.CLOCK_FAR) == 0
                ? verdicts
                : verdicts.stream()
                        .map(verdict ->
                                verdict.name().equals(ARBITRATION)
                                        ? new Verdict(
                                                ARBITRATION,
                                                "not judged after " + FaultKind.CLOCK_FAR.word(),
                                                0,
                                                List.of())
                                        : verdict)
                        .toList();
    }

    private static Verdict durable(Nemesis nemesis) {
        return new Verdict(
                "P6 durable",
                "no acknowledgement while syncs fail, none lost with a process that was cut off or forgotten",
                nemesis.struck().stream()
                        .filter(one ->
                                one.fault().kind() == FaultKind.SYNC_FAILS
                                        || one.fault().kind() == FaultKind.LONE_KILL
                                        || one.fault().kind() == FaultKind.RETURN)
                        .filter(FaultRecord::happened)
                        .count(),
                nemesis.broken());
    }

    /// Runs clients and faults side by side for the requested time.
    private void live(List<Runnable> clients, Nemesis nemesis, Recorder recorder)
            throws InterruptedException {
        var threads = new ArrayList<Thread>();
        try {
            for (var client : clients) {
                threads.add(Thread.ofVirtual().name("client").start(client));
            }
            if (options.oneAtATime()) {
                nemesis.startOneAtATime(REST);
            } else {
                nemesis.start();
            }
            while (recorder.now().compareTo(options.time()) < 0) {
                var left = options.time().minus(recorder.now());
                Thread.sleep(left.compareTo(PROGRESS) < 0 ? left : PROGRESS);
                progress(nemesis, recorder);
            }
            end(threads);
            nemesis.join(ENDING_FAULTS);
        } catch (InterruptedException stopped) {
            end(threads);
            nemesis.stop();
            throw stopped;
        }
    }

    private static void end(List<Thread> clients) throws InterruptedException {
        clients.forEach(Thread::interrupt);
        for (var client : clients) {
            client.join();
        }
    }

    private void progress(Nemesis nemesis, Recorder recorder) {
        say(
                "%4d s: %,d transactions, %,d refused, %,d unclear; %d faults; now: %s",
                recorder.now().toSeconds(),
                recorder.count(Outcome.OK),
                recorder.count(Outcome.FAILED),
                recorder.count(Outcome.UNKNOWN),
                nemesis.struck().size(),
                Report.going(nemesis.going()));
    }

    private void heal(TestEnvironment site, Recorder recorder, Report report)
            throws IOException, InterruptedException {
        say("%4d s: all faults are repaired", recorder.now().toSeconds());
        var arena = site.arena();
        arena.heal();
        report.add(
                new Verdict(
                        "P10 identity",
                        "at the end, the spare node has left",
                        1,
                        arena.retire(cast.spare(), AGREEING)
                                ? List.of()
                                : List.of(cast.spare() + " could neither leave nor be forgotten")));
    }

    private void compare(
            TestEnvironment site, List<Client> clients, Recorder recorder, Report report)
            throws IOException, InterruptedException {
        var arena = site.arena();
        var agreement =
                new Agreement(site.witnesses(), cast.edges())
                        .await(options.full() ? AGREEING_WHEN_FULL : AGREEING);
        report.add(List.of(agreement.clocks(), agreement.states()));
        var ages = clients.stream().mapToInt(Client::age).max().orElse(0) + 1;
        report.add(
                new Verdict(
                        "final reads",
                        "at the end, every key can be read at every node",
                        (long) ages * new Keys(0).all().size() * cast.steady().size(),
                        new FinalReads(recorder, ages).at(site.seats())));
        report.add(new FailoverDrill(arena).run());
        arena.nodes().close();
        report.counted(recorder);
        report.ended(
                arena.nodes().ended(), arena.nodes().starts(), Instant.now().minus(recorder.now()));
    }

    private void say(String line, Object... values) {
        out.println(line.formatted(values));
        out.flush();
    }
}
