package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.membership.Bans;
import io.minidote.membership.CommonPast;
import io.minidote.membership.LevelHold;
import io.minidote.membership.RunHistory;
import io.minidote.membership.Upgrade;
import io.minidote.memory.MemoryGuard;
import io.minidote.node.report.ReissueProgress;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.ReissueResult.Remark;
import io.minidote.replica.Response;
import io.minidote.runtime.ArchivedWrites;
import io.minidote.runtime.Divergence;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Move;
import io.minidote.state.StrongKeys;
import io.minidote.storage.ArchivedLog;
import io.minidote.storage.DiskFull;
import io.minidote.storage.NodeStorage;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Reissues the updates of a forgotten replica that no other replica has.
///
/// A forgotten node continues as a new replica, and archives the data of the old one. When the
/// forgetting is complete and the new replica is a member, this class reads the old log and
/// reissues the updates after the cut, in batches. Those that can't be reissued are listed in a
/// file beside the old data ([SkippedChangesFile]). After a crash the work begins again: the
/// cluster's data shows what was reissued, and the file what was not.
///
/// A node that is forgotten again reissues the updates of all archived logs, the oldest first:
/// updates that had reached its previous side in time may be missing on the side it has joined now.
///
/// It runs on a thread of its own until that is interrupted.
final class UpdateReissuer implements Runnable, ArchivedWrites.Reissuer {

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(5);
    private static final Duration WARN_EVERY = Duration.ofMinutes(1);

    private static final Duration LOG_EVERY = Duration.ofSeconds(5);

    /// A request ends with this number of updates, or with this many bytes of their frames.
    private static final int BATCH_UPDATES = 1 << 10;

    private static final int BATCH_BYTES = 1 << 18;

    private static final String UNDECIDED =
            "the disk was a copy, and the cluster may have this change from its original";

    private static final String COMMAND =
            "it is a command of an operator; give it again if it is still needed";

    /// The keys that such commands change. All other reserved keys describe the forgotten replica.
    private static final List<Key<?, ?, ?>> OF_COMMANDS =
            List.of(Move.KEY, Bans.KEY, LevelHold.KEY, StrongKeys.KEY);

    private final NodeStorage storage;
    private final NodeRuntime replica;
    private final MemoryGuard memory;
    private final BlockingQueue<ReplicaId> waiting = new LinkedBlockingQueue<>();

    private volatile List<ReissueProgress> progress = List.of();

    private long nextWarning = System.nanoTime();
    private long nextLog = System.nanoTime();

    /// Begins with the archived data, unless the newest archive is marked as finished: then all
    /// are.
    UpdateReissuer(NodeStorage storage, NodeRuntime replica, MemoryGuard memory)
            throws IOException {
        this.memory = memory;
        this.storage = storage;
        this.replica = replica;
        var aside = storage.setAside();
        if (!aside.isEmpty()
                && !storage.notesOn(aside.getLast()).list().contains(SkippedChangesFile.FILE)) {
            begin();
        }
    }

    @Override
    public void begin() {
        for (var each : storage.setAside()) {
            show(new ReissueProgress(each, 0, 0, 0, false));
            waiting.add(each);
        }
    }

    @Override
    public boolean isFinished() {
        return progress.stream().allMatch(ReissueProgress::finished);
    }

    /// The progress with each archived replica since the start.
    List<ReissueProgress> progress() {
        return progress;
    }

    private synchronized void show(ReissueProgress news) {
        var all = new ArrayList<>(progress);
        all.removeIf(each -> each.of().equals(news.of()));
        all.add(news);
        progress = List.copyOf(all);
    }

    @Override
    public void run() {
        try {
            while (true) {
                reissueDespiteShortages(waiting.take());
            }
        } catch (InterruptedException | InterruptedIOException _) {
            // The node stops. The next start continues.
        } catch (IOException | UncheckedIOException failed) {
            LOG.error("archived updates can't be repeated: {}", failed.getMessage(), failed);
        }
    }

    /// Each attempt continues as the next start would.
    private void reissueDespiteShortages(ReplicaId of) throws IOException, InterruptedException {
        while (true) {
            try {
                reissueArchived(of);
                return;
            } catch (OutOfMemoryError _) {
                Thread.sleep(1_000);
            } catch (DiskFull | UncheckedIOException failed) {
                if (!(failed instanceof DiskFull || failed.getCause() instanceof DiskFull)) {
                    throw failed;
                }
                await("room on the disk", of);
            }
        }
    }

