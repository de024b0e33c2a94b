package io.minidote.sim.near;

import static io.minidote.sim.near.World.MS;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.near.CopyWaits;
import io.minidote.near.Fitness;
import io.minidote.near.Lease;
import io.minidote.near.NearMessage;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.minidote.near.NearSteps;
import io.minidote.near.Stance;
import io.minidote.sim.near.Clients.Request;
import io.minidote.sim.near.Network.Lane;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One start of a hub. It drives the real [NearSteps] and [CopyWaits] as a node's `NearMember`
/// does. Its link, its writer and its [Door] are simulated.
final class HubProcess implements NearSteps.Host {

    private static final Duration NEAR = Duration.ofMillis(5);

    /// The longest wait of each part of a stop, of a test cut, and of a door for its sessions.
    private static final long STOP_MICROS = 5_000 * MS;

    private static final long CUT_MICROS = 2_000 * MS;
    private static final long GATHERING_MICROS = 500 * MS;

    private enum Stage {
        /// It has no Redis port yet, and says so in its echoes.
        DOORLESS,

        /// It knows no members, and sends nothing.
        READING,

        /// It takes part, but neither sends nor takes data.
        LOADING,

        READY,
        STOPPING,

        /// It has ended its part, and its link still works.
        ENDED
    }

    /// Runs when the disk has a clock.
    private record Sync(VectorClock clock, Runnable then) {}

    final Hub hub;
    final Door door;
    final NearSteps steps;
    private final World world;
    private final List<String> others;
    private final CopyWaits copies = new CopyWaits();
    private final Deque<Runnable> inputs = new ArrayDeque<>();
    private final Deque<Sync> syncs = new ArrayDeque<>();
    private final Map<String, Network.Line> lines = new TreeMap<>();
    private final Set<String> connected = new TreeSet<>();
    private final Set<String> down = new TreeSet<>();

    /// The peers behind a test cut here, and those that have answered its farewell.
    private final Set<String> cut = new TreeSet<>();

    private final Set<String> answered = new TreeSet<>();

    /// The events of a pause; null while it runs.
    private @Nullable List<Runnable> postponed;

    private Stage stage;
    private Lease lease = Lease.unlimited(NearRole.SEEKING);
    private Set<String> counted = Set.of();
    private List<String> silent = List.of();
    private @Nullable String copiesFor;
    private VectorClock confirmed = VectorClock.EMPTY;
    private VectorClock working;
    private boolean isSyncing;
    private long run;
    private long stepAt = Long.MAX_VALUE;
    private long plannedSteps;

    HubProcess(World world, Hub hub) {
        this.world = world;
        this.hub = hub;
        others = world.hubs.stream().filter(it -> it != hub).map(it -> it.name).toList();
        working = hub.disk;
        stage = world.chance.percent(25) ? Stage.DOORLESS : Stage.READING;
        run = world.chance.seed();
        door = new Door(world, this);
        steps = new NearSteps(hub.name, NEAR, hub.storedNear, run, world.nanos(), this);
    }

    // --- the life of the process

    void begin() {
        var read = world.chance.pick(List.of(0L, 300 * MS, 1_000 * MS));
        later(read, () -> advance(Stage.LOADING));
        later(read + world.chance.pick(List.of(0L, 300 * MS)), () -> advance(Stage.READY));
        repairRegularly();
    }

    private void advance(Stage next) {
        if (next.compareTo(stage) > 0) {
            enter(next);
        }
    }

    private void enter(Stage next) {
        stage = next;
        wake();
    }

    boolean isAlive() {
        return hub.process == this;
    }

    boolean isPaused() {
        return postponed != null;
    }

    boolean takesClients() {
        return stage == Stage.READY;
    }

    boolean takesPart() {
        return stage.compareTo(Stage.LOADING) >= 0 && stage != Stage.ENDED;
    }

    boolean isStopping() {
        return stage.compareTo(Stage.STOPPING) >= 0;
    }

    void later(long micros, Runnable event) {
        world.in(
                micros,
                () -> {
                    if (postponed != null) {
                        postponed.add(event);
                    } else if (isAlive()) {
                        event.run();
                    }
                });
    }

