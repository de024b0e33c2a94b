package io.minidote.sim.model;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// All transactions of a run, and those that a clock stands for.
///
/// A dot may have several versions: a crash or a rollback lets a replica issue it again. A replica
/// holds the version that it has logged last. If it has logged none, it has got one with the state
/// of a peer: the latest that has left its origin.
final class Commits {

    private record Name(String node, long last, HybridTime time) {}

    private static final class Version {
        final Commit commit;
        final Tagged<Transaction> logged;

        /// The sequence number of the latest append at each replica.
        final Map<ReplicaId, Long> appended = new HashMap<>(); // never iterated

        /// That of the latest append at another replica than its origin.
        long spread;

        Version(Commit commit, Tagged<Transaction> logged) {
            this.commit = commit;
            this.logged = logged;
        }

        /// Its origin can only get it back from a peer. Otherwise that issues another version.
        boolean isLoggedAgain(ReplicaId at, Tagged<Transaction> tagged) {
            return (spread > 0 || !at.equals(tagged.first().replica())) && logged.equals(tagged);
        }
    }

    private final List<Commit> all = new ArrayList<>();

    /// By their last dots.
    private final Map<Dot, List<Version>> versions = new HashMap<>(); // never iterated

    private final Map<Name, Commit> originals = new HashMap<>(); // never iterated

    private long appends;

    /// Notes that a replica logs a transaction.
    ///
    /// @return empty if some log has had it before
    Optional<Commit> add(ReplicaId at, Tagged<Transaction> tagged) {
        var known = versions.computeIfAbsent(tagged.last(), _ -> new ArrayList<>(1));
        var version =
                known.reversed().stream()
                        .filter(it -> it.isLoggedAgain(at, tagged))
                        .findFirst()
                        .orElse(null);
        var isNew = version == null;
        if (version == null) {
            var time =
                    tagged.payload() instanceof Transaction.Reissued reissued
                            ? reissued.time()
                            : tagged.time();
            var seen = covered(at, tagged.seen());
            var delivered = covered(at, tagged.after());
            version =
                    new Version(add(tagged.first(), tagged.last(), time, seen, delivered), tagged);
            known.add(version);
            link(version.commit, tagged.payload());
        }
        version.appended.put(at, ++appends);
        if (!at.equals(tagged.first().replica())) {
            version.spread = appends;
        }
        return isNew ? Optional.of(version.commit) : Optional.empty();
    }

    /// A reissue names the last counter and the time of its original. The updates of a copy get
    /// another id of the same node.
    private void link(Commit commit, Transaction transaction) {
        if (transaction instanceof Transaction.Reissued(var of, var upTo, var time, _, _)) {
            var original = originals.get(new Name(of.name(), upTo, time));
            if (original != null) {
                commit.original = original;
                original.issues.add(commit);
            }
        } else if (!transaction.effects().isEmpty()) {
            originals.put(
                    new Name(commit.last.replica().name(), commit.last.counter(), commit.time),
                    commit);
        }
    }

    /// A transaction that no clock ever covers.
    Commit imagined(Dot first, HybridTime time, BitSet seen) {
        return add(first, first, time, seen, seen);
    }

    private Commit add(Dot first, Dot last, HybridTime time, BitSet seen, BitSet delivered) {
        all.add(new Commit(all.size(), first, last, time, seen, delivered));
        return all.getLast();
    }

    /// Notes that these events are listed for an operator.
    void list(ReplicaId of, long from, long to) {
        for (var commit : all) {
            if (commit.last.replica().equals(of)
                    && from <= commit.first.counter()
                    && commit.last.counter() <= to) {
                commit.original.isListed = true;
            }
        }
    }

    Commit get(int number) {
        return all.get(number);
    }

    /// The numbers of the commits that a replica has with this clock.
    BitSet covered(ReplicaId holder, VectorClock clock) {
        var covered = new BitSet();
        clock.forEach((origin, counter) -> {
            var known = versions.getOrDefault(new Dot(origin, counter), List.of());
            if (known.isEmpty()) {
                throw new Mismatch(
                        "%s has the clock %s, but no transaction ends with %s",
                        holder, clock, new Dot(origin, counter));
            }
            covered.or(held(holder, known).commit.delivered);
        });
        return covered;
    }

    private static Version held(ReplicaId holder, List<Version> known) {
        return known.size() == 1
                ? known.getFirst()
                : Collections.max(
                        known,
                        Comparator.<Version>comparingLong(
                                        it -> it.appended.getOrDefault(holder, 0L))
                                .thenComparingLong(it -> it.spread)
                                .thenComparingInt(it -> it.commit.number));
    }
}
