package io.minidote.sim.model;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.util.BitSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The acknowledged transactions that no fault has destroyed. Each must stay, itself or reissued.
public final class Durability {

    private final Commits commits = new Commits();

    /// The originals that change keys of clients, by their numbers.
    private final BitSet writes = new BitSet();

    /// Those that an answer of their replica has covered, and those that a fault has taken.
    private final BitSet acknowledged = new BitSet();

    private final BitSet lost = new BitSet();

    public void logged(ReplicaId at, Tagged<Transaction> frame) {
        commits.add(
                at,
                frame,
                (commit, section, isNew) -> {
                    if (isNew
                            && !commit.isReissue()
                            && section.payload().effects().stream()
                                    .anyMatch(it -> !Model.isReserved(it.key().bucket()))) {
                        writes.set(commit.number);
                    }
                });
    }

    /// A replica starts, or has merged a state.
    public void holds(ReplicaId at, StreamEnds ends) {
        var _ = commits.holds(at, ends);
    }

    /// A replica has answered an update with this clock.
    public void answered(ReplicaId at, VectorClock clock) {
        var covered = commits.covered(at, clock);
        covered.and(writes);
        covered.andNot(acknowledged);
        covered.stream()
                .filter(it -> commits.get(it).first.replica().equals(at))
                .forEach(acknowledged::set);
    }

    /// A fault has destroyed the events of a replica after its first `kept`. A write that another
    /// replica has reissued since depends on that one.
    ///
    /// @return whether an acknowledged write was among them
    public boolean lose(ReplicaId of, long kept) {
        return release(write -> {
            var last = write.issues.getLast().last;
            return last.replica().equals(of) && last.counter() > kept;
        });
    }

    /// These events are listed for an operator, and so need not be reissued.
    ///
    /// @return whether an acknowledged write was among them
    public boolean list(ReplicaId of, long from, long to) {
        commits.list(of, from, to);
        return release(write -> write.isListed);
    }

    private boolean release(Predicate<Commit> isGone) {
        var gone = required().filter(isGone).toList();
        gone.forEach(write -> lost.set(write.number));
        return !gone.isEmpty();
    }

    private Stream<Commit> required() {
        return acknowledged.stream().filter(it -> !lost.get(it)).mapToObj(commits::get);
    }

    /// Requires all of them in a final state.
    ///
    /// @return their number
    public int compare(ReplicaId at, VectorClock clock) {
        var covered = commits.covered(at, clock);
        var all = required().toList();
        for (var write : all) {
            if (write.issues.stream().noneMatch(issue -> covered.get(issue.number))) {
                throw new Mismatch(
                        "%s was acknowledged, and is neither listed nor at %s in the end, which has %s; it was issued as %s",
                        write.last,
                        at,
                        clock,
                        write.issues.stream().map(issue -> issue.last).toList());
            }
        }
        return all.size();
    }
}
