package io.minidote.sim;

import static java.util.Objects.requireNonNull;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.reissue.ArchivedWrites;
import io.minidote.reissue.Return;
import io.minidote.reissue.Return.Step;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.storage.Archives;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.Disk;
import io.minidote.storage.OperationLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// The archived disks of a node. Drives the [Return] that reissues their updates.
final class NodeArchives implements Archives, Return.Listener {

    /// Small, so that crashes fall between the batches.
    private static final int BATCH = 4;

    private record Archive(SimulatedDisk data, SimulatedDisk notes) {}

    /// The part that a crash takes.
    private record Work(Return machine, ArchivedWrites writes) {}

    private final SimulatedNode node;
    private final List<ReplicaId> earlier = new ArrayList<>();
    private final SequencedMap<ReplicaId, Archive> archives = new LinkedHashMap<>();

    /// The entries of the notes that may not be on disk yet, and those that the checkers know.
    private final List<Runnable> unsynced = new ArrayList<>();

    private final Set<Dot> told = new HashSet<>(); // never iterated

    private Work work;

    /// Whether a step or its request is under way.
    private boolean isBusy;

    /// The time that a step takes. A long one stands for a large archive.
    private long pauseMicros;

    /// The operation on the notes at which the power fails in the next step; 0 for none.
    private int powerFailsAt;

    NodeArchives(SimulatedNode node) {
        this.node = node;
        work = start();
    }

    private Work start() {
        try {
            var machine = new Return(this, BATCH, this);
            return new Work(machine, new ArchivedWrites(this, machine));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    // ---- the life of the node ------------------------------------------------------------------

    /// The present replica ends, and the next one continues on its data.
    void renew() {
        earlier.add(node.self());
    }

    /// The present replica ends, and its disk is archived.
    void setAside(SimulatedDisk disk, Action.StartOver ending) throws IOException {
        disk.restart();
        var notes = new SimulatedDisk(node.self().incarnation());
        pauseMicros = new Chance(node.self().incarnation()).pick(List.of(1L, 5_000L, 30_000L));
        archives.put(node.self(), new Archive(disk, notes));
        earlier.add(node.self());
        work.writes().prepare(ending);
        work.writes().begin();
    }

    void crash(boolean power) {
        for (var archive : archives.values()) {
            if (power) {
                archive.notes().crash();
            } else {
                archive.notes().restart();
            }
        }
        work = start();
    }

    /// Lets the power fail while the next step writes the notes, if it writes that much.
    void failPowerAt(int operation) {
        powerFailsAt = operation;
    }

    /// The archives are lost with the node's disk.
    ///
    /// @param elsewhere the events on other disks
    void lose(VectorClock elsewhere) {
        earlier.forEach(each -> node.run().tell(new Event.Lost(each, elsewhere)));
        earlier.clear();
        archives.clear();
        work = start();
    }

    /// Adds the input for the first step of an incarnation.
    void addFirst(List<Input> inputs) throws IOException {
        work.writes().addFirst(inputs);
    }

    /// Whether each archived update is reissued or listed.
    boolean isFinished() {
        return work.machine().isFinished();
    }

    // ---- the reissue ---------------------------------------------------------------------------

    /// Continues after a pause. Meanwhile a client keeps trying to read at the node.
    void tick() {
        if (!isFinished() && node.published().membership().remains(node.self())) {
            ask(
                    Event.Kind.READ,
                    id -> new Input.Await(id, VectorClock.EMPTY, node.clock().now()),
                    _ -> {});
        }
        advance();
    }

    private void advance() {
        if (!isBusy && !isFinished()) {
            isBusy = true;
            node.later(
                    pauseMicros,
                    () -> {
                        isBusy = false;
                        node.log().ifPresent(this::step);
                    });
        }
        if (node.isUp()) {
            var inputs = new ArrayList<Input>();
            work.writes().addNews(node.clock().now(), inputs);
            inputs.forEach(node::take);
        }
    }

    private void step(OperationLog log) {
        if (powerFailsAt > 0 && !node.run().isCalm) {
            archives.values().forEach(it -> it.notes().failPowerAt(powerFailsAt));
        }
        powerFailsAt = 0;
        Step step;
        try {
            step = work.machine().next(node.published(), log);
        } catch (CorruptFile corrupt) {
            throw new PromiseBroken(
                    "P10 identity",
                    "%s can't read an archive: %s".formatted(node.self(), corrupt.getMessage()));
        } catch (IOException failed) {
            unsynced.clear();
            node.failed(failed);
            return;
        }
        archives.values().forEach(it -> it.notes().failPowerAt(Integer.MAX_VALUE));
        unsynced.forEach(Runnable::run);
        unsynced.clear();
        switch (step) {
            case Step.Reissue batch -> {
                isBusy = true;
                ask(Event.Kind.AGAIN, batch::request, this::answered);
            }
            case Step.Forget forget -> {
                isBusy = true;
                ask(Event.Kind.FORGET, forget::request, _ -> isBusy = false);
            }
            case Step.Finished(var progress) ->
                    node.run().tally.add(Count.DONE_AGAIN, progress.reissued());
            case Step.Wait _, Step.Idle _ -> {}
        }
    }

    private void answered(Response response) {
        var run = node.run();
        isBusy = false;
        work.machine().answered(response);
        node.later(1, this::advance);
        if (response instanceof Response.Updated) {
            run.agenda.in(0, () -> run.whileReissuing.accept(node));
        }
    }

    private void ask(
            Event.Kind kind, Function<CallId, Input.Request> request, Consumer<Response> then) {
        node.ask(
                Operator.NAME,
                kind,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> request.apply(id),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        then.accept(response);
                    }

                    @Override
                    public void lost() {
                        answered(new Response.Stopped("the replica has ended"));
                    }
                });
    }

    @Override
    public void listed(ReplicaId origin, long first, long last) {
        unsynced.add(() -> tell(Count.PUT_ASIDE, origin, first, last));
    }

    @Override
    public void pruned(ReplicaId origin, long first, long last) {
        unsynced.add(() -> tell(Count.PRUNED_BEFORE_ANYBODY_HAD_IT, origin, first, last));
    }

    @Override
    public void noted(Dot change) {
        unsynced.add(() -> node.run().tell(new Event.Noted(change)));
    }

    private void tell(Count count, ReplicaId origin, long first, long last) {
        if (told.add(new Dot(origin, first))) {
            node.run().tally.add(count);
            node.run().tell(new Event.PutAside(node.self(), origin, first, last));
        }
    }

    // ---- the archives --------------------------------------------------------------------------

    @Override
    public ReplicaId replica() {
        return node.self();
    }

    @Override
    public List<ReplicaId> earlier() {
        return List.copyOf(earlier);
    }

    @Override
    public List<ReplicaId> setAside() {
        return List.copyOf(archives.keySet());
    }

    @Override
    public Optional<Disk> logAside(ReplicaId of) {
        return Optional.ofNullable(archives.get(of)).map(Archive::data);
    }

    @Override
    public Optional<Disk> snapshotsAside(ReplicaId of) {
        return logAside(of);
    }

    @Override
    public Disk prepareNotes() {
        return notesOn(node.self());
    }

    @Override
    public Disk notesOn(ReplicaId of) {
        return requireNonNull(archives.get(of)).notes();
    }
}
