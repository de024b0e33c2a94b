package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Edit;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.doors.redis.data.Payload;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a client takes away with DUMP and brings back with RESTORE, at two replicas.
@Timeout(60)
@Tag("slow")
class DumpsTest {

    private static final String NOT_WHOLE = "-ERR DUMP payload version or checksum are wrong";

    private Replicas replicas;
    private RedisDoor doorOfA;
    private RedisDoor doorOfB;
    private RespClient a;
    private RespClient b;

    @BeforeEach
    void open() throws IOException {
        replicas = Replicas.running("a", "b");
        doorOfA = open("a");
        doorOfB = open("b");
        a = client(doorOfA);
        b = client(doorOfB);
    }

    private RedisDoor open(String name) throws IOException {
        return RedisDoor.open(
                RedisDoorOptions.at(0), replicas.node(name), Admin.none(), NodeInfo.none());
    }

    private static RespClient client(RedisDoor door) throws IOException {
        return new RespClient(door.address(), StandardCharsets.ISO_8859_1);
    }

    @AfterEach
    void close() throws IOException {
        a.close();
        b.close();
        doorOfA.close();
        doorOfB.close();
    }

    private static void answers(RespClient client, String command, String answer)
            throws IOException {
        assertThat(client.ask(command.split(" "))).as(command).isEqualTo(answer);
    }

    private static String dump(RespClient client, String key) throws IOException {
        return client.askBytes("DUMP", key);
    }

    /// Gives a key 40,000 elements, whose payload is decoded before the writer gets it.
    private void fill(String command, String key, IntFunction<Stream<String>> element)
            throws IOException {
        for (var from = 0; from < 40_000; from += 10_000) {
            var elements = IntStream.range(from, from + 10_000).boxed().flatMap(element::apply);
            assertThat(
                            a.ask(
                                    Stream.concat(Stream.of(command, key), elements)
                                            .toArray(String[]::new)))
                    .startsWith(":");
        }
    }

    @Test
    void largeCollectionsReachThePeerByEachCommand() throws IOException {
        fill("SADD", "set", i -> Stream.of("the member " + i));
        fill("ZADD", "zset", i -> Stream.of("" + i % 100, "member " + i));
        fill("HSET", "hash", i -> Stream.of("field " + i, "value " + i));
        fill("RPUSH", "list", i -> Stream.of("the element " + i));
        answers(a, "ZINCRBY zset 1 increased", "\"1\"");
        for (var key : List.of("set", "zset", "hash", "list")) {
            var payload = dump(a, key);
            assertThat(payload.length()).isGreaterThan(512 << 10);
            assertThat(a.ask("RESTORE", key, "0", payload)).startsWith("-BUSYKEY");
            assertThat(a.ask("RESTORE", "restored", "0", payload + "x", "REPLACE"))
                    .isEqualTo(NOT_WHOLE);
            assertThat(a.ask("RESTORE", "restored", "0", payload, "REPLACE")).isEqualTo("+OK");
            answers(a, "COPY restored copied", ":1");
            answers(a, "RENAME copied " + key, "+OK");
            answers(a, "WAIT 1 0", ":1");
            assertThat(dump(b, "restored").equals(payload)).as(key).isTrue();
            assertThat(dump(b, key).equals(payload)).as(key).isTrue();
        }
    }

    private static final List<String> UPDATES =
            List.of(
                    "string k assign text",
                    "set_aw k add x",
                    "set_rw k add x",
                    "set_2p k add x",
                    "set_go k add x",
                    "sorted_set k add 1.5 m",
                    "counter_pn k increment 7",
                    "register_lww k assign r",
                    "register_mv k assign r",
                    "flag_ew k enable",
                    "flag_dw k enable",
                    "sequence k insert_text 0 letters",
                    "hyperloglog k add x",
                    "map_go k update f counter_pn increment 3",
                    "map_rr k update g map_rr update h set_aw add y");

    @Test
    void everyTypeComesBackWhole() throws IOException {
        for (var update : UPDATES) {
            answers(a, "MINIDOTE.UPDATE 0 " + update, "+OK");
        }
        assertThat(b.ask("RESTORE", "l", "0", dump(a, "k"))).isEqualTo("+OK");
        var looks = new ArrayList<String>();
        for (var update : UPDATES) {
            var type = update.substring(0, update.indexOf(' '));
            var there = a.ask("MINIDOTE.READ", "0", type, "l");
            assertThat(there).isEqualTo(a.ask("MINIDOTE.READ", "0", type, "k"));
            looks.add(there);
        }
        assertThat(looks).doesNotContain("nil", "[]", "[nil]", "[[]]");
        assertThat(dump(b, "l")).isEqualTo(dump(a, "k"));
    }

