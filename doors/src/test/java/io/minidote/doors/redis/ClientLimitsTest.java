package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.protocol.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limits of what clients may send, leave unread, or begin.
@Timeout(60)
@Tag("slow")
class ClientLimitsTest extends OneDoor {

    private final Queue<IOException> failedWrites = new ConcurrentLinkedQueue<>();

    @Test
    void unansweredRequestsAreLimitedAndThePeerIsHeldBack() throws Exception {
        var node = Replicas.running("a").node("a");
        var options =
                OPTIONS.with(it ->
                        it.limits =
                                new Limits(10, 16, 1024, 1024, 2048, 10, 4096, 1 << 20, 1 << 20));
        try (var door = open(options, node);
                var me = client(door);
                var other = client(door)) {
            node.stopDisk();
            for (var i = 0; i < 100; i++) {
                me.say("INCR", "n");
            }
            for (var pings = 0; pings < 50 || node.updates() == 0; pings++) {
                assertThat(other.ask("PING")).as("others are served").isEqualTo("+PONG");
            }
            assertThat(node.updates()).isLessThanOrEqualTo(10);
            node.startDisk();
            for (var i = 0; i < 100; i++) {
                assertThat(me.answer()).isEqualTo(":" + (i + 1));
            }
        }
    }

    @Test
    void aClientThatDoesNotTakeItsAnswersIsReadUpToItsLimit() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door =
                        open(
                                OPTIONS.with(it -> it.limits = LongPipelinesTest.output(8 << 20)),
                                node);
                var me = client(door);
                var other = client(door)) {
            var value = "x".repeat(1 << 20);
            assertThat(me.ask("SET", "k", value)).isEqualTo("+OK");
            var reads = 200;
            for (var i = 0; i < reads; i++) {
                me.say("GET", "k");
            }
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            // 200 MB are asked for; what is written stays near the limit and what the sockets take.
            assertThat(written(other)).isLessThan(64L << 20);
            for (var i = 0; i < reads; i++) {
                assertThat(me.answer()).hasSize(value.length() + 2);
            }
        }
    }

    @Test
    void clientsThatDoNotTakeTheirAnswersAreBoundedTogether() throws Exception {
        var node = Replicas.running("a").node("a");
        var most = 8L << 20;
        var options = OPTIONS.with(it -> it.limits = LongPipelinesTest.output(2 << 20, most));
        try (var door = open(options, node);
                var other = client(door)) {
            assertThat(other.ask("SET", "k", "x".repeat(1 << 20))).isEqualTo("+OK");
            var lazy = new ArrayList<RespClient>();
            for (var i = 0; i < 20; i++) {
                var client = client(door);
                lazy.add(client);
                for (var read = 0; read < 50; read++) {
                    client.say("GET", "k");
                }
            }
            // A client in the middle of a long answer also leaves much untaken.
            awaitClosed(other, CLOSED_FOR_OUTPUT, 1);
            assertThat(stat(other, "stats", CLOSED_FOR_OUTPUT)).isBetween(1L, 20L);
            for (var client : lazy) {
                client.close();
            }
            awaitClients(other, 1, 0);
            assertThat(stat(other, "memory", "mem_clients_normal")).isLessThan(most);
        }
    }

    @Test
    void whatClientsBeginAndDoNotEndIsBoundedTogether() throws Exception {
        var limits = new Limits(100, 100, 1 << 20, 1024, 2 << 20, 100, 1 << 20, 1 << 20, 4 << 20);
        var much = "x".repeat(900_000);
        try (var door =
                        open(
                                OPTIONS.with(it -> it.limits = limits),
                                Replicas.running("a").node("a"));
                var other = client(door)) {
            var begun = new ArrayList<RespClient>();
            for (var i = 0; i < 12; i++) {
                var client = client(door);
                begun.add(client);
                var kind = i % 3;
                inBackground(() -> {
                    switch (kind) {
                        case 0 ->
                                client.raw(
                                        ("*2\r\n$4\r\nECHO\r\n$1000000\r\n" + much)
                                                .getBytes(StandardCharsets.UTF_8));
                        case 1 ->
                                client.raw(
                                        ("*2\r\n$900000\r\n" + much + "\r\n")
                                                .getBytes(StandardCharsets.UTF_8));
                        default -> {
                            client.say("MULTI");
                            client.say("SET", "k", much);
                        }
                    }
                });
            }
            awaitClosed(other, CLOSED_FOR_INPUT, 8);
            assertThat(stat(other, "stats", CLOSED_FOR_INPUT)).isBetween(8L, 10L);
            for (var client : begun) {
                client.close();
            }
            for (var i = 0; i < 100_000 && door.statistics().inputBytes() >= 100_000; i++) {
                assertThat(other.ask("PING")).isEqualTo("+PONG");
            }
            assertThat(door.statistics().inputBytes()).isLessThan(100_000);
        }
    }

    /// Blocked requests, subscriptions and prefixes may stay as long as the clients.
    @Test
    void whatIsKeptForClientsIsBoundedTogether() throws Exception {
        var limits = new Limits(100, 100, 1 << 20, 1024, 2 << 20, 100, 8 << 20, 64 << 20, 4 << 20);
        try (var door =
                        open(
                                OPTIONS.with(it -> it.limits = limits),
                                Replicas.running("a").node("a"));
                var other = client(door)) {
            var kept = new ArrayList<RespClient>();
            for (var i = 0; i < 15; i++) {
                var client = client(door);
                kept.add(client);
                var much = i + "x".repeat(900_000);
                var kind = i % 5;
                inBackground(() -> {
                    switch (kind) {
                        case 0 -> client.say("BLPOP", much, "0");
                        case 1 -> client.say("SUBSCRIBE", much);
                        case 2 -> client.say("SSUBSCRIBE", much);
                        case 3 -> client.say("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", much);
                        default -> client.say("MINIDOTE.WATCH", "KEY", "0", much);
                    }
                });
            }
            awaitClosed(other, CLOSED_FOR_INPUT, 11);
            assertThat(stat(other, "stats", CLOSED_FOR_INPUT)).isBetween(11L, 13L);
            for (var client : kept) {
                client.close();
            }
        }
    }

    private interface Writing {
        void write() throws IOException;
    }

    /// The limit may end a connection while its client still writes. The write may then block until
    /// the kernel drops the other end, so the test does not wait for it.
    private void inBackground(Writing writing) {
        Thread.startVirtualThread(() -> {
            try {
                writing.write();
            } catch (IOException failed) {
                failedWrites.add(failed);
            }
        });
    }

    /// Waits until a limit has closed this number of clients. Another one is served meanwhile.
    private void awaitClosed(RespClient other, String counter, int least)
            throws IOException, InterruptedException {
        for (var i = 0; i < 2_000 && stat(other, "stats", counter) < least; i++) {
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            Thread.sleep(10);
        }
        assertThat(stat(other, "stats", counter))
                .as("%s; the clients: %s", counter, other.ask("CLIENT", "LIST"))
                .isGreaterThanOrEqualTo(least);
        for (var failed : failedWrites) {
            assertThat(failed).hasMessageMatching("Broken pipe|Connection reset.*");
        }
    }

    private static final String CLOSED_FOR_INPUT = "input_limit_disconnections";

    private static final String CLOSED_FOR_OUTPUT = "output_limit_disconnections";

    private static long written(RespClient client) throws IOException {
        return stat(client, "stats", "total_net_output_bytes");
    }

    private static long stat(RespClient client, String section, String field) throws IOException {
        var stats = client.ask("INFO", section);
        var name = "\\n" + field + ":";
        var from = stats.indexOf(name) + name.length();
        return Long.parseLong(stats.substring(from, stats.indexOf('\\', from)));
    }

    @Test
    void anAnswerOverItsLimitClosesTheConnection() throws Exception {
        var node = Replicas.running("a").node("a");
        var options =
                OPTIONS.with(it ->
                        it.limits =
                                new Limits(
                                        10, 1024, 1024, 1024, 2048, 1000, 100_000, 1 << 20,
                                        1 << 20));
        try (var door = open(options, node);
                var me = client(door);
                var other = client(door)) {
            assertThat(me.ask("SET", "k", "x".repeat(1000))).isEqualTo("+OK");
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            for (var i = 0; i < 200; i++) {
                assertThat(me.ask("GET", "k")).isEqualTo("+QUEUED");
            }
            var last = new ByteArrayOutputStream();
            last.writeBytes(RespClient.request("ECHO", "before"));
            last.writeBytes(RespClient.request("EXEC"));
            me.raw(last.toByteArray());
            assertThat(me.answer()).isEqualTo("+QUEUED");
            assertThat(me.answer()).contains("limit.client-output");
            assertThat(me.answer()).isEqualTo("closed");
            assertThat(other.ask("INFO", "stats"))
                    .contains("client_output_buffer_limit_disconnections:1");
        }
    }

    @Test
    void aTransactionInTheMakingIsLimited() throws Exception {
        var node = Replicas.running("a").node("a");
        var options =
                OPTIONS.with(it ->
                        it.limits =
                                new Limits(10, 16, 1024, 1024, 2048, 3, 4096, 1 << 20, 1 << 20));
        try (var door = open(options, node);
                var me = client(door)) {
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            assertThat(me.ask("SET", "k", "x".repeat(1000))).isEqualTo("+QUEUED");
            assertThat(me.ask("SET", "k", "x".repeat(1000))).isEqualTo("+QUEUED");
            assertThat(me.ask("SET", "k", "x".repeat(1000))).contains("(limit.query)");
            assertThat(me.ask("EXEC")).startsWith("-EXECABORT");
            assertThat(me.ask("EXISTS", "k", "n")).isEqualTo(":0");
        }
    }

    @Test
    void oneClientTooManyIsTold() throws Exception {
        var node = Replicas.running("a").node("a");
        var options =
                OPTIONS.with(it ->
                        it.limits =
                                new Limits(2, 16, 1024, 1024, 2048, 10, 4096, 1 << 20, 1 << 20));
        try (var door = open(options, node);
                var one = client(door);
                var two = client(door)) {
            assertThat(one.ask("PING")).isEqualTo("+PONG");
            assertThat(two.ask("PING")).isEqualTo("+PONG");
            try (var three = client(door)) {
                assertThat(three.answer()).isEqualTo("-ERR max number of clients reached");
                assertThat(three.answer()).isEqualTo("closed");
            }
            assertThat(one.ask("PING")).isEqualTo("+PONG");
        }
    }
}
