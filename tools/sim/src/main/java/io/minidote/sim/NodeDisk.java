package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.DraftCodec;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.BoundedCounter;
import io.minidote.execution.InPlaceMerge;
import io.minidote.execution.MergeRefused;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.MergePlan;
import io.minidote.replica.Settings;
import io.minidote.server.life.NodeLife;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.model.StreamEnds;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Stock;
import io.minidote.state.Digest;
import io.minidote.state.LogTimes;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.DiskFull;
import io.minidote.storage.MergeFiles;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.SnapshotDraft;
import io.minidote.storage.Snapshots;
import io.minidote.storage.StoredSnapshot;
import io.minidote.storage.UnsharedUpdates;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The log and the snapshots of a running node, with a record of the events that a crash can't
/// take.
final class NodeDisk {

    private static final int DRAFT_HEADER = RunningNode.CHUNK_BYTES;

    private static final int SEGMENT_BYTES = 6 << 10;

    /// The room that a replica reserves in the log beside the bytes of a frame.
    private static final int FRAME_OVERHEAD = 192;

    private final SimulatedNode node;
    private final int transactionBytes;
    private final ReplicaId self;
    private final Run run;
    private final Release release;
    private final OperationLog log;
    private final Snapshots snapshots;
    private SnapshotDraft draft;
    private int headerBytes = DRAFT_HEADER;
    private Action.KeepLog keptLog = Action.KeepLog.NOTHING;
    private UnsharedUpdates unshared;
    private final List<Bytes> drafted = new ArrayList<>();
    private final Map<ReplicaId, Head> heads;

    /// Receives inputs for the replica.
    private final Consumer<Input> tell;

    /// Appended frames that are not persisted yet.
    private final Deque<Frame> unsynced = new ArrayDeque<>();

    private long synced;

    /// The events that the log has persisted, as its sync mode defines that.
    private VectorClock durable;

    /// Those of them that a power loss can't take.
    private VectorClock certain;

    private final long appendedAtStart;

    /// Bytes of the log at the start; 0 when all snapshots contain them.
    private long bytesAtStart;

    /// Room of the later frames in the log that not all snapshots contain.
    private final TreeMap<Long, Long> costs = new TreeMap<>();

    /// The stable clock when a part of the log was kept because a member lacks it.
    private Optional<VectorClock> blockedBelow = Optional.empty();

    /// @param heads the latest event of each replica in the log
    NodeDisk(
            SimulatedNode node,
            Settings settings,
            OperationLog log,
            Snapshots snapshots,
            Map<ReplicaId, Head> heads,
            Consumer<Input> tell) {
        this.node = node;
        release = settings.release();
        transactionBytes = settings.limits().transactionBytes();
        this.log = log;
        this.snapshots = snapshots;
        draft = new SnapshotDraft(snapshots, DRAFT_HEADER);
        this.heads = heads;
        this.tell = tell;
        self = node.self();
        run = node.run();
        unshared = UnsharedUpdates.allOf(self.name(), settings.isEdge());
        synced = log.persisted();
        durable = log.clock();
        certain = durable;
        appendedAtStart = log.appended();
        bytesAtStart = log.bytes();
    }

