package io.minidote.doors.users;

import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Decides for all doors when the published users can judge a login: after the node has loaded its
/// data, and behind the barrier of [Failover].
public record LoginBarrier(ReplicaAccess replica) {

    /// The words of administration that report a start, or let it continue.
    private static final Set<String> ABOUT_START =
            Set.of("status", "members", "found", "cut", "heal");

    /// Whether a provisional login may use a word of `MINIDOTE.ADMIN`.
    public static boolean allowsProvisionally(String word) {
        return ABOUT_START.contains(word.toLowerCase(Locale.ROOT));
    }

    /// Whether the node has no data yet. It may never get any, so only its settings define a user.
    public boolean awaitsCluster() {
        return hasReadDisk() && !replica.hasLoaded() && replica.view().clock().total() == 0;
    }

    /// Whether the node has read the users on its own disk.
    @SuppressWarnings("ReferenceEquality") // one constant stands for unread data
    public boolean hasReadDisk() {
        return replica.view() != View.EMPTY;
    }

    /// Whether the users may be far behind, during a start or after a stall. A login that succeeds
    /// now is provisional: it opens no data, and little administration.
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
