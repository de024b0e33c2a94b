package io.minidote.node;

import io.minidote.clock.Dot;
import io.minidote.runtime.ArchivedWrites;
import java.util.stream.IntStream;
import java.util.TreeMap;
import io.minidote.membership.RunHistory;
import io.minidote.membership.CommonPast;
import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.Parts;
import io.minidote.membership.Upgrade;
import io.minidote.memory.MemoryGuard;
import io.minidote.node.report.ReissueProgress;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.runtime.Divergence;
import io.minidote.storage.Disk;
import io.minidote.storage.NodeStorage;
import io.minidote.storage.OperationLog;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

/// Reissues the updates of a forgotten replica that no other replica has.
///
/// A forgotten node continues as a new replica, and archives the data of the old one. When the
/// forgetting is complete and the new replica is a member, this class reads the old log and
/// reissues each update after the cut, in order. Changes that must not be reissued are listed in a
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

    private static final String UNDECIDED =
            "the disk was a copy, and the cluster may have this change from its original";

    private final NodeStorage storage;
    private final NodeRuntime replica;
    private final MemoryGuard memory;
    private final BlockingQueue<ReplicaId> waiting = new LinkedBlockingQueue<>();

    private volatile List<ReissueProgress> progress = List.of();

    /// The length of the current frame.
    private long frameBytes;

    private long nextWarning = System.nanoTime();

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
                reissueDespiteFullHeap(waiting.take());
            }
        } catch (InterruptedException | InterruptedIOException _) {
            // The node stops. The next start continues.
        } catch (IOException | UncheckedIOException failed) {
            LOG.error("archived updates can't be repeated: {}", failed.getMessage(), failed);
        }
    }

    /// Each attempt continues as the next start would.
    private void reissueDespiteFullHeap(ReplicaId of) throws IOException, InterruptedException {
        while (true) {
            try {
                reissueArchived(of);
                return;
            } catch (OutOfMemoryError _) {
                Thread.sleep(1_000);
            }
        }
    }

    private void reissueArchived(ReplicaId of) throws IOException, InterruptedException {
        var log = storage.logAside(of);
        if (log.isEmpty()) {
            return;
        }
        try (var notes = new SkippedChangesFile(storage.notesOn(of))) {
            var last = reissueLog(log.get(), of, notes);
            var words =
                    ("%d changes were replayed, %d are listed for you, and %d were pruned "
                                    + "before another replica had them")
                            .formatted(last.reissued(), last.putAside(), last.pruned());
            notes.finish(
                    "%s was forgotten. Of the updates that only it had, %s.".formatted(of, words));
            show(last.atEnd());
            LOG.info(
                    "recovered updates that only {} had: {}; details in {}",
                    of,
                    words,
                    storage.notesOn(of).path(SkippedChangesFile.FILE));
        }
    }

    /// Reissues the updates of one archived log. Begins again if the node starts over meanwhile.
    private ReissueProgress reissueLog(Disk log, ReplicaId of, SkippedChangesFile notes)
            throws IOException, InterruptedException {
        while (true) {
            try {
                var last = new ReissueProgress(of, 0, 0, 0, false);
                for (var origin : origins(of)) {
                    last = reissueOrigin(log, origin, notes, last);
                }
                return last;
            } catch (StartedOver startedOver) {
                LOG.info("{}: the updates of {} are checked again", startedOver.getMessage(), of);
            }
        }
    }

    private ReissueProgress reissueOrigin(
            Disk log, ReplicaId origin, SkippedChangesFile notes, ReissueProgress before)
            throws IOException, InterruptedException {
        var by = storage.replica();
        var retired = awaitCut(origin);
        var divergence =
                storage.setAside().contains(origin)
                        ? Divergence.read(storage.notesOn(origin), origin, next(origin))
                        : Optional.<Divergence>empty();
        var common =
                divergence.isEmpty()
                        ? new CommonPast.Bounds(retired, retired)
                        : commonPast(log, divergence.get());
        var cut = common.certain();
        var reading = new Reading(by, common, divergence.map(it -> it.after(cut)), notes, before);
        // From the beginning: a transaction builds on the one before it.
        var from = OperationLog.salvage(log, origin, 1, reading::next);
        if (from <= cut + 1) {
            return reading.last;
        }
        new PrunedUpdates(notes, new Dot(origin, cut + 1))
                .list(from - 1, storage.snapshotsAside(before.of()), replica.view());
        return reading.last.withPruned(from - 1 - cut);
    }

    /// Proves from the data which events of a copy the cluster has.
    private CommonPast.Bounds commonPast(Disk log, Divergence divergence) throws IOException {
        var of = divergence.of();
        var past = new CommonPast(of);
        var _ =
                OperationLog.salvage(
                        log, of, 1, frame -> past.add(value(FrameCodec.readAlone(frame), frame)));
        var view = replica.view();
        return past.bounds(
                divergence.common(),
                RunHistory.read(view.read(RunHistory.key(of)).value()),
                view.membership());
    }

    private static Tagged<Transaction> value(Decoded<Tagged<Transaction>> decoded, Frame frame) {
        if (decoded instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
            return tagged;
        }
        throw new UncheckedIOException(
                new IOException("an archived log has %s: %s".formatted(frame.first(), decoded)));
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

    /// The replica that reissued updates was forgotten, too. Some of them may be beyond its cut, so
    /// its successor begins again.
    private static final class StartedOver extends RuntimeException {

        StartedOver(ReplicaId by) {
            super(by + " was forgotten as well");
        }
    }

    /// Reads an archived log.
    private final class Reading {

        private final ReplicaId by;
        private final CommonPast.Bounds common;
        private final Optional<Divergence> divergence;
        private final SkippedChangesFile notes;
        private final Parts.Collector collector = new Parts.Collector();
        private Head head = Head.START;
        private ReissueProgress last;

        /// @param by the replica that reissues its updates
        Reading(
                ReplicaId by,
                CommonPast.Bounds common,
                Optional<Divergence> divergence,
                SkippedChangesFile notes,
                ReissueProgress before) {
            this.by = by;
            this.common = common;
            this.divergence = divergence;
            this.notes = notes;
            last = before;
        }

        void next(Frame frame) {
            frameBytes = frame.bytes().length();
            var whole = collector.next(decode(frame));
            if (frame.first().counter() > common.certain()
                    && whole.payload() instanceof Transaction.Assembled(var parts)
                    && parts > 0) {
                skipIncomplete(frame);
            }
            if (frame.first().counter() > common.certain()) {
                Sections.split(whole).forEach(this::next);
            }
        }

        private void next(Tagged<Transaction> section) {
            var update =
                    section.with(
                            section.payload()
                                    .only(effect -> !Upgrade.isAnnouncement(effect.key())));
            var changes = update.payload().effects().size();
            if (changes == 0) {
                return;
            }
            try {
                var named = divergence.map(point -> point.renamed(update)).orElse(update);
                var reissued = 0;
                if (update.first().counter() > common.possible()) {
                    reissued = reissue(by, named, notes);
                } else if (!notes.have(
                        named.first().plus(named.payload().effects().getFirst().offset()))) {
                    var why = new TreeMap<Integer, String>();
                    IntStream.range(0, changes).forEach(place -> why.put(place, UNDECIDED));
                    notes.putAside(named, why);
                }
                last = last.with(reissued, changes - reissued);
                show(last);
            } catch (InterruptedException stopped) {
                throw new UncheckedIOException(new InterruptedIOException(stopped.getMessage()));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        private void skipIncomplete(Frame frame) {
            try {
                notes.incomplete(frame.first());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            last = last.with(0, frame.dots());
            show(last);
        }

        /// Decodes a frame. If the frame before it was pruned, the transaction has neither clocks
        /// nor a time.
        private Tagged<Transaction> decode(Frame frame) {
            var decoded =
                    frame.first().counter() == head.counter() + 1
                            ? FrameCodec.read(frame, head)
                            : FrameCodec.readAlone(frame);
            var tagged = value(decoded, frame);
            head = tagged.time().packed() > 0 ? Head.of(tagged) : head;
            return tagged;
        }
    }

    /// Reissues the changes of an update for which that is possible, and writes the others into the
    /// file.
    ///
    /// @return how many changes were reissued
    private int reissue(ReplicaId by, Tagged<Transaction> update, SkippedChangesFile notes)
            throws IOException, InterruptedException {
        var open =
                update.payload().only(effect -> !notes.have(update.first().plus(effect.offset())));
        var rest = update.with(open);
        while (!rest.payload().effects().isEmpty()
                && ask(by, rest) instanceof Response.NotReissued refusal) {
            notes.putAside(rest, refusal.why());
            rest = refusal.rest(rest);
        }
        return rest.payload().effects().size();
    }

    /// Repeats the request until the update is reissued, or refused in part.
    ///
    /// A node that starts over reissues nothing before it is a member, so requests from before it
    /// became another replica are not carried out by that one.
    private Response ask(ReplicaId by, Tagged<Transaction> update) throws InterruptedException {
        while (true) {
            if (!storage.replica().equals(by)) {
                throw new StartedOver(by);
            }
            if (frameBytes >= MemoryGuard.LARGE
                    && !memory.announce(frameBytes, System.nanoTime())) {
                awaitMemory(update);
                continue;
            }
            if (memory.isPaused()) {
                Thread.sleep(LOOK_AGAIN);
                continue;
            }
            var answer = new CompletableFuture<Response>();
            replica.ask(
                    answer::complete,
                    id -> new Input.Reissue(id, update, since(update.last().replica())));
            try {
                switch (answer.get()) {
                    case Response.Updated done -> {
                        return done;
                    }
                    case Response.NotReissued refused -> {
                        return refused;
                    }
                    case Response.OutOfMemory _ -> awaitMemory(update);
                    case Response.Stopped _ -> throw new InterruptedException();
                    default -> Thread.sleep(LOOK_AGAIN); // not now: it is loading, busy or full
                }
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }

    private void awaitMemory(Tagged<Transaction> update) throws InterruptedException {
        if (System.nanoTime() - nextWarning >= 0) {
            nextWarning = System.nanoTime() + WARN_EVERY.toNanos();
            LOG.warn(
                    "the updates that only {} had wait for memory; remove data, or raise memory.max or memory.total",
                    update.first().replica());
        }
        Thread.sleep(RETRY_WHEN_FULL);
    }
}
