package io.minidote.transaction;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/// An update of a forgotten replica on its way from the archive to the successor.
///
/// The reader of the archive owns it, and leaves it to the replica while a request is unanswered.
public final class UnsentUpdate {

    private final Tagged<Transaction> update;
    private final Transaction archived;
    private final List<ReplicaId> since;

    /// The positions of the effects whose notes are stored.
    private final BitSet noted = new BitSet(0);

    private boolean isOpen = true;
    private boolean isPreviewed;

    /// @param update has the effects that are neither listed nor meaningless for the successor
    /// @param archived has all effects
    /// @param since the forgotten replicas between its origin and the successor: they may have
    ///   reissued it
    public UnsentUpdate(Tagged<Transaction> update, Transaction archived, List<ReplicaId> since) {
        this.update = update;
        this.archived = archived;
        this.since = List.copyOf(since);
    }

    public Tagged<Transaction> update() {
        return update;
    }

    public Transaction archived() {
        return archived;
    }

    public List<ReplicaId> since() {
        return since;
    }

    /// Whether it is to be reissued.
    public boolean isOpen() {
        return isOpen;
    }

    /// Keeps it from being reissued. It still shows the state that later updates had seen.
    public void close() {
        isOpen = false;
    }

    public boolean isNoted(int position) {
        return noted.get(position);
    }

    public void addNoted(Collection<Integer> positions) {
        positions.forEach(noted::set);
    }

    /// Returns true only once, so that an update is drafted at most once before its turn.
    public boolean beginPreview() {
        var isFirst = !isPreviewed;
        isPreviewed = true;
        return isFirst;
    }

    @Override
    public String toString() {
        return update.toString();
    }
}
