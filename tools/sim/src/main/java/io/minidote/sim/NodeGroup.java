package io.minidote.sim;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.consensus.Group;
import io.minidote.consensus.GroupOptions;
import io.minidote.replica.Action;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.workload.Decision;
import io.minidote.storage.Disk;
import io.minidote.strong.GroupEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Connects a running node to the group of strong keys: to the real library on the node's disk and
/// links, or to a [LateLog].
final class NodeGroup implements Group.Host {
    /// The timers of the library run this much faster, like those of the replica.
    private static final int SPEED = 10;

    /// Voters with this round trip, 1.5 s by these timers, may take each other for lost.
    static final long LONG_ROUND_TRIP_MICROS = 1_500_000 / SPEED;

    /// `strong.timeout`.
    static final Duration TIMEOUT = Duration.ofMillis(700);

    private final SimulatedNode node;
    private final RunningNode life;
    private final Run run;
    private final Subject.Maker maker;
    private final Chance chance;
    private final Group library;
    private Optional<GroupPlan> plan = Optional.empty();

    /// The latest status that the replica has been stepped with.
    private Optional<GroupStatus> status = Optional.empty();

    NodeGroup(SimulatedNode node, RunningNode life, Subject.Maker maker, Disk disk, long seed) {
        this.node = node;
        this.life = life;
        this.maker = maker;
        run = node.run();
        chance = new Chance(seed);
        library =
                new Group(
                        node.self(),
                        disk,
                        new GroupOptions(List.of(), 16, 2_048, maker::fence),
                        seed,
                        this);
    }

    Input.Evaluate evaluation() {
        return new Input.Evaluate(
                command -> run.recorded(Decision.read(command).intent(run.groups::era)));
    }

    /// Empty if the node runs no group, or has crashed.
    Optional<GroupPlan> plan() {
        return plan.filter(_ -> node.isRunning(life));
    }

    /// Sees each input before the replica.
    void note(Input input) {
        if (input instanceof Input.GroupChanged(var next)) {
            status = Optional.of(next);
        } else if (input instanceof Input.Committed(var group, var entry)) {
            run.groups.committed(group, last(entry));
        }
    }

    /// An entry begins with the group's counters before and after it.
    private static long last(Bytes entry) {
        var in = new ByteReader(entry);
        var _ = in.readVarint();
        return in.readVarint();
    }

    void perform(Action.ToGroup action) throws IOException {
        if (action instanceof Action.Propose(var group, var entry)) {
            status.ifPresent(it -> proposed(it, group, entry));
        } else if (action instanceof Action.ReleaseEntries(_, var upTo)) {
            status.ifPresent(it -> run.groups.reliedOn(it, upTo));
        }
        if (run.setup.engine() == Groups.Engine.LIBRARY) {
            library.perform(action);
            return;
        }
        var logs = run.groups.lateLogs;
        switch (action) {
            case Action.Configure(var next) -> {
                plan = next;
                next.ifPresent(it ->
                        logs.computeIfAbsent(it.group(), _ -> new LateLog(run, chance, maker, it))
                                .join(node.self(), this));
            }
            case Action.Propose(var group, var entry) ->
                    Optional.ofNullable(logs.get(group)).ifPresent(log -> log.propose(entry));
            case Action.Relayed _ -> {} // a late log sends no messages
            case Action.ReleaseEntries(var group, var upTo) ->
                    Optional.ofNullable(logs.get(group)).ifPresent(log -> log.release(upTo));
        }
    }

    private void proposed(GroupStatus known, ReplicaId group, Bytes bytes) {
        run.groups.reliedOn(known, last(bytes));
        if (GroupEntry.read(group, bytes) instanceof Decoded.Value<GroupEntry>(var entry)) {
            run.tell(new Event.Proposed(node.self(), entry.after(), List.copyOf(known.voters())));
        }
    }

    void receive(Envelope envelope, Bytes message) {
        try {
            library.receive(envelope.from(), message);
            library.tick();
        } catch (IOException failed) {
            node.failed(failed);
        }
    }

    void tick() {
        library.mayLead(!life.lacksDiskForState());
        try {
            library.tick();
        } catch (IOException failed) {
            node.failed(failed);
        }
    }

    @Override
    public long millis() {
        return Duration.between(DriftingClock.BEGINNING.minusSeconds(60), node.clock().now())
                .multipliedBy(SPEED)
                .toMillis();
    }

    @Override
    public void sendInOrder(ReplicaId to, Bytes message) {
        send(to, message);
    }

    @Override
    public void send(ReplicaId to, Bytes message) {
        if (!to.name().equals(node.name())) {
            node.network()
                    .send(
                            node.name(),
                            to.name(),
                            new Envelope(
                                    node.self(),
                                    life.published().membership().cluster(),
                                    new PeerMessage.Consensus(message)));
        }
    }

    @Override
    public void tell(Input.OfGroup input) {
        if (input instanceof Input.GroupChanged(var next)) {
            run.trace.step(node.name(), "learns", next, next.term());
            run.groups.reported(node.self(), next);
        }
        life.take(input);
    }

    @Override
    public boolean hasBegun(ReplicaId group) {
        return counter(group) > 0;
    }

    /// The last counter of a group on this node's disk.
    long counter(ReplicaId group) {
        return life.published().clock().get(group);
    }

    @Override
    public void warn(String problem) {
        run.trace.step(node.name(), "warns", problem, 0);
    }
}