    private void when(BooleanSupplier condition, long limit, Runnable then) {
        if (limit <= 0 || condition.getAsBoolean()) {
            then.run();
        } else {
            later(2 * MS, () -> when(condition, limit - 2 * MS, then));
        }
    }

    void pause() {
        hub.group.clients.excuse(hub);
        postponed = new ArrayList<>();
    }

    /// The other threads may run before that of the election.
    void resume() {
        var events = postponed;
        postponed = null;
        if (events != null) {
            stepAt = Long.MAX_VALUE;
            stepIn(world.chance.between(0, 3 * MS));
            events.forEach(event -> later(0, event));
        }
    }

    void stop() {
        handOver(() -> {
            stage = Stage.ENDED;
            lease = Lease.unlimited(NearRole.of(Kind.WITHDRAWN));
            copiesFor = null;
            door.abandon();
            steps.end();
            later(world.chance.pick(List.of(50 * MS, 1_500 * MS)), hub::kill);
        });
    }

    /// A merge in place: it hands over, loads, and serves again in the same run.
    void merge(long micros) {
        handOver(() -> {
            enter(Stage.LOADING);
            later(micros, () -> advance(Stage.READY));
        });
    }

    private void handOver(Runnable then) {
        hub.group.clients.excuse(hub);
        if (world.flaw == Flaw.NO_HAND_OVER) {
            later(0, then);
            return;
        }
        enter(Stage.STOPPING);
        inputs.add(() ->
                later(
                        0,
                        () ->
                                when(
                                        () -> !door.hasTunnels() && !steps.isNeeded(),
                                        STOP_MICROS,
                                        () -> drain(then))));
    }

    /// Waits until the connected peers have the writes of this hub.
    private void drain(Runnable then) {
        var own = working.get(hub.replica);
        when(
                () ->
                        lines.keySet().stream()
                                .map(world::hub)
                                .filter(peer -> peer.process != null && peer.process.hasData())
                                .allMatch(peer -> peer.disk.get(hub.replica) >= own),
                STOP_MICROS,
                then);
    }

    // --- the link

    /// A connection carries messages before the link reports it.
    void opened(String peer, Network.Line line) {
        lines.put(peer, line);
    }

    void connected(String peer) {
        connected.add(peer);
        down.remove(peer);
        wake();
    }

    void disconnected(String peer) {
        lines.remove(peer);
        connected.remove(peer);
        lose(peer);
    }

    private void lose(String peer) {
        door.failOver(peer);
        input(() -> steps.disconnected(peer));
    }

    void attempted(String peer, boolean isRefused) {
        var _ = isRefused ? down.add(peer) : down.remove(peer);
    }

    /// Cuts a link at this end only, as `minidote cut` does.
    void cutForTest(String peer) {
        answered.remove(peer);
        input(() -> {
            steps.part(peer, true);
            send(peer, new NearMessage.Farewell(false));
        });
        var began = world.micros();
        when(
                () -> answered.contains(peer),
                CUT_MICROS,
                () -> later(50 * MS + world.micros() - began, () -> repeatFarewell(peer)));
    }

    private void repeatFarewell(String peer) {
        answered.remove(peer);
        send(peer, new NearMessage.Farewell(false));
        when(() -> answered.contains(peer), CUT_MICROS, () -> cutWhenUnused(peer));
    }

    private void cutWhenUnused(String peer) {
        when(
                () -> !door.hasTunnelsOver(peer),
                CUT_MICROS,
                () -> {
                    cut.add(peer);
                    lose(peer);
                });
    }

    boolean reaches(String peer) {
        return isConnected(peer) && !silent.contains(peer);
    }

    boolean hasCut(String peer) {
        return cut.contains(peer);
    }

    void healTestCuts() {
        cut.clear();
        wake();
    }

    void send(String peer, Lane lane, Consumer<HubProcess> message) {
        var line = lines.get(peer);
        if (line != null && !cut.contains(peer) && stage != Stage.READING) {
            line.send(lane, message);
        }
    }

