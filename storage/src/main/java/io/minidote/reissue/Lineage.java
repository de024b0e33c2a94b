package io.minidote.reissue;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.CommonPast;
import io.minidote.membership.RunHistory;
import io.minidote.state.View;
import io.minidote.storage.ArchivedLog;
import io.minidote.storage.Archives;
import io.minidote.storage.OperationLog;
import io.minidote.transaction.Divergence;
import io.minidote.transaction.ReissuedDots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Tells which replicas of a node have their updates in which archive, and what they have reissued.
final class Lineage {

    private final Archives archives;

    Lineage(Archives archives) {
        this.archives = archives;
    }

    /// The archived log of `of`; empty if an operator has deleted it.
    Optional<ArchivedLog> log(ReplicaId of) {
        // A folder without snapshots stands for theirs if an operator has deleted it.
        return archives.logAside(of)
                .map(log -> new ArchivedLog(log, archives.snapshotsAside(of).orElse(log)));
    }

    /// The replicas whose updates are in the archive of `of`: itself, and earlier replicas that
    /// continued as a new one on the same data. The oldest is first.
    List<ReplicaId> origins(ReplicaId of) {
        var archived = archives.setAside();
        var origins = new ArrayList<ReplicaId>();
        for (var each : archives.earlier()) {
            origins.add(each);
            if (each.equals(of)) {
                break;
            }
            if (archived.contains(each)) {
                origins.clear();
            }
        }
        return origins;
    }

    /// The replicas whose updates are in any archive.
    List<ReplicaId> allOrigins() {
        return archives.setAside().stream().flatMap(each -> origins(each).stream()).toList();
    }

    /// The earlier replicas of this node after `of`: each of them may have reissued its updates.
    List<ReplicaId> since(ReplicaId of) {
        var earlier = archives.earlier();
        return List.copyOf(earlier.subList(earlier.indexOf(of) + 1, earlier.size()));
    }

    /// The replica whose archive has the updates of `origin`.
    private Optional<ReplicaId> archiveOf(ReplicaId origin) {
        return archives.setAside().stream().filter(it -> origins(it).contains(origin)).findFirst();
    }

    /// The point of the fork, if `origin` has written as a copy.
    Optional<Divergence> divergence(ReplicaId origin) throws IOException {
        var archive = archiveOf(origin).orElse(null);
        if (archive == null) {
            return Optional.empty();
        }
        var since = since(origin);
        var next = since.isEmpty() ? archives.replica() : since.getFirst();
        return DivergenceFile.read(
                archives.notesOn(archive), DivergenceFile.name(origin, archive), origin, next);
    }

    /// The forks of the replicas on whose data `origin` has continued.
    List<Divergence> inherited(ReplicaId origin) throws IOException {
        var forks = new ArrayList<Divergence>();
        for (var each : origins(origin)) {
            if (!each.equals(origin)) {
                divergence(each).ifPresent(forks::add);
            }
        }
        return forks;
    }

    /// Present if the updates of `origin` are those of a cluster that a restore has replaced.
    Optional<LostCluster> lostCluster(ReplicaId origin) throws IOException {
        var archive = archiveOf(origin);
        return archive.isEmpty()
                ? Optional.empty()
                : LostCluster.read(archives.notesOn(archive.get()));
    }

    /// The events of `origin` that the cluster has, as soon as that is certain: when the origin is
    /// retired, or when it was a copy and the cluster has the events of its original instead.
    ///
    /// @param runs reads those of the archive; it is called only for a copy
    Optional<CommonPast.Bounds> common(ReplicaId origin, Supplier<CommonPast> runs, View view)
            throws IOException {
        var fork = divergence(origin);
        var retirement = view.membership().retired().get(origin);
        if (fork.isEmpty()) {
            var saved = lostCluster(origin).map(lost -> lost.saved().get(origin)).orElse(0L);
            return Optional.ofNullable(retirement)
                    .map(it -> Math.max(it.at(), saved))
                    .map(has -> new CommonPast.Bounds(has, has));
        }
        var claimed = fork.get().common();
        var theirs = RunHistory.stored(origin, view::read);
        if (retirement != null) {
            return Optional.of(runs.get().bounds(claimed, theirs, view.membership()));
        }
        // Members below that level accept the events of a copy from a member that was away.
        return Capability.CHAINED_BATCHES.isIn(view.level())
                ? runs.get().boundsBeforeCut(claimed, theirs, view.clock().get(origin))
                : Optional.empty();
    }

    /// Notes a fork that the replica had not noticed, because it was forgotten, rebuilt or renewed
    /// first. Otherwise its updates up to the cut would count as present.
    ///
    /// @param view has the origin as retired
    void findFork(ReplicaId origin, ArchivedLog log, View view) throws IOException {
        var archive = archiveOf(origin).orElse(null);
        if (archive == null || divergence(origin).isPresent()) {
            return;
        }
        var past = new CommonPast(origin);
        if (log.read(origin, past::add) > 1) {
            var key = RunHistory.key(origin);
            var _ =
                    log.readOldestSnapshot(clock ->
                            object -> {
                                if (object.key().equals(key)
                                        && object.state() instanceof LastWriterWinsRegister runs) {
                                    past.addPruned(
                                            RunHistory.read(runs.value()), clock.get(origin));
                                }
                            });
        }
        var theirs = RunHistory.stored(origin, view::read);
        var fork = past.fork(theirs, view.membership());
        if (fork.isPresent()) {
            var notes = archives.notesOn(archive);
            DivergenceFile.write(notes, DivergenceFile.name(origin, archive), fork.getAsLong());
            notes.sync();
        }
    }

    /// Reads the reissues so far from the logs of all successors.
    ///
    /// @param present the log of the present replica
    ReissuedDots reissuedDots(View view, OperationLog present) throws IOException {
        var dots = new ReissuedDots();
        var inUse = new ArrayList<>(archives.earlier());
        inUse.add(archives.replica());
        var archived = archives.setAside();
        for (var each : archived) {
            for (var origin : origins(each)) {
                divergence(origin).ifPresent(point -> dots.copied(point.of(), point.copy()));
            }
            var log = log(each);
            if (log.isPresent() && !each.equals(archived.getFirst())) {
                for (var successor : origins(each)) {
                    log.get().addReissues(successor, dots);
                }
            }
            inUse.subList(0, inUse.indexOf(each) + 1).clear();
        }
        var name = archives.replica().name();
        if (view.membership().reissued().keySet().stream().anyMatch(of -> of.name().equals(name))) {
            for (var successor : inUse) {
                ArchivedLog.addReissues(present, successor, dots);
            }
        }
        return dots;
    }
}
