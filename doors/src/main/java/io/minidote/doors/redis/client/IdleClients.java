package io.minidote.doors.redis.client;

import java.util.concurrent.TimeUnit;

/// Closes clients that have sent no request for longer than `timeout`, except subscribers and
/// blocked clients.
public final class IdleClients {

    private final Iterable<Connected> connections;

    /// In seconds; 0 for no limit.
    private volatile long timeout;

    IdleClients(Iterable<Connected> connections) {
        this.connections = connections;
    }

    public long timeout() {
        return timeout;
    }

    public void timeout(long seconds) {
        timeout = seconds;
    }

    /// Must be called regularly.
    public void close() {
        if (timeout > 0) {
            var now = System.nanoTime();
            for (var connection : connections) {
                var clientInfo = connection.clientInfo();
                if (!clientInfo.isAway
                        && !connection.listens()
                        && !clientInfo.waits
                        && TimeUnit.NANOSECONDS.toSeconds(now - clientInfo.heardAt) > timeout) {
                    connection.close();
                }
            }
        }
    }
}
