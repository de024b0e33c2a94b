package io.minidote.sim.cost;

import io.minidote.base.Invariant;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.server.Replica;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.storage.Snapshots;
import io.minidote.storage.StateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A real replica with the cheapest surroundings: its log is a list that persists at once.
abstract class BareNode implements StateFiles.Host {
    final ReplicaId self;
    final Settings settings;
    Replica replica;
    View published = View.EMPTY;

    private final StateFiles transfers;

    /// Its disk.
    private SavedState snapshot = SavedState.NOTHING;

    private final List<Frame> sinceSnapshot = new ArrayList<>();

    /// Its log by origin and first counter.
    private final Map<ReplicaId, TreeMap<Long, Frame>> log = new HashMap<>();

    private final List<Input> inbox = new ArrayList<>();
    private long appended;
    private boolean isScheduled;

    /// The clock of the state that it has received from another node instead of through the log.
    private VectorClock adopted = VectorClock.EMPTY;

    BareNode(ReplicaId self, Settings settings) {
        this.self = self;
        this.settings = settings;
        replica = new Replica(self, settings, snapshot);
        try {
            var snapshots = Snapshots.open(new SimulatedDisk(0));
            transfers = new StateFiles(snapshots, self, StateChunk.USUAL_BYTES, this);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Plans a call of [#step].
    abstract void schedule();

    abstract void send(String to, Envelope envelope);

    /// A frame has been added to the log.
    void appended(Frame frame) {}

    /// Loses everything that is not on disk.
    final void recover(Settings ofRun) {
        replica = new Replica(self, ofRun, snapshot);
        sinceSnapshot.forEach(replica::replay);
        inbox.clear();
    }

    @Override
    public final void run(StateFiles.Lane lane, Runnable work) {
        work.run();
    }

    @Override
    public final void tell(Input input) {
        inbox.add(input);
        if (!isScheduled) {
            isScheduled = true;
            schedule();
        }
    }

    @Override
    public final View published() {
        return published;
    }

    /// @param first the inputs before those that have waited
    final void step(Input... first) {
        isScheduled = false;
        var inputs = new ArrayList<>(List.of(first));
        inputs.add(new Input.Room(Long.MAX_VALUE / 2));
        inputs.addAll(inbox);
        inbox.clear();
        var before = appended;
        replica.step(inputs).forEach(this::carryOut);
        while (appended > before) {
            before = appended;
            replica.step(List.of(new Input.Persisted(appended))).forEach(this::carryOut);
        }
    }

    private void carryOut(Action action) {
        switch (action) {
            case Action.Append(var frame) -> append(frame);
            case Action.Publish(var view) -> published = view;
            case Action.Send(var peer, var envelope) -> send(peer, envelope);
            case Action.Fetch(var fetch) ->
                    tell(new Input.Fetched(fetch, read(fetch), adopted.get(fetch.origin()) + 1));
            case Action.OfTransfer work -> transfers.perform(work);
            case Action.Adopt(var saved) -> {
                adopted = saved.view().clock();
                snapshot = saved;
                sinceSnapshot.clear();
                appended = saved.appends();
                tell(new Input.Persisted(appended));
            }
            case Action.Draft(var slice, _) -> tell(new Input.Drafted(slice));
            case Action.KeepLog _,
                    Action.StoreReports _,
                    Action.StoreTimeFloor _,
                    Action.DropDraft _,
                    Action.MarkTime _,
                    Action.KeepState _,
                    Action.ToGroup _,
                    Action.Hash _,
                    Action.Reply _,
                    Action.Note _ -> {}
            case Action.Save _,
                    Action.OfFailover _,
                    Action.Tell _,
                    Action.Announce _,
                    Action.Notify _,
                    Action.MergeInPlace _,
                    Action.Renew _,
                    Action.StartOver _ ->
                    Invariant.check(false, "nothing of the kind is asked for here: %s", action);
        }
    }

    private void append(Frame frame) {
        log.computeIfAbsent(frame.first().replica(), _ -> new TreeMap<>())
                .put(frame.first().counter(), frame);
        appended++;
        sinceSnapshot.add(frame);
        appended(frame);
    }

    private List<Frame> read(AntiEntropy.Fetch fetch) {
        var frames = new ArrayList<Frame>();
        var bytes = 0;
        var ofOrigin = log.getOrDefault(fetch.origin(), new TreeMap<>());
        for (var frame : ofOrigin.tailMap(fetch.from(), true).values()) {
            if (bytes > fetch.bytes()) {
                break;
            }
            frames.add(frame);
            bytes += frame.bytes().length();
        }
        return frames;
    }
}
