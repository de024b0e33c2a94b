package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.codec.ClockText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Connections that end: by the client, by malformed requests, or by QUIT.
@Timeout(60)
@Tag("slow")
class ClientsThatLeaveTest extends OneDoor {

    @Test
    void malformedBytesEndOneConnectionAndNoOther() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var good = client(door)) {
            for (var said :
                    List.of("*1\r\n+x\r\n", "*x\r\n", "\"\r\n", "*2\r\n$3\r\nGET\r\n$-9\r\n")) {
                try (var bad = client(door)) {
                    node.stopDisk();
                    bad.say("SET", "k", "v");
                    bad.raw(said.getBytes(StandardCharsets.UTF_8));
                    bad.say("SET", "k", "too late");
                    assertThat(good.ask("PING")).isEqualTo("+PONG");
                    node.startDisk();
                    assertThat(bad.answer()).as("what came before is answered").isEqualTo("+OK");
                    assertThat(bad.answer()).startsWith("-ERR Protocol error: ");
                    assertThat(bad.answer()).isEqualTo("closed");
                }
                assertThat(good.ask("GET", "k")).isEqualTo("\"v\"");
            }
            assertThat(good.ask("INFO", "stats")).contains("protocol_errors:4");
        }
    }

    @Test
    void anHttpClientIsDisconnectedAtOnce() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var other = client(door)) {
            for (var said :
                    List.of(
                            "POST / HTTP/1.1\r\nSET k v\r\n",
                            "Host: localhost\r\nSET k v\r\n",
                            "*1\r\n$4\r\npost\r\nSET k v\r\n")) {
                try (var page = client(door)) {
                    page.raw(said.getBytes(StandardCharsets.UTF_8));
                    assertThat(page.answer()).as(said).isEqualTo("closed");
                }
            }
            assertThat(node.updates()).isEqualTo(0);
            assertThat(other.ask("GET", "k")).isEqualTo("nil");
            assertThat(other.ask("INFO", "stats")).contains("foreign_protocol_disconnections:3");
        }
    }

    @Test
    void aClientThatEndsItsInputGetsItsAnswers() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door);
                var other = client(door)) {
            node.stopDisk();
            me.say("SET", "k", "v");
            me.say("GET", "k");
            me.endInput();
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            node.startDisk();
            assertThat(me.answer()).isEqualTo("+OK");
            assertThat(me.answer()).isEqualTo("\"v\"");
            assertThat(me.answer()).isEqualTo("closed");
        }
    }

    @Test
    void aClientThatLeavesWhileItWaitsForAClockIsNoticed() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var other = client(door)) {
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            try (var leaves = client(door);
                    var resets = client(door)) {
                for (var each : List.of(leaves, resets)) {
                    each.say("MINIDOTE.AFTER", unheard(), "3600000");
                }
                awaitClients(other, 3, 2);
                resets.resetOnClose();
            }
            awaitClients(other, 1, 0);
        }
    }

    /// The request and the reset often arrive before one read.
    @Test
    void aClientThatResetsRightAfterABlockingRequestTakesNoElement() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var other = client(door)) {
            for (var i = 0; i < 100; i++) {
                try (var resets = client(door)) {
                    assertThat(resets.ask("PING")).isEqualTo("+PONG");
                    resets.resetOnClose();
                    resets.say("BLPOP", "jobs", "0");
                }
            }
            awaitClients(other, 1, 0);
            assertThat(other.ask("RPUSH", "jobs", "first")).isEqualTo(":1");
            assertThat(other.ask("LLEN", "jobs")).isEqualTo(":1");
        }
    }

    @Test
    void quitAnswersWhatCameBeforeAndNothingElse() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            var all = new ByteArrayOutputStream();
            all.writeBytes(RespClient.request("SET", "k", "v"));
            all.writeBytes(RespClient.request("QUIT"));
            all.writeBytes(RespClient.request("SET", "k", "w"));
            me.raw(all.toByteArray());
            assertThat(me.answer()).isEqualTo("+OK");
            assertThat(me.answer()).isEqualTo("+OK");
            assertThat(me.answer()).isEqualTo("closed");
            assertThat(node.updates()).isEqualTo(1);
        }
    }

    @Test
    void theClockOfASessionDoesNotNameAReplicaThatHasLeft() throws Exception {
        var replicas = Replicas.running("a", "b", "c");
        try (var door = open(replicas.node("a"));
                var elsewhere = open(replicas.node("b"));
                var me = client(door);
                var there = client(elsewhere);
                var leaving = open(replicas.node("c"));
                var before = client(leaving)) {
            before.ask("SADD", "cart", "milk");
            assertThat(me.ask("SISMEMBER", "cart", "milk")).isEqualTo(":1");
            assertThat(clock(me).replicas()).contains(new ReplicaId("c", 1));
            var old = ClockText.print(clock(me));
            replicas.leave("c");
            assertThat(me.ask("SISMEMBER", "cart", "milk")).isEqualTo(":1");
            assertThat(clock(me).replicas()).isNotEmpty().doesNotContain(new ReplicaId("c", 1));
            assertThat(there.ask("MINIDOTE.AFTER", ClockText.print(clock(me)))).isEqualTo("+OK");
            assertThat(there.ask("MINIDOTE.AFTER", old)).isEqualTo("+OK");
            assertThat(there.ask("SISMEMBER", "cart", "milk")).isEqualTo(":1");
        }
    }
}
