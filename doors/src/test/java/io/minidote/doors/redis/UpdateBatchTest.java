package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Updates that a client sends without waiting are carried out together.
@Timeout(60)
@Tag("slow")
class UpdateBatchTest {

    private final DoorNode node = Replicas.running("a").node("a");

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(OneDoor.OPTIONS, node, Admin.none(), NodeInfo.none());
    }

    private static List<String> any(Random random) {
        var key = "k" + random.nextInt(8);
        var n = Integer.toString(random.nextInt(3));
        return switch (random.nextInt(26)) {
            case 0, 1 -> List.of("SET", key, n);
            case 2 -> List.of("SET", key, "text");
            case 3, 4, 5 -> List.of("INCR", key);
            case 6 -> List.of("INCRBY", key, "9223372036854775807");
            case 7 -> List.of("LPUSH", key, n);
            case 8 -> List.of("SADD", key, n);
            case 9 -> List.of("HSET", key, n, n);
            case 10 -> List.of("ZADD", key, n, n);
            case 11, 12 -> List.of("GET", key);
            case 13 -> List.of("DEL", key);
            case 14 -> List.of("MSET", key, n, "k0", "5");
            case 15 -> List.of("PEXPIRE", key, "900000");
            case 16 -> List.of("INCR");
            case 17 -> List.of("PING");
            case 18 -> List.of("MULTI");
            case 19 -> List.of("EVAL", "return redis.call('DEL', KEYS[1])", "1", key);
            case 20 -> List.of("LRANGE", key, "0", "-1");
            case 21 -> List.of("SELECT", n);
            case 22, 23 -> List.of("WATCH", key);
            default -> List.of("EXEC");
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aPipelineHasTheRepliesOfSingleRequests(long seed) throws IOException {
        var random = new Random(seed);
        var requests = new ArrayList<List<String>>();
        for (var i = 0; i < 2_000; i++) {
            requests.add(any(random));
        }
        try (var door = open(node);
                var other = open(Replicas.running("b").node("b"));
                var together = new RespClient(door.address());
                var alone = new RespClient(other.address())) {
            together.say(requests);
            for (var request : requests) {
                assertThat(together.answer())
                        .as("%s", request)
                        .isEqualTo(alone.ask(request.toArray(String[]::new)));
            }
        }
    }

    @Test
    void eachUpdateIsRefusedWhenTheDiskIsFull() throws IOException {
        node.fillDisk();
        try (var door = open(node);
                var me = new RespClient(door.address())) {
            me.say(List.of(List.of("INCR", "a"), List.of("INCR", "b"), List.of("GET", "a")));
            assertThat(me.answer()).startsWith("-MISCONF");
            assertThat(me.answer()).startsWith("-MISCONF");
            assertThat(me.answer()).isEqualTo("nil");
        }
    }

    @Test
    void theClockOfTheClientCoversThem() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address())) {
            me.say(
                    List.of(
                            List.of("INCR", "a"),
                            List.of("INCR", "a"),
                            List.of("SET", "b", "1"),
                            List.of("MINIDOTE.CLOCK")));
            assertThat(List.of(me.answer(), me.answer(), me.answer()))
                    .containsExactly(":1", ":2", "+OK");
            var clock = me.answer();
            assertThat(clock).isEqualTo(me.ask("MINIDOTE.CLOCK")).contains("a");
        }
    }

    private static List<List<String>> lines(String... lines) {
        return Stream.of(lines).map(line -> List.of(line.split(" "))).toList();
    }

    private static String answers(RespClient client, int count) throws IOException {
        var answers = new ArrayList<String>();
        while (answers.size() < count) {
            answers.add(client.answer().replace("\"", ""));
        }
        return String.join(" ", answers);
    }

    @Test
    void allKindsOfRequestsTravelInOneBatch() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address())) {
            me.say(
                    lines(
                            "MSET a 1 b 2",
                            "GET a",
                            "PING",
                            "MULTI",
                            "INCR a",
                            "EXEC",
                            "EVAL return(7) 0",
                            "RPUSH l x y",
                            "BLPOP l 0",
                            "BLPOP l 0",
                            "DEL a b"));
            assertThat(answers(me, 11))
                    .isEqualTo("+OK 1 +PONG +OK +QUEUED [:2] :7 :2 [l, x] [l, y] :2");
            assertThat(node.batches()).isEqualTo(1);
            assertThat(node.updates()).isEqualTo(8);
        }
    }

    @Test
    void aCommandThatBlocksHoldsBackOnlyLaterOnes() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            me.say(
                    lines(
                            "INCR n",
                            "BLPOP l 0",
                            "INCR n",
                            "GET n",
                            "BLPOP l 0",
                            "INCR n",
                            "SELECT 1",
                            "GET n"));
            assertThat(me.answer()).isEqualTo(":1");
            assertThat(other.ask("INCRBY", "n", "10")).isEqualTo(":11");
            assertThat(other.ask("CLIENT", "LIST")).containsPattern("flags=b db=0 .*cmd=blpop");
            other.ask("RPUSH", "l", "x");
            assertThat(answers(me, 3)).isEqualTo("[l, x] :12 12");
            assertThat(other.ask("GET", "n")).isEqualTo("\"12\"");
            other.ask("RPUSH", "l", "y");
            assertThat(answers(me, 4)).isEqualTo("[l, y] :13 +OK nil");
            assertThat(other.ask("INFO", "commandstats"))
                    .contains("blpop:calls=2,", "incr:calls=3,");
        }
    }

    @Test
    void aUserThatDeletesItselfLosesTheRestOfItsBatch() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address())) {
            me.ask("ACL", "SETUSER", "u", "on", "nopass", "~*", "&*", "+@all");
            me.ask("AUTH", "u", "any");
            me.say(lines("INCR n", "ACL DELUSER u", "INCR n", "GET n"));
            assertThat(answers(me, 4)).matches(":1 :1 -NOAUTH.* -NOAUTH.*");
        }
    }

    @Test
    void requestsThatShareATransactionKeepTheirKeyEvents() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address());
                var listener = new RespClient(door.address())) {
            me.ask("CONFIG", "SET", "notify-keyspace-events", "Klg");
            listener.ask("PSUBSCRIBE", "*");
            me.say(lines("LPUSH a x", "SET s v", "RPUSH b x", "SET t v EX 99", "COPY s c"));
            assertThat(answers(listener, 4).replace("pmessage, *, __keyspace@0__:", ""))
                    .isEqualTo("[a, lpush] [b, rpush] [t, expire] [c, copy_to]");
        }
    }

    @Test
    void aWatchInABatchNoticesOnlyLaterChanges() throws IOException {
        try (var door = open(node);
                var me = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            me.say(
                    lines(
                            "INCR a", "WATCH a", "INCR b", "MULTI", "EXEC", "WATCH c", "INCR c",
                            "MULTI", "EXEC", "WATCH a"));
            assertThat(answers(me, 10)).isEqualTo(":1 +OK :1 +OK [] +OK :1 +OK nil array +OK");
            assertThat(node.batches()).isEqualTo(1);
            other.ask("INCR", "a");
            me.ask("MULTI");
            assertThat(me.ask("EXEC")).isEqualTo("nil array");
        }
    }
}
