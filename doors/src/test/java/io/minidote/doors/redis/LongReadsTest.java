package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.near.NearGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// One client asks for a great deal, and the others of its event loop are answered meanwhile.
@Timeout(300)
@Tag("slow")
class LongReadsTest extends OneDoor {

    private static final int ELEMENTS = 40_000;

    /// How often another client is to be answered before the long answer begins. One answer could
    /// be from before the long request.
    private static final int MEANWHILE = 3;

    /// A busy machine may let the other client run only when the long answer is there.
    private static final int TRIES = 20;

    @Test
    void othersAreAnsweredMeanwhile() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var asking = client(door);
                var other = client(door)) {
            for (var fill :
                    List.of(
                            "SADD s %1$d",
                            "RPUSH l %1$d", "HSET h %1$d x", "ZADD z %1$d %1$d", "MSET %1$d x")) {
                fill(other, fill);
            }
            for (var request :
                    List.of(
                            "SMEMBERS s",
                            "LRANGE l 0 -1",
                            "HGETALL h",
                            "ZRANGE z 0 -1 WITHSCORES",
                            "SORT l",
                            "SUNION s s",
                            "KEYS *")) {
                var meanwhile = 0;
                for (var i = 0; i < TRIES && meanwhile < MEANWHILE; i++) {
                    meanwhile = countAnswers(other, asking, request);
                }
                assertThat(meanwhile).as(request).isGreaterThanOrEqualTo(MEANWHILE);
            }
        }
    }

    @Test
    void othersAreAnsweredWhileATransactionReads() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var asking = client(door);
                var other = client(door)) {
            fill(other, "HSET h %1$d x");
            var meanwhile = 0;
            for (var i = 0; i < TRIES && meanwhile < MEANWHILE; i++) {
                asking.ask("MULTI");
                asking.ask("HGETALL", "h");
                meanwhile = countAnswers(other, asking, "EXEC");
            }
            assertThat(meanwhile).isGreaterThanOrEqualTo(MEANWHILE);
        }
    }

    /// What a transaction reads is as it was then, though it is put together later.
    @Test
    void aTransactionReadsBeforeItChanges() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var client = client(door)) {
            fill(client, "HSET h %1$d x");
            client.ask("MULTI");
            client.ask("HDEL", "h", "0");
            client.ask("HKEYS", "h");
            client.ask("HSET", "h", "0", "again");
            client.ask("DEL", "h");
            client.ask("HGETALL", "h");
            assertThat(client.ask("EXEC"))
                    .startsWith("[:1, [\"1\", \"10\", ")
                    .contains("\"39999\"")
                    .endsWith("\"9999\"], :1, :1, []]");
        }
    }

    private static void fill(RespClient client, String request) throws IOException {
        var words = List.of(request.split(" "));
        var head = words.stream().takeWhile(word -> !word.startsWith("%")).toList();
        var all = new ArrayList<>(head);
        for (var i = 0; i < ELEMENTS; i++) {
            for (var word : words.subList(head.size(), words.size())) {
                all.add(word.formatted(i));
            }
        }
        assertThat(client.ask(all.toArray(String[]::new))).doesNotStartWith("-");
    }

    /// @return how often `other` is answered before the answer to the long request begins
    private static int countAnswers(RespClient other, RespClient asking, String request)
            throws IOException {
        asking.say(request.split(" "));
        var count = 0;
        while (!asking.hasAnswer()) {
            assertThat(other.ask("PING")).isEqualTo("+PONG");
            count++;
        }
        assertThat(asking.answer()).contains("\"39999\"");
        return count;
    }

    /// The answer shows what was there before later updates, in the order of the requests.
    @Test
    void laterRequestsAreAnsweredBehindIt() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var client = client(door)) {
            fill(client, "SADD s %1$d");
            client.say(
                    List.of(
                            List.of("SET", "k", "1"),
                            List.of("SINTER", "s", "s"),
                            List.of("DEL", "s"),
                            List.of("GET", "k"),
                            List.of("SMEMBERS", "s")));
            assertThat(client.answer()).isEqualTo("+OK");
            assertThat(client.answer()).contains("\"0\"", "\"39999\"");
            assertThat(client.answer()).isEqualTo(":1");
            assertThat(client.answer()).isEqualTo("\"1\"");
            assertThat(client.answer()).isEqualTo("[]");
        }
    }

    @Test
    void aReadIsJudgedByItsWorkAndNotByItsKey() throws IOException {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var client = client(door)) {
            for (var fill : List.of("SADD s %1$d", "RPUSH l %1$d", "GEOADD g %1$de-3 1 %1$d")) {
                fill(client, fill);
            }
            client.ask("SADD", "few", "1");
        }
        assertThat(
                        List.of(
                                "SRANDMEMBER s 3",
                                "SINTER s few",
                                "SDIFF few s",
                                "LPOS l 7",
                                "LPOS l 39990 RANK -1",
                                "LPOS l none MAXLEN 50",
                                "GEOSEARCH g FROMMEMBER 7 BYRADIUS 1 km"))
                .noneMatch(line -> isLong(node, line));
        assertThat(
                        List.of(
                                "SRANDMEMBER few -30000",
                                "SINTER s s",
                                "SDIFF s few",
                                "SUNION s few",
                                "LPOS l 39990",
                                "LPOS l 7 COUNT 0",
                                "GEOSEARCH g FROMMEMBER 7 BYRADIUS 9000 km"))
                .allMatch(line -> isLong(node, line));
    }

    private static boolean isLong(DoorNode node, String line) {
        var words = Stream.of(line.split(" ")).map(Bytes::of).toArray(Bytes[]::new);
        var door =
                new DoorContext(
                        OPTIONS,
                        node,
                        Admin.none(),
                        NodeInfo.none(),
                        Commands.TABLE,
                        NearGroup.NONE);
        var request = new Request(Databases.bucket(0), words, 0, door, Optional.empty());
        var command = request.command();
        return command.fact(Fact.Work.class)
                        .elements(command, ReadContext.of(node.view(), node::now), request)
                > Fact.Work.MANY;
    }
}
