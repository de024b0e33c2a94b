package io.minidote.sim;

import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.disk.DiskFaults;
import io.minidote.sim.edge.Liar;
import io.minidote.sim.edge.ShopClient;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.random.BoardChanges;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.LargeKeyChanges;
import io.minidote.sim.random.WholeCopies;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.time.Pace;
import io.minidote.sim.workload.FoldedTotals;
import io.minidote.state.MemoryLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A cluster in one thread, from one seed.
///
/// Clients read and write, the [FaultInjector] causes faults, and checkers test the promises. After
/// a number of events the faults stop. Final phases then judge the progress: the cluster must
/// become [Quiet], and answer the [Probes].
public final class Simulation {

    /// Time that replicas need to notice a corrected clock.
    private static final long CLOCKS_COMPARED_MICROS = 7_000_000;

    /// Both in greetings.
    private static final int SETTLED_AFTER = 16;

    private static final int IDLE_FOR = 32;

    private static final int TAKERS = 4;
    private static final int FOLLOWERS = 3;

    /// Maximum virtual time for the faults that are still in progress after the last step.
    private static final long LAST_FAULTS_MICROS = 300_000_000;

    private final SimulationOptions options;
    private final Run run;
    private final Network network;
    private final Nodes nodes;
    private final List<Session> sessions = new ArrayList<>();
    private final List<QueueConsumer> takers = new ArrayList<>();
    private final List<JournalReader> followers = new ArrayList<>();
    private final Operator operator;
    private final Workload workload;
    private final SimultaneousCommands simultaneousCommands;
    private final CounterClient buyer;
    private final ExpiryClient expiryClient;
    private final CacheClient cacheClient;
    private final LimitClient limitClient;
    private final FaultInjector faultInjector;
    private final Optional<StrongOperator> strongOperator;
    private final MoveOperator moveOperator;
    private final TightMemory tightMemory;
    private final MovingClients movingClients;
    private final Years years;
    private final ShopClient shopClient;
    private final Pace pace;
    private final Quiet quiet;
    private final Probes probes;

    Simulation(SimulationOptions options, Subject.Maker maker, List<Checker> checkers) {
        this(options, Setup.of(options), maker, checkers);
    }

    /// @param setup a test may choose other features than the seed stands for
    Simulation(
            SimulationOptions options, Setup setup, Subject.Maker maker, List<Checker> checkers) {
        this.options = options;
        var chance = new Chance(options.seed());
        var damage = new Chance(~options.seed());
        run = new Run(checkers, setup);
        network = new Network(run, chance.split(), damage.split(), maker);
        if (run.has(Feature.SLOW_LINKS)) {
            network.slowDown(new Chance(options.seed() + 10).split());
        }
        var hubs = run.roles.hubs(run.sites.nodes(options.replicas()));
        nodes = new Nodes(hubs, run, network, chance.split(), maker);
        operator = new Operator(run, nodes, chance.split());
        simultaneousCommands = new SimultaneousCommands(run, nodes, operator);
        workload =
                new Workload(
                        chance.split(),
                        new DriftingClock(run.agenda, 0, Duration.ZERO),
                        run.has(Feature.DOCUMENTS),
                        furtherChanges());
        if (run.has(Feature.FEW_OBJECTS)) {
            workload.narrow(Feature.FEW_OBJECTS.chance(options.seed()).split().split());
        }
        var clients = chance.between(options.replicas(), 2L * options.replicas());
        for (var client = 1; client <= clients; client++) {
            sessions.add(new Session(client, nodes, workload, run, chance.split()));
        }
        var others = new Chance(options.seed() + 1);
        var ofListener = others.split();
        if (run.has(Feature.WATCHES)) {
            var _ = new Listener(nodes, run, ofListener);
        }
        for (var taker = 1; taker <= TAKERS; taker++) {
            takers.add(new QueueConsumer(taker, nodes, run, others.split()));
        }
        var ofBuyer = new Chance(options.seed() + 2);
        buyer =
                new CounterClient(
                        nodes,
                        run,
                        ofBuyer.split(),
                        Pipelines.maker(run, workload, ofBuyer.split()));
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
                run.has(Feature.STRONG_KEYS)
                        ? Optional.of(new StrongOperator(run, nodes, chance.split(), workload))
                        : Optional.empty();
        tightMemory = new TightMemory(run, nodes);
        movingClients = new MovingClients(nodes, run, Feature.FAILOVER.chance(options.seed()));
        moveOperator = new MoveOperator(run, nodes, Feature.MOVE_HOLD.chance(options.seed()));
        years = new Years(run, nodes, network, operator, workload);
        shopClient =
                new ShopClient(
                        run.roles,
                        run.agenda,
                        Feature.EDGES.chance(~options.seed()).split(),
                        nodes);
        pace = new Pace(run.agenda);
        probes = new Probes(run, pace, nodes, network);
        quiet =
                new Quiet(
                        run,
                        pace,
                        nodes,
                        List.of(
                                Map.entry(
                                        "the operator has a node to forget, or awaits an answer",
                                        operator::isDone),
                                Map.entry("an edge is away", network.uplinks::areAllBack),
                                Map.entry("a move holds the writes", moveOperator::isDone),
                                Map.entry("ballast fills the memory", tightMemory::isDone)));
        for (var node : nodes) {
            run.agenda.in(chance.between(0, 300_000), node::start);
        }
    }

