package io.minidote.sim;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.WatchEvent;
import io.minidote.server.life.Ending;
import io.minidote.server.life.NodeLife;
import io.minidote.sim.checker.Event;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.time.NodeProcess;
import io.minidote.sim.workload.Mark;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.DiskFull;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Retention;
import io.minidote.store.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A node: a name, a disk that loses unsynced data, a clock, a place in the network, and at times a
/// running replica.
final class SimulatedNode {

    private static final long TICK_MICROS = 20_000;

    private final String name;
    private List<String> peers;
    private final Nodes nodes;
    private final Run run;
    private final Network network;
    private final Chance chance;
    private final Subject.Maker maker;
    private final DriftingClock clock;
    private final long freshCluster;
    private long starts;

    /// The starts after a merge in place. They continue a process.
    private long merges;

    private final long salt;
    private final Retention retention;
    private MemoryLimit memory;
    private final List<Input> firstInputs = new ArrayList<>();
    final NodeProcess process = new NodeProcess();

    final NodeVolume volume;
    private UnaryOperator<SavedState> alteration = UnaryOperator.identity();
    private Optional<RunningNode> running = Optional.empty();

    /// That of the present process, or of the next one.
    private NodeLife life = new NodeLife();

    final NodeSync sync;
    final NodeLink link;

    private Release release;

    final NodeArchives archives = new NodeArchives(this);

    /// The earliest time of the next start.
    private long downUntil;

    /// @param peers the names of the nodes it is configured with
    SimulatedNode(
            String name,
            List<String> peers,
            Nodes nodes,
            Run run,
            Network network,
            Chance chance,
            Subject.Maker maker) {
        this.name = name;
        this.peers = peers;
        this.nodes = nodes;
        this.run = run;
        this.network = network;
        this.chance = chance;
        this.maker = maker;
        // A hub that corrects its time greets its edges for seconds, which the bounds would count.
        var isExact = run.is(Setup.Kind.ONLY_EDGES) && run.setup.hasScopes();
        var drift = chance.percent(50) || isExact ? 0 : chance.between(-20_000, 20_000);
        if (drift != 0) {
            run.tally.add(Count.CLOCK_DRIFTED);
        }
        clock =
                new DriftingClock(
                        run.agenda, drift, Duration.ofMillis(chance.between(-2_000, 2_000)));
        freshCluster = chance.seed() | 1;
        salt = chance.seed();
        sync = new NodeSync(run, isEdge(), salt);
        link = new NodeLink(this, nodes, run, salt);
        retention =
                new Retention(
                        chance.pick(List.of(0L, 0L, 0L, 20_000L, 1_000_000L)),
                        Duration.ofMillis(chance.pick(List.of(100L, 2_000L, 1_000_000L))),
                        0,
                        Duration.ZERO);
        release = isEdge() ? Release.ANNOUNCED : run.setup.firstRelease(salt);
        memory = isEdge() && run.has(Feature.EVICTION) ? MemoryLimit.NONE : run.setup.memory(salt);
        volume = new NodeVolume(this, nodes, maker);
        run.agenda.in(chance.between(0, TICK_MICROS), this::tick);
    }

    String name() {
        return name;
    }

    boolean isEdge() {
        return run.roles.isEdge(name);
    }

    /// Number of starts.
    long starts() {
        return starts;
    }

    /// The names of the nodes it is configured with.
    List<String> peers() {
        return peers;
    }

    boolean startedOver() {
        return volume.startedOver();
    }

    ReplicaId self() {
        return volume.self();
    }

    Run run() {
        return run;
    }

    Network network() {
        return network;
    }

    Chance chance() {
        return chance;
    }

    SimulatedDisk disk() {
        return volume.disk();
    }

    MemoryLimit memory() {
        return memory;
    }

    /// With [Feature#TABLES], two starts in three keep the objects in tables and poison freed
    /// memory. A merge in place changes nothing: the replica remembers which states were too heavy.
    Layout layout() {
        return run.has(Feature.TABLES) && new Chance(salt + starts - merges).percent(67)
                ? Layout.TINY
                : Layout.VALUES;
    }