    @Test
    void equalValuesAreEqualBytesHoweverTheyCameToBe() throws IOException {
        answers(a, "SET k 5", "+OK");
        answers(b, "INCR k", ":6");
        answers(b, "SET l 6", "+OK");
        answers(b, "SADD s x y", ":2");
        answers(a, "SREM s x", ":1");
        answers(a, "SADD t y", ":1");
        assertThat(dump(a, "k")).isEqualTo(dump(b, "l"));
        assertThat(dump(a, "s")).isEqualTo(dump(b, "t"));
    }

    @Test
    void whatIsConcurrentWithARestoreSurvives() throws IOException {
        answers(a, "SADD s x", ":1");
        answers(a, "SADD t y", ":1");
        var payload = dump(a, "s");
        replicas.cut();
        assertThat(a.ask("RESTORE", "t", "0", payload, "REPLACE")).isEqualTo("+OK");
        answers(b, "SADD t z", ":1");
        replicas.heal();
        answers(a, "SMEMBERS t", "[\"x\", \"z\"]");
        answers(b, "SMEMBERS t", "[\"x\", \"z\"]");
    }

    @Test
    void whatIsRestoredLivesAsLongAsItIsTold() throws IOException {
        answers(a, "SET k v EX 100", "+OK");
        var payload = dump(a, "k");
        assertThat(a.ask("RESTORE", "k", "0", payload)).startsWith("-BUSYKEY");
        assertThat(a.ask("RESTORE", "k", "0", payload, "REPLACE")).isEqualTo("+OK");
        answers(a, "TTL k", ":-1");
        assertThat(a.ask("RESTORE", "l", "50000", payload, "IDLETIME", "7")).isEqualTo("+OK");
        answers(a, "TTL l", ":50");
        assertThat(a.ask("RESTORE", "m", "4102444800000", payload, "ABSTTL", "FREQ", "7"))
                .isEqualTo("+OK");
        answers(a, "EXPIRETIME m", ":4102444800");
        assertThat(a.ask("RESTORE", "m", "1", payload, "ABSTTL", "REPLACE")).isEqualTo("+OK");
        answers(a, "EXISTS m", ":0");
    }

    @Test
    void redisRefusesADumpInItsOwnWords(@TempDir Path folder) throws IOException {
        answers(a, "SET k v", "+OK");
        try (var server = new RedisServer(folder);
                var redis = new RespClient(server.address(), StandardCharsets.ISO_8859_1)) {
            assertThat(redis.ask("RESTORE", "l", "0", dump(a, "k"))).isEqualTo(NOT_WHOLE);
        }
    }

    @Test
    void damageIsNoticed() throws IOException {
        answers(a, "SET k value", "+OK");
        var payload = dump(a, "k");
        for (var at = 0; at < payload.length(); at++) {
            var damaged =
                    payload.substring(0, at)
                            + (char) (payload.charAt(at) ^ 1)
                            + payload.substring(at + 1);
            assertThat(a.ask("RESTORE", "l", "0", damaged)).isEqualTo(NOT_WHOLE);
            assertThat(a.ask("RESTORE", "l", "0", payload.substring(0, at))).isEqualTo(NOT_WHOLE);
        }
        answers(a, "EXISTS l", ":0");
    }

    /// In a map they could say so a thousand times.
    @Test
    void aFewBytesThatSayAStringEndsFarAwayAreNoDump() {
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var far = new Edit.SetRange((8 << 20) - 1, Bytes.of("x"));
        var state =
                StringValue.EMPTY.apply(
                        new StringValue.Effect.Edited(far, 1, List.of()),
                        new Stamp(dot, dot, VectorClock.EMPTY, HybridTime.ZERO));
        var payload = Payload.write(List.of(new Payload.Item<>(StringValue.TYPE, state)));
        assertThat(payload.length()).isLessThan(100);
        assertThat(Payload.isWhole(payload)).isTrue();
        assertThat(Payload.read(payload)).isInstanceOf(Decoded.Malformed.class);
    }

    @Test
    void whatNoOperationsMakeAnewIsNotDumped() throws IOException {
        answers(a, "MINIDOTE.UPDATE 0 counter_b k increment 1", "+OK");
        answers(
                a,
                "DUMP k",
                "-ERR the counter_b at 'k' cannot be copied: no operations give another object"
                        + " its value");
        answers(a, "DUMP missing", "nil");
    }
}
