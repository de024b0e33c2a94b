package io.minidote.sim.checker;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A node name used again on a fresh disk is a new replica; the old one's updates stay, and its
/// entry leaves the clocks once that is safe.
///
/// Looked at: every start, every own transaction, the leftovers of departed members, and in the end
/// the dots of lost disks, as many as other disks had when it happened, all updates of forgotten
/// replicas, and the membership: all nodes that are there, and no other.
final class P10Identity extends Checker {

    private final Set<ReplicaId> started = new HashSet<>();

    /// How many of its own dots each replica has shown.
    private final Map<ReplicaId, Long> shown = new HashMap<>();

    /// Replicas whose disk is gone, with how many of their dots were elsewhere.
    private final Map<ReplicaId, Long> lost = new HashMap<>();

    /// Those of them that run on an earlier copy of their disk.
    private final Set<ReplicaId> rolledBack = new HashSet<>();

    /// How many own dots these had issued before. They may issue further ones while they are cut
    /// off.
    private final Map<ReplicaId, Long> issuedBefore = new HashMap<>();

    /// How many own dots the log of each replica had.
    private final Map<ReplicaId, Long> issued = new HashMap<>();

    /// Replicas whose disk was set aside.
    private final Set<ReplicaId> forgotten = new TreeSet<>();

    /// The last counter of each listed range of a replica, by its first.
    private final Map<ReplicaId, TreeMap<Long, Long>> listed = new HashMap<>();

    /// The transactions that reissue an update of an earlier replica, by their first dot.
    private final Map<Dot, Reissuing> reissuing = new HashMap<>();

    private record Reissuing(long last, Transaction.Reissued transaction) {}

    /// The last dots of the transactions that reissued updates of each replica, by the last counter
    /// of the update.
    private final Map<ReplicaId, TreeMap<Long, Set<Dot>>> reissued = new HashMap<>();

    private final Map<ReplicaId, VectorClock> clocks = new HashMap<>(); // never iterated

    /// A member may confirm a leave, and lose its disk before the leave ends.
    private VectorClock onLostDisks = VectorClock.EMPTY;