    private void reissueArchived(ReplicaId of) throws IOException, InterruptedException {
        var log = archive(of);
        if (log.isEmpty()) {
            return;
        }
        try (var notes = new SkippedChangesFile(storage.notesOn(of))) {
            nextLog = System.nanoTime() + LOG_EVERY.toNanos();
            var last = reissueLog(log.get(), of, notes);
            var words =
                    ("%d changes were replayed, %d are listed for you, and %d were pruned "
                                    + "before another replica had them")
                            .formatted(last.reissued(), last.putAside(), last.pruned());
            notes.finish(of, words);
            show(last.atEnd());
            LOG.info(
                    "recovered updates that only {} had: {}; details in {}",
                    of,
                    words,
                    storage.notesOn(of).path(SkippedChangesFile.FILE));
        }
    }

    private Optional<ArchivedLog> archive(ReplicaId of) {
        // A folder without snapshots stands for theirs if an operator has deleted it.
        return storage.logAside(of)
                .map(log -> new ArchivedLog(log, storage.snapshotsAside(of).orElse(log)));
    }

    /// Reissues the updates of one archived log. Begins again if the node starts over meanwhile.
    private ReissueProgress reissueLog(ArchivedLog log, ReplicaId of, SkippedChangesFile notes)
            throws IOException, InterruptedException {
        while (true) {
            try (var created = new CreatedKeysFile(storage.notesOn(of))) {
                var last = new ReissueProgress(of, 0, 0, 0, false);
                for (var origin : origins(of)) {
                    last = reissueOrigin(log, origin, notes, created, last);
                }
                created.finish(notes);
                return last;
            } catch (StartedOver startedOver) {
                LOG.info("{}: the updates of {} are checked again", startedOver.getMessage(), of);
            }
        }
    }

    private ReissueProgress reissueOrigin(
            ArchivedLog log,
            ReplicaId origin,
            SkippedChangesFile notes,
            CreatedKeysFile created,
            ReissueProgress before)
            throws IOException, InterruptedException {
        var by = storage.replica();
        var retired = awaitCut(origin);
        var divergence = divergence(origin);
        var common =
                divergence.isEmpty()
                        ? new CommonPast.Bounds(retired, retired)
                        : commonPast(log, divergence.get());
        var cut = common.certain();
        var keys = log.keysSeen(origin, cut);
        var reading =
                new Reading(
                        by,
                        common,
                        divergence.map(it -> it.after(cut)),
                        keys,
                        notes,
                        created,
                        before);
        var from = log.read(origin, reading::next);
        reading.finish();
        if (from <= cut + 1) {
            return reading.last;
        }
        new PrunedUpdates(notes, new Dot(origin, cut + 1))
                .list(from - 1, storage.snapshotsAside(before.of()), replica.view());
        return reading.last.withPruned(from - 1 - cut);
    }

    private Optional<Divergence> divergence(ReplicaId origin) throws IOException {
        return storage.setAside().contains(origin)
                ? Divergence.read(storage.notesOn(origin), origin, next(origin))
                : Optional.empty();
    }

    /// Reads the reissues so far from the logs of all successors.
    private ReissuedDots reissuedDots() throws IOException {
        var dots = new ReissuedDots();
        var inUse = new ArrayList<>(storage.earlier());
        inUse.add(storage.replica());
        var archived = storage.setAside();
        for (var each : archived) {
            divergence(each).ifPresent(point -> dots.copied(point.of(), point.copy()));
            var log = archive(each);
            if (log.isPresent() && !each.equals(archived.getFirst())) {
                for (var successor : origins(each)) {
                    log.get().addReissues(successor, dots);
                }
            }
            inUse.subList(0, inUse.indexOf(each) + 1).clear();
        }
        var name = storage.replica().name();
        if (replica.view().membership().reissued().keySet().stream()
                .anyMatch(of -> of.name().equals(name))) {
            for (var successor : inUse) {
                ArchivedLog.addReissues(replica.log(), successor, dots);
            }
        }
        return dots;
    }

    /// Proves from the data which events of a copy the cluster has.
    private CommonPast.Bounds commonPast(ArchivedLog log, Divergence divergence)
            throws IOException {
        var of = divergence.of();
        var past = new CommonPast(of);
        var _ = log.read(of, (archived, _) -> past.add(archived));
        var view = replica.view();
        return past.bounds(
                divergence.common(),
                RunHistory.read(view.read(RunHistory.key(of)).value()),
                view.membership());
    }

    /// The replicas whose updates are in the archive of `of`: itself, and earlier replicas that
    /// continued as a new one on the same data. The oldest is first.
    private List<ReplicaId> origins(ReplicaId of) {
        var origins = new ArrayList<ReplicaId>();
        for (var each : storage.earlier()) {
            origins.add(each);
            if (each.equals(of)) {
                break;
            }
            if (storage.setAside().contains(each)) {
                origins.clear();
            }
        }
        return origins;
    }