    void received(String peer, Consumer<HubProcess> message) {
        if (!cut.contains(peer)) {
            message.accept(this);
        }
    }

    private void take(String from, NearMessage message) {
        if (message instanceof NearMessage.Probe(var sent)) {
            var hasDoor = stage != Stage.DOORLESS;
            send(from, new NearMessage.Echo(sent, hasDoor, counted.contains(from), "", 0));
            return;
        }
        if (!takesPart()) {
            return;
        }
        var now = world.nanos();
        switch (message) {
            case NearMessage.Copied(var events) -> {
                copies.copied(from, events);
                if (lease.role().kind() == Kind.ENDING) {
                    wake();
                }
            }
            case NearMessage.Echo echo -> {
                var arrived = world.flaw == Flaw.NO_DISTANCE ? echo.sent() : now;
                input(() -> steps.echoed(from, echo, arrived));
            }
            case NearMessage.Greeting greeting ->
                    input(() -> steps.greeted(from, flawed(greeting)));
            case NearMessage.Farewell(var isAnswer) ->
                    input(() -> {
                        steps.part(from, false);
                        if (isAnswer) {
                            answered.add(from);
                        } else {
                            later(0, () -> answerFarewell(from));
                        }
                    });
            default -> throw new AssertionError(message);
        }
    }

    private void answerFarewell(String peer) {
        when(
                () -> !door.hasTunnelsOver(peer),
                CUT_MICROS,
                () -> send(peer, new NearMessage.Farewell(true)));
    }

    private NearMessage.Greeting flawed(NearMessage.Greeting greeting) {
        var told = greeting.stance();
        var claim =
                told.claim()
                        .map(it ->
                                new Stance.Claim(
                                        it.node(),
                                        it.run(),
                                        it.number(),
                                        it.stage(),
                                        it.isFollowed() && world.flaw != Flaw.NO_FOLLOWERS));
        var forwards = told.forwards() && world.flaw != Flaw.NO_FORWARDING;
        return new NearMessage.Greeting(
                new Stance(told.run(), claim, forwards, told.hasMoved(), told.fitness()),
                greeting.near(),
                world.flaw == Flaw.NO_CLOCKS ? VectorClock.EMPTY : greeting.clock(),
                greeting.asks());
    }

    // --- the data. Only synced updates are shown or sent

    void run(Request request, Consumer<VectorClock> answer, Runnable fail) {
        if (!request.writes) {
            answer.accept(hub.disk);
            return;
        }
        request.ran();
        var write = new Dot(hub.replica, working.get(hub.replica) + 1);
        var shown = working.with(write);
        working = shown;
        Consumer<Boolean> reply =
                isConfirmed -> later(0, isConfirmed ? () -> answer.accept(shown) : fail);
        afterSync(() -> {
            if (copies.isActive() && world.flaw != Flaw.NO_COPY) {
                copies.add(write, copyTime(world.nanos()), reply);
            } else {
                reply.accept(true);
            }
        });
    }

    private long copyTime(long now) {
        return world.flaw == Flaw.ENDLESS_WAIT ? 0 : now;
    }

    private void afterSync(Runnable then) {
        syncs.add(new Sync(working, then));
        sync();
    }

    void sync() {
        while (!syncs.isEmpty() && hub.disk.covers(syncs.element().clock())) {
            syncs.remove().then().run();
        }
        if (!isSyncing && !hub.isBusy && !hub.disk.covers(working)) {
            isSyncing = true;
            var clock = working;
            later(world.chance.between(MS, 4 * MS), () -> synced(clock));
        }
    }

    private void synced(VectorClock clock) {
        var hasWritten = clock.get(hub.replica) > hub.disk.get(hub.replica);
        hub.disk = clock;
        isSyncing = false;
        if (hasWritten) {
            others.forEach(this::sendData);
        }
        if (copiesFor != null) {
            var primary = world.hub(copiesFor).replica;
            if (clock.get(primary) > confirmed.get(primary)) {
                confirmed = VectorClock.EMPTY.with(primary, clock.get(primary));
                send(copiesFor, new NearMessage.Copied(confirmed));
            }
        }
        if (!steps.isCalm()) {
            wake();
        }
        sync();
    }