    static SavedState read(SimulatedNode node, StoredSnapshot stored, Layout layout)
            throws IOException {
        var reader = new SavedCodec.Reader(layout);
        var read = new ArrayList<Bytes>();
        try (var chunks = stored.chunks(Progress.SILENT)) {
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                read.add(chunk.get());
                if (reader.accept(chunk.get()) instanceof Decoded.Malformed<Integer> malformed) {
                    throw new CorruptFile(stored.path(), malformed.offset(), malformed.toString());
                }
            }
        }
        node.run().tell(new Event.Restored(node.self(), fingerprint(read)));
        return reader.finish();
    }

    VectorClock durable() {
        return durable;
    }

    VectorClock synced() {
        return log.synced() >= synced ? durable : certain;
    }

    boolean isSynced() {
        return unsynced.isEmpty() && log.synced() >= synced;
    }

    /// Whether a part of the log was kept because a member lacks it, and nothing has become stable
    /// since.
    boolean isBlockedAt(VectorClock stable) {
        return blockedBelow.map(stable::equals).orElse(false);
    }

    private void trace(String what, Object value, long fingerprint) {
        run.trace.step(node.name(), what, value, fingerprint);
    }

    /// Whether the frames of a step leave no room for a transaction of the greatest length.
    boolean fills(List<Action> actions, long room) {
        var taken = 0L;
        for (var action : actions) {
            if (action instanceof Action.Append(var frame)) {
                taken += frame.bytes().length() + FRAME_OVERHEAD;
            }
        }
        return taken > 0 && isShort(room - taken);
    }

    /// Whether a transaction of the greatest length has no room.
    boolean isShort(long room) {
        return transactionBytes + FRAME_OVERHEAD > room;
    }

    void append(List<Frame> group) throws IOException {
        var tagged = new ArrayList<Tagged<Transaction>>();
        for (var frame : group) {
            var each = decode(frame, heads);
            heads.put(frame.first().replica(), Head.of(each));
            tagged.add(each);
        }
        for (var each : tagged) {
            check(each.payload().level(), each);
            trace("appends", each, each.time().packed());
            run.groups.beforeAppend(each);
            Event.ofAppend(self, each).forEach(run::tell);
            each.payload().effects().forEach(effect -> count(effect, each.first().replica()));
        }
        unsynced.addAll(group);
        var index = log.appended();
        for (var frame : group) {
            costs.put(index++, (long) OperationLog.cost(frame));
        }
        try {
            log.append(List.copyOf(group));
        } catch (DiskFull full) {
            throw new PromiseBroken(
                    "P8 available",
                    "%s was told how much room there is, and appended more: %s"
                            .formatted(self, full.getMessage()));
        }
        tellPersisted();
    }

    /// Counts rights that replicas hand over without a request of a client.
    private void count(Effect<?, ?, ?> effect, ReplicaId origin) {
        if (origin.equals(self)
                && effect.key().equals(Stock.KEY)
                && effect.effect() instanceof BoundedCounter.Effect.Move move) {
            run.tally.add(move.from().equals(self) ? Count.RIGHTS_GIVEN : Count.RIGHTS_INHERITED);
        }
    }

    void sync() throws IOException {
        log.sync();
        tellPersisted();
        certain = durable;
    }

    private void tellPersisted() {
        var persisted = log.persisted();
        if (persisted == synced) {
            return;
        }
        for (; synced < persisted; synced++) {
            var frame = unsynced.remove();
            durable = durable.with(new Dot(frame.first().replica(), frame.last()));
            run.tell(new Event.Persisted(self, frame));
        }
        tell.accept(new Input.Persisted(persisted));
    }

    /// @param stable the events that every member has
    /// @return whether there was room
    boolean save(SavedState saved, VectorClock stable) throws IOException {
        try {
            sync();
            write(saved);
            run.tally.add(Count.SNAPSHOT_WRITTEN);
            prune(stable);
            return true;
        } catch (DiskFull full) {
            trace("no room", full, 0);
            return false;
        }
    }

    void keep(UnsharedUpdates updates) {
        unshared = unshared.then(updates);
    }

    private void prune(VectorClock stable) throws IOException {
        var inAll =
                snapshots.prune(
                        node.retention(), log::bytesFrom, LogTimes.NONE, node.clock().now());
        var pruned = log.prune(node.retention().during(keptLog).sparing(unshared), inAll, stable);
        run.tally.add(Count.SEGMENTS_PRUNED, pruned.segments());
        blockedBelow = pruned.heldBack() > 0 ? Optional.of(stable) : Optional.empty();
        costs.headMap(inAll, false).clear();
        var needed = costs.values().stream().mapToLong(cost -> cost).sum();
        var forMembers = node.retention().bytes() + keptLog.bytes() + pinnedBytes(stable);
        if (inAll >= appendedAtStart) {
            bytesAtStart = 0;
        }
        run.tell(
                new Event.Pruned(
                        self,
                        log.bytes(),
                        forMembers + bytesAtStart + 2 * needed + 3L * segmentBytes(run),
                        pruned.heldBack(),
                        forMembers));
    }

    /// An edge keeps its log while that has own updates which no hub is known to have.
    private long pinnedBytes(VectorClock stable) {
        var unsent = unshared.shared().join(stable).lacking(durable).replicas();
        return node.isEdge() && unsent.stream().anyMatch(it -> it.name().equals(self.name()))
                ? log.bytes()
                : 0;
    }

    /// Checks that a member of the earlier release receives only data that it can read.
    ///
    /// That does not hold after a forget by force. The side that has forgotten all others completes
    /// the upgrade, and can't know of replicas that the other side lets in. These drop what they
    /// can't read, until the smaller side joins the larger one.
    private void check(int level, Object what) {
        if (level > release.level() && run.tally.of(Count.FORGOTTEN_BY_FORCE) == 0) {
            throw new PromiseBroken(
                    "mixed releases",
                    "%s runs the earlier release and can't read %s".formatted(self, what));
        }
    }

    void draft(List<Objects.Entry<?, ?, ?>> objects) throws IOException {
        run.tally.add(Count.SLICE_MERGED);
        if (!objects.isEmpty()) {
            objects.forEach(object -> check(object.level(), object));
            drafted.addAll(SavedCodec.collect(sink -> DraftCodec.objects(objects, sink)));
        }
        draft.add(objects);
    }

    void keep(SnapshotDraft received) throws IOException {
        draft = received;
        try (var chunks = snapshots.received().chunks(Progress.SILENT)) {
            headerBytes += chunks.next().orElseThrow().length();
            drafted.add(Bytes.EMPTY);
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                drafted.add(chunk.get());
            }
        }
    }

    void keep(Action.KeepLog kept) {
        keptLog = kept;
    }

    void dropDraft() throws IOException {
        draft.drop();
        headerBytes = DRAFT_HEADER;
        drafted.clear();
        draft = new SnapshotDraft(snapshots, DRAFT_HEADER);
    }

    private boolean completeDraft(SavedState saved) throws IOException {
        var header = DraftCodec.header(saved, headerBytes);
        if (header.isPresent() && !drafted.isEmpty()) {
            if (drafted.getFirst().length() > 0) { // a copy has its answers
                drafted.addAll(DraftCodec.end(saved));
            }
            drafted.addFirst(header.get());
            var reader = new SavedCodec.Reader();
            drafted.forEach(reader::accept);
            var read = reader.finish().view();
            var view = saved.view();
            if (!Digest.of(read, view.stable()).equals(Digest.of(view, view.stable()))
                    || !read.answers().equals(view.answers())) {
                throw new PromiseBroken(
                        "merged states", "the draft of %s differs from its state".formatted(self));
            }
            run.tell(new Event.Saved(self, fingerprint(drafted)));
            run.tally.add(Count.DRAFT_COMPLETED);
        }
        return draft.complete(saved);
    }

    /// Writes a merged state. The log continues from it alone.
    ///
    /// @return whether there was room; if not, the log and the snapshots are as they were
    boolean adopt(SavedState saved) throws IOException {
        var objects = saved.view().objects();
        for (var bucket : objects.buckets()) {
            objects.entries(bucket).forEach(object -> check(object.level(), object));
        }
        sync();
        try {
            if (!log.prepareSpare()) {
                return false;
            }
            if (!completeDraft(saved)) {
                write(saved);
            }
            dropDraft();
        } catch (DiskFull _) {
            return false;
        }
        log.adopt(saved.appends(), saved.view().clock());
        snapshots.deleteBefore(saved.appends());
        run.tally.add(Count.STATE_ADOPTED);
        synced = saved.appends();
        heads.putAll(saved.heads());
        durable = durable.join(saved.view().clock());
        certain = durable;
        trace("adopts", saved.view().clock(), saved.view().clock().hashCode());
        run.tell(new Event.Holds(self, new StreamEnds(heads, StreamEnds.runsIn(saved.view()))));
        run.tell(new Event.Adopted(self, saved.view().clock()));
        tell.accept(new Input.Persisted(saved.appends()));
        return true;
    }

    /// @return the result for the next incarnation
    Input mergeInPlace(Action.MergeInPlace action) throws IOException {
        var plan = action.plan();
        // Half of the merges have no room for their first way, and take the other one if it exists.
        var hasRoom =
                new AtomicBoolean(
                        plan.needsOnlyTheirs() || !hasFramesFor(plan) || node.chance().percent(50));
        InPlaceMerge.Result result;
        sync();
        try (var files = new MergeFiles(snapshots, log, Progress.SILENT, () -> hasRoom.set(true))) {
            if (!plan.needsOnlyTheirs()) {
                write(action.own());
            }
            result = files.merge(plan, action.own().view().objects().layout(), _ -> hasRoom.get());
        } catch (MergeRefused refused) {
            return notMerged(plan, refused.why(), refused.reason());
        } catch (DiskFull full) {
            return notMerged(plan, full.getMessage(), Cause.DISK_FULL);
        } catch (CorruptFile corrupt) {
            node.found(corrupt);
            return notMerged(plan, corrupt.getMessage(), Cause.DAMAGE);
        }
        if (!adopt(result.state())) {
            return notMerged(plan, NodeLife.NO_ROOM, Cause.DISK_FULL);
        }
        run.tally.add(result.isReplayed() ? Count.MERGED_BY_REPLAY : Count.MERGED_BY_KEYS);
        return result.input();
    }

    private Input notMerged(MergePlan plan, @Nullable String why, Cause cause) {
        trace("does not merge", String.valueOf(why), 0);
        return new Input.NotMerged(plan, String.valueOf(why), cause, Duration.ZERO);
    }

    /// Ends an incarnation without a crash.
    void close() throws IOException {
        dropDraft();
        sync();
        log.close();
    }

    private boolean hasFramesFor(MergePlan plan) {
        return plan.mine().replicas().stream()
                .allMatch(origin -> log.wholeFrom(origin) <= plan.theirs().get(origin) + 1);
    }

    void fetch(AntiEntropy.Fetch fetch) throws IOException {
        var frames = log.read(fetch.origin(), fetch.from(), fetch.bytes());
        tell.accept(new Input.Fetched(fetch, frames, log.wholeFrom(fetch.origin())));
    }

    private void write(SavedState saved) throws IOException {
        var chunks = SavedCodec.chunks(saved);
        run.tell(new Event.Saved(self, fingerprint(chunks)));
        snapshots.write(saved.appends(), chunks.iterator());
    }

    private static long fingerprint(List<Bytes> chunks) {
        var fingerprint = 17L;
        for (var chunk : chunks) {
            fingerprint = 31 * fingerprint + chunk.hashCode();
        }
        return fingerprint;
    }

    static Tagged<Transaction> decode(Frame frame, Map<ReplicaId, Head> heads) {
        var before = heads.getOrDefault(frame.first().replica(), Head.START);
        return switch (FrameCodec.read(frame, before)) {
            case Decoded.Value<Tagged<Transaction>>(var tagged) -> tagged;
            case Decoded.Malformed<Tagged<Transaction>> malformed ->
                    throw new PromiseBroken(
                            "P12 intact", "a log has %s: %s".formatted(frame, malformed));
        };
    }

    /// A small segment is often full, and the replica then drops frames. Those cross again.
    static int segmentBytes(Run run) {
        return run.is(Setup.Kind.ONLY_SITES) || run.setup.hasLargeKeys()
                ? 256 << 10
                : SEGMENT_BYTES;
    }
}
