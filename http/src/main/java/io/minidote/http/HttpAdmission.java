package io.minidote.http;

import io.minidote.doors.users.LoginBarrier;
import io.minidote.replica.ReplicaAccess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Holds the requests for data of one connection as long as [io.minidote.replica.Failover]
/// requires.
final class HttpAdmission {
    /// A connection that is accepted right after a freeze counts as older by this time. It may have
    /// waited in the system's queue, and this door does not see whether its client is still there.
    private static final long BACKLOG_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReplicaAccess replica;
    private final long connectedAt = System.nanoTime();

    /// The epoch in which the latest request was read; for the event loop.
    private int readIn;

    /// The epoch in which the connection was last admitted.
    private volatile int admitted = -1;

    /// The epoch in which a login of the connection has last passed the barrier.
    private volatile int loggedIn = -1;

    /// Complete unless an admitted request runs.
    private volatile CompletableFuture<Boolean> answered = CompletableFuture.completedFuture(true);

    HttpAdmission(ReplicaAccess replica) {
        this.replica = replica;
    }

    /// A request has been read.
    ///
    /// @return whether it may have arrived while the process was frozen
    boolean received() {
        var failover = replica.failover();
        readIn = failover.epoch(System.nanoTime());
        return failover.hasJustFrozen(connectedAt - BACKLOG_NANOS);
    }

    /// Whether the process may have stood still since the latest request was read.
    boolean wasInterrupted() {
        var failover = replica.failover();
        return failover.epoch(System.nanoTime()) != readIn && !failover.isDraining();
    }

    /// Returns when a request may run.
    ///
    /// @throws Problem if the node stops
    void await() {
        var failover = replica.failover();
        while (true) {
            answered = new CompletableFuture<>(); // before the check, so that a drain finds it
            var epoch = failover.epoch(System.nanoTime());
            if (epoch == admitted
                    || !failover.isDraining()
                            && replica.serving() instanceof ReplicaAccess.Serving.NotYet) {
                return;
            }
            end();
            var isAdmitted = new CompletableFuture<Boolean>();
            failover.admit(isAdmitted::complete);
            if (!isAdmitted.join()) {
                throw new Problem(
                        ProblemType.LOADING, "the node stops, and has not run this request");
            }
            admitted = epoch;
        }
    }

    /// Passes the [LoginBarrier], unless the connection has done so or the wait would be long.
    void awaitUsers() {
        var barrier = new LoginBarrier(replica);
        var epoch = replica.failover().epoch(System.nanoTime());
        if (epoch != admitted && epoch != loggedIn && !barrier.isBehind()) {
            barrier.pass().join();
            loggedIn = epoch;
        }
    }

    /// The request has its reply.
    void end() {
        answered.complete(true);
    }

    CompletableFuture<Boolean> answered() {
        return answered;
    }

    /// Whether the connection has used data, and was accepted since a time of [System#nanoTime].
    boolean isClientSince(long since) {
        return admitted >= 0 && connectedAt - since >= 0;
    }
}
