package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.state.KeyPrefix;
import io.minidote.store.Layout;
import java.io.IOException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Deletions that win over concurrent updates. Only the first replica's door has the setting: the
/// replica that deletes decides.
@Timeout(60)
@Tag("slow")
class DeletingTest {

    private static final String PREFIX = "x".repeat(170);

    private Replicas replicas;
    private RedisDoor doorOfA;
    private RedisDoor doorOfB;
    private RespClient a;
    private RespClient b;

    @BeforeEach
    void open() throws IOException {
        replicas = Replicas.running("a", "b");
        connect();
    }

    private void connect() throws IOException {
        doorOfA = open("a", "0/sess:*,3/*");
        doorOfB = open("b", "");
        a = new RespClient(doorOfA.address());
        b = new RespClient(doorOfB.address());
    }

    private RedisDoor open(String name, String deleteWins) throws IOException {
        return RedisDoor.open(
                RedisDoorOptions.at(0).with(it -> it.deleteWins = KeyPrefix.parseList(deleteWins)),
                replicas.node(name),
                Admin.none(),
                NodeInfo.none());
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

    /// After an order at one replica and an update of `sess:7` at the other, both apart.
    private void assertDeletes(String command, String answer) throws IOException {
        answers(a, "SET sess:7 old EX 1000", "+OK");
        replicas.cut();
        answers(a, command, answer);
        answers(b, "SET sess:7 saved", "+OK");
        answers(b, "HSET sess:8 user ann", ":1");
        replicas.heal();
        for (var client : new RespClient[] {a, b}) {
            answers(client, "EXISTS sess:7", ":0");
            answers(client, "TYPE sess:8", "+hash");
        }
        answers(b, "SET sess:7 new", "+OK");
        answers(a, "GET sess:7", "\"new\"");
        answers(a, "TTL sess:7", ":-1");
    }

    @Test
    void aLogoutWinsOverAConcurrentSave() throws IOException {
        assertDeletes("DEL sess:7", ":1");
    }

    @Test
    void unlinkDoesTheSame() throws IOException {
        assertDeletes("UNLINK sess:7", ":1");
    }

    @Test
    void getdelDoesTheSame() throws IOException {
        assertDeletes("GETDEL sess:7", "\"old\"");
    }

    @Test
    void anotherNameDoesTheSameToTheOldOne() throws IOException {
        assertDeletes("RENAME sess:7 sess:9", "+OK");
    }

    @Test
    void aTimeToLiveThatHasPassedDoesTheSame() throws IOException {
        assertDeletes("EXPIRE sess:7 0", ":1");
    }

    @Test
    void flushdbDoesTheSame() throws IOException {
        assertDeletes("FLUSHDB", "+OK");
    }

    @Test
    void minidoteDelDoesTheSameForAnyKeyAndWithoutTheSetting() throws IOException {
        answers(a, "SADD cart milk bread", ":2");
        replicas.cut();
        answers(b, "MINIDOTE.DEL cart wish", ":1");
        answers(a, "SADD cart eggs", ":1");
        answers(a, "SADD wish boat", ":1");
        replicas.heal();
        answers(a, "EXISTS cart wish", ":0");
        answers(b, "EXISTS cart wish", ":0");
    }

    /// After an order at one replica and updates of the same and another field, both apart.
    private void assertDeletesField(String command, String answer) throws IOException {
        answers(a, "HSET sess:7 user ann cart milk", ":2");
        replicas.cut();
        answers(a, command, answer);
        answers(b, "HSET sess:7 cart eggs seen 1", ":1");
        replicas.heal();
        for (var client : new RespClient[] {a, b}) {
            answers(client, "HGETALL sess:7", "[\"seen\", \"1\", \"user\", \"ann\"]");
        }
        answers(b, "HSET sess:7 cart new", ":1");
        answers(a, "HGET sess:7 cart", "\"new\"");
    }

    @Test
    void hdelWinsOverAConcurrentUpdateOfTheField() throws IOException {
        assertDeletesField("HDEL sess:7 cart", ":1");
    }

    @Test
    void hgetdelDoesTheSame() throws IOException {
        assertDeletesField("HGETDEL sess:7 FIELDS 1 cart", "[\"milk\"]");
    }

    @Test
    void aFieldsTimeToLiveThatHasPassedDoesTheSame() throws IOException {
        assertDeletesField("HEXPIRE sess:7 0 FIELDS 1 cart", "[:2]");
    }

    @Test
    void minidoteHdelDoesTheSameForAnyHashAndWithoutTheSetting() throws IOException {
        answers(b, "HSET profile mail old name ann", ":2");
        replicas.cut();
        answers(b, "MINIDOTE.HDEL profile mail phone", ":1");
        answers(a, "HSET profile mail new phone 1 age 7", ":2");
        replicas.heal();
        for (var client : new RespClient[] {a, b}) {
            answers(client, "HGETALL profile", "[\"age\", \"7\", \"name\", \"ann\"]");
        }
    }

    @Test
    void aSessionThatIsStillOnItsWayIsDeletedToo() throws IOException {
        replicas.cut();
        answers(b, "SET sess:7 fresh", "+OK");
        answers(a, "DEL sess:7", ":0");
        replicas.heal();
        answers(b, "GET sess:7", "nil");
    }

    @Test
    void otherKeysAndOtherReplicasKeepWhatIsWrittenMeanwhile() throws IOException {
        answers(a, "MSET cart x sess:7 x", "+OK");
        replicas.cut();
        answers(a, "DEL cart", ":1");
        answers(b, "SET cart y", "+OK");
        answers(b, "DEL sess:7", ":1");
        answers(a, "SET sess:7 y", "+OK");
        replicas.heal();
        answers(b, "GET cart", "\"y\"");
        answers(b, "GET sess:7", "\"y\"");
    }

    @Test
    void inATransactionWhatIsWrittenBehindItStays() throws IOException {
        answers(a, "RPUSH sess:7 1 2", ":2");
        replicas.cut();
        answers(b, "RPUSH sess:7 3", ":3");
        answers(a, "MULTI", "+OK");
        answers(a, "DEL sess:7", "+QUEUED");
        answers(a, "RPUSH sess:7 4", "+QUEUED");
        answers(a, "RPUSH sess:7 5", "+QUEUED");
        answers(a, "LRANGE sess:7 0 -1", "+QUEUED");
        answers(a, "EXEC", "[:1, :1, :2, [\"4\", \"5\"]]");
        replicas.heal();
        answers(b, "LRANGE sess:7 0 -1", "[\"4\", \"5\"]");
    }

    /// Gives a key incremented elements whose names a reset has no memory for.
    ///
    /// @param increment the arguments of a script's call for the element `n`
    private void fillBeyondReset(String increment) throws IOException {
        beShortOfMemory();
        fill(52_000, PREFIX, increment);
    }

    private void beShortOfMemory() throws IOException {
        close();
        replicas = Replicas.running(Layout.TABLES.within(bytes -> bytes < 10 << 20), "a", "b");
        connect();
    }

    private void fill(int count, String prefix, String increment) throws IOException {
        for (var from = 0; from < count; from += 2_000) {
            a.ask(
                    "EVAL",
                    "for i = 1, 2000 do local n = ARGV[2] .. (ARGV[1] + i) redis.call(%s) end"
                            .formatted(increment),
                    "0",
                    "" + from,
                    prefix);
        }
    }

    @Test
    void aTransactionReplacesALargeSortedSetWithoutMemory() throws IOException {
        beShortOfMemory();
        fill(52_000, "", "'ZINCRBY', 'z', 1, n");
        replicas.cut();
        answers(b, "ZINCRBY z 5 7", "\"6\"");
        answers(a, "MULTI", "+OK");
        answers(a, "DEL z", "+QUEUED");
        answers(a, "ZADD z 1 new", "+QUEUED");
        answers(a, "SET version 2", "+QUEUED");
        answers(a, "EXEC", "[:1, :1, +OK]");
        replicas.heal();
        for (var client : new RespClient[] {a, b}) {
            answers(client, "ZRANGE z 0 -1 WITHSCORES", "[\"new\", \"1\", \"7\", \"5\"]");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UNLINK z, 1",
        "FLUSHDB, 1",
        "RENAME other z, 2",
        "ZUNIONSTORE z 1 other, 2",
        "ZREMRANGEBYRANK z 1 -1, 2",
        "'EVAL redis.call(\"ZINCRBY\",\"z\",0,0)redis.call(\"ZREMRANGEBYRANK\",\"z\",1,-1) 0', 2",
        "'EVAL redis.call(\"DEL\",\"z\")redis.call(\"ZADD\",\"z\",1,0) 0', 2"
    })
    void aConcurrentIncrementCountsAfterTheRemovalOfManyMembers(String command, int left)
            throws IOException {
        fill(2_000, "", "'ZINCRBY', 'z', 1, n");
        answers(a, "ZADD other 1 new", ":1");
        replicas.cut();
        answers(b, "ZINCRBY z 5 7", "\"6\"");
        assertThat(a.ask(command.split(" "))).doesNotStartWith("-");
        replicas.heal();
        for (var client : new RespClient[] {a, b}) {
            answers(client, "ZSCORE z 7", "\"5\"");
            answers(client, "ZCARD z", ":" + left);
        }
    }

    @Test
    @Timeout(180)
    void aFlushRemovesInPortionsAKeyThatDelHasNoMemoryFor() throws IOException {
        fillBeyondReset("'HINCRBY', 'h', n, 1");
        replicas.cut();
        answers(b, "HINCRBY h " + PREFIX + "7 5", ":6");
        assertThat(a.ask("DEL", "h")).contains("in portions", "TOOLARGE");
        answers(a, "HLEN h", ":52000");
        answers(a, "FLUSHDB", "+OK");
        answers(a, "DBSIZE", ":0");
        replicas.heal();
        answers(a, "HGET h " + PREFIX + "7", "\"5\"");
    }

    @Test
    void aRefusalForMemoryEndsEveryKindOfTransaction() throws IOException {
        fillBeyondReset("'ZINCRBY', 'z', 1, n");
        var script = "redis.pcall('DEL', 'z') redis.call('SET', 'version', 2)";
        a.ask(
                "FUNCTION",
                "LOAD",
                "#!lua name=l\nredis.register_function('f', function() " + script + " end)");
        String[][] commands = {
            {"DEL", "z"},
            {"SET", "z", "text"},
            {"ZREMRANGEBYRANK", "z", "0", "-3"},
            {"FLUSHDB"},
            {"EVAL", script, "0"},
            {"FCALL", "f", "0"}
        };
        for (var command : commands) {
            answers(a, "MULTI", "+OK");
            a.ask(command);
            answers(a, "SET version 2", "+QUEUED");
            assertThat(a.ask("EXEC")).as(command[0]).startsWith("-").endsWith("(TOOLARGE)");
        }
        assertThat(a.ask("EVAL", script, "0")).endsWith("(TOOLARGE)");
        assertThat(a.ask("EVAL", "redis.call('SET', 'version', 2) redis.call('DEL', 'z')", "0"))
                .endsWith("(TOOLARGE)");
        assertThat(a.ask("FCALL", "f", "0")).endsWith("(TOOLARGE)");
        answers(a, "GET version", "nil");
        answers(a, "ZCARD z", ":52000");
    }

    @Test
    void aScriptWithoutMemoryEndsItsTransactionButAnOrdinaryErrorDoesNot() throws IOException {
        answers(a, "MULTI", "+OK");
        a.ask("EVAL", "return ('x'):rep(2e9)", "0");
        answers(a, "INCR version", "+QUEUED");
        assertThat(a.ask("EXEC")).startsWith("-").contains("not enough memory");

        answers(a, "MULTI", "+OK");
        a.ask("EVAL", "return redis.error_reply('ERR not enough memory (TOOLARGE)')", "0");
        answers(a, "INCR version", "+QUEUED");
        assertThat(a.ask("EXEC")).endsWith(", :1]");
    }

    @Test
    void aFlushInPortionsEndsWhileAClientWritesTheKey() throws Exception {
        fillBeyondReset("'HINCRBY', 'h', n, 1");
        var flush = new FutureTask<>(() -> a.ask("FLUSHDB"));
        try (var busy = new RespClient(doorOfA.address())) {
            Thread.ofPlatform().daemon().start(flush);
            while (!flush.isDone() && !Thread.currentThread().isInterrupted()) {
                assertThat(busy.ask("HINCRBY", "h", "busy", "1")).startsWith(":");
            }
        }
        assertThat(flush.get()).isEqualTo("+OK");
        a.ask("HDEL", "h", "busy");
        answers(a, "DBSIZE", ":0");
    }

    @Test
    void anImportStopsAtATrimWithoutMemoryButDeletesTheWholeKey() throws IOException {
        fillBeyondReset("'ZINCRBY', 'z', 1, n");
        assertThat(imports("ZREMRANGEBYRANK z 0 -3")).startsWith("-ERR").contains("TOOLARGE");
        answers(a, "ZCARD z", ":52000");
        assertThat(imports("DEL z")).isEqualTo("[]");
        answers(b, "DBSIZE", ":0");
    }

    /// Sends a command as the first batch of an import.
    private String imports(String command) throws IOException {
        var out = new ByteWriter();
        ItemCodec.write(
                new Item.Call(0, Stream.of(command.split(" ")).map(Bytes::of).toList()), out);
        var head = Stream.of("MINIDOTE.INGEST", "APPLY", "", "next", "-1").map(Bytes::of);
        return a.ask(Stream.concat(head, Stream.of(out.toBytes())).toArray(Bytes[]::new));
    }
}