    private UnaryOperator<Intent> furtherChanges() {
        var others = changesOfFurtherKeys();
        if (!run.has(Feature.WHOLE_COPIES)) {
            return others;
        }
        var copies =
                new WholeCopies(
                        Feature.WHOLE_COPIES.chance(options.seed()),
                        run.setup.hasLargeKeys() ? 1_000 : 80,
                        () -> run.tally.add(Count.COPIED_IN_BULK));
        return intent -> copies.before(others.apply(intent));
    }

    private UnaryOperator<Intent> changesOfFurtherKeys() {
        if (run.setup.hasLargeKeys()) {
            return new LargeKeyChanges(
                            () -> run.tally.add(Count.TRACES_HIDDEN),
                            new Chance(options.seed() + 11).split())
                    ::before;
        }
        return run.has(Feature.DOCUMENT_CONFLICTS)
                ? new BoardChanges(Feature.DOCUMENT_CONFLICTS.chance(options.seed()))::before
                : UnaryOperator.identity();
    }

    /// Runs the real replica with all checkers.
    public static SimulationResult run(SimulationOptions options) {
        return run(options, Subject::real, Setup.of(options).checkers());
    }

    /// Runs the replicas that `maker` makes with some checkers.
    public static SimulationResult run(
            SimulationOptions options, Subject.Maker maker, List<Checker> checkers) {
        return new Simulation(options, maker, checkers).run();
    }

    /// The number of events so far. Any thread may ask.
    long events() {
        return pace.events();
    }

    SimulationResult run() {
        var failure = Optional.<SimulationResult.Failure>empty();
        try {
            live();
        } catch (PromiseBroken broken) {
            failure = Optional.of(failure(broken.promise(), broken));
        } catch (RuntimeException | AssertionError | StackOverflowError broken) {
            failure = Optional.of(failure(SimulationResult.NO_PROMISE, broken));
        }
        nodes.forEach(node -> DiskFaults.count(node.disk(), run.tally));
        run.addChecks();
        return new SimulationResult(options, run.tally, failure, run.trace.hash(), events());
    }

    private SimulationResult.Failure failure(String promise, Throwable broken) {
        return SimulationResult.Failure.of(promise, broken, run.trace.lastSteps());
    }

    /// Stops all clients but the sessions.
    private void stopClients() {
        takers.forEach(QueueConsumer::stop);
        followers.forEach(JournalReader::stop);
        buyer.stop();
        expiryClient.stop();
        limitClient.stop();
        shopClient.stop();
        cacheClient.stop();
        moveOperator.stop();
        movingClients.stop();
    }

    /// Leaves the clients of the run's features. Some clients begin when they are made.
    private void chooseClients() {
        if (!run.has(Feature.MANY_SESSIONS) && !run.has(Feature.FEW_OBJECTS)) {
            sessions.stream().skip(run.is(Setup.Kind.ONLY_CACHE) ? 0 : 1).forEach(Session::stop);
        }
        if (!run.has(Feature.QUEUES)) {
            takers.forEach(QueueConsumer::stop);
        }
        if (!run.has(Feature.STREAMS)) {
            followers.forEach(JournalReader::stop);
        }
        if (!run.has(Feature.BOUNDED_COUNTERS) && !run.has(Feature.PIPELINES)) {
            buyer.stop();
        }
        if (!run.has(Feature.EXPIRY)) {
            expiryClient.stop();
        }
        if (run.has(Feature.EVICTION)) {
            cacheClient.act();
        }
        if (run.has(Feature.RATE_LIMITS)) {
            limitClient.start();
        }
        if (run.has(Feature.FAILOVER)) {
            movingClients.start();
        }
        if (run.has(Feature.CHANGE_FEED)) {
            new DeadlineClient(nodes, run).start();
        }
        if (run.setup.hasScopes()) {
            shopClient.start();
        }
        if (run.has(Feature.WATCHED_KEYS)) {
            new WatchClient(nodes, run, Feature.WATCHED_KEYS.chance(options.seed())).watch();
        }
        if (run.has(Feature.RIVALS)) {
            new RivalClients(nodes, run, Feature.RIVALS.chance(options.seed())).act();
        }
        if (run.has(Feature.MOVE_HOLD)) {
            moveOperator.act();
        }
    }

