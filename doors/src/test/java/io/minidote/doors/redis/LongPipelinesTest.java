package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Many clients, redis-py among them, send a whole pipeline before they read its first answer.
@Timeout(60)
@Tag("slow")
class LongPipelinesTest {

    private static final int MIB = 1 << 20;

    /// The usual limits, but for the answers that may wait for one client.
    static Limits output(long ofOne) {
        return output(ofOne, Limits.DEFAULT.output());
    }

    /// The same, and for those that may wait for all.
    static Limits output(long ofOne, long ofAll) {
        var usual = Limits.DEFAULT;
        return new Limits(
                usual.clients(),
                usual.arguments(),
                usual.bulk(),
                usual.inline(),
                usual.query(),
                usual.pipeline(),
                ofOne,
                ofAll,
                usual.input());
    }

    private static RedisDoor open(RedisDoorOptions options) throws IOException {
        return RedisDoor.open(
                options, Replicas.running("a").node("a"), Admin.none(), NodeInfo.none());
    }

    private static byte[] times(int count, byte[]... requests) {
        var all = new ByteArrayOutputStream();
        for (var i = 0; i < count; i++) {
            for (var request : requests) {
                all.writeBytes(request);
            }
        }
        return all.toByteArray();
    }

    @Test
    void aWholePipelineIsSentBeforeItsFirstAnswerIsRead() throws Exception {
        var value = "x".repeat(2_000);
        try (var door = open(OneDoor.OPTIONS);
                var me = new RespClient(door.address())) {
            assertThat(me.ask("SET", "k", value)).isEqualTo("+OK");
            me.raw(times(5_000, RespClient.request("GET", "k")));
            me.raw(times(5_000, RespClient.request("SET", "k", value)));
            for (var i = 0; i < 5_000; i++) {
                assertThat(me.answer()).hasSize(value.length() + 2);
            }
            for (var i = 0; i < 5_000; i++) {
                assertThat(me.answer()).isEqualTo("+OK");
            }
        }
    }

    /// Reads and writes in turn: a read behind an unanswered update takes its place among those.
    @Test
    void aHundredMegabytesOfAnswersWaitForTheirClient() throws Exception {
        var value = "x".repeat(MIB);
        try (var door = open(OneDoor.OPTIONS);
                var me = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            assertThat(me.ask("SET", "k", value)).isEqualTo("+OK");
            var padding = RespClient.request("SET", "n", "x".repeat(200_000));
            me.raw(times(100, RespClient.request("GET", "k"), padding));
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            for (var i = 0; i < 100; i++) {
                assertThat(me.answer()).hasSize(value.length() + 2);
                assertThat(me.answer()).isEqualTo("+OK");
            }
        }
    }

    /// Three clients and two event loops: none is refused, and each is answered in its order.
    @Test
    void aFullQueueSlowsClientsDownAndRefusesNone() throws Exception {
        var node = Replicas.running("a").node("a");
        node.limitQueue(3);
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
                var one = new RespClient(door.address());
                var two = new RespClient(door.address());
                var three = new RespClient(door.address())) {
            var clients = List.of(one, two, three);
            for (var client : clients) {
                client.raw(
                        times(
                                300,
                                RespClient.request("INCR", "n" + clients.indexOf(client)),
                                RespClient.request("GET", "n" + clients.indexOf(client))));
                client.say("BLPOP", "nothing", "0.001");
            }
            for (var client : clients) {
                for (var i = 1; i <= 300; i++) {
                    assertThat(client.answer()).isEqualTo(":" + i);
                    assertThat(client.answer()).isEqualTo("\"" + i + "\"");
                }
                client.endInput();
                assertThat(client.answer()).isEqualTo("nil array");
            }
        }
    }

    @Test
    void aTransactionHasAsManyCommandsAsItsClientLikes() throws Exception {
        try (var door = open(OneDoor.OPTIONS);
                var me = new RespClient(door.address())) {
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            me.raw(times(20_000, RespClient.request("INCR", "n")));
            for (var i = 0; i < 20_000; i++) {
                assertThat(me.answer()).isEqualTo("+QUEUED");
            }
            assertThat(me.ask("EXEC")).startsWith("[:1, :2, ").endsWith(", :20000]");
        }
    }

    @Test
    void aClientThatOnlySendsIsToldTheLimitBehindItsAnswers() throws Exception {
        var options =
                OneDoor.OPTIONS
                        .with(it -> it.limits = output(4 * MIB))
                        .with(it -> it.takeTimeout = Duration.ofMillis(50));
        var value = "x".repeat(MIB);
        try (var door = open(options);
                var me = new RespClient(door.address())) {
            assertThat(me.ask("SET", "k", value)).isEqualTo("+OK");
            var padding = RespClient.request("SET", "n", "x".repeat(200_000));
            me.raw(times(200, RespClient.request("GET", "k"), padding));
            // What is unread when a connection closes would take the answers with it.
            var _ = Thread.startVirtualThread(() -> goOnSending(me, padding));
            var answer = me.answer();
            var answers = 0;
            while (List.of("+OK", '"' + value + '"').contains(answer)) {
                answers++;
                answer = me.answer();
            }
            assertThat(answers).isBetween(4, 399);
            assertThat(answer).startsWith("-ERR closing").contains("limit.client-output");
            assertThat(me.answer()).isEqualTo("closed");
        }
    }

    private static void goOnSending(RespClient client, byte[] request) {
        try {
            for (var i = 0; i < 2_000; i++) {
                client.raw(request);
            }
        } catch (IOException _) {
            // The client has closed its connection.
        }
    }

    @Test
    void largeUpdatesWaitInTheSocketWhileEarlierOnesAreUnanswered() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = RedisDoor.open(OneDoor.OPTIONS, node, Admin.none(), NodeInfo.none());
                var me = new RespClient(door.address())) {
            node.stopDisk();
            var sending =
                    new FutureTask<>(() -> {
                        me.raw(times(20, RespClient.request("SET", "k", "x".repeat(MIB))));
                        return true;
                    });
            Thread.ofPlatform().daemon().start(sending);
            while (node.batches() < 4) {
                Thread.sleep(10);
            }
            Thread.sleep(500);

            assertThat(node.batches()).isEqualTo(4);

            node.startDisk();
            for (var i = 0; i < 20; i++) {
                assertThat(me.answer()).isEqualTo("+OK");
            }
            assertThat(sending.get()).isTrue();
        }
    }
}
