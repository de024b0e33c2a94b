package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.checker.PromiseBroken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A cluster in one thread, from one seed.
///
/// Clients read and write, the [FaultInjector] causes faults, and checkers test the promises. After
/// a number of events the faults stop. Within a bounded time all replicas must then be complete and
/// equal.
public final class Simulation {

    /// Maximum virtual time until all replicas are equal after the last fault.
    private static final long QUIET_MICROS = 60_000_000;

    /// Maximum number of these periods with slow links. A crash that was set for the next write can
    /// come late, at the end of a state transfer. The transfer then needs its whole time again.
    private static final int SLOW_ROUNDS = 3;

    /// Additional time for the last reports. Work that began before the faults stopped, such as the
    /// restoring of a disk, may end that state again.
    private static final long LAST_REPORTS_MICROS = 500_000;

    /// Number of seeds of which one runs until clocks have been compared: virtual time takes real
    /// time.
    private static final int CLOCKS_LOOKED_AT = 4;

    /// Time that replicas need to notice a corrected clock.
    private static final long CLOCKS_COMPARED_MICROS = 7_000_000;

    private static final int TAKERS = 4;
    private static final int FOLLOWERS = 3;

    /// Number of seeds of which one has nodes of two releases. From [#DOCUMENTS_FROM] on, the even
    /// ones among them begin with the latest earlier release.
    private static final int MIXED_EVERY = 5;

    /// From this seed on, every third one has nodes that pause between pushes. Tests depend on the
    /// exact runs of lower seeds.
    static final long PACED_FROM = 10_000_000;

    /// From there on, the last of this number of seeds has full caches, and only a [CacheClient].
    static final int CACHE_EVERY = 11;

    /// This and the next million seeds have strong keys: even ones with the real library, odd ones
    /// with a [LateLog]. They have twice the steps.
    static final long STRONG_FROM = 14_000_000;

    /// Number of these seeds of which one has all other clients, too. The others have one session.
    private static final int ALL_CLIENTS_EVERY = 9;

    /// This and the next million seeds have [SlowLinks]: odd ones beside all other faults, even
    /// ones without them. They have four times the steps, because each piece on a link takes two.
    static final long SLOW_FROM = 17_000_000;

    /// The rest of those seeds have strong keys, too.
    static final long SLOW_AND_STRONG_FROM = 17_900_000;

    /// This and the next million seeds also change JSON documents.
    static final long DOCUMENTS_FROM = 19_000_000;

    /// The rest of those seeds have strong keys, too.
    static final long DOCUMENTS_AND_STRONG_FROM = 19_900_000;

    /// In the first million from [#PACED_FROM], the second of this number of seeds also has a
    /// [LimitClient].
    static final int LIMIT_EVERY = 4;

    private static final String NO_PROMISE = "no promise, but";

    private final SimulationOptions options;
    private final Run run;
    private final Network network;
    private final Nodes nodes;
    private final List<Session> sessions = new ArrayList<>();
    private final List<QueueConsumer> takers = new ArrayList<>();
    private final List<JournalReader> followers = new ArrayList<>();
    private final Operator operator;
    private final CounterClient buyer;
    private final ExpiryClient expiryClient;
    private final CacheClient cacheClient;
    private final LimitClient limitClient;
    private final FaultInjector faultInjector;
    private final Optional<StrongOperator> strongOperator;
    private long events;

