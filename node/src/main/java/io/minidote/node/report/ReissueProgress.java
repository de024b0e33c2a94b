package io.minidote.node.report;

import io.minidote.clock.ReplicaId;

/// The progress of reissuing the updates of one forgotten replica.
///
/// @param reissued number of changes
/// @param putAside number of changes that are listed in the file instead
/// @param pruned number of events that were pruned from the old log and that no replica has
/// @param finished whether all its updates have been handled
public record ReissueProgress(
        ReplicaId of, long reissued, long putAside, long pruned, boolean finished) {

    public ReissueProgress with(long reissued, long putAside) {
        return new ReissueProgress(
                of, this.reissued + reissued, this.putAside + putAside, pruned, finished);
    }

    public ReissueProgress withPruned(long dots) {
        return new ReissueProgress(of, reissued, putAside, pruned + dots, finished);
    }

    public ReissueProgress atEnd() {
        return new ReissueProgress(of, reissued, putAside, pruned, true);
    }
}
