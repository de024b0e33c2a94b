package io.minidote.cli.server;

import io.minidote.base.Latin1;
import io.minidote.client.ConnectionFailure;
import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.ShardLogin;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.node.OwnShard;
import io.minidote.node.report.ShardReport;
import io.minidote.shard.Shard;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A node's connections to the other shards, as their Redis client. Each brings the messages of
/// PUBLISH there, and a report every second. No data passes.
final class ShardLinks implements AutoCloseable {

    private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

    /// The pause between attempts to connect. Messages of that time are lost.
    private static final Duration RETRY = Duration.ofMillis(100);

    private final OwnShard own;
    private final ShardLogin login;
    private final RedisDoor door;

    /// An interrupt closes the socket of a virtual thread.
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("minidote-shards").factory());

    private ShardLinks(OwnShard own, ShardLogin login, RedisDoor door) {
        this.own = own;
        this.login = login;
        this.door = door;
    }

    static ShardLinks open(OwnShard own, ShardLogin login, RedisDoor door) {
        var links = new ShardLinks(own, login, door);
        own.map().others().forEach(shard -> links.threads.execute(() -> links.follow(shard)));
        links.threads.execute(links::confirm);
        return links;
    }

    private void confirm() {
        do {
            own.confirm();
        } while (pause(own.isConfirmed() ? REPORT_EVERY : RETRY));
    }

    private void follow(Shard shard) {
        Duration wait;
        do {
            try (var connection = login.connect(shard.host(), shard.port())) {
                login.logIn(connection);
                listen(shard, connection.inBytes());
                return;
            } catch (IOException | RuntimeException failed) {
                if (threads.isShutdown()) {
                    return;
                }
                var failure = new ConnectionFailure(failed);
                own.heard(shard, ShardReport.failed(why(failure)));
                // A refused login or certificate won't be accepted a moment later.
                wait = failure.isUnreachable() ? RETRY : REPORT_EVERY;
            }
        } while (pause(wait));
    }

    private static String why(ConnectionFailure failure) {
        return failure.isUnreachable()
                ? "it is unreachable; start its nodes, or check its load balancer and the network"
                : failure.ofTls("shard.tls.ca", "redis.tls.ca of this node")
                        .map(why -> why + "; or its address in shard.map leads to another database")
                        .orElseGet(failure::text);
    }

    private void listen(Shard shard, RespConnection connection) throws IOException {
        connection.send("MINIDOTE.RELAY");
        var asking =
                threads.submit(() -> {
                    do {
                        connection.send("INFO", "cluster");
                        connection.flush();
                    } while (pause(REPORT_EVERY));
                    return null;
                });
        var isExpected = false; // a wrong address must not bring messages
        try {
            while (!threads.isShutdown()) {
                switch (connection.receive()) {
                    case Reply.Many(var message) -> {
                        if (isExpected) {
                            door.deliver(
                                    Latin1.bytes(message.getFirst().text()),
                                    Latin1.bytes(message.getLast().text()));
                        }
                    }
                    case Reply.Text(var info) when !info.equals("OK") -> {
                        own.heard(shard, ShardReport.of(InfoFields.of(info).fields()));
                        isExpected = own.trouble(shard).isEmpty();
                    }
                    case Reply.Failure(var error) ->
                            throw new IOException(
                                    error.matches("(NOAUTH|NOPERM).*")
                                            ? "it refuses shard.user or its password: " + error
                                            : error);
                    default -> {}
                }
            }
        } finally {
            asking.cancel(true);
        }
    }

    /// @return false if the thread has to end
    private static boolean pause(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException closing) {
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