    private Simulation(SimulationOptions options, Subject.Maker maker, List<Checker> checkers) {
        this.options = options;
        var chance = new Chance(options.seed());
        var damage = new Chance(~options.seed());
        var isSlow = hasSlowLinks();
        var hasDocuments = options.seed() / 1_000_000 == DOCUMENTS_FROM / 1_000_000;
        var isStrong =
                options.seed() / 1_000_000 == STRONG_FROM / 1_000_000 && options.faulty().isEmpty()
                        || isSlow && options.seed() >= SLOW_AND_STRONG_FROM
                        || hasDocuments
                                && options.seed() >= DOCUMENTS_AND_STRONG_FROM
                                && options.faulty().isEmpty();
        var isOnlySlow = isSlow && options.seed() % 2 == 0;
        var isPaced = options.seed() >= PACED_FROM && options.seed() % 3 == 0;
        run =
                new Run(
                        checkers,
                        options.seed() % MIXED_EVERY == 0 && !isStrong && !isOnlySlow,
                        isPaced,
                        options.seed() >= PACED_FROM
                                && (options.seed() - PACED_FROM) % CACHE_EVERY == CACHE_EVERY - 1
                                && options.faulty().isEmpty()
                                && !isStrong
                                && !isSlow);
        if (isStrong) {
            run.groups.engine =
                    options.seed() % 2 == 0 ? Groups.Engine.LIBRARY : Groups.Engine.LATE_LOG;
        }
        network = new Network(run, chance.split(), damage.split(), maker);
        if (options.seed() >= DOCUMENTS_FROM && options.seed() % 2 == 0) {
            run.earlierReleases = List.of(Release.LEVEL_THREE);
        }
        run.hasSlowLinks = isSlow;
        run.isOnlySlow = isOnlySlow;
        if (isSlow) {
            network.slowDown(new Chance(options.seed() + 10).split());
        }
        nodes = new Nodes(options.replicas(), run, network, chance.split(), maker);
        operator = new Operator(run, nodes, chance.split());
        var workload =
                new Workload(
                        chance.split(),
                        new DriftingClock(run.agenda, 0, Duration.ZERO),
                        hasDocuments);
        var clients = chance.between(options.replicas(), 2L * options.replicas());
        for (var client = 1; client <= clients; client++) {
            sessions.add(new Session(client, nodes, workload, run, chance.split()));
        }
        var others = new Chance(options.seed() + 1);
        var _ = new Listener(nodes, run, others.split());
        for (var taker = 1; taker <= TAKERS; taker++) {
            takers.add(new QueueConsumer(taker, nodes, run, others.split()));
        }
        var ofBuyer = new Chance(options.seed() + 2);
        buyer =
                new CounterClient(
                        nodes,
                        run,
                        ofBuyer.split(),
                        hasDocuments
                                ? Pipelines.maker(workload::document, ofBuyer.split())
                                : Pipelines.maker(options.seed(), ofBuyer.split()));
        expiryClient =
                new ExpiryClient(
                        nodes,
                        run,
                        new Chance(options.seed() + 3).split(),
                        new DriftingClock(run.agenda, 0, Duration.ZERO));
        cacheClient = new CacheClient(nodes, run, new Chance(options.seed() + 5).split());
        limitClient = new LimitClient(nodes, run, new Chance(options.seed() + 9).split());
        var ofFollowers = new Chance(options.seed() + 4).split();
        var memories = new JournalReader.Memories();
        for (var follower = 1; follower <= FOLLOWERS; follower++) {
            followers.add(new JournalReader(follower, nodes, run, ofFollowers.split(), memories));
        }
        faultInjector =
                new FaultInjector(
                        run, nodes, sessions, network, operator, chance.split(), damage.split());

        strongOperator =
                isStrong
                        ? Optional.of(new StrongOperator(run, nodes, chance.split(), workload))
                        : Optional.empty();
        for (var node : nodes) {
            run.agenda.in(chance.between(0, 300_000), node::start);
        }
    }

    private boolean hasSlowLinks() {
        return options.seed() / 1_000_000 == SLOW_FROM / 1_000_000 && options.faulty().isEmpty();
    }

    /// Runs the real replica with all checkers.
    public static SimulationResult run(SimulationOptions options) {
        return run(options, Subject::real, Checkers.all());
    }

    /// Runs the replicas that `maker` makes with some checkers.
    public static SimulationResult run(
            SimulationOptions options, Subject.Maker maker, List<Checker> checkers) {
        return new Simulation(options, maker, checkers).run();
    }

    private SimulationResult run() {
        var failure = Optional.<SimulationResult.Failure>empty();
        try {
            live();
        } catch (PromiseBroken broken) {
            failure = Optional.of(failure(broken.promise(), broken));
        } catch (RuntimeException broken) {
            failure = Optional.of(failure(NO_PROMISE, broken));
        }
        nodes.forEach(SimulatedNode::countLosses);
        run.addChecks();
        return new SimulationResult(options, run.tally, failure, run.trace.hash(), events);
    }

    private SimulationResult.Failure failure(String promise, RuntimeException broken) {
        return new SimulationResult.Failure(
                promise, String.valueOf(broken), run.trace.lastSteps(), broken);
    }

