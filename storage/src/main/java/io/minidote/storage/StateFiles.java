package io.minidote.storage;

import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transfer.StateLoader;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries out the actions of state transfers, on files in the folder of the snapshots. The failure
/// of such a file ends its transfer, and not the node.
///
/// Only the thread that steps the replica calls it.
public final class StateFiles {

    /// The kinds of work that run beside each other.
    public enum Lane {
        /// The donor writes its file, and reads it.
        WRITE,
        READ,
        /// The receiver writes its file, and decodes it.
        STORE,
        LOAD
    }

    /// The node around the files. Any thread calls it.
    public interface Host {
        /// Runs work after the earlier work of its lane.
        void run(Lane lane, Runnable work);

        void tell(Input input);

        View published();
    }

    private interface DiskWork {
        void run() throws IOException;
    }

    private record Receiving(long attempt, IncomingState file, StateLoader loader) {}

    /// Number of stored pieces between two reports.
    private static final int REPORT_EVERY = 8;

    private final Disk disk;
    private final ReplicaId self;
    private final int pieceBytes;
    private final Host host;
    private final Map<Long, OutgoingState> outgoing = new TreeMap<>();

    /// The attempt of the latest [Action.OpenState].
    private long attempt;

    // Changes of both are guarded by this.
    private volatile @Nullable Receiving receiving;
    private boolean isClosed;

    /// @param pieceBytes the same at all nodes: [StateChunk#USUAL_BYTES]
    public StateFiles(Snapshots snapshots, ReplicaId self, int pieceBytes, Host host) {
        disk = snapshots.disk();
        this.self = self;
        this.pieceBytes = pieceBytes;
        this.host = host;
    }

    /// The transfer that the last run has left incomplete, for the first step of the replica.
    public Optional<Input.StateFound> find() throws IOException {
        return IncomingState.find(disk, self);
    }

    /// Number of states that are being sent.
    public int sending() {
        return outgoing.size();
    }

    /// Whether a transfer holds data in memory: the view for a file, or the decoded part of one.
    public boolean holdsData() {
        var current = receiving;
        return (current != null && current.loader.holdsData())
                || !outgoing.values().stream().allMatch(OutgoingState::isComplete);
    }

    /// Frees the decoded part of the arriving state. Its file remains, for a merge in place.
    public void dropDecoded() {
        var current = receiving;
        if (current != null && current.loader.holdsData()) {
            host.run(Lane.LOAD, current.loader::dropData);
        }
    }

    public void perform(Action.OfTransfer action) {
        switch (action) {
            case Action.WriteState(var transfer, var saved) -> write(transfer, saved);
            case Action.ReadState read -> {
                var state = outgoing.get(read.transfer());
                if (state != null) {
                    send(
                            Lane.READ,
                            read.transfer(),
                            () -> {
                                state.request(read);
                                state.read().ifPresent(host::tell);
                            });
                }
            }
            case Action.EndState(var transfer) -> {
                var state = outgoing.remove(transfer);
                if (state != null) {
                    send(Lane.READ, transfer, state::delete);
                }
            }
            case Action.OpenState open -> {
                attempt = open.attempt();
                receive(() -> open(open));
            }
            case Action.StoreState(var piece) -> receive(() -> store(piece));
            case Action.DropState() ->
                    receive(() -> {
                        closeIncoming();
                        disk.deleteIfPresent(IncomingState.NAME);
                    });
        }
    }

    // --- at the donor

    private void write(long transfer, SavedState saved) {
        // The size of a filtered state is not known in advance.
        var estimate = saved.filter().isPresent() ? 0 : saved.view().objects().weight();
        var state = new OutgoingState(disk, transfer, estimate, pieceBytes);
        outgoing.put(transfer, state);
        Runnable read = () -> send(Lane.READ, transfer, () -> state.read().ifPresent(host::tell));
        send(Lane.WRITE, transfer, () -> state.write(saved, read));
    }

    private void send(Lane lane, long transfer, DiskWork work) {
        run(lane, work, failed -> new Input.SendFailed(transfer, reason(failed)));
    }

    private void run(Lane lane, DiskWork work, Function<IOException, Input> failure) {
        host.run(
                lane,
                () -> {
                    try {
                        work.run();
                    } catch (IOException failed) {
                        host.tell(failure.apply(failed));
                    }
                });
    }

    private static String reason(IOException failed) {
        var message = failed.getMessage();
        return message == null ? failed.toString() : message;
    }

    // --- at the receiver

    private void receive(DiskWork work) {
        fetch(Lane.STORE, attempt, () -> unlessClosed(work));
    }

    private synchronized void unlessClosed(DiskWork work) throws IOException {
        if (!isClosed) {
            work.run();
        }
    }

    private void fetch(Lane lane, long of, DiskWork work) {
        run(lane, work, failed -> failure(of, failed));
    }

    private void open(Action.OpenState open) throws IOException {
        closeIncoming();
        var label = new IncomingState.Label(self, open.donor(), open.transfer());
        var file =
                open.resumes()
                        ? IncomingState.resume(disk, pieceBytes)
                        : IncomingState.create(disk, label, pieceBytes);
        var opened = new Receiving(open.attempt(), file, new StateLoader(open, host::published));
        receiving = opened;
        if (open.resumes()) {
            host.tell(file.progress(open.attempt()));
            load(opened);
        }
    }

    private void store(StateChunk piece) throws IOException {
        var current = receiving;
        if (current == null) {
            return;
        }
        try {
            current.file.store(piece);
        } catch (IOException failed) {
            // The loader must not report the closed file first.
            host.tell(failure(current.attempt, failed));
            closeIncoming();
            return;
        }
        var progress = current.file.progress(current.attempt);
        if (progress.isComplete() || progress.chunks() % REPORT_EVERY == 0) {
            host.tell(progress);
        }
        if (piece.end() != StateChunk.End.NOTHING) {
            load(current);
        }
    }

    private static Input.FetchFailed failure(long attempt, IOException failed) {
        var cause = failed instanceof DiskFull ? Cause.DISK_FULL : Cause.DAMAGE;
        return new Input.FetchFailed(attempt, cause, reason(failed));
    }

    private void load(Receiving current) {
        fetch(
                Lane.LOAD,
                current.attempt,
                () -> current.file.load(current.loader).ifPresent(host::tell));
    }

    /// Carries out [Action.KeepState].
    public synchronized SnapshotDraft keep() {
        var loaded = Optional.ofNullable(receiving).orElseThrow();
        receiving = null;
        return loaded.file.asDraft();
    }

    private void closeIncoming() throws IOException {
        var current = receiving;
        receiving = null;
        if (current != null) {
            current.file.close();
        }
    }

    /// Ends all work. Only a received file remains.
    public synchronized void close() throws IOException {
        isClosed = true;
        closeIncoming();
        for (var state : outgoing.values()) {
            state.delete();
        }
        outgoing.clear();
    }
}