    P10Identity() {
        super("P10 identity");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, var before, var recovered, var fresh) -> {
                if (!fresh && !at.equals(before) && lost.containsKey(before)) {
                    // A weak sync has lost the end of its log, so no successor can repeat that.
                    issued.computeIfPresent(
                            before, (_, last) -> Math.min(last, recovered.get(before)));
                }
                if (fresh || !at.equals(before)) {
                    check(
                            !started.contains(at),
                            "%s is an identity that was used before on another disk",
                            at);
                }
                check(
                        !lost.containsKey(at) || rolledBack.contains(at),
                        "%s runs again, and its disk was lost",
                        at);
                started.add(at);
            }
            case Event.Appended(var at, var tagged) -> {
                var origin = tagged.first().replica();
                check(
                        started.contains(origin),
                        "%s logged %s of a replica that never ran",
                        at,
                        tagged.first());
                require(
                        !origin.equals(at)
                                || !rolledBack.contains(at)
                                || tagged.first().counter() > issuedBefore.getOrDefault(at, 0L),
                        "%s runs on an earlier copy of its disk, and has issued %s again",
                        at,
                        tagged.first());
                if (tagged.payload() instanceof Transaction.Reissued transaction) {
                    reissuing.put(
                            tagged.first(), new Reissuing(tagged.last().counter(), transaction));
                    reissued.computeIfAbsent(transaction.of(), _ -> new TreeMap<>())
                            .computeIfAbsent(transaction.upTo(), _ -> new HashSet<>())
                            .add(tagged.last());
                }
            }
            case Event.Published(var at, var view) -> {
                shown.put(at, view.clock().get(at));
                clocks.put(at, view.clock());
            }
            case Event.Left(var at, var elsewhere) ->
                    check(
                            elsewhere.join(onLostDisks).get(at) >= shown.getOrDefault(at, 0L),
                            "%s has left with %d updates, and the others have %d of them",
                            at,
                            shown.getOrDefault(at, 0L),
                            elsewhere.get(at));
            case Event.Lost(var at, var elsewhere) -> {
                onLostDisks =
                        onLostDisks.join(clocks.getOrDefault(at, VectorClock.EMPTY).cutTo(at, 0));
                lost.put(at, Long.MAX_VALUE);
                forgotten.remove(at);
                excuse(elsewhere);
            }
            case Event.RolledBack(var at) -> {
                rolledBack.add(at);
                issuedBefore.put(at, issued.getOrDefault(at, 0L));
            }
            case Event.Forked(var at) ->
                    require(rolledBack.contains(at), "%s takes its own disk for a copy", at);
            case Event.SetAside(var at, var elsewhere) -> {
                if (!rolledBack.contains(at)) {
                    forgotten.add(at);
                }
                excuse(elsewhere);
            }
            case Event.PutAside(_, var of, var from, var to) -> {
                listed(of).merge(from, to, Math::max);
                if (!rolledBack.contains(of)) {
                    forgotten.add(of);
                }
            }
            case Event.Persisted(var at, var frame) -> {
                if (frame.first().replica().equals(at)) {
                    issued.put(at, frame.last());
                }
            }
            case Event.Ended ended -> ended(ended);
            default -> {}
        }
    }

    private void excuse(VectorClock elsewhere) {
        lost.replaceAll((gone, kept) -> Math.min(kept, elsewhere.get(gone)));
    }

    private void ended(Event.Ended ended) {
        var there = new TreeSet<ReplicaId>();
        ended.outcomes().forEach(outcome -> there.add(outcome.at()));
        for (var outcome : ended.outcomes()) {
            var view = outcome.view();
            lost.forEach((gone, kept) ->
                    check(
                            has(view, gone) >= kept,
                            "%s has %d updates of %s, whose disk was lost when others had %d",
                            outcome.at(),
                            has(view, gone),
                            gone,
                            kept));
            forgotten.forEach(gone ->
                    check(
                            kept(gone, view) >= issued.getOrDefault(gone, 0L),
                            "%s was forgotten with %d updates; %s has %d of them, %d were done again, and %s were listed",
                            gone,
                            issued.getOrDefault(gone, 0L),
                            outcome.at(),
                            has(view, gone),
                            reissued(view, gone),
                            listed(gone)));
            check(
                    view.membership().members().equals(there),
                    "long after the faults stopped %s takes %s for members, but there are %s",
                    outcome.at(),
                    view.membership().members(),
                    there);
        }
    }

    /// Up to where nothing is missing of what a replica did: it is in the view, reissued, or
    /// listed. A listed range says nothing about the updates before it.
    private long kept(ReplicaId replica, View view) {
        var upTo = Math.max(has(view, replica), reissued(view, replica));
        for (var before = -1L; before < upTo; ) {
            before = upTo;
            for (var last : listed(replica).headMap(upTo + 1, true).values()) {
                upTo = Math.max(upTo, last);
            }
            upTo = orDoneBySomebodyElse(replica, orDoneOnceMore(replica, upTo, view), view);
        }
        return upTo;
    }

    private NavigableMap<Long, Long> listed(ReplicaId replica) {
        return listed.computeIfAbsent(replica, _ -> new TreeMap<>());
    }

    /// Up to where nothing is missing of a replica that was kept up to `kept`: its successor may
    /// have reissued more of it and been forgotten in turn, so that this was reissued once more.
    private long orDoneOnceMore(ReplicaId gone, long kept, View view) {
        var upTo = kept;
        for (var done :
                reissued.getOrDefault(gone, new TreeMap<>()).tailMap(kept, false).entrySet()) {
            if (done.getValue().stream().anyMatch(by -> kept(by.replica(), view) >= by.counter())) {
                upTo = done.getKey();
            }
        }
        return upTo;
    }

    /// Up to where nothing is missing of a replica that was kept up to `kept`: updates that it had
    /// only reissued, its own successor may have reissued first, or may have found in the data,
    /// where they had arrived in time from their first author.
    private long orDoneBySomebodyElse(ReplicaId gone, long kept, View view) {
        var upTo = kept;
        for (var next = reissuing.get(new Dot(gone, upTo + 1));
                next != null && isThere(next.transaction(), view);
                next = reissuing.get(new Dot(gone, upTo + 1))) {
            upTo = next.last();
        }
        return upTo;
    }

    private static boolean isThere(Transaction.Reissued transaction, View view) {
        return Math.max(has(view, transaction.of()), reissued(view, transaction.of()))
                >= transaction.upTo();
    }

    private static long reissued(View view, ReplicaId replica) {
        return view.membership().reissued().getOrDefault(replica, 0L);
    }

    private static long has(View view, ReplicaId replica) {
        var retirement = view.membership().retired().get(replica);
        return retirement == null ? view.clock().get(replica) : retirement.at();
    }
}