    private void stopClients() {
        sessions.forEach(Session::stop);
        takers.forEach(QueueConsumer::stop);
        followers.forEach(JournalReader::stop);
        buyer.stop();
        expiryClient.stop();
        limitClient.stop();
    }

    private void live() {
        if (strongOperator.isPresent() && options.seed() % ALL_CLIENTS_EVERY != 0) {
            sessions.stream().skip(1).forEach(Session::stop);
            takers.forEach(QueueConsumer::stop);
            followers.forEach(JournalReader::stop);
            buyer.stop();
            expiryClient.stop();
        }
        if (run.isCache) {
            stopClients();
            cacheClient.act();
        }
        if (options.seed() / 1_000_000 == PACED_FROM / 1_000_000
                && options.seed() % LIMIT_EVERY == 1) {
            limitClient.start();
        }
        while (events
                < options.steps() * (hasSlowLinks() ? 4L : strongOperator.isPresent() ? 2L : 1L)) {
            next();
        }
        faultInjector.stop();
        stopClients();
        cacheClient.stop();
        strongOperator.ifPresent(it -> it.stop(faultInjector.everyLinkWorks()));
        awaitQuiet();
        run.tell(new Event.Ended(outcomes(), faultInjector.everyLinkWorks()));
        if (options.seed() % CLOCKS_LOOKED_AT == 0 && faultInjector.everyLinkWorks()) {
            lookAtClocks();
        }
        options.faulty().ifPresent(this::turnFaulty);
    }

    private void awaitQuiet() {
        for (var round = 0; round < (hasSlowLinks() ? SLOW_ROUNDS : 1); round++) {
            var starts = starts();
            if (becomesQuiet() || starts == starts()) {
                return;
            }
        }
    }

    private List<Long> starts() {
        return nodes.stream().map(SimulatedNode::starts).toList();
    }

    private boolean becomesQuiet() {
        var until = run.agenda.micros() + QUIET_MICROS;
        do {
            while (run.agenda.micros() < until && !quiet()) {
                nextFew();
            }
            runFor(LAST_REPORTS_MICROS);
        } while (run.agenda.micros() < until && !quiet());
        return quiet();
    }

    /// Restores the number of nodes, upgrades and connects all, and lets one turn faulty.
    private void turnFaulty(MemberFault fault) {
        while (nodes.size() < options.replicas()) {
            nodes.add();
        }
        network.healAll();
        nodes.forEach(SimulatedNode::finishUpgrade);
        nodes.forEach(SimulatedNode::liftMemoryLimit);
        awaitQuiet();
        runFor(2 * LAST_REPORTS_MICROS);
        new FaultyMember(run, nodes, network, new Chance(options.seed() + 9).split())
                .act(fault, this::runFor);
    }

    /// Checks the time at all nodes, after all clocks have been corrected.
    private void lookAtClocks() {
        runFor(CLOCKS_COMPARED_MICROS);
        nodes.forEach(SimulatedNode::inspect);
        runFor(LAST_REPORTS_MICROS);
        run.tell(
                new Event.ClocksRight(
                        DriftingClock.BEGINNING.plusNanos(run.agenda.micros() * 1_000)));
    }

    private void runFor(long micros) {
        var until = run.agenda.micros() + micros;
        while (run.agenda.micros() < until) {
            next();
        }
    }

    private void next() {
        events++;
        run.agenda.next();
    }

    private void nextFew() {
        for (var i = 0; i < 20; i++) {
            next();
        }
    }

    /// Whether all nodes are members, have the same data, and have answered all requests.
    private boolean quiet() {
        var clock = nodes.iterator().next().published().clock();
        return !clock.isEmpty()
                && operator.isDone()
                && strongOperator.map(StrongOperator::isDone).orElse(true)
                && nodes.stream()
                        .allMatch(node ->
                                node.isIdle()
                                        && node.published().clock().equals(clock)
                                        && isSettled(node.published().membership(), node.self()));
    }

    private boolean isSettled(Membership membership, ReplicaId self) {
        return membership.remains(self)
                && (membership.leaving().isEmpty() || !faultInjector.everyLinkWorks());
    }

    private List<Event.Outcome> outcomes() {
        return nodes.stream()
                .map(node -> new Event.Outcome(node.self(), node.published()))
                .toList();
    }
}
