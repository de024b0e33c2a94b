package io.minidote.doors.redis;

import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.replica.Failover;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The connections of a door, for a node that stops or hands clients back.
record OpenConnections(DoorContext door) implements Failover.Connections {
    private static final int EVERY_MILLIS = 2;

    @Override
    public void settle(Runnable then) {
        var connections = door.connections();
        var left = new AtomicInteger(connections.size() + 1);
        Runnable settled =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        then.run();
                    }
                };
        connections.forEach(each -> each.thread().execute(() -> settle(each, settled)));
        settled.run();
    }

    private void settle(Connected connection, Runnable then) {
        if (connection.isSettled() || !door.replica().failover().isDraining()) {
            then.run();
        } else {
            var _ =
                    connection
                            .channel()
                            .eventLoop()
                            .schedule(
                                    () -> settle(connection, then),
                                    EVERY_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void handBack(long since) {
        for (var each : door.connections()) {
            if (!(each.channel() instanceof InnerChannel)) {
                each.thread().execute(() -> each.handBack(since));
            }
        }
    }
}
