package io.minidote.reissue;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Invariant;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.ArchivedRuns;
import io.minidote.membership.CommonPast;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.Response;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.View;
import io.minidote.storage.ArchivedLog;
import io.minidote.storage.Archives;
import io.minidote.storage.DiskFull;
import io.minidote.storage.OperationLog;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.UnsentUpdate;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reissues the updates of a forgotten replica that no other replica has.
///
/// A forgotten node continues as a new replica, and archives the data of the old one. When the
/// forgetting is complete and the new replica is a member, this machine reads the old log and has
/// the updates after the cut reissued, in batches. Those that can't be reissued are listed in a
/// file beside the old data ([SkippedChangesFile]). After a crash the work begins again: the
/// cluster's data shows what was reissued, and the file what was not.
///
/// A node that is forgotten again reissues the updates of all archived logs, the oldest first:
/// updates that had reached its previous side in time may be missing on the side it has joined now.
///
/// Its driver carries out one [Step] after the other, on one thread. Any thread may call [#begin],
/// [#isFinished], [#obstacle] and [#progress].
///
/// Listings and notes are on disk before anything more is reissued. The newest archive is marked as
/// finished last, so a crash needs no other mark. The log is synced before that mark, with any
/// `log.sync`.
public final class Return implements ArchivedWrites.Reissuer, Closeable {

    /// The file beside an archive that lists the updates that were not reissued.
    public static final String NOTES = SkippedChangesFile.FILE;

    private static final String NO_ROOM = "room on the disk";

    /// The driver's next task.
    public sealed interface Step {

        /// Sends the request to the replica, and its response to [Return#answered]. A driver
        /// without memory for it may ask for the step again instead.
        ///
        /// @param longestFrame the bytes of the largest update
        record Reissue(
                List<UnsentUpdate> updates,
                ReissuedDots dots,
                ArchivedKeys keys,
                ArchivedRuns runs,
                int longestFrame)
                implements Step {

            public Input.Request request(CallId id) {
                return new Input.Reissue(id, updates, dots, keys, runs);
            }
        }

        /// Sends the request to the replica, and pauses. The members may not know the earlier
        /// replica, so its successor begins the removal.
        record Forget(ReplicaId earlier) implements Step {

            public Input.Request request(CallId id) {
                return new Input.Forget(id, earlier.toString(), false, false);
            }
        }

        /// Pauses because of the [obstacle][Return#obstacle].
        ///
        /// @param isLong whether an operator may have to act
        record Wait(boolean isLong) implements Step {}

        /// Nothing: each update of one archive is reissued or listed.
        record Finished(ReissueProgress progress) implements Step {}

        /// Nothing until the next [Return#begin].
        record Idle() implements Step {}
    }

    /// Learns the entries of the notes. They are on disk when [#next] returns, unless the disk is
    /// full. An entry may be told again.
    public interface Listener {

        Listener NONE = new Listener() {};

        /// The transaction with these counters is listed instead of reissued.
        default void listed(ReplicaId origin, long first, long last) {}

        /// The updates with these counters were pruned, and no replica has them.
        default void pruned(ReplicaId origin, long first, long last) {}

        /// The change is reissued with a note.
        default void noted(Dot change) {}
    }

    /// One attempt at one archive.
    private static final class Attempt implements Closeable {

        /// The replica that reissues. Its reissues may be cut off with it, so the attempt ends when
        /// the node becomes another one.
        final ReplicaId by;

        final ArchivedLog log;
        final ArchiveNotes notes;

        /// The origins that are not finished, the oldest first.
        final Deque<ReplicaId> origins;

        /// The work on the first of them; null until its cut is known.
        @Nullable OriginReissue origin;

        /// Its archived runs; null until they are needed.
        @Nullable CommonPast runs;

        Attempt(ReplicaId by, ArchivedLog log, List<ReplicaId> origins, ArchiveNotes notes) {
            this.by = by;
            this.log = log;
            this.origins = new ArrayDeque<>(origins);
            this.notes = notes;
        }

