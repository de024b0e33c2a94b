package io.minidote.membership;

import static java.util.Objects.requireNonNull;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.RunHistory.Run;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;

/// Finds the events that the cluster has in common with a replica that has taken itself for a copy.
///
/// The successor must not reissue those, even if the identity check was wrong. So it needs a proof
/// that the cluster lacks an event. Either the event follows the last one that the cluster has or
/// has reissued, or it follows the announcement of a run that the cluster does not have.
///
/// The archived log has the announcements of all its runs, and the cluster's data has the latest
/// [RunHistory]. If they share no run, and that history has dropped earlier ones, nothing can be
/// proved about the events before it.
///
/// The point of the fork is on disk before the data is archived. If the cluster has the original's
/// event behind that point, it refuses those of the copy for good. Their reissue then waits for no
/// removal, unless one depends on an event that has not arrived.
public final class CommonPast {

    /// @param certain the cluster has the archived events up to this counter
    /// @param possible it lacks those after this counter
    public record Bounds(long certain, long possible) {}

    private final ReplicaId replica;

    /// The runs that the archived log knows, the oldest first.
    private final SequencedSet<Run> runs = new LinkedHashSet<>();

    /// Whether the archived log begins with the first event.
    private boolean isWhole;

    /// Its last event.
    private long last;

    public CommonPast(ReplicaId replica) {
        this.replica = replica;
    }

    /// Takes the replica's next transaction from its archived log.
    public void add(Tagged<Transaction> archived) {
        isWhole |= archived.first().counter() == 1;
        last = archived.last().counter();
        RunHistory.announcedBy(archived).ifPresent(announced -> runs.addAll(announced.runs()));
    }

    /// Takes the runs of an archived snapshot, for events that the log no longer has.
    ///
    /// @param events the number of the replica's events in that snapshot
    public void addPruned(RunHistory saved, long events) {
        var all = saved.and(new RunHistory(new ArrayList<>(runs)));
        runs.clear();
        runs.addAll(all.runs());
        isWhole |= saved.runs().size() < RunHistory.MOST;
        last = Math.max(last, events);
    }

    /// The number of events that are common for certain, if the runs prove that the cluster has
    /// other events than the archive under some dots.
    public OptionalLong fork(RunHistory theirs, Membership membership) {
        var cut = requireNonNull(membership.retired().get(replica)).at();
        var bounds = bounds(0, theirs, membership);
        return bounds.possible() < Math.min(cut, last)
                ? OptionalLong.of(bounds.certain())
                : OptionalLong.empty();
    }

    /// @param claimed the number of common events according to the identity check
    /// @param theirs the replica's runs in the data of the cluster
    /// @param membership in which the replica is retired
    public Bounds bounds(long claimed, RunHistory theirs, Membership membership) {
        var cut = requireNonNull(membership.retired().get(replica)).at();
        var most = Math.max(cut, membership.reissued().getOrDefault(replica, 0L));
        var proven = proven(theirs);
        long certain;
        long possible;
        if (proven.isPresent()) {
            certain = proven.getAsLong();
            possible = certain;
        } else {
            certain = claimed;
            possible = firstRunFrom(areAll(theirs) ? 0 : theirs.runs().getFirst().from());
        }
        return new Bounds(
                Math.min(cut, Math.max(claimed, certain)),
                Math.max(claimed, possible < cut ? possible : most));
    }

    /// The bounds before the replica is retired; empty unless the cluster has another event under
    /// the first dot behind them. It then refuses the later events of the archive from any member,
    /// so no cut changes these bounds.
    ///
    /// @param known the number of the replica's events that the cluster has so far
    public Optional<Bounds> boundsBeforeCut(long claimed, RunHistory theirs, long known) {
        var common = proven(theirs).orElse(Long.MAX_VALUE);
        return claimed <= common && common < known
                ? Optional.of(new Bounds(common, common))
                : Optional.empty();
    }

    /// The number of common events, if both sides have enough runs to tell it.
    private OptionalLong proven(RunHistory theirs) {
        return theirs.runs().stream().anyMatch(runs::contains) || areAll(theirs) && isWhole
                ? OptionalLong.of(new RunHistory(new ArrayList<>(runs)).common(theirs))
                : OptionalLong.empty();
    }

    private static boolean areAll(RunHistory theirs) {
        return theirs.runs().size() < RunHistory.MOST;
    }

    /// The number of events before the first archived run that begins after `events` or later.
    private long firstRunFrom(long events) {
        return runs.stream()
                .mapToLong(Run::from)
                .filter(from -> from >= events)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
