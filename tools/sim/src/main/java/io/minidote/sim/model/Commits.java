package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// All transactions of a run, and those that a clock stands for.
///
/// A dot may have several versions: a crash, a rollback or a clone lets a replica issue it again.
/// The data of each replica is followed by its commits, so the versions stay apart.
final class Commits {

    private record Name(String node, long last, HybridTime time) {}

    private record Original(Commit commit, List<Effect<?, ?, ?>> effects) {

        /// Counts the effects of a reissue that change the same object at the same place, and again
        /// those that are equal.
        long likeness(List<Effect<?, ?, ?>> reissued) {
            return reissued.stream().filter(this::changesSameObject).count()
                    + reissued.stream().filter(effects::contains).count();
        }

        private boolean changesSameObject(Effect<?, ?, ?> other) {
            return effects.stream()
                    .anyMatch(it -> it.offset() == other.offset() && it.key().equals(other.key()));
        }
    }

    private static final class Version {
        final Commit commit;
        final Tagged<Transaction> logged;

        /// The time of its frame, which may have several sections.
        final HybridTime frameTime;

        /// The list of runs that its origin had announced last.
        Bytes runs = Bytes.EMPTY;

        /// The sequence number of the latest append at another replica than its origin.
        long spread;

        Version(Commit commit, Tagged<Transaction> logged, HybridTime frameTime) {
            this.commit = commit;
            this.logged = logged;
            this.frameTime = frameTime;
        }

        /// Its origin can only get it back from a peer. Otherwise that issues another version.
        boolean isLoggedAgain(ReplicaId at, Tagged<Transaction> tagged) {
            return (spread > 0 || !at.equals(tagged.first().replica())) && logged.equals(tagged);
        }
    }

    /// Gets each section of a frame that a replica logs.
    interface Listener {
        /// @param isNew whether no log has had it before
        void logged(Commit commit, Tagged<Transaction> section, boolean isNew);
    }

    /// Of two versions that nothing else tells apart, a peer has the one that has left its origin.
    private static final Comparator<Version> LIKELIER =
            Comparator.<Version>comparingLong(it -> it.spread)
                    .thenComparingInt(it -> it.commit.number);

    private final List<Commit> all = new ArrayList<>();

    /// By their last dots.
    private final Map<Dot, List<Version>> versions = new HashMap<>(); // never iterated

    /// A name may have several, because the hybrid time stands still while it is ahead.
    private final Map<Name, List<Original>> originals = new HashMap<>(); // never iterated

    /// The numbers of the commits in the data of each replica.
    private final Map<ReplicaId, BitSet> held = new HashMap<>(); // never iterated

    /// The same for its data before each start or merge.
    private final Map<ReplicaId, BitSet> heldEarlier = new HashMap<>(); // never iterated

    private long appends;

    /// Notes that a replica logs a frame. A group has no data: its entries count at its members.
    void add(ReplicaId at, Tagged<Transaction> frame, Listener listener) {
        if (at.name().equals(StrongFact.GROUP_NAME)) {
            return;
        }
        for (var section : Sections.split(frame)) {
            var known = versions.computeIfAbsent(section.last(), _ -> new ArrayList<>(1));
            var old =
                    known.reversed().stream()
                            .filter(it -> it.isLoggedAgain(at, section))
                            .findFirst();
            var version = old.orElseGet(() -> new Version(add(at, section), section, frame.time()));
            if (old.isEmpty()) {
                version.runs =
                        StreamEnds.runsIn(section).orElseGet(() -> runsBefore(at, section.first()));
                known.add(version);
            }
            if (!at.equals(section.first().replica())) {
                version.spread = ++appends;
            }
            held(at).set(version.commit.number);
            listener.logged(version.commit, section, old.isEmpty());
        }
    }

    private Bytes runsBefore(ReplicaId at, Dot first) {
        var before =
                first.counter() == 1
                        ? null
                        : versions.get(new Dot(first.replica(), first.counter() - 1));
        return before == null ? Bytes.EMPTY : held(at, before).runs;
    }

