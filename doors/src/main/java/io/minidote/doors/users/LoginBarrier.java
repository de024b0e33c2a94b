package io.minidote.doors.users;

import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.util.concurrent.CompletableFuture;

/// Decides for all doors when the published users can judge a login: after the node has loaded its
/// data, and behind the barrier of [Failover].
public record LoginBarrier(ReplicaAccess replica) {

    /// Whether the node has read the users on its own disk.
    @SuppressWarnings("ReferenceEquality") // one constant stands for unread data
    public boolean hasReadDisk() {
        return replica.view() != View.EMPTY;
    }

    /// Whether the users may be far behind, during a start or after a stall. A login that succeeds
    /// now is provisional: it opens no data.
    public boolean isBehind() {
        var failover = replica.failover();
        return !replica.hasLoaded() || failover.isCatchingUp() || failover.hasJustStalled();
    }

    /// Completes when a loaded node has the users of the reachable members, or at the barrier's
    /// limit. A node that stops begins no data request, so its logins don't wait.
    public CompletableFuture<Boolean> pass() {
        var passed = new CompletableFuture<Boolean>();
        if (replica.failover().isDraining()) {
            passed.complete(false);
        } else {
            replica.failover().admit(passed::complete);
        }
        return passed;
    }
}