    private boolean hasData() {
        return stage.compareTo(Stage.READY) >= 0;
    }

    private void sendData(String peer) {
        var clock = hub.disk;
        send(
                peer,
                Lane.DATA,
                to -> {
                    if (to.hasData() && to.hub.getsData) {
                        to.working = to.working.join(clock);
                        to.sync();
                    }
                });
    }

    private void repairRegularly() {
        later(100 * MS, this::repairRegularly);
        for (var peer : others) {
            if (hasData() && !world.hub(peer).disk.covers(hub.disk)) {
                sendData(peer);
            }
        }
    }

    // --- the thread of the election

    NearRole role() {
        return world.flaw == Flaw.NO_LEASE ? lease.role() : lease.roleAt(world.nanos());
    }

    long run() {
        return run;
    }

    private void input(Runnable input) {
        inputs.add(input);
        wake();
    }

    private void wake() {
        stepIn(world.chance.between(0, world.isLoaded ? 10 * MS : 200));
    }

    private void stepIn(long micros) {
        if (world.micros() + micros < stepAt) {
            stepAt = world.micros() + micros;
            var number = ++plannedSteps;
            later(
                    micros,
                    () -> {
                        if (number == plannedSteps) {
                            step();
                        }
                    });
        }
    }

    private void step() {
        stepAt = Long.MAX_VALUE;
        if (!takesPart()) {
            return;
        }
        steps.begin(world.nanos());
        while (!inputs.isEmpty()) {
            inputs.remove().run();
        }
        var pause = steps.finish(fitness());
        stepIn((stage == Stage.STOPPING ? NearSteps.HURRY : pause).toNanos() / 1_000);
    }

    private Fitness fitness() {
        return switch (stage) {
            case READY -> hub.isTroubled ? Fitness.TROUBLED : Fitness.FIT;
            case STOPPING, ENDED -> Fitness.STOPPING;
            case DOORLESS, READING, LOADING -> Fitness.LOADING;
        };
    }

    @Override
    public Collection<String> hubs() {
        return others;
    }

    @Override
    public boolean isConnected(String peer) {
        return connected.contains(peer) && !cut.contains(peer);
    }

    @Override
    public boolean isDown(String peer) {
        return down.contains(peer);
    }

    @Override
    public VectorClock clock() {
        return hub.disk;
    }

    @Override
    public boolean awaitsCopies() {
        return !copies.isEmpty();
    }

    @Override
    public void store(List<String> near) {
        if (world.flaw != Flaw.NOT_STORED) {
            hub.storedNear = near;
        }
    }

    @Override
    public void send(String peer, NearMessage message) {
        send(peer, Lane.URGENT, to -> to.take(hub.name, message));
    }

    @Override
    public void probe(String peer) {
        send(peer, new NearMessage.Probe(world.nanos()));
    }

    @Override
    public void lost(String member) {
        door.failOver(member);
    }

    @Override
    public void checkForwarded() {
        door.checkForwarded();
    }

    @Override
    public void resigned() {
        copies.resign(copyTime(world.nanos()));
        door.abandon();
    }

    @Override
    public void stalled(long next) {
        run = next;
        door.failAll();
    }

    @Override
    public void carryOut(NearSteps.Decision decision, long now) {
        copies.step(decision.followers(), decision.serves(), copyTime(now));
        copiesFor = decision.copiesFor().orElse(null);
        counted = decision.counted();
        silent = decision.silent();
        var isNew = !decision.lease().role().equals(lease.role());
        lease = decision.lease();
        if (isNew) {
            later(0, door::proceed);
            if (decision.serves()) {
                hub.group.beganToServe();
            }
        }
    }

    @Override
    public void gather(Runnable input) {
        later(
                world.chance.between(0, 5 * MS),
                () -> when(door::hasGathered, GATHERING_MICROS, () -> input(input)));
    }

    @Override
    public void settle(Runnable input) {
        afterSync(() -> later(world.chance.between(0, 2 * MS), () -> input(input)));
    }

    @Override
    public void followedBy(NearRole.Route member) {}
}