    DriftingClock clock() {
        return clock;
    }

    /// How far its clock is ahead of the time that it uses, by its latest status.
    Duration clockAhead() {
        return running.map(it -> it.clockAhead).orElse(Duration.ZERO);
    }

    Retention retention() {
        return retention;
    }

    boolean isRunning(RunningNode incarnation) {
        return running.isPresent() && running.get() == incarnation;
    }

    boolean hasServed() {
        return volume.hasServed();
    }

    VectorClock durable() {
        return running.map(RunningNode::durable).orElse(volume.durable());
    }

    View published() {
        return running.map(RunningNode::published).orElse(View.EMPTY);
    }

    Optional<SimulatedDoor> door() {
        return running.flatMap(it -> it.door);
    }

    boolean isUp() {
        return running.isPresent();
    }

    /// Whether nothing waits for the replica or its disk.
    boolean isIdle() {
        return running.isPresent() && running.get().isIdle() && hasNothingAside();
    }

    /// Whether all archived disks are finished.
    boolean hasNothingAside() {
        return archives.isFinished();
    }

    private void trace(String what, Object value, long fingerprint) {
        run.trace.step(name, what, value, fingerprint);
    }

    /// Runs work of the process after a delay, and not while that is frozen.
    void later(long micros, Runnable work) {
        run.agenda.in(micros, () -> process.run(work));
    }

    private void tick() {
        running.ifPresent(RunningNode::tick);
        running.flatMap(it -> it.group).ifPresent(NodeGroup::tick);
        archives.tick();
        later(TICK_MICROS + chance.below(2_000), this::tick);
    }

    // ---- starting and stopping -----------------------------------------------------------------

    /// Starts from the data on the disk. If there is no room for a start, it stays down until the
    /// next attempt.
    void start() {
        if (running.isPresent() || !nodes.contains(this) || run.agenda.micros() < downUntil) {
            return;
        }
        if (starts > 0 && (salt >> starts & 1) == 0) {
            upgrade();
        }
        open();
    }

    /// Begins an incarnation. A failure ends the process.
    private void open() {
        try {
            begin();
            return;
        } catch (DiskFull full) {
            trace("no start", full, 0);
            disk().restart();
        } catch (CorruptFile corrupt) {
            refuse(corrupt);
        } catch (IOException failed) {
            trace("no start", failed, 0);
            disk().crash();
        }
        life = new NodeLife();
    }

    /// Handles a refused start because of a damaged file: the operator gives the node a fresh disk.
    private void refuse(CorruptFile corrupt) {
        trace("refuses to start", corrupt, 0);
        run.tally.add(Count.START_REFUSED);
        found(corrupt);
        lose();
        run.agenda.in(TICK_MICROS, this::start);
    }

    void found(CorruptFile corrupt) {
        run.tell(new Event.FoundDamaged(self(), corrupt.path(), corrupt.offset()));
    }

    NodeLife life() {
        return life;
    }

    Release release() {
        return release;
    }

    /// Makes the node run the release of another one: the earlier release can't open data of this
    /// one.
    void runReleaseOf(SimulatedNode other) {
        release = other.release;
    }

    /// Stops the node if it runs the earlier release. It starts again with this one.
    void finishUpgrade() {
        if (release != Release.ANNOUNCED) {
            crash(false);
            upgrade();
        }
    }

    private void upgrade() {
        if (release != Release.ANNOUNCED) {
            release = Release.ANNOUNCED;
            run.tally.add(Count.UPGRADED);
        }
    }

    private void begin() throws IOException {
        var started =
                RunningNode.start(
                        this, maker, volume.open(), freshCluster + (starts++ << 32), salt);
        running = Optional.of(started);
        run.tally.add(Count.STARTED_WITH_TABLES, layout().equals(Layout.TINY) ? 1 : 0);
        volume.started(started.durable());
        var found = new ArrayList<>(firstInputs);
        archives.addFirst(found);
        started.addFound(found);
        // These hints may be wrong.
        for (var peer : run.is(Setup.Kind.ONLY_RESTARTS) ? List.<String>of() : peers) {
            if (chance.percent(70)) {
                hint(new Input.Connected(peer));
            } else {
                run.tally.add(Count.HINT_MISSING);
            }
        }
        if (run.has(Feature.FAILOVER)) {
            started.door = Optional.of(new SimulatedDoor(this, nodes));
            started.door.get().open();
        }
        link.started(started);
        started.tick();
    }