    private void live() {
        injectFaults();
        var isQuiet = heal();
        run.tell(new Event.Healed(outcomes()));
        isQuiet = isQuiet && probe();
        tightMemory.stop();
        isQuiet = isQuiet && visit() && repairGroup() && scaleDown();
        var outcomes = outcomes();
        run.tell(new Event.Ended(outcomes));
        if (outcomes.stream().anyMatch(outcome -> FoldedTotals.areIn(outcome.view()))) {
            run.tally.add(Count.TOTALS_FOLDED);
        }
        if (run.setup.looksAtClocks()) {
            lookAtClocks();
        }
        if (run.is(Setup.Kind.ONLY_EDGES)) {
            stayIdle();
        }
        if (run.is(Setup.Kind.ONLY_EDGES) && run.setup.hasScopes()) {
            writeForeignKeys();
        }
        if (run.setup.hasLiar() && isQuiet) {
            letAnEdgeLie();
        } else if (run.has(Feature.EDGES)
                && !run.has(Feature.SLOW_LINKS)
                && !run.has(Feature.FORKS)
                && isQuiet) {
            forgetAnEdge();
        }
        if (run.has(Feature.FORKS) && isQuiet) {
            new Forks(run, pace, nodes, network, operator, quiet, workload)
                    .act(Setup.forkScript(options.seed()));
        }
        options.faulty().ifPresent(this::turnFaulty);
    }

    private void injectFaults() {
        chooseClients();
        var wrongClock = new WrongClock(run, nodes, network, sessions);
        var crashLoop = new CrashLoop(run, nodes, network, sessions);
        while (events() < run.setup.events(options.steps())) {
            pace.next();
        }
        finishFaults(() -> !wrongClock.isBusy() && !crashLoop.isBusy());
        run.isCalm = true;
        tightMemory.start();
        faultInjector.stop();
        stopClients();
        strongOperator.ifPresent(StrongOperator::stop);
        finishFaults(() -> !wrongClock.isMajorityPending());
        sessions.forEach(Session::stop);
    }

    /// Like the other final phases, it returns whether the cluster has become quiet.
    private boolean heal() {
        if (faultInjector.hasLeftChain()) {
            if (quiet.awaitInChain(network)) {
                strongOperator.ifPresent(
                        it -> it.awaitDecisionsInChain(pace, network.slowRoundTripMicros()));
            }
            network.healAll();
        }
        if (!quiet.await("the faults")) {
            return false;
        }
        run.sites.stopWrongRoutes();
        strongOperator.ifPresent(it -> it.awaitAnswers(pace));
        return strongOperator.isEmpty() || quiet.await("the last strong calls");
    }

    private boolean probe() {
        probes.writeEverywhere("in a quiet cluster");
        if (!run.setup.isScripted()) {
            probes.cutAllOff();
        }
        return quiet.await("the probes");
    }

    private boolean visit() {
        if (!Years.hasCalmVisits(run.setup) || nodes.size() == 1) {
            return true;
        }
        years.prepare();
        if (!quiet.await("the upgrade for the visits")) {
            return false;
        }
        years.visitCalmly(pace::runFor);
        return quiet.await("the visits");
    }

    /// A voter can't leave a group without a majority.
    private boolean repairGroup() {
        return strongOperator.filter(it -> it.repairMajority(pace)).isEmpty()
                || quiet.await("the restart of the group");
    }

    private boolean scaleDown() {
        if (!simultaneousCommands.scaleDown()) {
            return true;
        }
        pace.runFor(Quiet.LAST_REPORTS_MICROS);
        return quiet.await("the leaves");
    }

    /// Lets the uplinks settle, and then runs for more than one of their intervals.
    private void stayIdle() {
        var greeting = SmallSettings.GREETING.toNanos() / 1_000;
        pace.runFor(2 * IDLE_FOR * greeting);
        run.tell(new Event.IdleBegan());
        pace.runFor(IDLE_FOR * greeting);
        run.tell(new Event.IdleEnded(IDLE_FOR));
    }

