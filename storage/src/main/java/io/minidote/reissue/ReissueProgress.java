package io.minidote.reissue;

import io.minidote.clock.ReplicaId;

/// The progress of reissuing the updates of one forgotten replica.
///
/// @param reissued number of changes
/// @param putAside number of changes that are listed in the file instead
/// @param pruned number of events that were pruned from the old log and that no replica has
/// @param finished whether all its updates have been handled
public record ReissueProgress(
        ReplicaId of, long reissued, long putAside, long pruned, boolean finished) {

    static ReissueProgress atStart(ReplicaId of) {
        return new ReissueProgress(of, 0, 0, 0, false);
    }

    /// The counts in words.
    public String summary() {
        return ("%d changes were replayed, %d are listed for you, and %d were pruned before another"
                        + " replica had them")
                .formatted(reissued, putAside, pruned);
    }

    ReissueProgress with(long reissued, long putAside) {
        return new ReissueProgress(
                of, this.reissued + reissued, this.putAside + putAside, pruned, finished);
    }

    ReissueProgress withPruned(long dots) {
        return new ReissueProgress(of, reissued, putAside, pruned + dots, finished);
    }

    ReissueProgress atEnd() {
        return new ReissueProgress(of, reissued, putAside, pruned, true);
    }
}