    private Commit add(ReplicaId at, Tagged<Transaction> tagged) {
        var time =
                tagged.payload() instanceof Transaction.Reissued reissued
                        ? reissued.time()
                        : tagged.time();
        var seen = covered(at, tagged.seen());
        var commit = add(tagged.first(), tagged.last(), time, seen, covered(at, tagged.after()));
        link(commit, tagged.payload());
        return commit;
    }

    /// Notes that a replica starts, or has merged a state.
    ///
    /// @return the commits with which the last frames in its data end
    List<Commit> holds(ReplicaId at, StreamEnds ends) {
        var last = new ArrayList<Commit>();
        ends.heads()
                .forEach((origin, head) -> {
                    if (head.counter() > 0) {
                        var runs = ends.runs().getOrDefault(origin, Bytes.EMPTY);
                        last.add(commit(at, origin, head, runs));
                    }
                });
        var data = held(at);
        heldEarlier.computeIfAbsent(at, _ -> new BitSet()).or(data);
        data.clear();
        last.forEach(commit -> data.or(commit.delivered));
        return last;
    }

    /// A group has no runs, so only their dependencies tell its versions of one time apart.
    private Commit commit(ReplicaId at, ReplicaId origin, Head head, Bytes runs) {
        var last = new Dot(origin, head.counter());
        var time = head.time();
        var after = head.after().cutTo(origin, 0);
        return versions.getOrDefault(last, List.of()).stream()
                .filter(it -> it.frameTime.equals(time))
                .max(
                        Comparator.<Version, Boolean>comparing(it -> it.runs.equals(runs))
                                .thenComparing(
                                        it -> it.logged.after().cutTo(origin, 0).equals(after))
                                .thenComparing(LIKELIER))
                .orElseThrow(
                        () -> new Mismatch("%s has %s of %s, which no log has had", at, last, time))
                .commit;
    }

    /// The numbers of the commits in the data of a replica.
    BitSet held(ReplicaId at) {
        return held.computeIfAbsent(at, _ -> new BitSet());
    }

    /// The same with those that a crash or a rollback has taken from it.
    BitSet everHeld(ReplicaId at) {
        var ever = (BitSet) held(at).clone();
        ever.or(heldEarlier.getOrDefault(at, ever));
        return ever;
    }

    /// A reissue names the last counter and the time of its original. The updates of a copy get
    /// another id of the same node. Of several versions it repeats the most similar one, or else
    /// that in the last data of the forgotten replica.
    private void link(Commit commit, Transaction transaction) {
        var effects = transaction.effects();
        if (transaction instanceof Transaction.Reissued(var of, var upTo, var time, _, _)) {
            originals.getOrDefault(new Name(of.name(), upTo, time), List.of()).stream()
                    .max(
                            Comparator.<Original>comparingLong(it -> it.likeness(effects))
                                    .thenComparing(it -> isAtOrigin(it.commit))
                                    .thenComparingInt(it -> it.commit.number))
                    .ifPresent(original -> {
                        commit.original = original.commit;
                        original.commit.issues.add(commit);
                    });
        } else if (!effects.isEmpty()) {
            var name = new Name(commit.last.replica().name(), commit.last.counter(), commit.time);
            originals
                    .computeIfAbsent(name, _ -> new ArrayList<>(1))
                    .add(new Original(commit, effects));
        }
    }

    private boolean isAtOrigin(Commit commit) {
        return held(commit.last.replica()).get(commit.number);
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

    private Version held(ReplicaId holder, List<Version> known) {
        if (known.size() == 1) {
            return known.getFirst();
        }
        var data = held(holder);
        return Collections.max(
                known,
                Comparator.<Version, Boolean>comparing(it -> data.get(it.commit.number))
                        .thenComparing(LIKELIER));
    }
}
