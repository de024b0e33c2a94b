package io.minidote.doors.redis;

import io.minidote.replica.ReplicaAccess;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/// Starts all updates that an event loop has read in one round, so that they share a sync. Runs on
/// that loop.
final class RoundEnd implements Runnable {

    private final EventLoop loop;
    private final ReplicaAccess replica;

    /// Number of further rounds for which the updates have waited.
    private int waited;

    RoundEnd(EventLoop loop, ReplicaAccess replica) {
        this.loop = loop;
        this.replica = replica;
    }

    @Override
    public void run() {
        if (waited == 0) {
            startOrWait();
        }
    }

    private void startOrWait() {
        if (replica.gather(waited)) {
            waited++;
            // The loop reads its sockets before a scheduled task, but not before other tasks.
            var _ = loop.schedule(this::startOrWait, 0, TimeUnit.NANOSECONDS);
        } else {
            waited = 0;
            replica.flushHere();
        }
    }
}
