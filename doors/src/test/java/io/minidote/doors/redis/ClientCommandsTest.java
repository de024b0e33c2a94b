package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What clients may say of connections; the rest of it is in the conversation `client.txt`.
@Timeout(60)
class ClientCommandsTest {

    /// One event loop: once a later request of another connection is answered, all that was sent
    /// before it has been read.
    private static final RedisDoorOptions OPTIONS = OneDoor.OPTIONS;

    private static RedisDoor open() throws IOException {
        return open(Replicas.running("a").node("a"));
    }

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(OPTIONS, node, Admin.none(), NodeInfo.none());
    }

    private static RespClient client(RedisDoor door) throws IOException {
        return new RespClient(door.address());
    }

    /// Returns when all earlier messages of others have been read: it goes through the event loop
    /// twice, which reads from all connections each time.
    private static void letOthersBeRead(RespClient client) throws IOException {
        client.ask("PING");
        client.ask("PING");
    }

    private static String id(RespClient client) throws IOException {
        return client.ask("CLIENT", "ID").substring(1);
    }

    @Test
    void helloAndInfoTellTheSameVersion() throws IOException {
        try (var door = open();
                var me = client(door)) {
            var version = info(me, "server", "redis_version");
            assertThat(version).matches("7\\.\\d+\\.\\d+");
            assertThat(me.ask("HELLO")).contains("\"version\", \"" + version + "\"");
        }
    }

    @Test
    void totalSystemMemoryIsThatOfTheMachineAndNotTheHeap() throws IOException {
        try (var door = open();
                var me = client(door)) {
            assertThat(Long.parseLong(info(me, "memory", "total_system_memory")))
                    .isGreaterThan(Runtime.getRuntime().maxMemory());
        }
    }

    /// The value of one field of INFO.
    private static String info(RespClient client, String section, String field) throws IOException {
        return Stream.of(client.ask("INFO", section).split("\\\\r\\\\n", -1))
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aLongListHasALineForEachClient() throws IOException {
        var others = new ArrayList<RespClient>();
        try (var door = open();
                var me = client(door)) {
            for (var i = 0; i < 600; i++) {
                others.add(client(door));
                others.getLast().ask("PING");
            }
            me.say(List.of(List.of("CLIENT", "LIST"), List.of("ECHO", "behind")));
            assertThat(me.answer().split(" laddr=", -1)).hasSize(602);
            assertThat(me.answer()).isEqualTo("\"behind\"");
        } finally {
            for (var each : others) {
                each.close();
            }
        }
    }

    @Test
    void aLineDescribesAClient() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            var id = id(other);
            other.ask("CLIENT", "SETNAME", "worker");
            other.ask("CLIENT", "SETINFO", "LIB-NAME", "lib");
            other.ask("SELECT", "3");
            other.ask("WATCH", "a", "b");
            other.ask("MULTI");
            other.ask("SET", "k", "v");
            var line = me.ask("CLIENT", "LIST", "ID", id);
            assertThat(line)
                    .contains(" name=worker ")
                    .contains(" flags=x ")
                    .contains(" db=3 ")
                    .contains(" multi=1 ")
                    .contains(" watch=2 ")
                    .contains(" cmd=set ")
                    .contains(" resp=2 ")
                    .contains(" lib-name=lib ");
            assertThat(me.ask("CLIENT", "INFO"))
                    .contains(" flags=N ")
                    .contains(" multi=-1 ")
                    .contains(" cmd=client|info ");
            assertThat(me.ask("CLIENT", "LIST").split("id=")).hasSize(3);
            assertThat(me.ask("CLIENT", "LIST", "TYPE", "normal").split("id=")).hasSize(3);
            assertThat(me.ask("INFO", "clients"))
                    .contains("watching_clients:1")
                    .contains("clients_in_transaction:1");
        }
    }

    @Test
    void someoneCanBeClosed() throws Exception {
        try (var door = open();
                var me = client(door);
                var first = client(door);
                var second = client(door);
                var third = client(door)) {
            me.ask("PING");
            var one = id(first);
            second.ask("PING");
            third.ask("PING");
            assertThat(me.ask("CLIENT", "KILL", "ID", one)).isEqualTo(":1");
            assertThat(first.answer()).isEqualTo("closed");
            assertThat(me.ask("CLIENT", "KILL", address(me, second))).isEqualTo("+OK");
            assertThat(second.answer()).isEqualTo("closed");
            assertThat(me.ask("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":1");
            assertThat(third.answer()).isEqualTo("closed");
            assertThat(me.ask("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no")).isEqualTo(":1");
            assertThat(me.answer()).as("behind its answer").isEqualTo("closed");
        }
    }

    @Test
    void clientsThatCameLongAgoCanBeClosed() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            other.ask("PING");
            assertThat(me.ask("CLIENT", "KILL", "MAXAGE", "3600")).isEqualTo(":0");
            assertThat(me.ask("CLIENT", "KILL", "MAXAGE", "0"))
                    .isEqualTo("-ERR maxage should be greater than 0");
            Thread.sleep(1_100);
            assertThat(me.ask("CLIENT", "KILL", "MAXAGE", "1")).isEqualTo(":1");
            assertThat(other.answer()).isEqualTo("closed");
        }
    }

    private static String address(RespClient asks, RespClient of) throws IOException {
        var line = asks.ask("CLIENT", "LIST", "ID", id(of));
        return line.substring(line.indexOf("addr=") + 5, line.indexOf(" laddr="));
    }

    @Test
    void aPausedClientIsAnsweredLaterInOrder() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            assertThat(me.ask("CLIENT", "PAUSE", "60000", "WRITE")).isEqualTo("+OK");
            assertThat(other.ask("GET", "k")).as("who reads goes on").isEqualTo("nil");
            other.say("SET", "k", "v");
            other.say("GET", "k");
            assertThat(me.ask("GET", "k")).isEqualTo("nil");
            assertThat(me.ask("INFO", "clients")).contains("blocked_clients:1");
            assertThat(me.ask("CLIENT", "LIST")).containsOnlyOnce("flags=b");
            me.ask("MULTI");
            me.ask("GET", "k");
            assertThat(me.ask("EXEC")).isEqualTo("[nil]");
            assertThat(me.ask("CLIENT", "UNPAUSE")).isEqualTo("+OK");
            assertThat(other.answer()).isEqualTo("+OK");
            assertThat(other.answer()).isEqualTo("\"v\"");
            assertThat(me.ask("INFO", "clients")).contains("blocked_clients:0");
        }
    }

    @Test
    void aBlockingReadContinuesDuringAPauseOfWrites() throws Exception {
        try (var door = open();
                var me = client(door)) {
            me.ask("XADD", "s", "1-1", "f", "v");
            me.ask("CLIENT", "PAUSE", "600000", "WRITE");
            assertThat(me.ask("XREAD", "BLOCK", "0", "STREAMS", "s", "0")).contains("1-1");
        }
    }

    @Test
    void unpauseEndsAPauseThatStillWaitsForAcceptedWrites() throws Exception {
        try (var door = open();
                var me = client(door)) {
            me.ask("MULTI");
            me.ask("CLIENT", "PAUSE", "600000", "WRITE");
            me.ask("CLIENT", "UNPAUSE");
            assertThat(me.ask("EXEC")).isEqualTo("[+OK, +OK]");
            assertThat(me.ask("SET", "k", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void aPauseOfAllEndsByItself() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            assertThat(me.ask("CLIENT", "PAUSE", "86400001"))
                    .isEqualTo("-ERR timeout is at most 86400000 milliseconds");
            assertThat(me.ask("CLIENT", "PAUSE", "50")).isEqualTo("+OK");
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            assertThat(me.ask("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void aTransactionThatWritesIsPausedAsAWhole() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            other.ask("MULTI");
            other.ask("SET", "k", "v");
            me.ask("CLIENT", "PAUSE", "60000", "WRITE");
            other.say("EXEC");
            assertThat(me.ask("GET", "k")).isEqualTo("nil");
            me.ask("CLIENT", "UNPAUSE");
            assertThat(other.answer()).isEqualTo("[+OK]");
        }
    }

    @Test
    void subscriptionsAreConfirmedAlsoWithoutReplies() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            me.say("CLIENT", "REPLY", "OFF");
            me.say("PING");
            assertThat(me.ask("SUBSCRIBE", "news")).isEqualTo("[\"subscribe\", \"news\", :1]");
            assertThat(other.ask("PUBLISH", "news", "hello")).isEqualTo(":1");
            assertThat(me.answer()).isEqualTo("[\"message\", \"news\", \"hello\"]");
            me.say("GET", "k");
            assertThat(me.ask("UNSUBSCRIBE")).isEqualTo("[\"unsubscribe\", \"news\", :0]");
            assertThat(me.ask("CLIENT", "REPLY", "ON")).isEqualTo("+OK");
        }
    }

    /// Programs take the line apart by the names that Redis gives its parts.
    @Test
    @Tag("slow")
    void aClientIsDescribedByAllThatRedisTells(@TempDir Path folder) throws Exception {
        try (var door = open();
                var redis = new RedisServer(folder);
                var here = client(door);
                var there = new RespClient(redis.address())) {
            assertThat(names(here.ask("CLIENT", "INFO")))
                    .containsSubsequence(names(there.ask("CLIENT", "INFO")));
        }
    }

    private static List<String> names(String line) {
        return Stream.of(line.replace("\"", "").split(" "))
                .map(part -> part.substring(0, part.indexOf('=')))
                .toList();
    }

    @Test
    void aClientWithoutRepliesGetsNone() throws Exception {
        try (var door = open();
                var me = client(door)) {
            me.say("CLIENT", "REPLY", "SKIP");
            me.say("SET", "k", "1");
            assertThat(me.ask("GET", "k")).isEqualTo("\"1\"");
            me.say("CLIENT", "REPLY", "OFF");
            me.say("SET", "k", "2");
            me.say("GET", "k");
            me.say("NONSENSE");
            me.say("CLIENT", "REPLY", "SKIP");
            me.say("MULTI");
            me.say("INCR", "k");
            me.say("EXEC");
            assertThat(me.ask("CLIENT", "REPLY", "ON")).isEqualTo("+OK");
            assertThat(me.ask("GET", "k")).isEqualTo("\"3\"");
        }
    }

    @Test
    void aClientThatWaitsForAClockCanBeUnblocked() throws Exception {
        try (var door = open();
                var me = client(door);
                var other = client(door)) {
            var id = id(other);
            assertThat(me.ask("CLIENT", "UNBLOCK", id)).as("it does not wait").isEqualTo(":0");
            other.say("WAIT", "1", "0");
            other.say("PING");
            letOthersBeRead(me);
            assertThat(me.ask("CLIENT", "LIST", "ID", id)).contains(" flags=b ");
            assertThat(me.ask("CLIENT", "UNBLOCK", id)).isEqualTo(":1");
            assertThat(other.answer()).isEqualTo(":0");
            assertThat(other.answer()).isEqualTo("+PONG");
            other.say("WAIT", "1", "0");
            letOthersBeRead(me);
            assertThat(me.ask("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo(":1");
            assertThat(other.answer()).isEqualTo("-UNBLOCKED client unblocked via CLIENT UNBLOCK");
        }
    }

    @Test
    void waitCountsTheReplicasThatHaveWhatTheClientWrote() throws Exception {
        var replicas = Replicas.running("a", "b", "c");
        try (var door = open(replicas.node("a"));
                var me = client(door);
                var other = client(door)) {
            assertThat(me.ask("WAIT", "2", "0")).as("nothing is written").isEqualTo(":2");
            replicas.node("b").stopDisk();
            me.ask("SET", "k", "v");
            me.say("WAIT", "1", "0");
            replicas.heal();
            assertThat(me.answer()).isEqualTo(":1");
            me.say("WAIT", "2", "1");
            letOthersBeRead(other);
            replicas.tick(Instant.now().plusSeconds(1));
            assertThat(me.answer()).isEqualTo(":1");
            me.say("WAIT", "2", "0");
            me.say("GET", "k");
            assertThat(other.ask("WAIT", "2", "1")).as("who wrote nothing").isEqualTo(":2");
            replicas.node("b").startDisk();
            replicas.heal();
            assertThat(me.answer()).isEqualTo(":2");
            assertThat(me.answer()).isEqualTo("\"v\"");
            assertThat(me.ask("WAITAOF", "1", "2", "0")).isEqualTo("[:1, :2]");
        }
    }

    @Test
    void waitIsAboutTheUpdatesBeforeItAlsoInAPipeline() throws Exception {
        var replicas = Replicas.running("a", "b");
        try (var door = open(replicas.node("a"));
                var me = client(door)) {
            replicas.node("a").stopDisk();
            replicas.cut();
            me.say("SET", "k", "v");
            me.say("WAIT", "1", "1");
            replicas.node("a").startDisk();
            assertThat(me.answer()).isEqualTo("+OK");
            replicas.tick(Instant.now().plusSeconds(1));
            assertThat(me.answer()).isEqualTo(":0");
        }
    }

    @Test
    void shutdownHasNoReply() throws Exception {
        var asked = new ArrayList<String>();
        Admin admin =
                (words, answer) -> {
                    asked.addAll(words.stream().map(Bytes::text).toList());
                    answer.accept(Answer.OK);
                };
        try (var door =
                        RedisDoor.open(
                                OPTIONS, Replicas.running("a").node("a"), admin, NodeInfo.none());
                var me = client(door)) {
            assertThat(me.ask("BGSAVE")).isEqualTo("+Background saving started");
            me.ask("SET", "k", "v");
            assertThat(me.ask("SHUTDOWN", "NOSAVE")).isEqualTo("closed");
            assertThat(asked).isEqualTo(List.of("save", "shutdown"));
        }
    }

    @Test
    void anIdleListOfKeysStaysOpenUntilAReload() throws IOException {
        try (var door = open();
                var backup = client(door);
                var flush = client(door)) {
            flush.ask("MINIDOTE.EXPORT", "BEGIN", "KEYS");
            backup.ask("MINIDOTE.EXPORT", "BEGIN", "PARTS");
            assertThat(door.endIdleBackups(Duration.ZERO)).isOne();
            OneDoor.awaitClients(flush, 1, 0);
            assertThat(door.endBackups()).isOne();
        }
    }
}