    private void writeForeignKeys() {
        var greeting = SmallSettings.GREETING.toNanos() / 1_000;
        run.tell(new Event.OnlyForeignWrites());
        for (var i = 0; i < 2 * 2 * IDLE_FOR; i++) {
            shopClient.writeForeign();
            pace.runFor(greeting / 2);
        }
        run.tell(new Event.ForeignWritesEnded(2 * IDLE_FOR));
    }

    /// The first edge alters its messages while all write. Then a hub expels its site.
    private void letAnEdgeLie() {
        var edge = nodes.stream().filter(SimulatedNode::isEdge).findFirst().orElseThrow();
        var site =
                nodes.stream()
                        .filter(it -> it == edge || run.roles.areLinked(it.name(), edge.name()))
                        .toList();
        var others = nodes.stream().filter(it -> !site.contains(it)).toList();
        var names = site.stream().map(SimulatedNode::name).toList();
        run.tell(new Event.BeganToLie(edge.self(), run.roles.scopes.of(edge.name()), names));
        var liar = new Liar(edge.self(), Feature.EDGES.chance(-options.seed()));
        network.tamper(
                (to, sent) -> to.isEdge() ? sent.message() : liar.alter(sent, to.published()));
        var greeting = SmallSettings.GREETING.toNanos() / 1_000;
        for (var i = 0; i < 10 * IDLE_FOR; i++) {
            shopClient.writeAnywhere();
            pace.runFor(greeting / 10);
        }
        for (var name : names) {
            nodes.ask(
                    nodes.hubs().getFirst().name(),
                    Event.Kind.FORGET,
                    (id, _) -> new Input.Expel(id, name, false));
        }
        pace.runFor(SETTLED_AFTER * greeting);
        shopClient.writeForeign();
        pace.runFor(2 * IDLE_FOR * greeting);
        run.tell(
                new Event.Expelled(
                        others.stream()
                                .map(it -> new Event.Outcome(it.self(), it.published()))
                                .toList()));
    }

    /// Stops an edge and those of the other sites for good, and lets a hub forget the first.
    private void forgetAnEdge() {
        var edges = nodes.stream().filter(SimulatedNode::isEdge).toList();
        var distant =
                edges.stream()
                        .skip(1)
                        .filter(it -> !run.roles.areLinked(it.name(), edges.getFirst().name()))
                        .toList();
        if (distant.isEmpty()) {
            return;
        }
        var edge = edges.getFirst();
        var greeting = SmallSettings.GREETING.toNanos() / 1_000;
        for (var node : Stream.concat(distant.stream(), Stream.of(edge)).toList()) {
            node.crash(false);
            node.stayDown(Integer.MAX_VALUE);
        }
        pace.runFor(SETTLED_AFTER * greeting);
        operator.forget(nodes.hubs().getLast(), edge.self(), false, false);
        pace.runFor(SETTLED_AFTER * greeting);
        var hubs = outcomes().stream().filter(it -> !run.roles.isEdge(it.at().name())).toList();
        run.tell(new Event.ForgottenWithoutDistantEdges(edge.self(), hubs));
    }

    /// Restores the number of nodes, upgrades and connects all, and lets one turn faulty.
    private void turnFaulty(MemberFault fault) {
        while (nodes.size() < options.replicas()) {
            nodes.add();
        }
        network.healAll();
        nodes.forEach(SimulatedNode::finishUpgrade);
        nodes.forEach(node -> node.limitMemory(MemoryLimit.NONE));
        quiet.await("the upgrade");
        pace.runFor(2 * Quiet.LAST_REPORTS_MICROS);
        FaultyMember.act(run, nodes, network, fault, pace::runFor);
    }

    /// Checks the time at all nodes, after all clocks have been corrected.
    private void lookAtClocks() {
        pace.runFor(CLOCKS_COMPARED_MICROS);
        nodes.forEach(SimulatedNode::inspect);
        pace.runFor(Quiet.LAST_REPORTS_MICROS);
        run.tell(
                new Event.ClocksRight(
                        DriftingClock.BEGINNING.plusNanos(run.agenda.micros() * 1_000)));
        probes.writeEverywhere("with right clocks");
        nodes.forEach(node -> node.hint(new Input.Capture()));
        pace.runFor(Quiet.LAST_REPORTS_MICROS);
    }

    private void finishFaults(BooleanSupplier areOver) {
        if (!pace.runUntil(areOver, LAST_FAULTS_MICROS)) {
            throw new PromiseBroken(SimulationResult.RUN_ENDS, "the last fault does not end");
        }
    }

    private List<Event.Outcome> outcomes() {
        return nodes.stream()
                .map(node -> new Event.Outcome(node.self(), node.published()))
                .toList();
    }
}
