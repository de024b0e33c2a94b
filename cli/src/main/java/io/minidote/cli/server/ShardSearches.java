package io.minidote.cli.server;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.ShardLogin;
import io.minidote.search.service.ShardTransport;
import io.minidote.shard.Shard;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/// The connections by which searches ask the other shards.
final class ShardSearches implements ShardTransport, AutoCloseable {

    /// Longer than the other shard waits for a clock and for its index.
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int MOST_IDLE = 16;

    private final ShardLogin login;
    private final Map<Shard, Queue<RespConnection>> idle = new ConcurrentHashMap<>();

    ShardSearches(ShardLogin login) {
        this.login = login;
    }

    @Override
    public Bytes call(Shard shard, Bytes message) throws IOException {
        var pool = idle.computeIfAbsent(shard, _ -> new ArrayBlockingQueue<>(MOST_IDLE));
        var kept = pool.poll();
        if (kept != null) {
            try {
                return call(kept, message, pool);
            } catch (SocketTimeoutException silent) {
                throw silent;
            } catch (IOException _) {
                close(pool); // the node may have stopped, and every message can be repeated
            }
        }
        var connection = login.connect(shard.host(), shard.port());
        try {
            login.logIn(connection);
            return call(connection.inBytes().waiting(PATIENCE), message, pool);
        } catch (IOException | RuntimeException failed) {
            connection.close();
            throw failed;
        }
    }

    private static Bytes call(RespConnection connection, Bytes message, Queue<RespConnection> pool)
            throws IOException {
        var isKept = false;
        try {
            var reply = connection.call("FT._SHARD", Latin1.text(message));
            if (reply instanceof Reply.Failure(var error)) {
                throw new IOException(
                        error.startsWith("NOPERM")
                                ? "shard.user needs the rights +ft._shard and allkeys"
                                : error);
            }
            isKept = pool.offer(connection);
            return Latin1.bytes(reply.text());
        } finally {
            if (!isKept) {
                connection.close();
            }
        }
    }

    private static void close(Queue<RespConnection> pool) {
        for (var each = pool.poll(); each != null; each = pool.poll()) {
            each.close();
        }
    }

    @Override
    public void close() {
        idle.values().forEach(ShardSearches::close);
    }
}
