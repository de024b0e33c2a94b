package io.minidote.doors.redis;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.sockets.InnerChannel;
import io.minidote.replica.Failover;

/// The connections of a door, for a node that stops or hands clients back.
record OpenConnections(DoorContext door) implements Failover.Connections {

    @Override
    public void settle(Runnable then) {
        var _ = door.acceptedWrites().handOver().thenRun(then);
    }

    @Override
    public void stopScripts() {
        door.runningScript().close();
    }

    @Override
    public void handBack(long since) {
        for (var each : door.allConnections()) {
            if (!(each.channel() instanceof InnerChannel)) {
                each.thread().execute(() -> each.handBack(since));
            }
        }
    }
}