    /// The open log; empty while the node is down.
    Optional<OperationLog> log() {
        return running.map(RunningNode::log);
    }

    /// Crashes the node, by a power failure or by the end of its process.
    void crash(boolean power) {
        if (running.isEmpty()) {
            return;
        }
        run.tally.add(power ? Count.POWER_LOST : Count.PROCESS_KILLED);
        stop();
        life = new NodeLife();
        archives.crash(power);
        if (power) {
            disk().crash();
            link.lostPower();
        } else {
            disk().restart();
            sync.killed(disk());
        }
        try {
            volume.identify(); // as the next start would, but the checkers learn of a loss at once
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void stop() {
        var stopped = running.orElseThrow();
        volume.stopped(stopped.durable(), stopped.synced());
        running = Optional.empty();
        trace("stops", "", 0);
        run.tell(new Event.Stopped(self()));
        stopped.requests.lose();
        clock.wake();
        process.end();
    }

    /// Lets the node crash after a number of actions.
    void crashIn(int actions) {
        running.ifPresent(it -> it.crashIn(actions));
    }

    /// Stops the node after a failure of its disk. It is started again as after a crash.
    void failed(IOException failure) {
        trace("fails", failure, 0);
        if (String.valueOf(failure.getMessage()).contains("power")) {
            run.tally.add(Count.CRASH_WITHIN_WRITE);
            crash(true);
        } else {
            crash(chance.percent(50));
        }
        run.agenda.in(chance.between(10_000, 300_000), this::start);
    }

    /// Replaces the disk by an empty one, which has a new identity. It gets a new list of nodes:
    /// those on the old list may have lost their disks, too, while others have the data.
    void lose() {
        if (running.isPresent()) {
            stop();
        }
        life = new NodeLife();
        trace("lost", self(), 0);
        var elsewhere = nodes.elsewhere(this);
        run.tell(new Event.Lost(self(), elsewhere));
        archives.lose(elsewhere);
        volume.putInEmpty();
        peers = nodes.peersOf(name);
    }

    /// Replaces the disk by an earlier copy, which the node can't tell from the original.
    ///
    /// @param micros the time until the next start
    /// @param check the longest time of its identity checks
    void rollBack(SimulatedDisk copy, long micros, Duration check) {
        var replica = self();
        var issued = durable().get(replica);
        lose();
        volume.rollBack(copy, replica, issued, check);
        stayDown(micros);
    }

    /// Starts the node after this time, and ignores earlier attempts.
    void stayDown(long micros) {
        downUntil = run.agenda.micros() + micros;
        run.agenda.in(micros, this::start);
    }

    /// Carries out the ending of an incarnation, and begins the next one in the same process.
    void carryOutEnding(RunningNode ended) throws IOException {
        var reload = life.takeReload();
        if (reload.isPresent()) {
            trace("ends", reload.get().progress(), 0);
            ended.close();
        } else {
            life.merged(ended.merge(life.takeMerge().orElseThrow()));
            merges++;
        }
        stop();
        disk().restart();
        switch (reload.orElse(null)) {
            case Ending.Renewal _ -> volume.renew();
            case Ending.StartOver(var action) -> volume.setAside(action);
            case Ending.NoRoom _, Ending.FailedUpdate _ -> {}
            case null -> {}
        }
        open();
    }

    /// Whether updates of peers may lack memory.
    boolean hasTightMemory() {
        return memory.reserve() == Setup.TIGHT_MEMORY.reserve();
    }

    /// Stops the node if the limit differs from its present one. The next start has that limit.
    void limitMemory(MemoryLimit limit) {
        if (!memory.equals(limit)) {
            memory = limit;
            crash(false);
        }
    }

    void hintAtEachStart(Input input) {
        firstInputs.add(input);
        hint(input);
    }

    /// Starts the node again. From now on each start changes the state that it has read.
    void restartWith(UnaryOperator<SavedState> change) {
        alteration = change;
        crash(false);
        start();
    }

    SavedState altered(SavedState saved) {
        return alteration.apply(saved);
    }

    // ---- what reaches it -----------------------------------------------------------------------

    /// Receives a message. If the cluster no longer admits the node's release, the operator
    /// upgrades the node.
    ///
    /// @param altered whether the message was changed on the way
    void receive(Envelope envelope, long fingerprint, boolean altered) {
        if (release != Release.ANNOUNCED
                && envelope.message().equals(new PeerMessage.Refused(Upgrade.REFUSAL))) {
            crash(false);
            upgrade();
            run.agenda.in(TICK_MICROS, this::start);
            return;
        }
        running.ifPresent(it -> {
            trace("receives", envelope, fingerprint);
            run.tell(new Event.Received(self(), envelope, altered));
            if (envelope.message() instanceof PeerMessage.Consensus(var bytes)) {
                process.run(() -> {
                    if (isRunning(it)) {
                        it.group.orElseThrow().receive(envelope, bytes);
                    }
                });
            } else {
                it.take(new Input.Received(envelope));
            }
        });
    }

    /// Receives a message of a comparison.
    void compare(Envelope envelope) {
        running.ifPresent(it -> it.comparisons.carry(envelope));
    }

    /// Passes an input of the link or of an operator to the replica. Only the uplinks report their
    /// connections; a reported end of one breaks it.
    void hint(Input input) {
        switch (input) {
            case Input.Connected(var peer) when !run.roles.areLinked(name, peer) -> {}
            case Input.Disconnected(var peer) when !run.roles.areLinked(name, peer) ->
                    network.uplinks.interrupt(name, peer);
            default -> take(input);
        }
    }

    void take(Input input) {
        running.ifPresent(it -> it.take(input));
    }

    /// Sends a request without a request id to the replica.
    void ask(
            String session,
            Event.Kind kind,
            VectorClock atLeast,
            Duration timeout,
            List<Mark> marks,
            List<Mark> known,
            BiFunction<CallId, Instant, Input.Request> input,
            Asker asker) {
        ask(session, kind, atLeast, timeout, Optional.empty(), marks, known, input, asker);
    }

    /// Sends a request to the replica.
    ///
    /// @param session the client
    /// @param input makes the request from its name and its deadline
    void ask(
            String session,
            Event.Kind kind,
            VectorClock atLeast,
            Duration timeout,
            Optional<RequestId> id,
            List<Mark> marks,
            List<Mark> known,
            BiFunction<CallId, Instant, Input.Request> input,
            Asker asker) {
        if (running.isEmpty()) {
            asker.lost();
            return;
        }
        var incarnation = running.get();
        var request =
                new Event.Request(
                        session,
                        run.nextRequest(),
                        kind,
                        atLeast,
                        clock.now().plus(timeout),
                        id,
                        marks,
                        known,
                        incarnation.shows(atLeast),
                        run.agenda.micros());
        incarnation.requests.ask(request, input, asker);
    }

    /// Passes events after `clock` to `listener`, until the watch ends.
    void watch(VectorClock clock, Predicate<WatchEvent> listener) {
        running.ifPresent(it ->
                it.requests.watch(clock, this.clock.now().plus(Duration.ofSeconds(1)), listener));
    }

    /// Requests the status, so that the checkers see the view.
    void inspect() {
        inspect(_ -> {});
    }

    void inspect(Consumer<Status> then) {
        ask(
                Operator.NAME,
                Event.Kind.INSPECT,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> new Input.Inspect(id),
                Asker.of(response -> {
                    if (response instanceof Response.Inspected(var status)) {
                        then.accept(status);
                    }
                }));
    }

    boolean awaitsEdge() {
        return running.filter(RunningNode::awaitsEdge).isPresent();
    }

    boolean awaitsItsRemoval() {
        return running.filter(it -> it.isForgotten).isPresent();
    }
}
