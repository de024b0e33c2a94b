package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.DataTypes;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.programs.Loopback;
import io.minidote.replica.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What clients hear of sessions, transactions and a replica that cannot serve; how a door opens
/// and closes.
@Timeout(60)
class RedisDoorTest extends OneDoor {

    @Test
    void aReadBehindAnUnansweredUpdateSeesIt() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door);
                var other = client(door)) {
            node.stopDisk();
            me.say("SET", "k", "v");
            me.say("GET", "k");
            me.say("INCR", "n");
            me.say("MINIDOTE.CLOCK");
            me.say("PING");
            assertThat(other.ask("GET", "k")).as("not on disk yet").isEqualTo("nil");
            assertThat(other.ask("GET", "n")).isEqualTo("nil");
            node.startDisk();
            assertThat(me.answer()).isEqualTo("+OK");
            assertThat(me.answer()).isEqualTo("\"v\"");
            assertThat(me.answer()).isEqualTo(":1");
            assertThat(me.answer()).isEqualTo('"' + ClockText.print(node.view().clock()) + '"');
            assertThat(me.answer()).isEqualTo("+PONG");
            assertThat(other.ask("GET", "k")).isEqualTo("\"v\"");
        }
    }

    @Test
    void aLongPipelineIsAnsweredInItsOrder() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            var requests = new ByteArrayOutputStream();
            for (var i = 0; i < 2_000; i++) {
                requests.writeBytes(RespClient.request("INCR", "n"));
                requests.writeBytes(RespClient.request("GET", "n"));
                requests.writeBytes(RespClient.request("ECHO", "e" + i));
            }
            me.raw(requests.toByteArray());
            for (var i = 0; i < 2_000; i++) {
                assertThat(me.answer()).isEqualTo(":" + (i + 1));
                assertThat(me.answer()).isEqualTo("\"" + (i + 1) + "\"");
                assertThat(me.answer()).isEqualTo("\"e" + i + "\"");
            }
        }
    }

    @Test
    void anAnswerIsWrittenInTheProtocolOfItsRequest() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            node.stopDisk();
            me.say("SADD", "s", "x");
            me.say("SMEMBERS", "s");
            me.say("HELLO", "3");
            me.say("SMEMBERS", "s");
            me.say("SELECT", "1");
            me.say("SMEMBERS", "s");
            // A round trip of another connection on the same loop: by now all of it has been read.
            try (var other = client(door)) {
                other.ask("PING");
            }
            node.startDisk();
            assertThat(me.answer()).isEqualTo(":1");
            assertThat(me.answer()).isEqualTo("[\"x\"]");
            assertThat(me.answer()).startsWith("%[\"server\", \"redis\"");
            assertThat(me.answer()).isEqualTo("~[\"x\"]");
            assertThat(me.answer()).isEqualTo("+OK");
            assertThat(me.answer()).isEqualTo("~[]");
        }
    }

    @Test
    void aClockCarriesASessionToAnotherReplica() throws Exception {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var here = client(doorA);
                var there = client(doorB);
                var bystander = client(doorB)) {
            replicas.cut();
            assertThat(here.ask("SET", "k", "mine")).isEqualTo("+OK");
            var clock = here.ask("MINIDOTE.CLOCK").replace("\"", "");
            there.say("MINIDOTE.AFTER", clock, "60000");
            there.say("GET", "k");
            there.say("MINIDOTE.CLOCK");
            assertThat(bystander.ask("GET", "k")).as("nobody else waits").isEqualTo("nil");
            assertThat(bystander.ask("MINIDOTE.AFTER", clock, "0"))
                    .startsWith("-TIMEOUT this replica still lacks {a#1=");
            replicas.heal();
            assertThat(there.answer()).isEqualTo("+OK");
            assertThat(there.answer()).isEqualTo("\"mine\"");
            assertThat(ClockText.parse(there.answer().replace("\"", "")).toString())
                    .contains("a#1=");
        }
    }

    @Test
    void aClockFromTheFarFutureIsWaitedForAndThenNamed() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            var unheard =
                    ClockText.print(
                            VectorClock.upTo(new Dot(new ReplicaId("z", 9), Long.MAX_VALUE / 2)));
            assertThat(me.ask("MINIDOTE.AFTER", unheard, "0"))
                    .isEqualTo(
                            "-TIMEOUT this replica still lacks {z#9=4611686018427387903} of the"
                                    + " clock");
            var own =
                    ClockText.print(
                            VectorClock.upTo(new Dot(new ReplicaId("a", 1), Long.MAX_VALUE / 2)));
            assertThat(me.ask("MINIDOTE.AFTER", own, "0")).startsWith("-ERR the clock names a#1:");
            assertThat(me.ask("MINIDOTE.CLOCK")).as("what failed is not seen").isEqualTo("\"0\"");
            assertThat(me.ask("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void aLoadingReplicaServesNoData() throws Exception {
        var node = new Replicas("a", "b").node("a");
        try (var door = open(node);
                var me = client(door)) {
            var loading = "-LOADING Minidote is loading the dataset: waiting for the others";
            for (var command :
                    List.of(
                            "PING",
                            "GET k",
                            "SET k v",
                            "MINIDOTE.AFTER 0",
                            "MINIDOTE.CLOCK",
                            "DBSIZE")) {
                assertThat(me.ask(command.split(" "))).as(command).isEqualTo(loading);
            }
            assertThat(me.ask("ECHO", "here")).isEqualTo("\"here\"");
            assertThat(me.ask("SELECT", "1")).isEqualTo("+OK");
            assertThat(me.ask("CONFIG", "GET", "save")).isEqualTo("[\"save\", \"\"]");
            assertThat(me.ask("MINIDOTE.ADMIN", "x")).startsWith("-ERR unknown MINIDOTE.ADMIN");
            assertThat(me.ask("INFO", "persistence")).contains("loading:1");
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            assertThat(me.ask("GET", "k")).isEqualTo(loading);
            assertThat(me.ask("ECHO", "here")).isEqualTo("+QUEUED");
        }
    }

    @Test
    void aFullDiskRefusesUpdatesAndServesReads() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            assertThat(me.ask("SET", "k", "v")).isEqualTo("+OK");
            node.fillDisk();
            assertThat(me.ask("SET", "k", "w")).startsWith("-MISCONF No space left on device");
            assertThat(me.ask("GET", "k")).isEqualTo("\"v\"");
            node.emptyDisk();
            assertThat(me.ask("SET", "k", "w")).isEqualTo("+OK");
        }
    }

    @Test
    void dataThatWouldGrowBeyondItsLimitIsRefusedInRedissWords() throws Exception {
        var node = Replicas.running("a").node("a");
        var oom = "-OOM command not allowed when used memory > 'maxmemory'.";
        try (var door = open(node);
                var me = client(door)) {
            assertThat(me.ask("SADD", "set", "x", "y")).isEqualTo(":2");
            assertThat(me.ask("INCR", "counter")).isEqualTo(":1");
            var count = 0;
            while (me.ask("SET", "k" + count, "x".repeat(4 << 20)).equals("+OK")) {
                count++;
            }
            assertThat(count).isBetween(10, 15);
            assertThat(me.ask("SET", "another", "x".repeat(4 << 20))).isEqualTo(oom);
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            assertThat(me.ask("SREM", "set", "x")).isEqualTo("+QUEUED");
            assertThat(me.ask("SELECT", "3")).isEqualTo("+QUEUED");
            assertThat(me.ask("SET", "another", "x".repeat(4 << 20))).isEqualTo("+QUEUED");
            assertThat(me.ask("EXEC")).isEqualTo(oom);
            assertThat(me.ask("SCARD", "set")).isEqualTo(":2");
            assertThat(me.ask("INCR", "counter")).isEqualTo(":2");
            assertThat(me.ask("SREM", "set", "x")).isEqualTo(":1");
            assertThat(me.ask("DEL", "k0")).isEqualTo(":1");
            assertThat(me.ask("SET", "another", "x".repeat(4 << 20))).isEqualTo("+OK");
        }
    }

    @Test
    void aNodeThatStopsSaysThatItDoesNotKnow() {
        assertThat(Errors.of(new Response.Stopped("the node is stopping")))
                .isEqualTo(
                        new Answer.Failure(
                                "STOPPED the node is stopping; whether it has happened is not"
                                        + " known"));
    }

    @Test
    void aTransactionOverItsLimitHappensNotAtAll() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            var big = "x".repeat(5 << 20);
            assertThat(me.ask("MULTI")).isEqualTo("+OK");
            assertThat(me.ask("SET", "k", big)).isEqualTo("+QUEUED");
            assertThat(me.ask("SET", "l", big)).isEqualTo("+QUEUED");
            assertThat(me.ask("EXEC"))
                    .startsWith("-ERR the transaction takes ")
                    .contains(" (TOOLARGE)");
            assertThat(me.ask("EXISTS", "k", "l")).isEqualTo(":0");
            assertThat(me.ask("SET", "k", big)).isEqualTo("+OK");
            assertThat(me.ask("GET", "k")).isEqualTo('"' + big + '"');
        }
    }

    @Test
    void unknownTypesNameTheKnownOnes() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door)) {
            for (var asked :
                    List.of(
                            me.ask("MINIDOTE.READ", "b", "nothing", "k"),
                            me.ask("MINIDOTE.UPDATE", "b", "nothing", "k", "add"))) {
                assertThat(asked).startsWith("-ERR unknown type 'nothing': there are ");
                for (var entry : DataTypes.ALL) {
                    assertThat(asked).contains(entry.type().name());
                }
            }
            assertThat(me.ask("MINIDOTE.READ", "b", "string", "k", "b"))
                    .startsWith("-ERR MINIDOTE.READ takes bucket, type and key");
        }
    }

    @Test
    void administrationAnswersInTurnAndLaterRequestsWaitForIt() throws Exception {
        var node = Replicas.running("a").node("a");
        var asked = new CompletableFuture<Consumer<Answer>>();
        Admin admin = (_, answer) -> asked.complete(answer);
        try (var door = RedisDoor.open(OPTIONS, node, admin, NodeInfo.none());
                var me = client(door);
                var other = client(door)) {
            me.say("MINIDOTE.ADMIN", "cut", "b");
            me.say("SET", "k", "v");
            var answer = asked.get();
            assertThat(other.ask("GET", "k")).isEqualTo("nil");
            assertThat(node.updates()).isEqualTo(0);
            answer.accept(new Answer.Text("b is cut off"));
            assertThat(me.answer()).isEqualTo("\"b is cut off\"");
            assertThat(me.answer()).isEqualTo("+OK");
        }
    }

    @Test
    void closingAnswersWhatHasBegun() throws Exception {
        var node = Replicas.running("a").node("a");
        var door = open(node);
        try (var me = client(door);
                var idle = client(door)) {
            assertThat(idle.ask("PING")).isEqualTo("+PONG");
            node.stopDisk();
            me.say("INCR", "n");
            assertThat(idle.ask("PING")).isEqualTo("+PONG");
            var closing = CompletableFuture.runAsync(door::close);
            assertThat(idle.answer()).isEqualTo("closed");
            node.startDisk();
            assertThat(me.answer()).isEqualTo(":1");
            assertThat(me.answer()).isEqualTo("closed");
            closing.get();
        }
        assertThatThrownBy(() -> client(door).ask("PING")).isInstanceOf(IOException.class);
    }

    @Test
    void closingDoesNotWaitForEver() throws Exception {
        var node = Replicas.running("a").node("a");
        var door = open(OPTIONS.with(it -> it.shutdownTimeout = Duration.ofMillis(50)), node);
        try (var me = client(door);
                var other = client(door)) {
            assertThat(me.ask("PING")).isEqualTo("+PONG");
            node.stopDisk();
            me.say("INCR", "n");
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            door.close();
            assertThat(me.answer()).isEqualTo("closed");
        }
    }

    @Test
    void closingWaitsForNoClockAndForNoClientThatDoesNotRead() throws Exception {
        var node = Replicas.running("a").node("a");
        var patient = OPTIONS.with(it -> it.shutdownTimeout = Duration.ofHours(1));
        var door = open(patient, node);
        try (var waits = client(door);
                var deaf = client(door);
                var other = client(door)) {
            assertThat(deaf.ask("SET", "k", "x".repeat(1 << 20))).isEqualTo("+OK");
            for (var i = 0; i < 200; i++) {
                deaf.say("GET", "k");
            }
            waits.say("MINIDOTE.AFTER", unheard(), "3600000");
            awaitClients(other, 3, 1);
            var closing = CompletableFuture.runAsync(door::close);
            assertThat(waits.answer())
                    .isEqualTo(
                            "-STOPPED the port is closing; whether it has happened is not known");
            assertThat(waits.answer()).isEqualTo("closed");
            closing.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void aPortInUseIsNamed() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node)) {
            var port = door.address().getPort();
            assertThatThrownBy(() -> open(RedisDoorOptions.at(port), node))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith(
                            "the Redis API cannot listen at 127.0.0.1:%d".formatted(port));
        }
    }

    @Test
    void whatIsLeftToChanceFollowsFromTheChanceOfTheDoor() throws Exception {
        var popped = new TreeSet<String>();
        for (var seed = 0L; seed < 20; seed++) {
            var chance = seed;
            var first = popped(OPTIONS.with(it -> it.chance = () -> chance));
            assertThat(popped(OPTIONS.with(it -> it.chance = () -> chance))).isEqualTo(first);
            popped.add(first);
        }
        assertThat(popped).contains("[\"a\"]", "[\"b\"]", "[\"c\"]");
    }

    private static String popped(RedisDoorOptions options) throws Exception {
        try (var door = open(options, Replicas.running("a").node("a"));
                var me = client(door)) {
            me.ask("SADD", "letters", "a", "b", "c");
            var popped = me.ask("SPOP", "letters", "1");
            assertThat(me.ask("SMEMBERS", "letters")).doesNotContain(popped.substring(1, 4));
            return popped;
        }
    }

    @Test
    void everyCommandIsInTheTableOnceAndFoundInLettersOfAnySize() {
        var names = new ArrayList<String>();
        for (var command : Commands.ALL) {
            names.add(command.name());
            var shouted = command.name().toUpperCase(Locale.ROOT);
            assertThat(Commands.TABLE.named(Bytes.of(shouted))).contains(command);
        }
        assertThat(names).doesNotHaveDuplicates();
    }

    @Test
    void aTransactionIsSeenAsAWholeOrNotAtAll() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = client(door);
                var other = client(door)) {
            for (var i = 1; i <= 200; i++) {
                me.say("MULTI");
                me.say("INCR", "x");
                me.say("INCR", "y");
                me.say("EXEC");
                var seen =
                        other.ask("MINIDOTE.READ", "0", "string", "x", "0", "string", "y")
                                .replaceAll("[\\[\\]]", "")
                                .split(", ", -1);
                assertThat(seen[0]).isEqualTo(seen[1]);
            }
        }
    }

    /// Named as in Redis's `bind`: one behind a `-` that can't be had is left out.
    @Test
    void aDoorListensAtSeveralAddresses() throws IOException {
        Loopback.require("127.0.0.2", "127.0.0.3");
        var options = RedisDoorOptions.at(0).with(it -> it.host = "127.0.0.1 127.0.0.2,-127.0.0.1");
        var node = Replicas.running("a").node("a");
        try (var door = RedisDoor.open(options, node, Admin.none(), NodeInfo.none())) {
            var port = door.address().getPort();
            for (var host : List.of("127.0.0.1", "127.0.0.2")) {
                try (var client = new RespClient(new InetSocketAddress(host, port))) {
                    assertThat(client.ask("PING")).isEqualTo("+PONG");
                }
            }
            var taken = RedisDoorOptions.at(port).with(it -> it.host = "127.0.0.3 127.0.0.2");
            assertThatThrownBy(() -> RedisDoor.open(taken, node, Admin.none(), NodeInfo.none()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot listen at 127.0.0.2:" + port);
        }
    }
}