        CommonPast runs() {
            if (runs == null) {
                var read = new CommonPast(origins.getFirst());
                try {
                    var _ = log.read(origins.getFirst(), read::add);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
                runs = read;
            }
            return runs;
        }

        @Override
        public void close() throws IOException {
            try (notes) {
                if (origin != null) {
                    origin.close();
                }
            }
        }
    }

    private final Archives archives;
    private final Lineage lineage;
    private final int batchUpdates;
    private final Listener listener;

    /// One entry for each archive since the latest [#begin], the oldest first. No finished entry
    /// follows an unfinished one. So the mark of the newest archive stands for all.
    private volatile List<ReissueProgress> progress = List.of();

    /// Present from a step that had to wait until the next progress.
    private volatile Optional<String> obstacle = Optional.empty();

    /// The attempt at the first unfinished archive. It has no state that its files and the
    /// cluster's data lack, so it may be dropped at any time.
    private @Nullable Attempt attempt;

    /// The response to the latest request of that attempt, until the next step takes it.
    private @Nullable Response response;

    /// The changes that were not passed at that request.
    private long changesLeft;

    /// Begins with the archived data, unless the newest archive is marked as finished.
    ///
    /// @param batchUpdates the most updates in a request
    public Return(Archives archives, int batchUpdates, Listener listener) throws IOException {
        this.archives = archives;
        this.batchUpdates = batchUpdates;
        this.listener = listener;
        lineage = new Lineage(archives);
        var archived = archives.setAside();
        if (!archived.isEmpty()
                && !archives.notesOn(archived.getLast()).list().contains(SkippedChangesFile.FILE)) {
            begin();
        }
    }

    @Override
    public synchronized void begin() {
        progress = archives.setAside().stream().map(ReissueProgress::atStart).toList();
    }

    @Override
    public boolean isFinished() {
        return unfinished().isEmpty();
    }

    @Override
    public Optional<String> obstacle() {
        return obstacle;
    }

    /// The step instead of a request for which the process has no memory.
    public Step.Wait lackOfMemory(boolean isLong) {
        return waitFor(
                "memory; remove data at another node, or raise memory.max or memory.total", isLong);
    }

    private Step.Wait waitFor(String missing, boolean isLong) {
        obstacle = Optional.of(missing);
        return new Step.Wait(isLong);
    }

    /// The progress with each archive.
    public List<ReissueProgress> progress() {
        return progress;
    }

    /// The progress with the archive whose turn it is.
    public Optional<ReissueProgress> unfinished() {
        return progress.stream().filter(each -> !each.finished()).findFirst();
    }

    /// The changes of the present origin that are neither reissued nor listed.
    public long changesLeft() {
        return changesLeft;
    }

    /// The work of a replica that has ended meanwhile does not count.
    private synchronized void show(ReplicaId by, ReissueProgress news) {
        if (by.equals(archives.replica())) {
            progress = progress.stream().map(it -> it.of().equals(news.of()) ? news : it).toList();
        }
    }

    /// Takes the response to a [Step.Reissue]. A request that is lost with its replica has the
    /// response [Response.Stopped].
    public void answered(Response answer) {
        Invariant.check(
                attempt != null && attempt.origin != null && response == null,
                "no request of the reissue waits for %s",
                answer);
        response = answer;
    }

    /// Works until the driver has something to do. After an exception, the next call continues as a
    /// new start would.
    ///
    /// @param view the published view of the present replica
    /// @param log its log
    public Step next(View view, OperationLog log) throws IOException {
        try {
            var step = advance(view, log);
            if (attempt != null) {
                // After a crash, the cluster's data can't tell a listed update from a reissued one.
                attempt.notes.sync();
                show(attempt.by, attempt.notes.progress());
            }
            return step;
        } catch (UncheckedIOException failed) {
            return failed(requireNonNull(failed.getCause()));
        } catch (IOException failed) {
            return failed(failed);
        }
    }

    private Step failed(IOException failure) throws IOException {
        if (failure instanceof DiskFull) {
            close();
            return waitFor(NO_ROOM, true);
        }
        abandon(failure);
        throw failure;
    }

