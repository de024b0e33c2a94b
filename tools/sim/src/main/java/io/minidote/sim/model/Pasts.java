package io.minidote.sim.model;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.transaction.Transaction;
import java.util.BitSet;

/// The rule that a replica has the very transactions that each of its transactions depends on.
/// Others under the same dots don't count. Its methods throw a [Mismatch].
public final class Pasts {

    private final Commits commits = new Commits();

    public void logged(ReplicaId at, Tagged<Transaction> frame) {
        commits.add(
                at,
                frame,
                (commit, _, _) -> {
                    var lacking = (BitSet) commit.delivered.clone();
                    lacking.andNot(commits.held(at));
                    if (!lacking.isEmpty()) {
                        throw new Mismatch(
                                "%s has applied %s, whose origin had %s; it has another event there",
                                at, commit, commits.get(lacking.nextSetBit(0)));
                    }
                });
    }

    /// A replica starts, or has merged a state. Its data must have one history of each origin.
    public void holds(ReplicaId at, StreamEnds ends) {
        for (var last : commits.holds(at, ends)) {
            var others = (BitSet) commits.held(at).clone();
            others.andNot(last.delivered);
            for (var other : others.stream().mapToObj(commits::get).toList()) {
                if (other.first.replica().equals(last.first.replica())) {
                    throw new Mismatch(
                            "%s has two histories of one origin: %s, and %s", at, other, last);
                }
            }
        }
    }
}