    private ReplicaId next(ReplicaId of) {
        var since = since(of);
        return since.isEmpty() ? storage.replica() : since.getFirst();
    }

    /// The later replicas of this node after `of`: each of them may have reissued its updates.
    private List<ReplicaId> since(ReplicaId of) {
        var earlier = storage.earlier();
        return earlier.subList(earlier.indexOf(of) + 1, earlier.size());
    }

    /// Waits until the forgetting of `of` is complete and the new replica is a member. If it has
    /// not begun, the members may not know `of`: then this replica begins it.
    ///
    /// @return the cut
    private long awaitCut(ReplicaId of) throws InterruptedException {
        while (true) {
            var membership = replica.view().membership();
            var retirement = membership.retired().get(of);
            if (retirement != null && membership.remains(storage.replica())) {
                return retirement.at();
            }
            if (membership.remains(storage.replica()) && !membership.isForgotten(of)) {
                replica.ask(_ -> {}, id -> new Input.Forget(id, of.toString(), false, false));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// The replica that reissued updates was forgotten, too, or has read its data again. Some of
    /// them may be missing, so the work begins again.
    private static final class StartedOver extends RuntimeException {

        StartedOver(String why) {
            super(why);
        }
    }

    /// Reissues the updates of one origin.
    private final class Reading {

        private final ReplicaId by;
        private final CommonPast.Bounds common;
        private final Optional<Divergence> divergence;
        private final ArchivedKeys keys;
        private final SkippedChangesFile notes;
        private final CreatedKeysFile created;
        private final ReissuedDots dots = reissuedDots();

        /// The replicas whose updates are in an archive.
        private final List<ReplicaId> archived =
                storage.setAside().stream().flatMap(each -> origins(each).stream()).toList();

        /// The updates of the next request.
        private final List<UnsentUpdate> batch = new ArrayList<>();

        /// The bytes of their frames, and of the longest one.
        private long batchBytes;

        private int longestFrame;

        private final Map<ReplicaId, List<ReplicaId>> since = new HashMap<>();

        /// An empty update with the last dot of the latest transaction after the cut.
        private @Nullable Tagged<Transaction> end;

        private ReissueProgress last;

        /// @param by the replica that reissues its updates
        Reading(
                ReplicaId by,
                CommonPast.Bounds common,
                Optional<Divergence> divergence,
                ArchivedKeys keys,
                SkippedChangesFile notes,
                CreatedKeysFile created,
                ReissueProgress before)
                throws IOException {
            this.by = by;
            this.common = common;
            this.divergence = divergence;
            this.keys = keys;
            this.created = created;
            this.notes = notes;
            last = before;
        }

        /// A full batch ends at once, so that a large update is not kept while the next is read.
        void next(Tagged<Transaction> whole, int frameBytes) {
            if (whole.first().counter() <= common.certain()) {
                return;
            }
            end = emptyEnd(whole);
            try {
                if (batchBytes + frameBytes > BATCH_BYTES) {
                    flush();
                }
                batchBytes += frameBytes;
                addSections(whole, frameBytes);
                if (batchBytes >= BATCH_BYTES) {
                    flush();
                }
            } catch (InterruptedException stopped) {
                throw new UncheckedIOException(new InterruptedIOException(stopped.getMessage()));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        /// A reissue is passed over if its original is in an archive, which was read before.
        private void addSections(Tagged<Transaction> whole, int frameBytes)
                throws IOException, InterruptedException {
            if (whole.payload() instanceof Transaction.Reissued reissue
                    && archived.contains(dots.nameInEffects(reissue.of()))) {
                add(whole, reissue).close();
                return;
            }
            if (whole.payload() instanceof Transaction.Assembled(var parts) && parts > 0) {
                notes.incomplete(whole.first());
                last = last.with(0, whole.dots());
            }
            for (var section : Sections.split(whole)) {
                longestFrame = Math.max(longestFrame, frameBytes);
                nextSection(section);
                if (batch.size() >= BATCH_UPDATES) {
                    flush();
                }
            }
        }

        /// Earlier releases have listed single changes, so the rest of an update may be open.
        private void nextSection(Tagged<Transaction> section) throws IOException {
            var named = divergence.map(point -> point.renamed(section)).orElse(section);
            var changes =
                    named.payload()
                            .only(effect ->
                                    !Upgrade.isAnnouncement(effect.key()) || isCommand(effect));
            var update =
                    named.with(
                            changes.only(
                                    effect -> !notes.have(named.first().plus(effect.offset()))));
            var open = update.payload().effects().size();
            last = last.with(0, changes.effects().size() - open);
            var unsent = add(update, section.payload());
            if (open == 0) {
                unsent.close();
            } else if (update.first().counter() <= common.possible()) {
                store(new Remark(unsent, new TreeMap<>(Map.of(0, UNDECIDED)), true));
            } else if (update.payload().effects().stream().anyMatch(UpdateReissuer::isCommand)) {
                store(new Remark(unsent, new TreeMap<>(Map.of(0, COMMAND)), true));
            }
        }

        private UnsentUpdate add(Tagged<Transaction> update, Transaction inArchive) {
            var later =
                    since.computeIfAbsent(update.last().replica(), it -> List.copyOf(since(it)));
            batch.add(new UnsentUpdate(update, inArchive, later));
            return batch.getLast();
        }

        private void store(Remark remark) throws IOException {
            var update = remark.on().update();
            if (remark.isListed()) {
                notes.putAside(update, remark.texts());
                last = last.with(0, update.payload().effects().size());
            } else {
                notes.note(update, remark.texts());
            }
            remark.markStored();
        }

        /// Handles the rest. If the last event is not reissued, an empty update takes its place. So
        /// the members can accept each clock that the forgotten replica has given to a client.
        void finish() throws IOException, InterruptedException {
            if (end != null && divergence.isEmpty()) {
                var _ = add(end, end.payload());
            }
            flush();
        }

        /// Reissues or lists all updates of the batch.
        private void flush() throws IOException, InterruptedException {
            while (!batch.isEmpty()) {
                notes.sync();
                var left = keys.unsentChanges();
                switch (ask()) {
                    case Response.Updated(_, ReissueResult result) -> take(result);
                    // A reload has dropped the step, but `keys` and `dots` have followed it.
                    case Response.Loading(var why) when keys.unsentChanges() != left ->
                            throw new StartedOver(why);
                    case Response.OutOfMemory _ -> awaitMemory(batch.getFirst().update());
                    case Response.Stopped(var why) -> {
                        Thread.sleep(LOOK_AGAIN);
                        throw new StartedOver(why);
                    }
                    default -> Thread.sleep(LOOK_AGAIN); // not now: it is loading, busy or full
                }
            }
            batchBytes = 0;
            longestFrame = 0;
        }

        private void take(ReissueResult result) throws IOException {
            var passed = batch.subList(0, result.passed());
            for (var unsent : passed) {
                if (unsent.isOpen()) {
                    last = last.with(unsent.update().payload().effects().size(), 0);
                }
            }
            passed.clear();
            for (var remark : result.remarks()) {
                store(remark);
            }
            created.add(keys.takeCreated());
            show(last);
            logProgress(last, keys.unsentChanges());
        }

        /// Sends the batch when there is memory for it.
        ///
        /// A node that starts over reissues nothing before it is a member, so requests from before
        /// it became another replica are not carried out by that one.
        private Response ask() throws InterruptedException {
            while (true) {
                if (!storage.replica().equals(by)) {
                    throw new StartedOver(by + " was forgotten as well");
                }
                if (longestFrame >= MemoryGuard.LARGE
                        && !memory.announce(longestFrame, System.nanoTime())) {
                    awaitMemory(batch.getFirst().update());
                } else if (memory.isPaused()) {
                    Thread.sleep(LOOK_AGAIN);
                } else {
                    var answer = new ArrayBlockingQueue<Response>(1);
                    replica.ask(answer::add, id -> new Input.Reissue(id, batch, dots, keys));
                    return answer.take();
                }
            }
        }
    }

    private static Tagged<Transaction> emptyEnd(Tagged<Transaction> update) {
        var dot = update.last();
        var before = update.after().with(dot.replica(), dot.counter() - 1);
        Transaction empty = new Transaction.Changes(List.of());
        return new Tagged<>(dot, 1, before, before, update.time(), empty);
    }

    private static boolean isCommand(Effect<?, ?, ?> effect) {
        return OF_COMMANDS.contains(effect.key());
    }

    private void logProgress(ReissueProgress now, long left) {
        if (System.nanoTime() - nextLog >= 0) {
            nextLog = System.nanoTime() + LOG_EVERY.toNanos();
            LOG.info(
                    "repeating the updates that only {} had: {} changes are repeated, {} are listed, and {} are left",
                    now.of(),
                    now.reissued(),
                    now.putAside(),
                    left);
        }
    }

    private void awaitMemory(Tagged<Transaction> update) throws InterruptedException {
        await("memory; remove data, or raise memory.max or memory.total", update.first().replica());
    }

    private void await(String resource, ReplicaId of) throws InterruptedException {
        if (System.nanoTime() - nextWarning >= 0) {
            nextWarning = System.nanoTime() + WARN_EVERY.toNanos();
            LOG.warn("the updates that only {} had wait for {}", of, resource);
        }
        Thread.sleep(RETRY_WHEN_FULL);
    }
}