    /// Drops the present attempt, and names its failure as the obstacle.
    public void abandon(Exception failure) throws IOException {
        obstacle =
                Optional.of(
                        "a readable archive (%s); repair it, or give them up by moving aside/ out of the data directory"
                                .formatted(failure.getMessage()));
        close();
    }

    private Step advance(View view, OperationLog log) throws IOException {
        var by = archives.replica();
        var of = unfinished().map(ReissueProgress::of);
        if (attempt != null
                && !(attempt.by.equals(by)
                        && of.equals(Optional.of(attempt.notes.progress().of())))) {
            close();
        }
        if (of.isEmpty()) {
            return new Step.Idle();
        }
        var archived = lineage.log(of.get());
        if (archived.isEmpty()) { // an operator has given its updates up
            close();
            drop(of.get());
            return advance(view, log);
        }
        if (attempt == null) {
            var notes = new ArchiveNotes(archives, of.get(), listener);
            attempt = new Attempt(by, archived.get(), lineage.origins(of.get()), notes);
        }
        return advance(attempt, view, log);
    }

    private synchronized void drop(ReplicaId of) {
        progress = progress.stream().filter(it -> !it.of().equals(of)).toList();
    }

    private Step advance(Attempt present, View view, OperationLog log) throws IOException {
        if (present.origin != null && response != null) {
            var answer = response;
            response = null;
            if (!(answer instanceof Response.Updated(_, ReissueResult result))) {
                return refused(present.origin, answer);
            }
            present.origin.take(result);
            obstacle = Optional.empty();
        }
        for (; !present.origins.isEmpty(); present.origins.remove()) {
            if (present.origin == null) {
                var origin = present.origins.getFirst();
                var membership = view.membership();
                if (!membership.remains(present.by)) {
                    return waitFor("the end of the join", false);
                }
                if (membership.retired().containsKey(origin)) {
                    lineage.findFork(origin, present.log, view);
                }
                var common =
                        membership.isForgotten(origin)
                                ? lineage.common(origin, present::runs, view)
                                : Optional.<CommonPast.Bounds>empty();
                if (common.isEmpty()) {
                    var wait =
                            waitFor(
                                    "the removal of %s; start or forget the absent members"
                                            .formatted(origin),
                                    false);
                    return membership.isForgotten(origin) ? wait : new Step.Forget(origin);
                }
                obstacle = Optional.empty();
                var dots = lineage.reissuedDots(view, log);
                present.origin =
                        new OriginReissue(
                                origin,
                                common.get(),
                                present.log,
                                lineage,
                                present.notes,
                                dots,
                                view);
            }
            var request = present.origin.request(batchUpdates);
            if (request.isPresent()) {
                changesLeft = present.origin.changesLeft();
                return request.get();
            }
            present.origin.finish(view);
            present.origin.close();
            present.origin = null;
            present.runs = null;
        }
        if (log.synced() < log.persisted()) {
            log.sync(); // with a weak log.sync, the mark could outlast the reissues
        }
        present.notes.finish();
        obstacle = Optional.empty();
        show(present.by, present.notes.progress());
        close();
        return new Step.Finished(present.notes.progress());
    }

    /// A reload may have dropped a step that the keys and dots have followed. Then they are read
    /// again.
    private Step refused(OriginReissue origin, Response answer) throws IOException {
        if (answer instanceof Response.Stopped || origin.changesLeft() != changesLeft) {
            close();
        }
        return switch (answer) {
            case Response.OutOfMemory _ -> lackOfMemory(true);
            case Response.NoRoom _ -> waitFor(NO_ROOM, false);
            case Response.Loading(var why) -> waitFor("the node (" + why + ")", false);
            default -> waitFor("the node, which is busy", false);
        };
    }

    /// Drops the present attempt, and closes its files. The next step begins another one.
    @Override
    public void close() throws IOException {
        var ended = attempt;
        attempt = null;
        response = null;
        if (ended != null) {
            ended.close();
        }
    }
}
